// SPDX-License-Identifier: BSD-3-Clause
/*
 * Measures what a client of the primary would see, for health_decide() (watcher/rules.h).
 *
 * Routinely, the primary makes a test commit if no client commits, and the other nodes log in to it.
 * When either fails, every node also tests its storage and logs in to all others, which shows whether
 * a failover would help. No check is abandoned or repeated while it waits for a slow server or disk.
 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "base/num.h"
#include "base/untrusted_dir.h"
#include "host/privileges.h"
#include "mysql/server/process.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"

#define IDLE_BEFORE_COMMIT_PROBE_MS 2500 /* time without a commit */
#define IDLE_BEFORE_STORAGE_TEST_MS 4500
#define HEALTH_CHECK_INTERVAL_MS 1500  /* between the starts of two checks of one kind */
#define HEALTH_CONNECT_TIMEOUT_MS 1500 /* for a TCP handshake, with one retransmission */
#define SLOW_CHECK_THRESHOLD_MS 2500 /* a check that takes longer supersedes the previous result */
#define HEALTH_RESULT_MAX_AGE_MS 5000
#define HEALTH_JOB_TIMEOUT_MS 3600000
/* For a primary that has stepped down. */
#define NEW_PRIMARY_WAIT_TIMEOUT_MS 60000
/* How long a storage fault explains a server's failure. MariaDB retries a write only every 60 s. */
#define RECENT_STORAGE_FAULT_MS 90000

#define WRITE_TEST_FILE "quorate.write-test"
#define WRITE_TEST_BYTES 65536
#define BINLOG_WRITE_TEST_BYTES 4096 /* this test is repeated all day */

#define CHECK_FAILED 1
#define CHECK_UNKNOWN (-1)
#define CHECK_OVERDUE (-2)

static bool health_check_is_due(const struct health_check *check)
{
	return !check->running &&
	       clock_ms(CLOCK_MONOTONIC) - check->started_at_ms >= HEALTH_CHECK_INTERVAL_MS;
}

static void health_check_mark_started(struct health_check *check, int error)
{
	check->running = !error;
	check->started_at_ms = clock_ms(CLOCK_MONOTONIC);
}

static void health_check_mark_ended(struct health_check *check, int result)
{
	*check = (struct health_check){.started_at_ms = check->started_at_ms,
				       .ended_at_ms = clock_ms(CLOCK_MONOTONIC),
				       .result = result};
}

/* Returns the last result, CHECK_OVERDUE or CHECK_UNKNOWN. */
static int health_check_result(const struct health_check *check)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);

	if (check->running && now - check->started_at_ms >= SLOW_CHECK_THRESHOLD_MS)
		return CHECK_OVERDUE;
	return check->ended_at_ms && now - check->ended_at_ms < HEALTH_RESULT_MAX_AGE_MS ?
		       check->result :
		       CHECK_UNKNOWN;
}

/* The commit probe ----------------------------------------------------------------------------- */

/*
 * The probe must never take a GTID: after a restore, the next ones belong to the binary logs that the
 * administrator may replay at any time. So it has two steps. An unlogged commit passes the locks and
 * writes the redo log, and a test write in the directory of the binary log stands in for the log entry.
 * The replicas' reports stand in for the acknowledgement.
 */

/* Inserts and deletes a row in one transaction, in a table that every server has. */
static int health_probe_commit(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	int r = server_job_connect(job);

	if (r || ctx->status.read_only)
		return r ? r : -EROFS;
	if (run_record_get(ctx->call, writes_blocked)) /* a takeover refuses only the clients */
		r = context_execute(ctx, ALLOW_SESSION_WRITES);
	if (!r)
		r = ctx->dialect->begin_commit_probe(CONTEXT_SESSION(ctx));
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->commit_probe_insert);
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->commit_probe_delete);
	if (!r)
		r = context_execute(ctx, "COMMIT");
	/* Like a client's commit, this waits for a transaction that is being written to the binary log. */
	return r ? r :
		   context_execute(ctx, "%s",
				   dialect_binlog_status_query(ctx->dialect,
							       sql_server_version(ctx->sql)));
}

