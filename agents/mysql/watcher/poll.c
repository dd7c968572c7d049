// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "base/line.h"
#include "cluster/peers.h"
#include "daemon/ready.h"
#include "mysql/crash_check.h"
#include "host/proc.h"
#include "mysql/roles/dual.h"
#include "mysql/server/process.h"
#include "mysql/server/settings.h"
#include "mysql/watcher/private.h"

#define ACK_STALL_THRESHOLD_MS 500
#define APPLIER_STALL_THRESHOLD_MS 1500

#define LOCAL_COMMIT "a local commit"

#define ROW_CONFLICT_SCAN_TIMEOUT_MS 200 /* for reading logs, in one poll */

/* Adds the values of the status variables that match the pattern to *ret_count. */
static int sum_status_vars(struct context *ctx, const char *pattern, long long *ret_count)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(ctx, &rows, SHOW_STATUS_LIKE, pattern);

	for (size_t i = 0; i < rows_count(&rows); i++)
		*ret_count += rows_number(&rows, i, "Value", 0) & UINT32_MAX;
	return r;
}

/* Skipped transactions ------------------------------------------------------------------------- */

/*
 * Detects transactions that an administrator made a MariaDB replica skip, with sql_slave_skip_counter or
 * gtid_slave_pos. They leave a gap in the sequence numbers of its binary log. So does a statement that
 * changes nothing, which makes a gap only a suspicion.
 *
 * Both methods need a START SLAVE, so the binary log is scanned only from such a statement until
 * the next transaction is logged. That also keeps a gap in the primary's own numbers from tainting
 * every replica.
 *
 * On MySQL, the administrator commits an empty transaction with the primary's GTID, while the applier is stopped. It
 * is logged with this server's ID. The log is scanned until replication has started again.
 *
 * A MySQL applier also skips the empty transaction with which the primary adopts an errant GTID. But a point-in-time
 * recovery sends this server's GTIDs too, so their arrival counts only after a local commit.
 */

static int suspect_skip(struct context *ctx, const char *since)
{
	AUTO_BUF struct buf detail = BUF_INIT;

	buf_addf(&detail, "after %s", since);
	return doubt_raise(ctx, CAUSE_SKIP, detail.data);
}

/* Returns whether a GTID of this server has arrived that the primary did not have at its promotion. */
static bool new_own_gtid_has_arrived(const struct gtid_skip_detector *last,
				     const struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	AUTO_STATUS struct server_status promoted = {.executed_gtids = GTID_SET_INIT(GTID_MYSQL)};

	return status->last_own_gtid_from_source > last->last_own_gtid_from_source &&
	       !gtid_parse(&promoted.executed_gtids,
			   ctx->datadir_state.repl.promotion_min_position) &&
	       status->last_own_gtid_from_source >
		       status_count_gtids_from_uuid(&promoted, status->server_id_or_uuid);
}

/*
 * Reads the end of the binary log and the statement counters. The counters are read last, so that
 * they include every statement that affected the position. Without row format, a replica does not
 * log a transaction that changes nothing, and gaps are normal.
 */
static int gtid_skip_detector_read(struct context *ctx, struct gtid_skip_detector *now)
{
	AUTO_ROWS struct rows log = ROWS_INIT, variables = ROWS_INIT;
	const bool mariadb = ctx->dialect->flavour == GTID_MARIADB;
	int r = context_query(ctx, &log, "%s",
			      dialect_binlog_status_query(ctx->dialect,
							  sql_server_version(ctx->sql)));
	const char *file = rows_get(&log, 0, "File"), *position;

	if (!r)
		r = context_query(
			ctx, &variables, "SELECT @@global.server_id AS id, %s",
			mariadb ?
				"@@global.gtid_binlog_pos AS position, @@global.binlog_format = 'ROW' AS shows_skips" :
				"'' AS position, TRUE AS shows_skips");
	if (!r)
		r = sum_status_vars(ctx, mariadb ? "Com_start%slave%" : "Com_replica_start",
				    &now->start_slave_count);
	if (!r)
		r = sum_status_vars(ctx, "Com_reset", &now->com_reset_count);
	position = rows_get(&variables, 0, "position");
	if (r || !file || !position || strlen(position) >= sizeof(now->gtid_binlog_pos) ||
	    !rows_is_true(&variables, 0, "shows_skips"))
		return r;
	(void)STR_CONCAT(now->binlog_file, file);
	(void)STR_CONCAT(now->gtid_binlog_pos, position);
	now->binlog_offset = rows_number(&log, 0, "Position", 0);
	now->server_id = rows_number(&variables, 0, "id", 0);
	now->scan_pending = !mariadb && !ctx->status.applying;
	now->last_own_gtid_from_source = ctx->status.last_own_gtid_from_source;
	now->has_errant = eligibility_errant_count(ctx) > 0;
	return 0;
}

