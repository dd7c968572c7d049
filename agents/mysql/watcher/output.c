// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/output.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "base/num.h"
#include "command/query.h"
#include "mysql/decide.h"
#include "text/json.h"

/*
 * A hung watcher or server leaves its last report in the table, which proves nothing. One late answer is
 * tolerated, unless its node may not vote, as after a query that timed out.
 */
static bool report_is_stale(const struct cluster_status *s, const struct peer_entry *entry)
{
	if (s->uses_elections && !s->last_peer_query_id) /* the other nodes could not be queried */
		return strcmp(entry->report.vote.node, s->local_node) != 0;
	return entry->last_answered_query_id <
	       (entry->report.may_vote ? s->first_peer_query_id : s->last_peer_query_id);
}

/* What the table and the JSON object show about a node in addition to its report. */
struct output_row {
	const char *role;
	bool stale, in_sync;
	long long lag_s;
	uint64_t errant_count;
	struct buf position, errant_position;
};

static void output_row_release(struct output_row *row)
{
	buf_release(&row->position);
	buf_release(&row->errant_position);
}

static struct output_row build_row(const struct cluster_status *s, const struct peer_entry *entry)
{
	const struct peer_entry *primary = peer_reports_primary(s->reports);
	/* Without a primary, the in-sync set is shown as the local node has stored it. */
	const struct peer_entry *sync_source =
		primary ? primary : peer_reports_find(s->reports, s->local_node);
	const struct peer_report *r = &entry->report;
	AUTO_GTID struct gtid_set errant = GTID_SET_INIT(entry->errant_check_gtids.flavour);
	struct output_row row = {.stale = report_is_stale(s, entry),
				 .errant_count = (uint64_t)r->errant_count,
				 .position = BUF_INIT,
				 .errant_position = BUF_INIT};

	row.in_sync = sync_source && node_names_has(&sync_source->report.sync_set, r->vote.node);
	/* The applier of a node that waits for a full copy still runs, but not for an election. */
	row.role = server_state_names[r->awaits_full_copy && r->state == STATE_RECEIVER_STOPPED ?
					      STATE_NOT_REPLICATING :
					      r->state];
	row.lag_s = row.stale ? PEER_REPORT_LAG_UNKNOWN : r->lag_s;
	gtid_print(&r->vote.received_gtids, &row.position);
	/*
	 * The primary's position counts only if it was read after the baseline: an older one lacks
	 * ordinary transactions that replicas have received.
	 */
	if (!primary || primary == entry || !primary->report.may_vote ||
	    primary->last_answered_query_id < s->last_peer_query_id ||
	    gtid_subtract(&entry->errant_check_gtids, &primary->report.vote.received_gtids,
			  &errant))
		return row;
	gtid_print(&errant, &row.errant_position);
	row.errant_count = MAX(row.errant_count, gtid_count_transactions(&errant));
	return row;
}

static bool has_two_primaries(const struct peer_reports *reports)
{
	size_t count = 0;

	for (size_t i = 0; i < reports->count; i++)
		count += reports->entries[i].report.state == STATE_PRIMARY;
	return count > 1;
}

/*
 * A node cannot report its own silence, or all its errant transactions, and an earlier release reports no
 * obstacle. So its verdict is combined with one on what this node knows about it.
 */
static enum promotion_obstacle find_obstacle(const struct cluster_status *s,
					     const struct peer_entry *entry,
					     const struct output_row *row)
{
	const struct peer_entry *primary = peer_reports_primary(s->reports);
	const struct peer_report *r = &entry->report;
	const bool replicates = row->lag_s != PEER_REPORT_LAG_UNKNOWN ||
				(primary && primary->report.health.problem);
	const struct instance_facts facts = {
		.server = row->stale || r->state == STATE_DOWN ? SERVER_NOT_RUNNING :
								 SERVER_ANSWERS,
		.read_only = r->state != STATE_PRIMARY,
		.dual_primary = has_two_primaries(s->reports),
		.awaits_full_copy = r->awaits_full_copy,
		.data_consistency = row->errant_count ? DATA_ERRANT : DATA_COMPLETE,
		.has_epoch = peer_reports_max_epoch(s->reports),
		.in_sync_set = row->in_sync,
		.receiving = replicates,
		.applying = replicates,
	};
	const enum promotion_obstacle seen = decide_promotion_obstacle(&facts);
	const enum promotion_obstacle own = row->stale ? OBSTACLE_NONE : entry->obstacle;

	return seen && obstacle_allows_takeover(own) ? seen : MAX(seen, own);
}

