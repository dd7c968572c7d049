// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs the agent's monitor from the watcher, so that a stalled primary, a changed in-sync set or a
 * blocked applier is handled within seconds instead of at Pacemaker's next interval.
 *
 * A refresh is a child process ("quorate-mysql refresh") that takes the instance lock like any monitor.
 * It updates the replication state and the node attributes, and never reports a failure.
 * The watcher does that itself, with crm_resource.
 */

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "cluster/node_attribute.h"
#include "host/lockfile.h"
#include "mysql/decide.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"
#include "ocf/agent.h"
#include "ocf/role.h"

#define REFRESH_TIMEOUT_MS 15000
#define REFRESH_PASSWORD_MAX 4096
#define CRM_RESOURCE_PATH "/usr/sbin/crm_resource"
#define FAILURE_REPORT_TIMEOUT_MS 30000

/* Intervals between refreshes while nothing changes. */
#define REFRESH_URGENT_INTERVAL_MS 1
#define REFRESH_JOINING_INTERVAL_MS 1500
#define REFRESH_REPLICA_INTERVAL_MS 30000
#define REFRESH_PRIMARY_INTERVAL_MS 10000 /* only a query notices that the CIB option has changed */

/* Returns a hash of everything that can change the result of the agent's monitor. */
static uint64_t hash_cluster_state(const struct watcher *w)
{
	const struct local_server *s = &w->server;
	const struct server_status *status = &s->status;
	const int result = watcher_server_hangs(w) ? -ETIMEDOUT : s->poll_result;
	const bool step_down = status->step_down || w->health.decision.step_down;
	const long long own[] = {s->pid,
				 result,
				 s->results.data_verdict,
				 s->repl.epoch,
				 status->read_only,
				 status->receiving,
				 status->applying,
				 status->applier_blocked,
				 status->connections_full,
				 status->semisync_source,
				 status->semisync_clients,
				 status->event_ddl_count,
				 status->primary_problem,
				 status->hold_sync_set,
				 step_down,
				 status->repl_outdated,
				 s->commits_stalled,
				 s->results.applier_caught_up};
	uint64_t hash = hash_update(hash_text(status->copy_error), own, sizeof(own));

	for (size_t i = 0; i < w->reports.count; i++) {
		const struct peer_report *r = &w->reports.entries[i].report;
		const long long peer[] = {w->reports.entries[i].node_id,
					  r->state,
					  r->vote.epoch,
					  r->semisync,
					  (long long)r->sync_set.count,
					  r->may_vote,
					  r->errant_count > 0,
					  r->awaits_copy};

		hash = hash_update(hash, peer, sizeof(peer));
	}
	return hash;
}

static long long refresh_interval(const struct watcher *w)
{
	const struct local_server *s = &w->server;
	const long long replicas = (long long)s->repl.sync_set.count - 1;

	if (!watcher_is_writable(w))
		return s->status.repl_outdated && s->repl.epoch == s->state.repl.epoch ?
			       REFRESH_JOINING_INTERVAL_MS :
			       REFRESH_REPLICA_INTERVAL_MS;
	if (s->commits_stalled || s->status.semisync_clients < replicas ||
	    (replicas && !s->status.semisync_source))
		return REFRESH_URGENT_INTERVAL_MS;
	return s->status.semisync_clients > replicas ? REFRESH_JOINING_INTERVAL_MS :
						       REFRESH_PRIMARY_INTERVAL_MS;
}

static void refresh_on_exit(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->refresh.child = NULL;
	if (status)
		refresh_schedule(w);
	watcher_defer(w, TASK_WRITE_FENCE); /* the instance lock is free */
	if (w->refresh.pending_failure)
		refresh_report_failure(w, TAKE(w->refresh.pending_failure));
}

/* A change counts once it has lasted for one tick, which keeps a refresh out of a failover's way. */
void refresh_tick(struct watcher *w)
{
	static const struct child_ops ops = {.done = refresh_on_exit};
	/* A pipe keeps the password out of /proc/PID/environ. */
	const struct child_options plan = {.argv = (const char *const[]){REFRESH_ACTION_NAME, NULL},
					   .input = w->config->replication_passwd,
					   .timeout_ms = REFRESH_TIMEOUT_MS,
					   .ops = &ops,
					   .data = w};
	struct fault fault = FAULT_INIT;
	const uint64_t hash = hash_cluster_state(w);
	const bool changed = hash != w->refresh.state_hash_at_run &&
			     hash == w->refresh.state_hash_at_tick;
	const long long now = clock_ms(CLOCK_MONOTONIC);

	w->refresh.state_hash_at_tick = hash;
	if (w->refresh.child || !(changed || now - w->refresh.started >= refresh_interval(w)))
		return;
	w->refresh.state_hash_at_run = hash;
	w->refresh.started = now;
	if (watcher_spawn(w, plan, &w->refresh.child, &fault))
		log_line(&w->log, LOG_WARNING,
			 "cannot start the background monitor (quorate-mysql refresh): %s",
			 fault.reason);
}