/* Reads the log from where the previous check ended, and updates now->scan_pending. */
static int gtid_skip_detector_scan(const struct gtid_skip_detector *last,
				   struct gtid_skip_detector *now, struct context *ctx,
				   bool may_have_adopted)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MARIADB);
	const bool mariadb = ctx->dialect->flavour == GTID_MARIADB;
	struct binlog_gap_check check = {.last_gtids = &position,
					 .own_server_id = (uint32_t)now->server_id,
					 .own_uuid = mariadb ? NULL : ctx->status.server_id_or_uuid,
					 .rejects_own_gtids = may_have_adopted};
	struct logfile_access logs;
	long long resets = 0;
	int r = gtid_parse(&position, last->gtid_binlog_pos);

	if (r)
		return fault_set_errno(ctx->fault, r, "cannot check for skipped transactions");
	r = context_locate_logs(ctx, LOGFILE_BINARY, &logs);
	if (r || !*logs.index_path)
		return r;
	r = binlog_check_gaps(&check, &logs, last->binlog_file, (uint64_t)last->binlog_offset,
			      ctx->fault);
	if (r == -EOPNOTSUPP && !mariadb) { /* the log is encrypted */
		*ctx->fault = FAULT_INIT;
		return 0;
	}
	if (r)
		return r;
	now->scan_pending |= now->start_slave_count != last->start_slave_count ||
			     (mariadb && !check.gtids_advanced);
	/* The applier logs a transaction before it updates gtid_slave_pos, so that is ahead only after a skip. */
	for (size_t i = 0; i < position.range_count; i++)
		check.found_gap |=
			gtid_last_in_domain(&ctx->status.slave_pos, position.ranges[i].domain).to >
			position.ranges[i].to;
	if (!check.found_gap)
		return 0;
	r = sum_status_vars(ctx, "Com_reset", &resets);
	if (r || resets != now->com_reset_count) /* the log was replaced while it was read */
		return r;
	return suspect_skip(ctx, mariadb ? last->gtid_binlog_pos : LOCAL_COMMIT);
}

/*
 * Compares the server with the previous check, and taints its data directory if it may have skipped a
 * transaction. Returns 0, or -errno with the fault set.
 */
static int detect_and_flag_gtid_skips(struct gtid_skip_detector *now, struct context *ctx,
				      pid_t server)
{
	const struct gtid_skip_detector last = *now;
	const bool is_replica = context_uses_elections(ctx) && ctx->status.read_only &&
				ctx->status.has_source;
	bool may_have_adopted;
	int r;

	*now = (struct gtid_skip_detector){.server_pid = server};
	if (!is_replica || !context_mode(ctx)->has_linear_history ||
	    doubt_prevents_vote(&ctx->doubt))
		return 0;
	r = gtid_skip_detector_read(ctx, now);
	if (r) {
		*now = last;
		return r;
	}
	may_have_adopted = new_own_gtid_has_arrived(&last, ctx);
	if (may_have_adopted && last.has_errant)
		return suspect_skip(ctx, LOCAL_COMMIT);
	/*
	 * Removing errant transactions replaces the log twice under the same name, while
	 * status.may_vote is false. An offset and a position from that time may belong to different
	 * files.
	 */
	if (!ctx->status.may_vote || last.com_reset_count != now->com_reset_count)
		*now->binlog_file = '\0';
	if (!*last.binlog_file || !*now->binlog_file || last.server_pid != server)
		return 0;
	if (last.start_slave_count == now->start_slave_count && !last.scan_pending &&
	    !now->scan_pending && !may_have_adopted)
		return 0;
	return gtid_skip_detector_scan(&last, now, ctx, may_have_adopted);
}

/* Contact with the source ---------------------------------------------------------------------- */

/*
 * A server shows a silent source as connected, with a lag of 0, until its network timeout of a minute.
 * A short timeout is no remedy: a MariaDB primary sends nothing while it searches a large binary log
 * for a replica's position, and every new connection would start that search again.
 */

/*
 * Reads the receiver's counters. Sets *ret_period_ms to the heartbeat period, or to 0 if silence would
 * prove nothing: heartbeats are off or cannot be counted, or the receiver waits for the applier.
 */