static bool commit_probe_was_denied(const struct server_job *job)
{
	return job->result == -EREMOTEIO && job->ctx.sql &&
	       dialect_is_privilege_error(sql_error_number(job->ctx.sql));
}

static enum commit_probe_outcome classify_commit_probe(const struct server_job *job)
{
	const unsigned error = job->ctx.sql ? sql_error_number(job->ctx.sql) : 0;

	if (!job->result || job->result == -EUSERS || job->result == -EROFS ||
	    commit_probe_was_denied(job))
		return COMMIT_PROBE_NO_ERROR;
	if (error == SQL_LOCK_TIMEOUT_ERROR || error == SQL_DEADLOCK)
		return COMMIT_PROBE_LOCK_TIMEOUT;
	return sql_is_storage_error(error) ? COMMIT_PROBE_STORAGE_ERROR : COMMIT_PROBE_OTHER_ERROR;
}

static void health_on_commit_seen(struct watcher *w)
{
	w->health.last_commit_at_ms = clock_ms(CLOCK_MONOTONIC);
	w->health.no_commit_since_promotion = false;
}

void health_on_poll_done(struct watcher *w, struct server_status *next)
{
	const struct server_status *last = &w->server.status;
	const bool moved = gtid_compare(&next->executed_gtids, &last->executed_gtids) != GTID_EQUAL;
	/* A commit that waits for its acknowledgement is already part of the position. */
	const bool committed = next->semisync_source ? next->acked_commits != last->acked_commits :
						       moved;

	if (!w->server.has_status)
		w->health.last_commit_at_ms = clock_ms(CLOCK_MONOTONIC);
	else if (committed && !last->read_only && !next->read_only)
		health_on_commit_seen(w);
	/* The stall is then reported and ended before the first client has to wait for it. */
	if (w->config->commit_probe && !committed &&
	    idle_primary_counts_as_stalled(next, &w->server.repl, &w->reports, w->local_node))
		next->commits_awaiting_ack = MAX(next->commits_awaiting_ack, 1);
}

/* An exit code other than EXIT_FAILURE says nothing about the storage, as after a downgrade. */
static void on_binlog_test_done(int status, bool timed_out, void *data)
{
	struct watcher *w = data;
	const bool failed = WIFEXITED(status) && WEXITSTATUS(status) == EXIT_FAILURE;

	health_check_mark_ended(&w->health.binlog_test, failed);
	if (!failed)
		health_on_commit_seen(w);
}

/*
 * Runs a subcommand that writes test files. It is a process, because a thread that is blocked on the
 * disk would keep the watcher from exiting. Without the watcher's environment, a stop does not wait for
 * it either.
 */
static void health_start_write_test(struct watcher *w, struct health_check *check,
				    const char *subcommand, const struct child_ops *ops)
{
	const char *const argv[] = {subcommand, w->config->user, w->config->datadir,
				    w->server.poll_results.log_path_prefixes, NULL};
	const struct child_options plan = {
		.argv = argv, .envp = (const char *const[]){NULL}, .ops = ops, .data = w};
	struct child *child;

	if (health_check_is_due(check))
		health_check_mark_started(check, watcher_spawn_subcommand(w, plan, &child, NULL));
}

static void on_commit_probe_done(struct watcher *w, struct server_job *job)
{
	static const struct child_ops ops = {.on_exited = on_binlog_test_done};
	struct health *h = &w->health;
	const enum commit_probe_outcome outcome = classify_commit_probe(job);

	if (outcome >= COMMIT_PROBE_STORAGE_ERROR && (int)outcome != h->commit_probe.result)
		log_line(&w->log, LOG_WARNING, "the commit probe has failed: %s",
			 job->ocf_call.fault.reason);
	health_check_mark_ended(&h->commit_probe, (int)outcome);
	if (!job->result)
		health_start_write_test(w, &h->binlog_test, "test-binlog-storage", &ops);
	else if (commit_probe_was_denied(
			 job)) /* the primary counts as idle; validate-all says so */
		h->last_commit_at_ms = h->commit_probe.ended_at_ms;
}

/*
 * The first step is repeated while the second hangs, and takes precedence: a backup may have locked
 * the server and frozen its filesystem between them.
 */