/* "7@1763790000:ledger=12,votes=3": the epoch, the time, and the milliseconds of each phase. */
struct last_failover {
	long long epoch;
	long long promoted_at_unix;
	char phase_timings[PROMOTION_TIMINGS_TEXT_MAX];
};

static bool parse_last_failover(const struct peer_entry *primary, struct last_failover *failover)
{
	return primary &&
	       sscanf(primary->report.promotion_timings, "%lld@%lld:%199s", &failover->epoch,
		      &failover->promoted_at_unix, failover->phase_timings) == 3;
}

static const char *output_format_time(time_t when, char text[40])
{
	struct tm utc;

	return gmtime_r(&when, &utc) && strftime(text, 40, "%Y-%m-%dT%H:%M:%SZ", &utc) ? text : "?";
}

static const char *output_problem_text(const struct cluster_status *s, const struct peer_report *r,
				       char text[PROBLEM_TEXT_MAX])
{
	return primary_problem_text_with_port(
		r->health.problem, s->nodes ? config_find_node(s->nodes, r->vote.node) : NULL,
		text);
}

static void output_print_node(const struct cluster_status *s, const struct peer_entry *entry,
			      struct buf *text)
{
	static const char *const semisync_labels[] = {"-", "waits",
						      "acknowledges"}; /* enum semisync_role */
	CLEANUP(output_row_release) struct output_row row = build_row(s, entry);
	const enum promotion_obstacle obstacle = find_obstacle(s, entry, &row);
	const struct peer_report *r = &entry->report;
	char lag[24] = "-", problem[PROBLEM_TEXT_MAX];

	if (row.lag_s != PEER_REPORT_LAG_UNKNOWN)
		(void)snprintf(lag, sizeof(lag), "%llds", row.lag_s);
	buf_addf(text, "%c %-16s %-10s %5lld %-7s %7s %-12s %6" PRIu64 "  %s",
		 strcmp(r->vote.node, s->local_node) ? ' ' : '*', r->vote.node,
		 row.stale ? "unknown" : row.role, r->vote.epoch, row.in_sync ? "yes" : "no", lag,
		 semisync_labels[r->semisync_role], row.errant_count,
		 row.position.length ? row.position.data : "-");
	if (row.stale)
		buf_addf(text, NODE_NOT_RESPONDING_TEXT "%s)", row.role);
	else if (r->state == STATE_REPLICATING && r->lag_s == PEER_REPORT_LAG_UNKNOWN)
		buf_adds(text, ", replication is interrupted");
	if (r->health.problem)
		buf_addf(text, ", %s", output_problem_text(s, r, problem));
	if (r->commits_awaiting_ack)
		buf_addf(text, ", %lld commit(s) waiting for acknowledgement",
			 r->commits_awaiting_ack);
	if (r->unapplied_transactions)
		buf_addf(text, ", %lld transaction(s) left to apply", r->unapplied_transactions);
	if (r->longest_write_s)
		buf_addf(text, ", a write has been running for %lld s", r->longest_write_s);
	if (r->vote.may_lack_commits)
		buf_adds(text, ", crash recovery may have discarded commits");
	if (r->awaits_full_copy)
		buf_adds(text, ", waiting for a full copy or a comparison of its tables");
	if (row.errant_position.length)
		buf_addf(text, ", errant: %s", row.errant_position.data);
	if (row.in_sync && r->state == STATE_REPLICATING && obstacle >= OBSTACLE_FIRST_UNPROMOTABLE)
		buf_addf(text, ", cannot take over: %s", obstacle_text(obstacle));
	buf_adds(text, "\n");
}