static int source_contact_read(struct context *ctx, struct source_contact *now,
			       long long *ret_period_ms)
{
	const struct dialect *d = ctx->dialect;
	AUTO_ROWS struct rows channel = ROWS_INIT, heartbeats = ROWS_INIT;
	const char *period;
	int r = context_try_query(ctx, &channel, d->replica_status_query);

	if (!r)
		r = context_try_query(ctx, &heartbeats, d->heartbeats_query);
	if (r == -EREMOTEIO) /* validate-all reports a missing privilege */
		return 0;
	period = rows_get_or_empty(&heartbeats, 0, "Slave_heartbeat_period");
	now->read_position = rows_number(&channel, 0, d->read_position_column, 0);
	now->heartbeat_count = rows_number(&heartbeats, 0, "Slave_received_heartbeats", 0);
	if (!strstr(rows_get_or_empty(&channel, 0, d->io_state_column), "relay log space"))
		*ret_period_ms = (long long)(1000 * strtod(period, NULL));
	return r;
}

/*
 * Sets status.source_silent_ms. A receiver whose heartbeat is late is reported as the server reports it
 * after its timeout: as connecting, with an unknown lag.
 */
static int inspect_source_contact(struct context *ctx, struct source_contact *last)
{
	struct server_status *status = &ctx->status;
	struct source_contact now = {.receiving = status->receiving};
	const long long asked_at_ms = clock_ms(CLOCK_MONOTONIC);
	long long period_ms = 0;
	bool advanced;
	int r = 0;

	if (!status->has_source || !context_uses_elections(ctx)) {
		*last = (struct source_contact){.seen_at_ms = 0};
		return 0;
	}
	if (status->receiving)
		r = source_contact_read(ctx, &now, &period_ms);
	if (r)
		return r;
	advanced = !last->receiving || now.read_position != last->read_position ||
		   now.heartbeat_count != last->heartbeat_count;
	if (!last->seen_at_ms || (now.receiving && (advanced || !period_ms))) {
		now.seen_at_ms = clock_ms(CLOCK_MONOTONIC);
		*last = now;
		return 0;
	}
	last->receiving = now.receiving;
	status->source_silent_ms = asked_at_ms - last->seen_at_ms;
	if (!status->receiving || status->source_silent_ms < period_ms + HEARTBEAT_LATE_AFTER_MS)
		return 0;
	status->receiving = false;
	status->receiver_connecting = status->connection_is_silent = true;
	status->lag_s = STATUS_LAG_UNKNOWN;
	if (!*status->last_repl_error)
		(void)STR_CONCAT(status->last_repl_error, "no event or heartbeat arrives");
	return 0;
}

/* The queries, which run in a thread ----------------------------------------------------------- */

/* Reads the options, because a server that cannot start on its storage cannot be queried. */
static void collect_log_directories(struct server_job *job)
{
	static const char *const names[] = {"log_bin", "relay_log", "innodb_log_group_home_dir",
					    "innodb_undo_directory", "innodb_data_home_dir"};
	AUTO_ROWS struct rows options = ROWS_INIT;
	AUTO_BUF struct buf paths = BUF_INIT;
	const char *tmpdir;

	if (settings_read(&options, job->ctx.config, &job->ctx.deadline, NULL))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *path = settings_get(&options, names[i]);

		buf_addf(&paths, "%s%s\n", path ? path : "",
			 path && *path && strstr(names[i], "_dir") ? "/" : "");
	}
	/* Large transactions are buffered in these directories, which colons separate. */
	tmpdir = settings_get(&options, "tmpdir") ?: getenv("TMPDIR");
	for (const char *c = tmpdir ? tmpdir : P_tmpdir; *c; c++)
		buf_add(&paths, *c == ':' ? "/\n" : c, *c == ':' ? 2 : 1);
	buf_adds(&paths, "/");
	(void)STR_CONCAT(job->poll_results.log_path_prefixes, paths.data);
}

/*
 * Both nodes find a conflict. A returning node that finds it as a replica is rebuilt, so the primary
 * that has continued alone need not report it. Between two primaries, either may be right.
 */
static int inspect_write_conflicts(struct context *ctx, struct row_conflict_scan *scan)
{
	const struct deadline limit = deadline_capped(&ctx->deadline, ROW_CONFLICT_SCAN_TIMEOUT_MS);
	struct logfile_access relay, binary;
	uint64_t sequence;
	int r;

	if (context_mode(ctx)->has_linear_history || !ctx->status.has_source ||
	    doubt_prevents_vote(&ctx->doubt))
		return 0;
	r = context_locate_logs(ctx, LOGFILE_RELAY, &relay);
	if (!r)
		r = context_locate_logs(ctx, LOGFILE_BINARY, &binary);
	if (r || !*relay.index_path || !*binary.index_path)
		return r;
	sequence = row_conflict_find_transaction(scan, &relay, &binary, &limit);
	if (!sequence)
		return 0;
	context_log(ctx, LOG_WARNING,
		    "transaction number %" PRIu64
		    " of the other node has replaced a row that differed here",
		    sequence);
	if (ctx->datadir_state.server_state == STATE_REPLICATING &&
	    ctx->config->resync != RESYNC_NONE)
		return doubt_raise(ctx, CAUSE_WRITE_CONFLICT, NULL);
	if (ctx->datadir_state.server_state == STATE_REPLICATING ||
	    (!ctx->status.read_only && ctx->repl.sync_set.count > 1))
		context_alert_data_loss(
			ctx,
			"both primaries have changed the same row concurrently, so the servers may differ: verify them");
	return 0;
}