static enum commit_probe_outcome commit_probe_result(const struct health *h)
{
	const int commit = health_check_result(&h->commit_probe);
	const int binlog = health_check_result(&h->binlog_test);

	if (commit > COMMIT_PROBE_NO_ERROR)
		return (enum commit_probe_outcome)commit;
	if (commit == CHECK_OVERDUE || binlog == CHECK_OVERDUE)
		return COMMIT_PROBE_OVERDUE;
	return binlog == CHECK_FAILED ? COMMIT_PROBE_STORAGE_ERROR : COMMIT_PROBE_NO_ERROR;
}

static bool is_writable_cluster_primary(const struct watcher *w)
{
	return w->peers && w->health.nodes.count > 1 && server_is_writable(w) &&
	       w->server.datadir_state.server_state == STATE_PRIMARY &&
	       w->write_fence.stopping_writes_since_ms < 0;
}

void health_start_commit_probe(struct watcher *w)
{
	struct health *h = &w->health;
	const bool idle = clock_ms(CLOCK_MONOTONIC) - h->last_commit_at_ms >=
			  IDLE_BEFORE_COMMIT_PROBE_MS;
	const struct server_job plan = {.run = health_probe_commit, .done = on_commit_probe_done};

	/* The write fence would have to wait for a running probe. */
	if (w->config->commit_probe && idle && !write_fence_is_imminent(w) &&
	    is_writable_cluster_primary(w) && !w->server.poll_error &&
	    w->server.poll_results.data_consistency == DATA_COMPLETE &&
	    !w->server.commit_acks_stalled && health_check_is_due(&h->commit_probe))
		health_check_mark_started(&h->commit_probe,
					  server_job_start(w, &plan, HEALTH_JOB_TIMEOUT_MS, NULL));
}

/* Logins to other nodes ------------------------------------------------------------------------ */

/*
 * A complete login, because a server blocks a host after too many interrupted handshakes. Only the
 * TCP connection is evaluated: a slow or refused login is no network fault.
 */
static int health_test_peer_login(struct server_job *job)
{
	struct context *ctx = &job->ctx;

	ctx->peer_connect_timeout_ms = HEALTH_CONNECT_TIMEOUT_MS;
	return context_query_peer(ctx, &ctx->nodes.nodes[job->peer_index], HEALTH_JOB_TIMEOUT_MS,
				  "DO 0", NULL);
}

static void health_on_login_done(struct watcher *w, struct server_job *job)
{
	struct health_check *check = &w->health.login_tests[job->peer_index];
	const bool failed = job->result == -ECONNREFUSED;
	const bool known = health_check_result(check) == failed;

	health_check_mark_ended(check, failed);
	if (!known)
		watcher_defer(w, TASK_BROADCAST_REPORT);
}

static void health_start_login_tests(struct watcher *w, bool all)
{
	for (size_t i = 0; i < w->health.nodes.count; i++) {
		const char *node = w->health.nodes.nodes[i].name;
		const struct peer_entry *peer = peer_reports_find(&w->reports, node);
		struct health_check *check = &w->health.login_tests[i];
		const struct server_job plan = {.run = health_test_peer_login,
						.done = health_on_login_done,
						.peer_index = i};

		if (peer && strcmp(node, w->local_node) != 0 && health_check_is_due(check) &&
		    (all || peer->report.state == STATE_PRIMARY))
			health_check_mark_started(
				check, server_job_start(w, &plan, HEALTH_JOB_TIMEOUT_MS, NULL));
	}
}

/* The storage test ----------------------------------------------------------------------------- */

static int health_write_test_file(const char *directory, size_t bytes)
{
	static const char block[WRITE_TEST_BYTES];
	AUTO_CLOSE int dir = -1, file = -1;
	int r = untrusted_dir_open(directory, &dir);

	if (r)
		return r;
	(void)unlinkat(dir, WRITE_TEST_FILE, 0);
	r = untrusted_dir_create_file(dir, WRITE_TEST_FILE, &file);
	if (r) /* other users and servers share a temporary directory */
		return r == -EEXIST ? 0 : r;
	(void)unlinkat(dir, WRITE_TEST_FILE, 0);
	errno = ENOSPC; /* the cause of a short write */
	return write(file, block, bytes) != (ssize_t)bytes || fsync(file) < 0 ? -errno : 0;
}

