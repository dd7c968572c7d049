// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/status.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/num.h"
#include "command/query.h"
#include "text/json.h"

/*
 * A hung watcher or server leaves its last report in the table, which proves nothing. One late answer is
 * tolerated, unless it is unsettled, as after a query that timed out.
 */
static bool status_is_stale(const struct status *s, const struct peer_entry *entry)
{
	if (s->clustered && !s->last_question) /* the other nodes could not be queried */
		return strcmp(entry->report.vote.node, s->self) != 0;
	return entry->answered < (entry->report.settled ? s->first_question : s->last_question);
}

static long long status_lag(const struct status *s, const struct peer_entry *entry)
{
	return status_is_stale(s, entry) ? PEER_REPORT_LAG_UNKNOWN : entry->report.lag;
}

/*
 * Returns the number of errant transactions on the node. Positions are compared only if the primary's
 * was read after the baseline: an older one lacks ordinary transactions that replicas have received.
 */
static uint64_t status_errant(const struct status *s, const struct peer_entry *entry,
			      struct buf *text)
{
	const struct peer_entry *writer = peer_reports_primary(s->reports);
	const bool comparable = writer && writer != entry && writer->report.settled &&
				writer->answered >= s->last_question;
	uint64_t count = 0;

	for (size_t i = 0; comparable && i < s->baseline_count; i++) {
		const struct gtid_set *theirs = &writer->report.vote.received;
		AUTO_GTID struct gtid_set errant = GTID_SET_INIT(theirs->flavour);

		if (strcmp(s->baseline[i].node, entry->report.vote.node) ||
		    gtid_errant(&s->baseline[i].received, theirs, &errant))
			continue;
		count = gtid_size(&errant);
		if (text)
			gtid_print(&errant, text);
	}
	return count > (uint64_t)entry->report.errant ? count : (uint64_t)entry->report.errant;
}

/* Without a primary, this is the set as the local node has stored it. */
static const struct node_names *status_sync(const struct status *s)
{
	const struct peer_entry *writer = peer_reports_primary(s->reports);
	const struct peer_entry *entry = writer ? writer : peer_reports_find(s->reports, s->self);

	return entry ? &entry->report.sync : NULL;
}

static void status_position(const struct peer_report *report, struct buf *text)
{
	const size_t before = text->length;

	gtid_print(&report->vote.received, text);
	if (text->length == before)
		buf_adds(text, "-");
}

static const char *const status_semis[] = {"-", "waits", "acknowledges"};

/* "7@1763790000:ledger=12,votes=3": the epoch, the time, and the milliseconds of each phase. */
struct status_failover {
	long long epoch;
	time_t when;
	char phases[PEER_REPORT_PROMOTION_MAX];
};

static bool status_read_failover(const struct status *s, const char **ret_node,
				 struct status_failover *failover)
{
	const struct peer_entry *writer = peer_reports_primary(s->reports);
	long long when = 0;

	if (!writer || sscanf(writer->report.promotion, "%lld@%lld:%199s", &failover->epoch, &when,
			      failover->phases) != 3)
		return false;
	failover->when = (time_t)when;
	*ret_node = writer->report.vote.node;
	return true;
}

static void status_time(time_t when, char text[40])
{
	struct tm broken;

	if (!gmtime_r(&when, &broken) || !strftime(text, 40, "%Y-%m-%dT%H:%M:%SZ", &broken))
		(void)snprintf(text, 40, "?");
}

static void status_print_failover(const struct status *s, struct buf *text)
{
	struct status_failover failover;
	const char *node = NULL;
	char when[40];

	if (!status_read_failover(s, &node, &failover))
		return;
	status_time(failover.when, when);
	for (char *c = failover.phases; *c; c++)
		if (*c == ',' || *c == '=')
			*c = *c == ',' ? ';' : ' ';
	buf_addf(text, "last failover: %s became the primary of epoch %lld at %s; ms: %s\n", node,
		 failover.epoch, when, failover.phases);
}

static void status_print_node(const struct status *s, const struct peer_entry *entry,
			      struct buf *text)
{
	const struct peer_report *r = &entry->report;
	const struct node_names *sync = status_sync(s);
	AUTO_BUF struct buf errant = BUF_INIT, lag = BUF_INIT;
	const uint64_t count = status_errant(s, entry, &errant);

	if (status_lag(s, entry) == PEER_REPORT_LAG_UNKNOWN)
		buf_adds(&lag, "-");
	else
		buf_addf(&lag, "%llds", r->lag);
	buf_addf(text, "%c %-16s %-10s %5lld %-7s %7s %-12s %6" PRIu64 "  ",
		 strcmp(r->vote.node, s->self) ? ' ' : '*', r->vote.node,
		 status_is_stale(s, entry) ? "unknown" : state_names[r->state], r->vote.epoch,
		 sync && node_names_has(sync, r->vote.node) ? "yes" : "no", lag.data,
		 status_semis[r->semi], count);
	status_position(r, text);
	if (status_is_stale(s, entry))
		buf_addf(text, QUERY_STALE "%s)", state_names[r->state]);
	else if (r->state == STATE_FOLLOWING && r->lag == PEER_REPORT_LAG_UNKNOWN)
		buf_adds(text, ", replication is interrupted");
	if (r->health.problem)
		buf_addf(text, ", %s", primary_problem_text(r->health.problem));
	if (r->waiting)
		buf_addf(text, ", %lld commit(s) waiting for acknowledgement", r->waiting);
	if (r->backlog)
		buf_addf(text, ", %lld transaction(s) left to apply", r->backlog);
	if (r->longest_write)
		buf_addf(text, ", a write has been running for %lld s", r->longest_write);
	if (r->vote.partial)
		buf_adds(text, ", crash recovery may have discarded commits");
	if (r->copying)
		buf_adds(text, ", waiting for a full copy");
	if (errant.length)
		buf_addf(text, ", errant: %s", errant.data);
	buf_adds(text, "\n");
}

