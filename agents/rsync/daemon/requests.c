// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/requests.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/num.h"
#include "command/query.h"
#include "rsync/config.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/follower.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/publish.h"
#include "rsync/daemon/role_change.h"
#include "rsync/daemon/setup.h"
#include "rsync/daemon/status.h"
#include "rsync/source/source.h"
#include "rsync/state/guard.h"
#include "rsync/target/target.h"
#include "text/json.h"

#define REQUESTS_STATES_MS 2000 /* timeout for the other nodes' states */

static void requests_answer(struct server_request *request, int result, const char *text,
			    const struct fault *fault)
{
	if (result)
		server_answer_fault(request, result, fault);
	else
		server_answer(request, 0, text);
}

static struct status requests_describe(const struct requests *q)
{
	struct status status;

	q->describe(&status, q->data);
	return status;
}

static void requests_monitor(struct server_request *request, const char *line, struct requests *q)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct status status;

	if (q->role_change->source)
		source_check(q->role_change->source);
	status = requests_describe(q);
	if (status_print(&status, &text))
		server_answer(request, -ENOMEM, strerror(ENOMEM));
	else
		server_answer(request, 0, text.data);
}

static const char *requests_role(enum message_role role)
{
	return role == MESSAGE_SOURCE ? "source" : "target";
}

static void requests_print_flags(struct buf *text, uint32_t flags)
{
	if (flags & MESSAGE_HELD)
		buf_adds(text, ", deletions are held: run quorate-rsync allow");
	if (flags & MESSAGE_SICK)
		buf_adds(text, ", directory rejected");
}

/*
 * Before the first promotion, the `sequence` field carries the directory's weight (guard_weigh())
 * instead of a sequence number.
 */
static uint64_t requests_sequence(const struct roster_entry *e)
{
	return e->lineage.at.generation ? e->lineage.at.sequence : 0;
}

static void requests_print_content(struct buf *text, const struct roster_entry *e)
{
	if (!e->lineage.at.generation && e->lineage.at.sequence)
		buf_addf(text, ", %llu pre-existing files",
			 (unsigned long long)GUARD_WEIGHT_FILES(e->lineage.at.sequence));
}

static void requests_print_survey(const struct survey *survey, struct buf *text)
{
	if (survey->omitted.length)
		buf_addf(text, "  %s\n", survey->omitted.data);
	if (survey->database.length)
		buf_addf(text, "  %s\n", survey->database.data);
}

static void requests_status_text(struct requests *q, uint64_t updates, struct buf *text)
{
	struct source_facts source = {.serving = false};
	const struct status status = requests_describe(q);

	if (q->role_change->source)
		source_describe(q->role_change->source, &source);
	buf_addf(text, "%s: %s of %s%s\n", q->instance->resource,
		 status.source ? "source" : "target", q->instance->config->directory,
		 status.quorate ? "" : ", no quorum");
	if (status.text[0])
		buf_addf(text, "  %s\n", status.text);
	requests_print_survey(&q->instance->survey, text);
	if (q->role_change->source)
		buf_addf(text, "  watches %zu directories with %zu KiB%s\n", source.tree.watches,
			 source.tree.memory / 1024, source.tree.scanning ? ", scanning" : "");
	buf_addf(text, "  %-16s %-7s %10s %10s %8s %8s\n", "NODE", "ROLE", "GENERATION", "SEQUENCE",
		 "LAG", "PENDING");
	for (size_t i = 0; i < q->cluster->roster.count; i++) {
		const struct roster_entry *e = &q->cluster->roster.entries[i];
		const bool stale = roster_is_stale(e, updates);

		buf_addf(text, "%c %-16s %-7s %10llu %10llu %7us %8u",
			 e->node == q->instance->nodes.own ? '*' : ' ',
			 setup_node_name(q->instance, e->node),
			 stale ? "unknown" : requests_role(e->state.role),
			 (unsigned long long)e->lineage.at.generation,
			 (unsigned long long)requests_sequence(e), e->state.lag, e->state.pending);
		if (stale)
			buf_addf(text, QUERY_STALE "%s)", requests_role(e->state.role));
		requests_print_content(text, e);
		requests_print_flags(text, e->state.flags);
		buf_addf(text, "%s%s\n", e->state.error[0] ? ": " : "", e->state.error);
	}
}

static json_t *requests_node_json(const struct requests *q, const struct roster_entry *e,
				  uint64_t updates)
{
	const uint32_t flags = e->state.flags;

	return json_pack("{s:I, s:I, s:I, s:I, s:I, s:b, s:b, s:b, s:b, s:o, s:s, s:o, s:b}", "id",
			 (json_int_t)e->node, "generation", (json_int_t)e->lineage.at.generation,
			 "sequence", (json_int_t)requests_sequence(e), "lag",
			 (json_int_t)e->state.lag, "pending", (json_int_t)e->state.pending, "whole",
			 !!(flags & MESSAGE_WHOLE), "dirty", !!(flags & MESSAGE_DIRTY), "held",
			 !!(flags & MESSAGE_HELD), "sick", !!(flags & MESSAGE_SICK), "node",
			 json_line(setup_node_name(q->instance, e->node)), "role",
			 requests_role(e->state.role), "error", json_line(e->state.error), "stale",
			 roster_is_stale(e, updates));
}