/* A directory that is missing or forbidden says nothing about the storage. */
static bool write_test_passed(int result)
{
	return !result || result == -EACCES || result == -ENOENT;
}

/* The tests run as the server's user, who has no access to reserved blocks and may have a quota. */
static int become_server_user(const char *user)
{
	return privileges_drop_to_user(user, user, &(struct privileges){.no_new_privs = true});
}

/* Cuts a path prefix down to its directory, in place. Returns NULL if it names none. */
static const char *directory_of_prefix(char *prefix)
{
	char *slash = prefix ? strrchr(prefix, '/') : NULL;

	if (!slash)
		return NULL;
	slash[1] = '\0';
	return prefix;
}

/*
 * Only the data directory needs spare space: a server runs with a small tmpdir, or a volume that its redo
 * log fills.
 */
int health_test_storage(const struct command_line *line)
{
	const char *user = line->operands[0], *datadir = line->operands[1];
	AUTO_FREE char *prefixes = strdup(line->operands[2]);
	int r;

	if (become_server_user(user) || disk_is_full(datadir, START_FREE_BYTES_MIN))
		return EXIT_FAILURE;
	r = chdir(datadir) < 0 ? -errno : health_write_test_file(".", WRITE_TEST_BYTES);
	for (char *rest = prefixes; rest && write_test_passed(r);) {
		const char *directory = directory_of_prefix(strsep(&rest, "\n"));

		if (directory)
			r = health_write_test_file(directory, WRITE_TEST_BYTES);
	}
	return write_test_passed(r) ? EXIT_SUCCESS : EXIT_FAILURE;
}

int health_test_binlog_storage(const struct command_line *line)
{
	const char *user = line->operands[0], *datadir = line->operands[1];
	AUTO_FREE char *prefix = strndup(line->operands[2], strcspn(line->operands[2], "\n"));
	const char *directory = directory_of_prefix(prefix) ?: ".";
	int r;

	if (become_server_user(user))
		return EX_OSERR;
	r = chdir(datadir) < 0 ? -errno :
				 health_write_test_file(directory, BINLOG_WRITE_TEST_BYTES);
	return write_test_passed(r) ? EXIT_SUCCESS : EXIT_FAILURE;
}

static bool health_storage_is_failing(const struct health *h)
{
	const int result = health_check_result(&h->storage_test);

	return result == CHECK_OVERDUE || result == CHECK_FAILED;
}

static bool health_storage_test_is_pending(const struct health *h)
{
	return h->storage_test.running && health_check_result(&h->storage_test) == CHECK_UNKNOWN;
}

static bool health_storage_failed_recently(const struct health *h)
{
	return health_storage_is_failing(h) ||
	       (h->storage_failed_at_ms &&
		clock_ms(CLOCK_MONOTONIC) - h->storage_failed_at_ms < RECENT_STORAGE_FAULT_MS);
}

/* An action that has killed the server may have restarted it during the test, or asked for that. */
static void health_report_crash_if_due(struct watcher *w)
{
	struct health *h = &w->health;

	if (health_storage_is_failing(h))
		h->storage_failed_at_ms = clock_ms(CLOCK_MONOTONIC);
	if (!h->crash_unreported || health_storage_test_is_pending(h))
		return;
	h->crash_unreported = false;
	if (health_storage_failed_recently(h))
		log_line(&w->log, LOG_WARNING,
			 "the server has died, and the storage hangs, fails or is full");
	else if (!w->exclusive_server_job && !process_find(w->config))
		report_resource_failure(w, "the server has died");
}

static void health_on_storage_test_done(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	health_check_mark_ended(&w->health.storage_test, status != 0);
	health_report_crash_if_due(w);
}

static void health_start_storage_test(struct watcher *w)
{
	static const struct child_ops ops = {.on_exited = health_on_storage_test_done};

	health_start_write_test(w, &w->health.storage_test, "test-storage", &ops);
}