void status_print(const struct status *s, struct buf *text)
{
	const struct peer_entry *writer = peer_reports_primary(s->reports);
	char when[40];

	buf_addf(text, "%s: %s%s, epoch %lld%s%s\n", s->resource,
		 writer ? "the primary is " : "there is no primary",
		 writer ? writer->report.vote.node : "", peer_reports_epoch(s->reports),
		 s->clustered && !s->quorate ? ", no quorum here" : "",
		 s->fenced ? ", writes were stopped on this node after quorum loss" : "");
	if (*s->error)
		buf_addf(text, "  %s\n", s->error);
	buf_addf(text, "  %-16s %-10s %5s %-7s %7s %-12s %6s  %s\n", "NODE", "ROLE", "EPOCH",
		 "IN SYNC", "LAG", "SEMI-SYNC", "ERRANT", "POSITION");
	for (size_t i = 0; i < s->reports->count; i++)
		status_print_node(s, &s->reports->entries[i], text);
	status_print_failover(s, text);
	if (s->died > 0) {
		status_time((time_t)s->died, when);
		buf_addf(text, "the local server last exited at %s\n", when);
	}
	if (*s->copy)
		buf_addf(text, "%s\n", s->copy);
}

static json_t *status_json_failover(const struct status *s)
{
	struct status_failover failover;
	const char *node = NULL;
	char *rest = failover.phases;
	json_t *phases;

	if (!status_read_failover(s, &node, &failover))
		return json_null();
	phases = json_object();
	for (char *number; (number = strsep(&rest, ","));) {
		const char *phase = strsep(&number, "=");
		long long milliseconds;

		if (number && !num_parse(number, 0, INT64_MAX, &milliseconds))
			(void)json_object_set_new(phases, phase, json_integer(milliseconds));
	}
	return json_pack("{s:o, s:I, s:I, s:o}", "node", json_line(node), "epoch",
			 (json_int_t)failover.epoch, "at", (json_int_t)failover.when,
			 "milliseconds", phases);
}

static json_t *status_json_node(const struct status *s, const struct peer_entry *entry)
{
	static const char *const semis[] = {[SEMISYNC_OFF] = "off",
					    [SEMISYNC_WRITER] = "writer",
					    [SEMISYNC_REPLICA] = "replica"};
	const struct peer_report *r = &entry->report;
	const struct node_names *sync = status_sync(s);
	AUTO_BUF struct buf errant = BUF_INIT, position = BUF_INIT;
	const uint64_t count = status_errant(s, entry, &errant);

	gtid_print(&r->vote.received, &position);
	return json_pack(
		"{s:o, s:s, s:s, s:s, s:s, s:o, s:I, s:b, s:I, s:I, s:b, s:b, s:b, s:I, s:b, s:I, s:I, s:s}",
		"node", json_line(r->vote.node), "role", state_names[r->state], "position",
		position.data, "errant_position", errant.data, "semi_sync", semis[r->semi], "lag",
		status_lag(s, entry) == PEER_REPORT_LAG_UNKNOWN ? json_null() :
								  json_integer(r->lag),
		"epoch", (json_int_t)r->vote.epoch, "in_sync",
		sync && node_names_has(sync, r->vote.node), "waiting", (json_int_t)r->waiting,
		"errant", (json_int_t)count, "partial", r->vote.partial, "settled", r->settled,
		"copying", r->copying, "transactions", (json_int_t)gtid_size(&r->vote.received),
		"stale", status_is_stale(s, entry), "backlog", (json_int_t)r->backlog,
		"longest_write", (json_int_t)r->longest_write, "problem",
		primary_problem_text(r->health.problem));
}

static json_t *status_json_copy(const struct copy_status *copy)
{
	if (!copy)
		return json_null();
	return json_pack("{s:o, s:o, s:I, s:I}", "peer", json_line(copy->peer), "phase",
			 json_line(copy->phase), "done", (json_int_t)copy->done, "total",
			 (json_int_t)copy->total);
}

void status_print_json(const struct status *s, struct buf *text)
{
	const struct peer_entry *writer = peer_reports_primary(s->reports);
	json_t *nodes = json_array();

	for (size_t i = 0; i < s->reports->count; i++)
		if (json_array_append_new(nodes, status_json_node(s, &s->reports->entries[i])))
			json_release(&nodes);
	json_print_new(json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:I, s:b, s:b, s:f, s:o}",
				 "resource", json_line(s->resource), "node", json_line(s->self),
				 "writer", json_line(writer ? writer->report.vote.node : ""),
				 "error", json_line(s->error), "copy", json_line(s->copy),
				 "copy_progress", status_json_copy(s->receiving), "last_failover",
				 status_json_failover(s), "epoch",
				 (json_int_t)peer_reports_epoch(s->reports), "quorate", s->quorate,
				 "fenced", s->fenced, "died", s->died, "nodes", nodes),
		       JSON_COMPACT, text);
}