void refresh_schedule(struct watcher *w)
{
	w->refresh.state_hash_at_run = 0;
}

void refresh_cancel(struct watcher *w)
{
	if (w->refresh.child)
		(void)kill(-child_pid(w->refresh.child), SIGKILL);
	refresh_schedule(w);
}

int refresh_run(const struct command_line *line)
{
	AUTO_BUF struct buf password = BUF_INIT;
	struct call call;
	int r = call_init(&call, &agent, REFRESH_ACTION_NAME);

	call.deadline = deadline_in(REFRESH_TIMEOUT_MS);
	if (!r)
		r = file_read_fd(STDIN_FILENO, REFRESH_PASSWORD_MAX, &password);
	if (!r && password.length)
		r = setenv("OCF_RESKEY_replication_passwd", password.data, 1);
	if (!r)
		r = call_load_config(&call);
	/*
	 * Skip the refresh after the write fence has stopped this primary: the probe that may make
	 * it writable again needs the instance lock.
	 */
	if (!r && record_get(&call.run_record, "role") &&
	    !record_get(&call.run_record, RECORD_WRITE_FENCED))
		r = role_monitor(&call);
	call_release(&call);
	return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}

/* Failure reports ------------------------------------------------------------------------------ */

static void on_failure_reported(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->refresh.report_child = NULL;
	if (timed_out || status)
		log_line(
			&w->log, LOG_WARNING,
			"cannot report the failure with %s; the next monitor operation will report it",
			CRM_RESOURCE_PATH);
}

static void refresh_read_fail_count(bool errors, const char *bytes, size_t length, void *data)
{
	AUTO_FREE char *text = errors ? NULL : strndup(bytes, length);
	long long *count = &((struct watcher *)data)->refresh.fail_count;
	const char *node, *value;

	if (node_attribute_next(&(char *){text}, &node, &value) && *value &&
	    num_parse(value, 0, UINT16_MAX, count))
		*count = -1; /* INFINITY */
}

static void refresh_record_fail_count(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->refresh.fail_count_child = NULL;
	if (!timed_out && w->refresh.fail_count >= 0)
		context_record_number(&w->call, RECORD_FAIL_COUNT, w->refresh.fail_count);
}

/*
 * Records the fail count for watcher_client_correct_fail_count(). The query runs in parallel with the
 * report, which must not be delayed. If it loses that race, the count is only corrected less.
 */
static void refresh_query_fail_count(struct watcher *w)
{
	static const struct child_ops ops = {.output = refresh_read_fail_count,
					     .done = refresh_record_fail_count};
	char name[sizeof(w->resource) + 32];
	const char *const argv[] = {NODE_ATTRIBUTE_PROGRAM, "-n", name, "-Q", "-N", w->self, NULL};
	const struct child_options plan = {
		.argv = argv, .timeout_ms = FAILURE_REPORT_TIMEOUT_MS, .ops = &ops, .data = w};

	(void)snprintf(name, sizeof(name), FAIL_COUNT_ATTRIBUTE_FORMAT, (int)strlen(w->resource),
		       w->resource);
	w->refresh.fail_count = 0; /* a missing attribute prints nothing */
	if (!w->refresh.fail_count_child)
		(void)child_start(w->loop, &plan, &w->refresh.fail_count_child, NULL);
}

void refresh_report_failure(struct watcher *w, const char *why)
{
	static const struct child_ops ops = {.done = on_failure_reported};
	const char *const argv[] = {CRM_RESOURCE_PATH, "--fail", "--resource", w->resource,
				    "--node",	       w->self,	 NULL};
	const struct child_options plan = {
		.argv = argv, .timeout_ms = FAILURE_REPORT_TIMEOUT_MS, .ops = &ops, .data = w};
	const struct deadline now = {.at_ns = 0};
	AUTO_CLOSE int lock = -1;
	struct fault fault = FAULT_INIT;

	refresh_cancel(w);
	if (w->refresh.child) {
		w->refresh.pending_failure = why;
		return;
	}
	call_load_record(&w->call);
	if (w->refresh.report_child || !record_get(&w->call.run_record, "role") ||
	    context_is_repairing(&w->call) || lockfile_take(w->call.lock_path, &now, &lock))
		return;
	/* crm_resource cannot pass an exit reason, so explain what crm_mon will show. */
	log_line(&w->log, LOG_WARNING,
		 "%s: notifying Pacemaker, which shows it as %s_asyncmon_0, \"Simulated failure\"",
		 why, w->resource);
	refresh_query_fail_count(w);
	if (child_start(w->loop, &plan, &w->refresh.report_child, &fault))
		log_line(&w->log, LOG_WARNING, "%s", fault.reason);
}