/* While another node is in sync, no client may see a commit succeed without its acknowledgement. */
static int release_stalled_commits(struct context *ctx)
{
	if (ctx->repl.sync_set.count == 1)
		return source_set_semisync(ctx, false);
	if (run_record_get(ctx->call, writes_blocked))
		return dual_primary_release_with_writes_blocked(ctx);
	return 0;
}

static int inspect_and_adjust_replication(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	struct poll_results *results = &job->poll_results;
	const bool answers_peer = job->poll_options.received_query_count;
	const long long limit =
		plan_max_connections(&results->max_connections_override, &ctx->status);
	AUTO_ROWS struct rows clients = ROWS_INIT;
	int r = 0;

	if (detect_and_flag_gtid_skips(&results->gtid_skip_detector, ctx, job->server_pid) ||
	    (!answers_peer && inspect_write_conflicts(ctx, &results->write_conflict_scan)))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	if (sessions_end_workers_blocked_after_errant(ctx))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	datadir_identity(ctx->config->datadir, results->datadir_id);
	results->data_consistency = eligibility_data_consistency(ctx);
	results->taint_is_suspicion = doubt_comparison(&ctx->doubt) == COMPARE_EVERYTHING;
	results->comparison_failed = run_record_get(ctx->call, comparison_error);
	results->may_vote = eligibility_may_vote(ctx);
	results->only_suspicion_prevents_vote = eligibility_only_suspicion_prevents_vote(ctx);
	results->errant_count = eligibility_errant_count(ctx);
	results->unapplied_transactions = replica_unapplied_count(ctx);
	results->longest_write_s =
		answers_peer && !ctx->status.read_only ? sessions_oldest_write_age_s(ctx) : 0;
	/* Syncing the watermark would delay a monitor, or a node that waits for this server's position. */
	if (job->poll_options.is_periodic && !answers_peer)
		watermark_raise_required_gtids(ctx);
	if (limit) {
		context_log(
			ctx, LOG_WARNING,
			"setting max_connections to %lld (configured: %lld); the limit is raised temporarily while the cluster needs connections",
			limit, results->max_connections_override.configured_limit);
		if (context_execute(ctx, "SET GLOBAL max_connections=%lld", limit))
			context_log_and_clear_fault(ctx, LOG_WARNING);
	}
	if (job->poll_options.disable_semisync)
		r = release_stalled_commits(ctx);
	if (!r && job->poll_options.read_max_remote_session_id)
		r = context_query(
			ctx, &clients,
			"SELECT COALESCE(MAX(id), 0) AS id FROM information_schema.processlist "
			"WHERE host LIKE '%%:%%' AND host NOT RLIKE '^(127[.]|::1:|localhost:)'");
	results->max_remote_session_id = rows_number(&clients, 0, "id", -1);
	return r;
}

/* The request is from an earlier poll. MariaDB would purge the relay log if the receiver has stopped since. */
static int start_applier_for_handover(struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	if (status->applying || status->sql_errno || !status->receiving)
		return 0;
	context_log(ctx, LOG_WARNING, "starting the stopped applier: an address waits for it");
	return context_execute(ctx, "%s", ctx->dialect->start_sql_thread);
}

/* Updates job->ctx.status, which then includes whatever the ended sessions have committed. */
static int end_sessions_for_handover(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	int r;

	job->poll_results.abandoned_sessions = 0;
	if (job->poll_options.start_applier && start_applier_for_handover(ctx))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	if (job->poll_options.unblock_applier && sessions_kill_all_to_unblock(ctx))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	if ((job->poll_options.end_abandoned_sessions ||
	     job->poll_options.new_authority == AUTHORITY_PEER) &&
	    events_pause_for_handover(ctx))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	if (!job->poll_options.end_abandoned_sessions)
		return 0;
	r = sessions_end_abandoned(ctx, &job->poll_results.abandoned_sessions);
	return r ? r : context_read_server_status(ctx);
}