static void requests_status_json(struct requests *q, uint64_t updates, struct buf *text)
{
	const struct status s = requests_describe(q);
	struct source_facts source = {.serving = false};
	struct target_facts target = {.busy = false};
	json_t *nodes = json_array();

	if (q->role_change->source)
		source_describe(q->role_change->source, &source);
	if (q->follower->target)
		target_describe(q->follower->target, &target);
	for (size_t i = 0; i < q->cluster->roster.count; i++)
		if (json_array_append_new(
			    nodes, requests_node_json(q, &q->cluster->roster.entries[i], updates)))
			json_release(&nodes);
	json_print_new(
		json_pack(
			"{s:b, s:b, s:b, s:b, s:i, s:I, s:I, s:b, s:o, s:o, s:o, s:s, s:o, s:o, s:o, s:o, s:o}",
			"quorate", s.quorate, "serving", s.serving, "sick", s.sick, "held", s.held,
			"score", s.score, "watches", (json_int_t)source.tree.watches, "watch_bytes",
			(json_int_t)source.tree.memory, "scanning", source.tree.scanning,
			"resource", json_line(q->instance->resource), "node",
			json_line(setup_node_name(q->instance, q->instance->nodes.own)),
			"directory", json_line(q->instance->config->directory), "role",
			s.source ? "source" : "target", "error", json_line(s.text), "pass",
			target.busy ? json_pack("{s:I, s:I}", "done", (json_int_t)target.named,
						"total", (json_int_t)target.expected) :
				      json_null(),
			"omitted", json_line(q->instance->survey.omitted.data), "warning",
			json_line(q->instance->survey.database.data), "nodes", nodes),
		JSON_COMPACT, text);
}

static void requests_answer_status(struct requests *q, const struct requests_waiting *waiting)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (waiting->json)
		requests_status_json(q, waiting->updates, &text);
	else
		requests_status_text(q, waiting->updates, &text);
	if (buf_error(&text))
		server_answer(waiting->request, -ENOMEM, strerror(ENOMEM));
	else
		server_answer(waiting->request, 0, text.data);
}

static bool requests_must_wait(const struct requests *q, const struct requests_waiting *waiting)
{
	for (size_t i = 0; i < q->cluster->roster.count; i++)
		if (roster_is_stale(&q->cluster->roster.entries[i], waiting->updates))
			return !deadline_passed(&waiting->deadline);
	return false;
}

void requests_check(struct requests *q)
{
	loop_timer_clear(&q->late);
	while (q->waiting_count && !requests_must_wait(q, q->waiting)) {
		const struct requests_waiting oldest = *q->waiting;

		memmove(q->waiting, q->waiting + 1, --q->waiting_count * sizeof(*q->waiting));
		requests_answer_status(q, &oldest);
	}
	if (q->waiting_count)
		(void)loop_timer_set(&q->late, deadline_left(&q->waiting->deadline));
}

static void requests_late(void *data)
{
	requests_check(data);
}

void requests_open(struct requests *q)
{
	loop_timer_init(&q->late, q->instance->loop, requests_late, q);
}

void requests_close(struct requests *q)
{
	loop_timer_clear(&q->late);
	q->waiting_count = 0;
}

static void requests_status(struct server_request *request, const char *line, struct requests *q)
{
	if (q->waiting_count == ARRAY_SIZE(q->waiting)) {
		server_answer(request, -EBUSY, "too many concurrent requests");
		return;
	}
	q->waiting[q->waiting_count++] = (struct requests_waiting){
		.request = request,
		.json = strstr(line, "--json"),
		.updates = q->cluster->roster.updates,
		.deadline = deadline_in(REQUESTS_STATES_MS),
	};
	survey_refresh(q->instance->setting.survey);
	publish_query(q->publish); /* also refreshes this node's own row */
	requests_check(q);
}

static void requests_synced(int result, const struct fault *fault, void *data)
{
	struct requests *q = data;
	const struct roster_entry *source = roster_source(&q->cluster->roster);
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, "in sync\n");
	survey_refresh(q->instance->setting.survey);
	requests_print_survey(&q->instance->survey, &text);
	if (source && !strncmp(source->state.error, SURVEY_OMITTED, strlen(SURVEY_OMITTED)))
		buf_addf(&text, "  on the source, %s\n", source->state.error);
	requests_answer(TAKE(q->sync), result, text.data, fault);
}