void health_on_server_exit(struct watcher *w)
{
	struct health_check *test = &w->health.storage_test;

	if (!test->running) /* the last result is from before the crash */
		test->started_at_ms = test->ended_at_ms = 0;
	w->health.crash_unreported = true;
	prepare_failure_report(w);
	health_start_storage_test(w);
	health_report_crash_if_due(w);
}

/* The decision --------------------------------------------------------------------------------- */

/* Returns whether any node doubts a primary in a way that may lead to a failover. */
static bool health_primary_is_suspect(const struct watcher *w)
{
	for (size_t i = 0; i < w->reports.count; i++) {
		const struct peer_report *report = &w->reports.entries[i].report;

		if (report->state != STATE_PRIMARY)
			continue;
		if (report->health.problem == PROBLEM_STORAGE)
			return true;
		for (size_t k = 0; k < w->reports.count; k++)
			if (node_names_has(&w->reports.entries[k].report.health.unreachable_nodes,
					   report->vote.node))
				return true;
	}
	return false;
}

void health_test_if_primary_suspect(struct watcher *w)
{
	if (!health_primary_is_suspect(w))
		return;
	health_start_login_tests(w, true);
	health_start_storage_test(w);
}

static bool source_is_lost(const struct server_status *status)
{
	return status->receiver_connecting && status->source_silent_ms >= HEARTBEAT_LATE_AFTER_MS;
}

/* The facts are those of the last poll, but tests and reports arrive in between. */
enum promotion_obstacle health_promotion_obstacle(const struct watcher *w)
{
	const struct peer_entry *primary = peer_reports_primary(&w->reports);
	struct instance_facts facts = w->server.facts;

	if (!w->server.has_status && facts.server == SERVER_ANSWERS)
		facts.server = SERVER_NOT_RUNNING;
	facts.storage = health_storage_state(w);
	if (primary) {
		/* This node's copy of the replication state follows within seconds. */
		facts.in_sync_set = node_names_has(&primary->report.sync_set, w->local_node);
		facts.primary_is_failing = primary->report.health.problem ||
					   health_primary_is_suspect(w);
	}
	return decide_promotion_obstacle(&facts);
}

void health_add_to_report(const struct watcher *w, struct peer_health *report)
{
	const struct health *h = &w->health;
	const struct local_server *s = &w->server;
	const bool suspect = health_primary_is_suspect(w);

	if (is_writable_cluster_primary(w))
		report->problem = h->decision.problem;
	else if (s->poll_error == -ESRCH && health_storage_is_failing(h))
		report->problem = PROBLEM_STORAGE;
	for (size_t i = 0; i < h->nodes.count; i++) {
		const char *node = h->nodes.nodes[i].name;
		const int result = health_check_result(&h->login_tests[i]);

		if (result == CHECK_FAILED)
			(void)node_names_add(&report->unreachable_nodes, node);
		else if (result != CHECK_UNKNOWN && suspect)
			(void)node_names_add(&report->reachable_nodes, node);
	}
	report->cannot_acknowledge = server_is_hung(w) ||
				     (s->has_status && source_is_lost(&s->status));
	report->can_take_over = suspect && !health_check_result(&h->storage_test) &&
				!report->problem &&
				obstacle_allows_takeover(health_promotion_obstacle(w));
}