/*
 * Carries out job->poll_options, and fills job->poll_results and job->ctx.status. The stored
 * replication state is reloaded after the query, so that it is at least as new as the server's status.
 */
static int inspect_server(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	struct server_status *status = &ctx->status;
	const pid_t known = job->server_pid;
	int r;

	if (job->poll_options.new_authority &&
	    dual_authority_store(ctx, job->poll_options.new_authority))
		context_log_and_clear_fault(ctx, LOG_ERR);
	r = server_job_connect(job);
	if (r && job->server_pid && context_has_role(ctx, RECORDED_ROLE_STANDBY) &&
	    (r == -ECONNREFUSED || run_record_get(ctx->call, in_crash_recovery))) {
		AUTO_BUF struct buf io = BUF_INIT;

		/* No server reports its recovery over SQL, but the amount read shows progress. */
		if (!proc_read(job->server_pid, "io", &io) && !strncmp(io.data, "rchar:", 6))
			fault_prepend(
				ctx->fault,
				"the server is starting or in crash recovery, and has read %lld MB: ",
				strtoll(io.data + 6, NULL, 10) / 1000000);
	}
	if (!job->server_pid && job->poll_options.exited_server && context_uses_replication(ctx))
		crash_check_after_stop(ctx->config->datadir, job->poll_options.exited_server);
	if (job->server_pid && job->server_pid != known)
		job->new_server_pidfd = process_open_pidfd(ctx->config);
	if (!r)
		r = end_sessions_for_handover(job);
	if (!r)
		r = sum_status_vars(ctx, "Threads_connected", &status->threads_connected);
	if (!r && !status->read_only)
		r = sum_status_vars(ctx, "Com%event", &status->scheduler_event_ddl_count);
	status->max_connections_reached = status->max_connections &&
					  status->threads_connected >= status->max_connections;
	if (!r)
		r = inspect_and_adjust_replication(job);
	if (!r)
		r = inspect_source_contact(ctx, &job->poll_results.source_contact);
	if (!*job->poll_results.log_path_prefixes &&
	    (job->server_pid || run_record_get(ctx->call, repair)))
		collect_log_directories(job);
	if (r)
		sql_close(&ctx->sql);
	context_load_state(ctx);
	if (!r && job->poll_options.read_repl_state) {
		(void)context_read_repl_state(ctx);
		job->ocf_call.fault = FAULT_INIT;
	}
	job->poll_results.dual_facts = dual_primary_facts(ctx);
	return r;
}

/* This node's report --------------------------------------------------------------------------- */

static enum server_state classify_server_state(const struct watcher *w)
{
	const struct server_status *status = &w->server.status;

	if (!w->server.pid || !w->server.has_status)
		return STATE_DOWN;
	if (w->write_fence.stopping_writes_since_ms >= 0)
		return STATE_DEMOTING;
	if (!status->read_only)
		return STATE_PRIMARY;
	if (status->gtids_inconsistent)
		return STATE_DIVERGED;
	if (status->has_source && (status->receiving || status->receiver_connecting))
		return STATE_REPLICATING;
	return status->has_source && status->applying ? STATE_RECEIVER_STOPPED :
							STATE_NOT_REPLICATING;
}

int build_local_report(struct watcher *w, struct peer_report *report)
{
	const struct local_server *s = &w->server;
	const struct server_status *status = &s->status;
	/* Like a copy, that takes long, and the node cannot vote meanwhile. */
	const bool verifies =
		(w->copy_jobs.replica_repair.child || s->poll_results.comparison_failed) &&
		s->poll_results.taint_is_suspicion;
	/* A node that keeps its data stays a voter, unless that would block a failover to another one. */
	const bool keeps_vote =
		copy_jobs_copy_may_be_refused(w) &&
		(s->poll_results.position_is_complete || s->repl.sync_set.count == 1);

	*report = (struct peer_report){
		.vote = {.epoch = s->datadir_state.repl.epoch,
			 .may_lack_commits = s->datadir_state.may_lack_commits,
			 .received_gtids.flavour = status->received_gtids.flavour},
		.state = classify_server_state(w),
		.lag_s = PEER_REPORT_LAG_UNKNOWN,
		.awaits_full_copy = (copy_jobs_copy_is_pending(&w->copy_jobs) || verifies) &&
				    !keeps_vote && !status->semisync_replica,
		.sync_set = s->repl.sync_set,
	};
	(void)STR_CONCAT(report->vote.node, w->local_node);
	(void)STR_CONCAT(report->promotion_timings, s->promotion_timings);
	if (w->peers)
		peers_get_ring_id(w->peers, &report->ring_leader_id, &report->ring_seq);
	health_add_to_report(w, &report->health);
	if (!s->has_status)
		return 0;
	/* A server that no longer answers must not vote with its last known position. */
	report->may_vote = !s->poll_error && s->poll_results.may_vote && status->may_vote;
	report->votes_unless_ahead = !s->poll_error && s->poll_results.position_is_complete &&
				     s->poll_results.only_suspicion_prevents_vote;
	report->errant_count = s->poll_results.errant_count;
	if (!s->poll_error && status->has_source)
		report->lag_s = status->lag_s;
	report->semisync_role = status->semisync_source	 ? SEMISYNC_SOURCE :
				status->semisync_replica ? SEMISYNC_REPLICA :
							   SEMISYNC_OFF;
	if (status->applier_stalled || !status->receiving)
		report->unapplied_transactions = s->poll_results.unapplied_transactions;
	report->longest_write_s = s->poll_results.longest_write_s;
	report->commits_awaiting_ack = status->commits_awaiting_ack;
	return gtid_merge(&report->vote.received_gtids, &status->received_gtids);
}