static void requests_sync(struct server_request *request, const char *line, struct requests *q)
{
	struct fault fault = FAULT_INIT;
	int r;

	if (!q->follower->target) {
		server_answer(request, -EINVAL,
			      "this node is the source; run the command on a target");
		return;
	}
	if (q->sync) {
		server_answer(request, -EBUSY, "another sync request is already running");
		return;
	}
	q->sync = request;
	publish_query(q->publish); /* for the paths that the source omits */
	r = target_sync(q->follower->target, !strcmp(line, "allow"), requests_synced, q, &fault);
	if (r)
		requests_synced(r, &fault, q);
}

static void requests_progress(struct server_request *request, const char *line, struct requests *q)
{
	struct target_facts facts = {.named = 0};
	char text[64];

	if (q->follower->target)
		target_describe(q->follower->target, &facts);
	(void)snprintf(text, sizeof(text), "%zu %zu\n", facts.named, facts.expected);
	server_answer(request, 0, text);
}

static void requests_reload(struct server_request *request, const char *line, struct requests *q)
{
	struct fault fault = FAULT_INIT;
	int r = setup_read_parameters(q->instance, &fault);

	if (!r && q->follower->target)
		target_reload(q->follower->target);
	requests_answer(request, r, "done\n", &fault);
}

/*
 * Returns whether "accept" makes this node the source: its directory was never a copy, and another source
 * exists. It then gets a higher generation than that source, so Pacemaker promotes it and the others follow.
 */
static bool requests_takes_over(const struct requests *q)
{
	const struct roster_entry *source = roster_source(&q->cluster->roster);

	return !q->copy->damaged && !q->copy->ledger.lineage.at.generation && source &&
	       source->node != q->instance->nodes.own;
}

static void requests_accept(struct server_request *request, const char *line, struct requests *q)
{
	/* A source that had lost its directory serves other content from now on. */
	const bool resumes = q->role_change->role == ROLE_SOURCE && q->copy->unfit;
	struct fault fault = FAULT_INIT;
	const int r = local_copy_accept(q->copy, resumes || requests_takes_over(q), &fault);

	if (local_copy_check(q->copy))
		publish_state_soon(q->publish);
	requests_answer(request, r, "done\n", &fault);
	role_change_resume(q->role_change);
	publish_state(q->publish);
	role_change_follow(q->role_change);
}

static void requests_promote(struct server_request *request, const char *line, struct requests *q)
{
	role_change_promote(q->role_change, request);
}

/* Handles the request "demote [SECONDS]". */
static void requests_demote(struct server_request *request, const char *line, struct requests *q)
{
	const char *blank = strchr(line, ' ');
	long long seconds = 0;

	if (blank && num_parse(blank + 1, 0, INT32_MAX, &seconds))
		server_answer(request, -EINVAL, "invalid demotion timeout");
	else
		role_change_demote(q->role_change, request, seconds);
}

static void requests_roll_back(struct server_request *request, const char *line, struct requests *q)
{
	role_change_roll_back(q->role_change, request);
}

/* Handles the request "renew NUMBER PROGRAM". */
static void requests_renew(struct server_request *request, const char *line, struct requests *q)
{
	const char *program = strchr(line + strlen("renew "), ' ');
	const enum node_role role = q->role_change->role;
	const long long number = strtoll(line + strlen("renew "), NULL, 10);

	if (number == q->renewed)
		server_answer(request, 0, "done\n");
	else if (!program || access(program + 1, X_OK) < 0)
		server_answer(request, -ENOENT,
			      "cannot renew: the new program is missing or not executable");
	else if (q->sync)
		server_answer(request, -EBUSY, "cannot renew while a sync request is running");
	else if (role != ROLE_TARGET && role != ROLE_SOURCE)
		server_answer(request, -EBUSY, "cannot renew during a role change");
	else
		q->renew(program + 1, number, q->data);
}

void requests_handle(struct server_request *request, const char *line, void *data)
{
	static const struct {
		const char *line;
		void (*handle)(struct server_request *, const char *, struct requests *);
	} rows[] = {
		{"monitor", requests_monitor},
		{"status", requests_status},
		{"status --json", requests_status},
		{"promote", requests_promote},
		{"demote", requests_demote},
		{"reload", requests_reload},
		{"sync", requests_sync},
		{"allow", requests_sync},
		{"progress", requests_progress},
		{"accept", requests_accept},
		{"rollback", requests_roll_back},
	};

	if (!strncmp(line, "demote ", 7)) {
		requests_demote(request, line, data);
		return;
	}
	if (!strncmp(line, "renew ", 6)) {
		requests_renew(request, line, data);
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (!strcmp(line, rows[i].line)) {
			rows[i].handle(request, line, data);
			return;
		}
	server_answer(request, -EINVAL, "unknown request");
}