static void health_evaluate(struct watcher *w)
{
	struct health *h = &w->health;
	const bool probe_running = h->commit_probe.running || h->binlog_test.running;
	const long long max_session_id = w->server.poll_results.max_remote_session_id;
	const long long now = clock_ms(CLOCK_MONOTONIC);
	const struct health_facts facts = {
		.local_node = w->local_node,
		.repl = &w->server.repl,
		.reports = &w->reports,
		.node_count = h->nodes.count,
		.now_ms = now,
		.health_timeout_ms = w->config->health_timeout,
		.since_commit_ms = now - h->last_commit_at_ms,
		.ack_waited_ms =
			w->server.commit_acks_stalled ? now - w->server.commit_acked_at_ms : 0,
		.commit_probe_outcome = commit_probe_result(h),
		.storage_failed = health_storage_is_failing(h),
		.first_storage_test_pending = health_storage_test_is_pending(h),
		.committed_since_promotion = !h->no_commit_since_promotion,
		.reachable_by_clients = h->max_session_id_at_outage >= 0 &&
					max_session_id > h->max_session_id_at_outage,
	};
	const struct health_decision next = health_decide(&facts, h->decision.problem_since);
	const struct config_node *self = config_find_node(&h->nodes, w->local_node);
	char text[PROBLEM_TEXT_MAX];

	if (next.problem != h->decision.problem)
		log_line(&w->log, next.problem ? LOG_WARNING : LOG_NOTICE, "%s",
			 next.problem ? primary_problem_text_with_port(next.problem, self, text) :
					"the primary is healthy again");
	if (next.step_down && !h->decision.step_down)
		log_line(
			&w->log, LOG_WARNING,
			"giving up the primary role after health_timeout: an in-sync replica is healthy");
	h->decision = next;
	if (next.problem != PROBLEM_UNREACHABLE)
		h->max_session_id_at_outage = -1;
	else if (h->max_session_id_at_outage < 0)
		h->max_session_id_at_outage = max_session_id;
	if (!next.problem_since || next.has_successor || h->local_primary_failing_at_ms)
		h->local_primary_failing_at_ms = next.problem_since ? facts.now_ms : 0;
	if (facts.ack_waited_ms || (facts.since_commit_ms >= IDLE_BEFORE_STORAGE_TEST_MS &&
				    facts.commit_probe_outcome != COMMIT_PROBE_LOCK_TIMEOUT &&
				    (probe_running || facts.commit_probe_outcome)))
		health_start_storage_test(w);
}

bool health_recently_failed_as_primary(const struct watcher *w)
{
	return w->health.local_primary_failing_at_ms &&
	       clock_ms(CLOCK_MONOTONIC) - w->health.local_primary_failing_at_ms <
		       NEW_PRIMARY_WAIT_TIMEOUT_MS;
}

/* A server that starts before the election could win it, or vote with commits that no node can fetch. */
bool health_awaits_successor(const struct watcher *w)
{
	return health_recently_failed_as_primary(w) &&
	       peer_reports_max_epoch(&w->reports) <= w->health.last_epoch_as_primary;
}

enum storage_state health_storage_state(const struct watcher *w)
{
	const struct health *h = &w->health;

	if (!health_storage_is_failing(h))
		return health_storage_failed_recently(h) ? STORAGE_RECOVERED : STORAGE_OK;
	return (server_is_writable(w) ? h->decision.step_down : !health_primary_is_suspect(w)) ?
		       STORAGE_FAILING :
		       STORAGE_FAILING_NO_SUCCESSOR;
}

void health_reply_storage_state(struct watcher *w, struct control_request *request)
{
	char text[24];

	health_start_storage_test(w);
	control_send_answer(request, health_storage_test_is_pending(&w->health) ? -EINPROGRESS : 0,
			    num_format(health_storage_state(w), text));
}

void health_tick(struct watcher *w)
{
	struct health *h = &w->health;

	health_start_login_tests(w, false);
	health_test_if_primary_suspect(w);
	if (is_writable_cluster_primary(w)) {
		h->last_epoch_as_primary = w->server.datadir_state.repl.epoch;
		health_evaluate(w);
	} else {
		h->decision = (struct health_decision){.problem = PROBLEM_NONE};
		h->last_commit_at_ms = clock_ms(CLOCK_MONOTONIC);
		h->no_commit_since_promotion |= w->server.has_status;
	}
	if (server_is_hung(w) || (w->server.poll_error && health_storage_failed_recently(h)))
		health_start_storage_test(w);
	health_report_crash_if_due(w);
}

void health_add_to_status(struct watcher *w, struct server_status *status)
{
	const struct health_decision *d = &w->health.decision;
	const bool primary = is_writable_cluster_primary(w);

	/* A monitor would release a stall that this status shows, but the last tick did not see. */
	if (primary)
		health_evaluate(w);
	status->primary_problem = primary ? d->problem : PROBLEM_NONE;
	status->freeze_sync_set = primary && d->freeze_sync_set;
	status->must_step_down = primary ? d->step_down : health_awaits_successor(w);
}