static void send_report(struct watcher *w, const struct peer_report *report)
{
	AUTO_BUF struct buf text = BUF_INIT;

	peer_report_print(report, &text);
	if (!buf_error(&text))
		(void)peers_send(w->peers, text.data, text.length);
}

void broadcast_local_report(struct watcher *w, const struct peer_query *query)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag_s = PEER_REPORT_LAG_UNKNOWN};

	if (!w->peers || build_local_report(w, &report))
		return;
	if (query) {
		report.in_reply_to = *query;
		report.abandoned_sessions = handover_abandoned_sessions(w, query);
		report.obstacle = health_promotion_obstacle(w);
		report.guards_address = report.announces_address =
			config_dual_primary_id(&w->ocf_call, &w->health.nodes, w->local_node);
	}
	/* The first release rejects a report with these fields, so one without them must follow. */
	if (report.obstacle || report.guards_address) {
		send_report(w, &report);
		report.obstacle = OBSTACLE_NONE;
		report.guards_address = report.announces_address = false;
	}
	send_report(w, &report);
}

/* The server's process ------------------------------------------------------------------------- */

static void forget_server_process(struct watcher *w)
{
	if (w->server.pidfd >= 0)
		loop_unwatch(w->loop, w->server.pidfd);
	cleanup_close(&w->server.pidfd);
	w->server.pidfd = -1;
	w->server.pid = 0;
	w->server.has_status = false;
}

static void poll_on_server_exit(int fd, short events, void *data)
{
	struct watcher *w = data;

	w->server.exited_at_unix = (double)clock_ns(CLOCK_REALTIME) / 1e9;
	log_line(&w->log, LOG_INFO, "server process %d has exited", (int)w->server.pid);
	(void)waitpid(w->server.pid, NULL, WNOHANG); /* reap the server if the watcher started it */
	w->poll_scheduler.next_options.exited_server = w->server.pid;
	forget_server_process(w);
	broadcast_local_report(w, NULL);
	if (w->write_fence.server_killed)
		write_fence_restart_killed_server(w);
	else
		health_on_server_exit(w);
	poll_start(w, SQL_POLL_TIMEOUT_MS);
}

/* The results ---------------------------------------------------------------------------------- */

static void poll_detect_stalls(struct local_server *s, struct server_status *next)
{
	const struct server_status *last = &s->status;
	const long long now = clock_ms(CLOCK_MONOTONIC);

	if (!s->has_status || last->commits_awaiting_ack <= 0 || next->commits_awaiting_ack <= 0 ||
	    next->acked_commits != last->acked_commits)
		s->commit_acked_at_ms = now;
	if (!s->has_status || gtid_contains(&last->executed_gtids, &last->received_gtids) ||
	    gtid_compare(&next->executed_gtids, &last->executed_gtids) != GTID_EQUAL)
		s->applier_progress_at_ms = now;
	s->commit_acks_stalled = now - s->commit_acked_at_ms >= ACK_STALL_THRESHOLD_MS;
	next->applier_stalled = now - s->applier_progress_at_ms >= APPLIER_STALL_THRESHOLD_MS;
}

/* Removing the source is how an administrator accepts the loss of these transactions. */
static void remember_acknowledged_gtids(struct gtid_set *acknowledged,
					const struct server_status *status)
{
	if (!acknowledged->range_count || gtid_merge(acknowledged, &status->received_gtids))
		(void)gtid_copy(acknowledged, &status->received_gtids);
	if (status->read_only || !status->has_source ||
	    gtid_contains(&status->executed_gtids, acknowledged))
		gtid_release(acknowledged);
}

/*
 * Returns whether the received position includes every commit that the node has acknowledged. The watermark of
 * suspected data is not raised, so the server must have kept running, and lost nothing, since it last could vote.
 */