void cluster_status_print(const struct cluster_status *s, struct buf *text)
{
	const struct peer_entry *primary = peer_reports_primary(s->reports);
	struct last_failover failover;
	char when[40];

	buf_addf(text, "%s: %s%s, epoch %lld%s%s\n", s->resource,
		 primary ? "the primary is " : "this node sees no primary",
		 primary ? primary->report.vote.node : "", peer_reports_max_epoch(s->reports),
		 s->uses_elections && !s->quorate ? ", no quorum here" : "",
		 s->write_fenced ? ", writes were stopped on this node after quorum loss" : "");
	if (*s->poll_error)
		buf_addf(text, "  %s\n", s->poll_error);
	buf_addf(text, "  %-16s %-10s %5s %-7s %7s %-12s %6s  %s\n", "NODE", "ROLE", "EPOCH",
		 "IN SYNC", "LAG", "SEMI-SYNC", "ERRANT", "POSITION");
	for (size_t i = 0; i < s->reports->count; i++)
		output_print_node(s, &s->reports->entries[i], text);
	if (!primary)
		buf_adds(
			text,
			"stopped and unreachable nodes are not listed; see quorate status on each node\n");
	if (parse_last_failover(primary, &failover)) {
		for (char *c = failover.phase_timings; *c; c++)
			if (*c == ',' || *c == '=')
				*c = *c == ',' ? ';' : ' ';
		buf_addf(text, "last failover: %s became the primary of epoch %lld at %s; ms: %s\n",
			 primary->report.vote.node, failover.epoch,
			 output_format_time((time_t)failover.promoted_at_unix, when),
			 failover.phase_timings);
		buf_adds(
			text,
			"  (look: query the server; ledger: read the replication state; freeze: stop the receiver)\n");
	}
	if (s->server_exited_at_unix > 0)
		buf_addf(text, "the local server last exited at %s\n",
			 output_format_time((time_t)s->server_exited_at_unix, when));
	if (*s->copy_progress_text)
		buf_addf(text, "%s\n", s->copy_progress_text);
}

static json_t *output_json_failover(const struct peer_entry *primary)
{
	struct last_failover failover;
	char *rest = failover.phase_timings;
	json_t *phases;

	if (!parse_last_failover(primary, &failover))
		return json_null();
	phases = json_object();
	for (char *number; (number = strsep(&rest, ","));) {
		const char *phase = strsep(&number, "=");
		long long milliseconds;

		if (number && !num_parse(number, 0, INT64_MAX, &milliseconds))
			(void)json_object_set_new(phases, phase, json_integer(milliseconds));
	}
	return json_pack("{s:o, s:I, s:I, s:o}", "node",
			 json_sanitized_string(primary->report.vote.node), "epoch",
			 (json_int_t)failover.epoch, "at", (json_int_t)failover.promoted_at_unix,
			 "milliseconds", phases);
}

static json_t *output_json_node(const struct cluster_status *s, const struct peer_entry *entry)
{
	CLEANUP(output_row_release) struct output_row row = build_row(s, entry);
	const enum promotion_obstacle obstacle = find_obstacle(s, entry, &row);
	const struct peer_report *r = &entry->report;
	char problem[PROBLEM_TEXT_MAX];

	return json_pack(
		"{s:o, s:s, s:s, s:s, s:s, s:o, s:I, s:b, s:I, s:I, s:b, s:b, s:b, s:I, s:b, s:I, s:I, s:s, s:b, s:b, s:s, s:b, s:s, s:s}",
		"node", json_sanitized_string(r->vote.node), "role", row.role, "position",
		row.position.data, "errant_position", row.errant_position.data, "semi_sync",
		semisync_role_names[r->semisync_role], "lag",
		row.lag_s == PEER_REPORT_LAG_UNKNOWN ? json_null() : json_integer(r->lag_s),
		"epoch", (json_int_t)r->vote.epoch, "in_sync", row.in_sync, "waiting",
		(json_int_t)r->commits_awaiting_ack, "errant", (json_int_t)row.errant_count,
		"partial", r->vote.may_lack_commits, "settled", r->may_vote, "copying",
		r->awaits_full_copy, "transactions",
		(json_int_t)gtid_count_transactions(&r->vote.received_gtids), "stale", row.stale,
		"backlog", (json_int_t)r->unapplied_transactions, "longest_write",
		(json_int_t)r->longest_write_s, "problem", output_problem_text(s, r, problem),
		"may_vote", r->may_vote, "guards_address",
		entry->guards_address || !strcmp(r->vote.node, s->local_node), "problem_code",
		primary_problem_code(r->health.problem), "can_take_over",
		obstacle_allows_takeover(obstacle), "obstacle_code", obstacle_code(obstacle),
		"obstacle", obstacle_text(obstacle));
}