static bool position_is_complete(const struct local_server *last, const struct server_job *job)
{
	const struct server_status *status = &job->ctx.status;

	if (job->poll_results.may_vote)
		return status->may_vote;
	return job->poll_results.only_suspicion_prevents_vote && last->has_status &&
	       last->poll_results.position_is_complete &&
	       gtid_contains(&status->received_gtids, &last->status.received_gtids);
}

static void poll_store_results(struct watcher *w, struct server_job *job)
{
	struct local_server *s = &w->server;
	struct context *ctx = &job->ctx;
	const char *promotion = run_record_get(&job->ocf_call, promotion_timings);

	(void)STR_CONCAT(s->promotion_timings, promotion ? promotion : "");
	s->poll_error = job->result;
	if (job->result != -ETIMEDOUT)
		s->answered_at_ms = clock_ms(CLOCK_MONOTONIC);
	s->poll_fault = job->ocf_call.fault;
	s->datadir_state = ctx->datadir_state;
	s->repl = ctx->repl;
	s->poll_results.max_connections_override = job->poll_results.max_connections_override;
	s->poll_results.gtid_skip_detector = job->poll_results.gtid_skip_detector;
	s->poll_results.write_conflict_scan = job->poll_results.write_conflict_scan;
	memcpy(s->poll_results.log_path_prefixes, job->poll_results.log_path_prefixes,
	       sizeof(s->poll_results.log_path_prefixes));
	if (ctx->sql) {
		sql_close(&s->sql);
		s->sql = TAKE_PTR(ctx->sql);
	}
	if (job->result == -ESRCH) /* it may be killed, but unable to exit */
		s->has_status = false;
	if (job->result || s->pid != job->server_pid)
		return;
	health_on_poll_done(w, &ctx->status);
	poll_detect_stalls(s, &ctx->status);
	remember_acknowledged_gtids(&s->acknowledged_gtids, &ctx->status);
	job->poll_results.position_is_complete = position_is_complete(s, job);
	s->poll_results = job->poll_results;
	status_release(&s->status);
	s->status = ctx->status;
	ctx->status = (struct server_status){.lag_s = STATUS_LAG_UNKNOWN};
	s->has_status = true;
}

/* Returns whether nodes may need new connections: a failover, a start or a repair is in progress. */
static bool cluster_needs_spare_connections(const struct watcher *w)
{
	const struct peer_entry *primary = peer_reports_primary(&w->reports);
	const struct local_server *s = &w->server;

	if (!primary || s->commit_acks_stalled || s->repl.ack_nodes.count > s->repl.sync_set.count)
		return true;
	return primary->report.sync_set.count != w->reports.count ||
	       (server_is_writable(w) &&
		s->status.semisync_clients + 1 < (long long)w->reports.count);
}

/* Without its own report, this watcher has no connection to the others, and knows nothing. */
static bool no_other_server_is_reported(const struct watcher *w)
{
	const struct peer_entry *own = peer_reports_find(&w->reports, w->local_node);

	for (size_t i = 0; i < w->reports.count; i++)
		if (&w->reports.entries[i] != own &&
		    w->reports.entries[i].report.state != STATE_DOWN)
			return false;
	return own != NULL;
}

static void add_cluster_state_to_status(struct watcher *w)
{
	struct local_server *s = &w->server;
	const struct peer_entry *primary = peer_reports_find(&w->reports, s->repl.primary);

	s->status.primary_reports_not_writable = primary && primary->report.state != STATE_PRIMARY;
	s->status.primary_reports_writable = primary && !s->status.primary_reports_not_writable;
	s->status.no_other_server_reported = no_other_server_is_reported(w);
	s->status.repl_state_stale =
		peer_reports_max_epoch(&w->reports) > s->datadir_state.repl.epoch ||
		(primary && !node_names_equal(&primary->report.sync_set, &s->repl.sync_set));
	health_add_to_status(w, &s->status);
	s->status.quorum_unconfirmed_at_ms = w->write_fence.isolation.unconfirmed_at_ms;
	s->status.login = w->audit.login;
	(void)STR_CONCAT(s->status.setting_problem, w->audit.setting_problem);
	s->status.watcher_config_hash = config_replication_hash(&w->ocf_call, w->config);
	s->poll_results.max_connections_override.needed_by_cluster =
		cluster_needs_spare_connections(w);
	(void)STR_CONCAT(s->status.copy_error, copy_jobs_joiner_error(&w->copy_jobs));
}

/*
 * A request is answered only by a poll that started after it, because the agent may just have
 * changed the server. After a timeout it waits for another poll, until its own deadline.
 */
static void poll_answer_requests(struct watcher *w)
{
	struct poll_scheduler *q = &w->poll_scheduler;
	const struct local_server *s = &w->server;
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = s->poll_error || !q->request_count ? s->poll_error :
							   status_print(&s->status, s->pid, &text);
	size_t kept = 0;

	for (size_t i = 0; i < q->request_count; i++)
		if ((w->server.poll_error == -ETIMEDOUT || i >= q->request_count_at_poll_start) &&
		    !deadline_passed(&q->requests[i].deadline))
			q->requests[kept++] = q->requests[i];
		else if (r)
			control_send_error(q->requests[i].request, r, &s->poll_fault);
		else
			control_send_answer(q->requests[i].request, 0, text.data);
	q->request_count = kept;
}

static void poll_on_done(struct watcher *w, struct server_job *job)
{
	struct poll_scheduler *q = &w->poll_scheduler;

	q->job = NULL;
	if (job->new_server_pidfd >= 0) {
		forget_server_process(w);
		w->server.pid = job->server_pid;
		w->server.pidfd = TAKE_FD(job->new_server_pidfd);
		if (loop_watch(w->loop, w->server.pidfd, POLLIN, poll_on_server_exit, w))
			log_line(&w->log, LOG_ERR, "cannot watch the server process");
		else
			log_line(&w->log, LOG_INFO, "watching server process %d",
				 (int)w->server.pid);
	}
	poll_store_results(w, job);
	audit_start_if_due(w);
	add_cluster_state_to_status(w);
	facts_on_poll_done(w, job);
	(void)report_startup_status(NULL); /* a server exit is detected from now on */
	poll_answer_requests(w);
	write_fence_on_poll_done(w);
	if (!job->poll_options.received_query_count)
		broadcast_local_report(w, NULL);
	for (size_t i = 0; i < job->poll_options.received_query_count; i++)
		broadcast_local_report(w, &job->poll_options.received_queries[i]);
	copy_jobs_on_password_update(&w->copy_jobs, job->ctx.repl_password);
	if (q->may_start_background_monitor && (w->server.pid || health_storage_state(w)) &&
	    !w->exclusive_server_job)
		background_monitor_tick(w);
	q->may_start_background_monitor = false;
	if (q->has_queued_poll || q->request_count)
		poll_start(w, q->request_count ? deadline_left_ms(&q->requests[0].deadline) :
						 SQL_POLL_TIMEOUT_MS);
}

void poll_start(struct watcher *w, long long milliseconds)
{
	struct poll_scheduler *q = &w->poll_scheduler;
	struct server_job plan = {.run = inspect_server,
				  .done = poll_on_done,
				  .poll_options = q->next_options,
				  .poll_results = w->server.poll_results};

	q->has_queued_poll = q->job != NULL;
	if (q->job)
		return;
	plan.poll_options.read_max_remote_session_id = w->health.decision.problem ==
						       PROBLEM_UNREACHABLE;
	plan.ctx.sql = TAKE_PTR(w->server.sql);
	q->next_options = (struct poll_options){.received_query_count = 0};
	q->request_count_at_poll_start = q->request_count;
	if (server_job_start(w, &plan, milliseconds, &q->job))
		log_line(&w->log, LOG_ERR, "cannot start a thread to query the server");
}

/*
 * A monitor may keep one poll waiting for its whole timeout. The status must show the silence sooner,
 * and Pacemaker cannot demote a primary on failed storage before that monitor has ended.
 */
void poll_tick(struct watcher *w)
{
	struct poll_scheduler *q = &w->poll_scheduler;

	q->may_start_background_monitor = q->next_options.is_periodic = true;
	if (!q->job) {
		poll_start(w, SQL_POLL_TIMEOUT_MS);
		return;
	}
	if (!server_is_hung(w))
		return;
	if (!w->exclusive_server_job)
		background_monitor_tick(w);
	if (health_storage_state(w) < STORAGE_FAILING)
		return;
	for (size_t i = 0; i < q->request_count; i++)
		control_send_answer(q->requests[i].request, -ETIMEDOUT, "");
	q->request_count = q->request_count_at_poll_start = 0;
}

void poll_enqueue_request(struct watcher *w, struct control_request *request, long long timeout_ms)
{
	struct poll_scheduler *q = &w->poll_scheduler;

	if (q->request_count == PENDING_REQUESTS_MAX) {
		control_send_answer(request, -EBUSY, "too many concurrent monitors");
		return;
	}
	q->requests[q->request_count].request = request;
	q->requests[q->request_count++].deadline = deadline_in(timeout_ms);
	if (!q->job)
		poll_start(w, timeout_ms);
}