static json_t *output_json_full_copy(const struct copy_status *copy)
{
	if (!copy)
		return json_null();
	return json_pack("{s:o, s:o, s:I, s:I}", "peer", json_sanitized_string(copy->peer), "phase",
			 json_sanitized_string(copy->phase), "done", (json_int_t)copy->bytes_done,
			 "total", (json_int_t)copy->bytes_total);
}

void cluster_status_print_json(const struct cluster_status *s, struct buf *text)
{
	const struct peer_entry *primary = peer_reports_primary(s->reports);
	const char *name = primary ? primary->report.vote.node : "";
	json_t *nodes = json_array();

	for (size_t i = 0; i < s->reports->count; i++)
		if (json_array_append_new(nodes, output_json_node(s, &s->reports->entries[i])))
			json_release(&nodes);
	json_dump_and_free(
		json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:I, s:b, s:b, s:f, s:o, s:o}",
			  "resource", json_sanitized_string(s->resource), "node",
			  json_sanitized_string(s->local_node), "writer",
			  json_sanitized_string(name), "error",
			  json_sanitized_string(s->poll_error), "copy",
			  json_sanitized_string(s->copy_progress_text), "copy_progress",
			  output_json_full_copy(s->incoming_copy), "last_failover",
			  output_json_failover(primary), "epoch",
			  (json_int_t)peer_reports_max_epoch(s->reports), "quorate", s->quorate,
			  "fenced", s->write_fenced, "died", s->server_exited_at_unix, "nodes",
			  nodes, "primary", json_sanitized_string(name)),
		JSON_COMPACT, text);
}

/* The progress of a full copy ------------------------------------------------------------------ */

#define PROGRESS_LOG_INTERVAL_NS (10 * NS_PER_SEC)
#define PROGRESS_LOG_STEP_PERCENT 10

static const char *const progress_units[] = {"B", "kB", "MB", "GB", "TB"};

/* Returns 0 to 100, or -1 while the total is unknown. */
static int progress_percent(const struct copy_progress *p)
{
	if (p->bytes_total <= 0)
		return -1;
	return p->bytes_done >= p->bytes_total ?
		       100 :
		       (int)((double)p->bytes_done * 100 / (double)p->bytes_total);
}

static const char *progress_choose_unit(double number, double *ret_unit_bytes)
{
	size_t i = 0;

	for (*ret_unit_bytes = 1;
	     number >= 1000 * *ret_unit_bytes && i + 1 < ARRAY_SIZE(progress_units); i++)
		*ret_unit_bytes *= 1000;
	return progress_units[i];
}

void progress_print(const struct copy_progress *p, long long now, struct buf *text)
{
	const double seconds = (double)(now - p->started_at_ns) / (double)NS_PER_SEC;
	const double rate = (double)p->bytes_done / MAX(seconds, 1);
	double unit_bytes, rate_unit_bytes;
	const char *size = progress_choose_unit((double)MAX(p->bytes_total, p->bytes_done),
						&unit_bytes),
		   *rate_unit = progress_choose_unit(rate, &rate_unit_bytes);

	buf_addf(text, "%.1f", (double)p->bytes_done / unit_bytes);
	if (p->bytes_total > 0)
		buf_addf(text, " of %.1f %s (%d %%)", (double)p->bytes_total / unit_bytes, size,
			 progress_percent(p));
	else
		buf_addf(text, " %s", size);
	buf_addf(text, ", %.1f %s/s", rate / rate_unit_bytes, rate_unit);
}

bool progress_log_is_due(struct copy_progress *p, long long now)
{
	const int percent = progress_percent(p);

	if (now - p->logged_at_ns < PROGRESS_LOG_INTERVAL_NS &&
	    percent < p->logged_percent + PROGRESS_LOG_STEP_PERCENT)
		return false;
	p->logged_at_ns = now;
	p->logged_percent = percent;
	return true;
}
