// SPDX-License-Identifier: BSD-3-Clause
/*
 * A monitor and its repair, in the order in which ocf/role.c runs them:
 *
 * 1. observe_instance() collects the facts. It does not change the server, but may mark the data as
 *    tainted (see context_read_server_status()) and keeps its timers in the run record.
 * 2. While decide_state_and_action() returns an action, repair_instance() executes it under the
 *    instance lock. Starts and notifications use the same loop, decide_and_act().
 * 3. publish_node_attributes() sets the reader attribute, the promotion score and the watermark.
 */

#include "mysql/monitor.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/num.h"
#include "host/proc.h"
#include "mysql/copy/staging.h"
#include "mysql/paths.h"
#include "mysql/roles/dual.h"
#include "mysql/server/process.h"
#include "ocf/attribute_cache.h"
#include "ocf/start_gate.h"

#define QUORUM_WAIT_TIMEOUT_MS 5000
#define QUORUM_POLL_INTERVAL_MS 50
#define CANDIDATE_RELAY_APPLY_TIMEOUT_MS 10000 /* the default --max-lag of quorate switchover */

#define WARNING_TEXT_FREEZE_MS 10000
#define ATTRIBUTE_RESEND_INTERVAL_MS 25000
#define ATTRIBUTE_DELIVERY_DELAY_MS 1000 /* for a node attribute to reach the controller */

/* 1. Observing --------------------------------------------------------------------------------- */

/*
 * Pacemaker runs no other operation of the resource during a monitor, and no new transition while
 * such an operation waits. A monitor therefore waits only briefly for a hung replica, and the time
 * without an answer is added up across monitors.
 */
#define REPLICA_QUERY_TIMEOUT_MS 3000
#define HUNG_SERVER_QUERY_TIMEOUT_MS 1000
#define COMMIT_STALL_THRESHOLD_MS 1500

#define STARTUP_IDLE_TIMEOUT_MS 300000

void observation_release(void *observation)
{
	context_close(&((struct observation *)observation)->ctx);
}

/*
 * Returns how long to wait for the server. Actions other than monitor use a quarter of their time,
 * and keep the rest to deal with a hung server.
 */
static long long server_query_timeout_ms(const struct observation *o)
{
	const struct context *ctx = &o->ctx;
	const bool unresponsive = run_timer_is_running(run_record_get(ctx->call, unresponsive));

	if (o->trigger == TRIGGER_OTHER_ACTION)
		return deadline_left_ms(&ctx->deadline) / 4;
	if (o->trigger != TRIGGER_MONITOR_BY_WATCHER &&
	    !(context_uses_elections(ctx) && context_has_role(ctx, RECORDED_ROLE_STANDBY)))
		return deadline_left_ms(&ctx->deadline);
	return unresponsive ? HUNG_SERVER_QUERY_TIMEOUT_MS : REPLICA_QUERY_TIMEOUT_MS;
}

/*
 * Queries the local server, preferably through the watcher: its open connection is cheaper than a
 * new one, and works even if max_connections is exhausted.
 */
static int observe_server(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const struct deadline wait = deadline_capped(&ctx->deadline, server_query_timeout_ms(o));
	int r = -ESRCH;

	if (o->trigger != TRIGGER_OTHER_ACTION && context_uses_elections(ctx))
		r = watcher_client_query_server(ctx->call, &wait, o->server_pid, &ctx->status);
	o->watcher_answered = r != -ESRCH;
	if (o->watcher_answered) {
		doubt_load(ctx); /* the poll that has answered may have raised one */
		return r;
	}
	*ctx->fault = FAULT_INIT;
	return context_connect_read_status_within(ctx, o->server_pid, deadline_left_ms(&wait));
}

/* Sets o->server_pid and o->query_error, and replaces the context of an earlier call. */
static void find_and_query_server(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const struct mysql_config *config = ctx->config;
	struct call *call = ctx->call;

	context_close(ctx);
	*ctx = (struct context){.config = config, .call = call};
	call->fault = FAULT_INIT;
	o->query_error = 0;
	o->server_pid = process_find(config);
	if (!o->server_pid)
		return;
	(void)signal(SIGPIPE, SIG_IGN);
	o->query_error = context_open(ctx, call, config);
	if (!o->query_error)
		o->query_error = observe_server(o);
	/* A KILL by the administrator or a concurrent watcher monitor is not a server failure. */
	if (o->query_error == -ECONNRESET) {
		*ctx->fault = FAULT_INIT;
		o->query_error = observe_server(o);
	}
}

static bool test_table_is_unreadable(struct observation *o)
{
	struct context *ctx = &o->ctx;
	AUTO_BUF struct buf table = BUF_INIT;

	if (o->trigger != TRIGGER_MONITOR || ctx->call->check_level < 10 ||
	    !ctx->config->test_table)
		return false;
	/* A replica that is empty or needs a full copy may lack the table, which no restart would fix. */
	if (context_uses_elections(ctx) && ctx->status.read_only &&
	    (!ctx->status.executed_gtids.range_count || standby_awaits_full_copy(ctx) ||
	     run_record_get(ctx->call, reinit_requested)))
		return false;
	sql_quote_table(&table, ctx->config->test_table);
	return (!ctx->sql && context_connect(ctx, o->server_pid)) || buf_error(&table) ||
	       context_execute(ctx, "SELECT 1 FROM %s LIMIT 1", table.data);
}

/* A recovery may take any time, so only a long time without I/O shows that it hangs. */
static bool startup_makes_progress(struct call *call, pid_t server)
{
	AUTO_BUF struct buf io = BUF_INIT;
	char text[32];

	if (proc_read(server, "io", &io))
		return true;
	(void)num_format(hash_text(io.data), text);
	if (!strcmp(text, run_record_get(call, startup_io_hash)))
		return run_timer_track(call, startup_idle, true) < STARTUP_IDLE_TIMEOUT_MS;
	run_timer_restart_or_clear(call, startup_idle, false);
	run_record_store(call, startup_io_hash, text);
	return true;
}

/* Finds out whether a server that is down or does not answer is being started. */
static void observe_pending_start(struct observation *o)
{
	struct call *call = o->ctx.call;

	if (o->server_pid && run_record_get(call, in_crash_recovery)) {
		o->server_start_pending =
			(o->query_error == -ECONNREFUSED || o->query_error == -ETIMEDOUT) &&
			(o->trigger == TRIGGER_OTHER_ACTION ||
			 startup_makes_progress(call, o->server_pid));
	} else if (!o->server_pid || o->query_error == -ECONNREFUSED) {
		o->server_start_pending = watcher_client_query_bool(call, QUERY_RECOVERY_RUNNING);
		/* The watcher may have finished a start since the server was queried. */
		if (!o->server_start_pending)
			find_and_query_server(o);
	}
}

static enum storage_state observe_storage(const struct observation *o)
{
	if (o->trigger == TRIGGER_OTHER_ACTION || !run_record_get(o->ctx.call, role))
		return STORAGE_OK;
	return watcher_client_query_storage(o->ctx.call);
}

/*
 * Finds out whether a server that does not answer has a reason. A primary's silence is not added up:
 * under overload it may miss every short wait, and still answer a monitor.
 */
static void observe_unresponsive(struct observation *o)
{
	const struct context *ctx = &o->ctx;
	struct call *call = ctx->call;
	int spare_ms; /* the time that would remain after another query */

	if (o->query_error != -EUSERS)
		o->storage_state = observe_storage(o);
	if (o->query_error != -ETIMEDOUT || o->trigger == TRIGGER_OTHER_ACTION ||
	    !context_uses_elections(ctx))
		return;
	if (o->storage_state == STORAGE_FAILING_NO_SUCCESSOR)
		run_timer_restart_or_clear(call, unresponsive, true);
	spare_ms = deadline_left_ms(&ctx->deadline) - HUNG_SERVER_QUERY_TIMEOUT_MS;
	if (context_has_role(ctx, RECORDED_ROLE_STANDBY))
		o->query_timeout_tolerated =
			!deadline_passed(&ctx->deadline) &&
			run_timer_elapsed_ms(run_record_get(call, unresponsive)) < spare_ms;
	else if (context_has_role(ctx, RECORDED_ROLE_ACTIVE) && o->storage_state != STORAGE_FAILING)
		o->query_timeout_tolerated = o->storage_state == STORAGE_FAILING_NO_SUCCESSOR ||
					     spare_ms > 0;
}

int observe_instance(struct call *call, const void *config, void *observation)
{
	struct observation *o = observation;
	struct context *ctx = &o->ctx;

	context_close(ctx);
	*o = (struct observation){.ctx = {.config = config, .call = call},
				  .trigger = TRIGGER_OTHER_ACTION,
				  .statedir_is_read_only = statedir_is_read_only(),
				  .watcher_start_fault = o->watcher_start_fault};
	if (context_is_action(ctx, "monitor"))
		o->trigger = call->is_probe ? TRIGGER_PROBE : TRIGGER_MONITOR;
	else if (context_is_action(ctx, WATCHER_MONITOR_ACTION))
		o->trigger = TRIGGER_MONITOR_BY_WATCHER;
	if (context_server_in_repair(call)) {
		o->server_start_pending = watcher_client_query_bool(call, QUERY_RECOVERY_RUNNING);
		o->storage_state = observe_storage(o);
		return context_open(ctx, call, config);
	}
	find_and_query_server(o);
	if (!o->server_pid || o->query_error)
		observe_pending_start(o);
	if (!o->server_pid || o->query_error) {
		observe_unresponsive(o);
		return o->storage_state && !o->server_pid ? context_open(ctx, call, config) : 0;
	}
	o->watcher_config_stale = o->watcher_answered && call->config &&
				  ctx->status.watcher_config_hash !=
					  config_replication_hash(call, config);
	o->primary_reports_not_writable = ctx->status.primary_reports_not_writable;
	o->primary_reports_writable = ctx->status.primary_reports_writable;
	o->connection_is_silent = ctx->status.connection_is_silent;
	o->full_copy_awaits_install = standby_awaits_full_copy(ctx) &&
				      staging_has_complete_copy(config);
	o->started_by_agent = process_started_by_agent(o->server_pid);
	o->disk_full = disk_is_full(ctx->config->datadir, 0);
	if (o->disk_full || ctx->status.sql_errno || run_record_get(ctx->call, repair))
		o->storage_state = observe_storage(o);
	o->commit_acks_stalled = primary_commits_stalled_for_ms(ctx) >= COMMIT_STALL_THRESHOLD_MS;
	o->data_consistency = eligibility_data_consistency(ctx);
	o->may_vote = eligibility_may_vote(ctx);
	data_loss_alert_load(call->instance, o->data_loss_alert, sizeof(o->data_loss_alert));
	o->test_table_failed = test_table_is_unreadable(o);
	return 0;
}

/* 2. Repairing --------------------------------------------------------------------------------- */

int set_promotion_score(struct call *call, int value)
{
	char name[sizeof(call->instance) + 8], score[16];

	(void)snprintf(name, sizeof(name), "master-%s", call->instance);
	(void)snprintf(score, sizeof(score), "%d", value);
	run_record_store(call, score, value);
	return cached_attribute_set(call, name, score);
}

/* A failure is only reported: the instance works without a watcher. */
static int do_start_watcher(struct observation *o)
{
	struct call *call = o->ctx.call;

	/* A watcher that died before it had stopped the writes must not keep commits waiting forever. */
	if (!o->watcher_answered && !o->ctx.status.read_only)
		run_record_update(call, write_fenced, false);
	if (o->watcher_config_stale ? watcher_client_replace_daemon(call) :
				      watcher_client_ensure_running(call))
		o->watcher_start_fault = call->fault;
	call->fault = FAULT_INIT;
	return 0;
}

static int do_stop_writes(struct observation *o)
{
	const int r =
		context_connect_read_status_within(&o->ctx, o->server_pid, PEER_QUERY_TIMEOUT_MS);

	context_log(&o->ctx, LOG_WARNING, "this replica accepts writes: making it read-only");
	return r ? r : demote_stop_writes(&o->ctx, o->server_pid);
}

static int do_finish_start(struct context *ctx)
{
	int r = context_read_repl_state(ctx);

	if (!r)
		r = standby_finish_start(ctx);
	run_record_update(ctx->call, in_crash_recovery, r != 0);
	return r;
}

/* A server that has restarted shows the end of its relay log only after a replay. */
static bool vote_awaits_replay(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	if (status->may_vote || status->applying || !status->has_source ||
	    ctx->repl.election_forced || eligibility_stopped_at_conflict(ctx))
		return false;
	return context_is_dual_primary(ctx) ||
	       repl_state_needs_relay_log(&ctx->repl, ctx->local_node, &ctx->datadir_state.repl);
}

/* A replica's monitor also updates whether the server may vote under the new state. */
static int do_read_repl_state(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const struct server_status *status = &ctx->status;
	int r = context_read_repl_state(ctx);

	if (r || !status->read_only || o->trigger == TRIGGER_POST_PROMOTE)
		return r;
	r = context_connect_read_status_within(ctx, o->server_pid, PEER_QUERY_TIMEOUT_MS);
	if (!r)
		r = dual_conflict_settle_on_replica(ctx);
	if (!r && !vote_awaits_replay(ctx))
		r = replica_publish_may_vote(ctx);
	return r;
}

/* Moves the fault of a step that does not end the run into the observation. */
static void note_replication_problem(struct observation *o)
{
	o->replication_problem = *o->ctx.fault;
	*o->ctx.fault = FAULT_INIT;
}

static int do_follow_primary(struct observation *o)
{
	o->follow_result = follow_primary(&o->ctx, context_remote_primary(&o->ctx));
	note_replication_problem(o);
	return 0;
}

static int do_apply_relay_log(struct observation *o)
{
	struct context *ctx = &o->ctx;

	if (replica_apply_relay_log(ctx) || eligibility_compare_with_last_primary(ctx) ||
	    replica_publish_may_vote(ctx))
		note_replication_problem(o);
	return 0;
}

/*
 * Makes a primary writable again after the write fence made it read-only. Runs in the probe that
 * follows a restart of the cluster stack, and holds a regular election to verify that no other node
 * was promoted in the meantime. Pacemaker promotes no node before it has the probe's result.
 */
static int do_lift_write_fence(struct context *ctx)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, QUORUM_WAIT_TIMEOUT_MS);
	/* The old watcher may not have reconnected to Corosync yet, and would stop writes again. */
	int r = watcher_client_replace_daemon(ctx->call);

	while (!r && !watcher_client_query_bool(ctx->call, QUERY_NODE_QUORATE) &&
	       !deadline_passed(&wait))
		(void)poll(NULL, 0, QUORUM_POLL_INTERVAL_MS);
	if (!r)
		r = promote_server(ctx);
	if (!r)
		context_log(
			ctx, LOG_NOTICE,
			"quorum is back and this node is still the primary: accepting writes again");
	return r;
}

/* The node being promoted can fetch only transactions that have been applied here. */
static bool candidate_needs_local_relay_log(struct observation *o)
{
	struct context *ctx = &o->ctx;
	bool needed = node_names_has(&o->nodes_to_promote, ctx->local_node);

	if (gtid_contains(&ctx->status.executed_gtids, &ctx->status.received_gtids))
		return false;
	for (size_t i = 0; !needed && i < o->nodes_to_promote.count; i++) {
		const struct config_node *node =
			config_find_node(&ctx->nodes, o->nodes_to_promote.names[i]);
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};

		needed = context_try_query_peer_status(ctx, node, &theirs) &&
			 !gtid_contains(&theirs.received_gtids, &ctx->status.received_gtids);
	}
	return needed;
}

static int do_finalize_own_vote(struct observation *o)
{
	struct context *ctx = &o->ctx;
	int r = replica_stop_receiver(ctx);

	/* The readers' grace period starts with the stop of the receiver; a monitor may come late. */
	(void)run_timer_track(ctx->call, reader_grace, true);
	if (!r && ctx->status.applying)
		r = replica_publish_may_vote(ctx);
	if (r || o->trigger != TRIGGER_PRE_PROMOTE || !candidate_needs_local_relay_log(o))
		return r;
	r = sessions_kill_all_to_unblock(ctx);
	if (r || !ctx->status.applying || ctx->status.has_apply_delay ||
	    !node_names_has(&o->nodes_to_promote, ctx->local_node))
		return r;
	/* The promote action would wait for the applier anyway, but could no longer decline. */
	ctx->may_disconnect_clients = true;
	context_set_apply_timeout(ctx, CANDIDATE_RELAY_APPLY_TIMEOUT_MS);
	r = replica_catch_up(ctx);
	if (r != -EINPROGRESS)
		return r;
	fault_prepend(ctx->fault, "declining the promotion for now: ");
	context_log_and_clear_fault(ctx, LOG_WARNING);
	/* The new score aborts the transition before the promote action, unless it arrives too late. */
	if (set_promotion_score(ctx->call, SCORE_UNPROMOTABLE) == ATTRIBUTE_UPDATE_SENT)
		(void)poll(NULL, 0, ATTRIBUTE_DELIVERY_DELAY_MS);
	return 0;
}

/* Saves the message in the run record, so that later monitors report it. Without one, removes the saved message. */
static void save_repair_error(struct context *ctx, const struct fault *error)
{
	const bool logins_refused = ctx->login_denied_by.count || ctx->unsafe_login_nodes.count;

	run_record_update(ctx->call, logins_refused, error->kind && logins_refused);
	run_record_update(ctx->call, repair_error, *error->reason ? error->reason : NULL);
}

static bool is_promotion_candidate(struct context *ctx)
{
	if (!ctx->repl.epoch && bootstrap_compare_with_peers(ctx) != BOOTSTRAP_MOST_ADVANCED)
		return false;
	if (promote_is_possible(ctx))
		return true;
	context_explain_silent_node(ctx);
	return false;
}

/* Each of two primaries has a relay log. After a conflict in it, the node can still vote. */
static int apply_relay_log_for_election(struct context *ctx)
{
	const bool was_dual_primary = context_is_dual_primary(ctx) && context_is_in_sync_set(ctx) &&
				      ctx->datadir_state.server_state == STATE_PRIMARY;
	int r = 0;

	if (was_dual_primary ||
	    repl_state_needs_relay_log(&ctx->repl, ctx->local_node, &ctx->datadir_state.repl))
		r = replica_apply_relay_log_or_diverge(ctx);
	if (r != -EIO || !was_dual_primary || !status_has_data_error(&ctx->status))
		return r;
	*ctx->fault = FAULT_INIT;
	return dual_conflict_settle_on_replica(ctx);
}

/* Without a primary: applies the relay log, and finds out whether this node can be elected. */
static int do_prepare_for_election(struct observation *o)
{
	struct context *ctx = &o->ctx;
	struct fault problem;
	int r = context_read_server_status(ctx);

	if (!r)
		r = apply_relay_log_for_election(ctx);
	if (!r)
		r = eligibility_compare_with_last_primary(ctx);
	if (!r)
		r = replica_publish_may_vote(ctx);
	/* A divergence (r > 0) and data errors are repaired later, on a running server. */
	if (r < 0 && r != -EINPROGRESS &&
	    !replica_has_data_error(&ctx->status, eligibility_data_consistency(ctx)))
		return r;
	/*
	 * In dual-primary mode, both nodes may just have started. The second in node_list stays
	 * unpromotable until its next monitor, so that the first is promoted first.
	 */
	run_record_update(ctx->call, unpromotable,
			  r || status_has_data_error(&ctx->status) ||
				  dual_primary_is_listed_second(ctx) ||
				  !is_promotion_candidate(ctx));
	problem = *ctx->fault;
	if (problem.kind != FAULT_NONE) {
		/* Advice to force an election would be dangerous while a primary is running. */
		if (context_remote_primary_writable(ctx))
			problem = o->replication_problem;
		context_log(ctx, LOG_WARNING, "%s", problem.reason);
	}
	save_repair_error(ctx, &problem);
	*ctx->fault = o->replication_problem = FAULT_INIT;
	return 0;
}

/* Stops replication and requests a full copy. The server keeps its data until that is complete. */
static int do_request_copy(struct observation *o, const char *reason)
{
	struct context *ctx = &o->ctx;
	const struct fault cause = o->replication_problem;
	const char *why = o->follow_result ? cause.reason : reason; /* the cause is more exact */
	int r;

	context_log(ctx, LOG_WARNING, "%s: a full copy of another node is needed", why);
	o->replication_problem = FAULT_INIT;
	r = applier_fault_keep_data(ctx);
	/*
	 * Stop acknowledging first: once this node reports that it waits for a copy, elections no
	 * longer require its vote.
	 */
	if (!r)
		r = replica_stop_receiver(ctx);
	if (!r)
		r = replica_set_semisync(ctx, false);
	if (r)
		return r;
	run_record_update(ctx->call, unpromotable, true);
	/* An earlier command, whose copy was cancelled, does not confirm this one. */
	run_record_update(ctx->call, copy_confirmed, run_record_get(ctx->call, reinit_requested));
	run_record_store(ctx->call, resync_reason, why);
	run_record_update(ctx->call, reinit_requested, false);
	if (o->trigger != TRIGGER_START) /* a start has not launched the watcher yet */
		standby_start_or_cancel_full_copy(ctx);
	return 0;
}

/*
 * Cancels the full copy after a forced election. Also cancels it if the primary is gone and the failover
 * needs this node: it is in sync (the copy was requested with reinit), or its logs still count.
 */
static int do_keep_or_cancel_copy(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const struct instance_facts facts = observation_facts(o);
	const bool needed = !decide_may_discard_data(&facts) ||
			    (doubt_spares_logs(&ctx->doubt) &&
			     node_names_has(&ctx->repl.ack_nodes, ctx->local_node));

	if (ctx->repl.election_forced || (needed && (o->primary_reports_not_writable ||
						     !context_remote_primary_writable(ctx)))) {
		run_record_update(ctx->call, resync_reason, NULL);
		(void)watcher_client_request(ctx->call, &ctx->deadline, WATCHER_CANCEL_COPY);
	} else {
		standby_start_or_cancel_full_copy(ctx);
	}
	return 0;
}

/*
 * While a primary is running, the replication error is kept, because it is more useful than the
 * reason why an election would fail.
 */
static int do_check_promotable(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const bool has_primary = context_remote_primary_writable(ctx);

	*ctx->fault = FAULT_INIT;
	if (has_primary)
		return 0;
	if (replica_catch_up_pending(ctx)) {
		o->replication_problem = FAULT_INIT;
		return sessions_kill_all_to_unblock(ctx);
	}
	run_record_update(ctx->call, unpromotable, !is_promotion_candidate(ctx));
	if (!o->primary_reports_writable)
		o->replication_problem = *ctx->fault;
	*ctx->fault = FAULT_INIT;
	return 0;
}

static int do_request_repair(struct observation *o, const char *reason)
{
	struct context *ctx = &o->ctx;
	int r = run_record_store(ctx->call, repair, RECORDED_REPAIR_PENDING);

	applier_fault_record_retry(ctx);
	if (!r)
		r = watcher_client_ensure_running(ctx->call);
	if (!r)
		r = watcher_client_request_replica_repair(ctx->call);
	*ctx->fault = FAULT_INIT;   /* after a refusal, the replica's own problem is reported */
	if (r && r != -ETIMEDOUT) { /* without an answer, the next monitor asks again */
		run_record_store(ctx->call, repair, RECORDED_REPAIR_FAILED);
		return 0;
	}
	context_log(ctx, LOG_WARNING, "repairing this replica: %s",
		    o->replication_problem.kind ? o->replication_problem.reason : reason);
	o->replication_problem = FAULT_INIT;
	run_record_update(ctx->call, unpromotable, true);
	return 0;
}

static int do_fail(struct observation *o, const char *reason)
{
	if (!o->replication_problem.kind)
		return context_fail(&o->ctx, -EIO, "%s", reason);
	*o->ctx.fault = o->replication_problem;
	return -EIO;
}

/* No monitor follows a notification, so a primary that steps down withdraws its score here. */
static int do_update_sync_set(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const int r = primary_update_after_notify(ctx, o->notified_node_changes);

	if (!run_record_get(ctx->call, steps_down))
		return r;
	context_log_and_clear_fault(ctx, LOG_INFO);
	(void)set_promotion_score(ctx->call, SCORE_UNPROMOTABLE);
	return 0;
}

static int execute_decision(struct observation *o, const struct decision *decision)
{
	struct context *ctx = &o->ctx;

	switch (decision->action) {
	case ACTION_NONE:
		break;
	case ACTION_START_WATCHER:
		return do_start_watcher(o);
	case ACTION_STOP_WRITES:
		return do_stop_writes(o);
	case ACTION_FINISH_START:
		return do_finish_start(ctx);
	case ACTION_READ_REPL_STATE:
		return do_read_repl_state(o);
	case ACTION_RECORD_DEMOTION:
		run_record_store(ctx->call, role, RECORDED_ROLE_STANDBY);
		run_record_update(ctx->call, write_fenced, false);
		break;
	case ACTION_FOLLOW_PRIMARY:
		return do_follow_primary(o);
	case ACTION_APPLY_RELAY_LOG:
		return do_apply_relay_log(o);
	case ACTION_REQUEST_REPAIR:
		return do_request_repair(o, decision->reason);
	case ACTION_FAIL:
		return do_fail(o, decision->reason);
	case ACTION_KILL_AND_DEFER_START:
		return recovery_kill_and_defer_start(ctx);
	case ACTION_MAINTAIN_PRIMARY:
		return primary_reconcile(ctx, o->trigger != TRIGGER_MONITOR);
	case ACTION_UPDATE_SYNC_SET:
		return do_update_sync_set(o);
	case ACTION_FINISH_PROMOTION:
		return promote_or_defer(ctx);
	case ACTION_LIFT_WRITE_FENCE:
		return do_lift_write_fence(ctx);
	case ACTION_STOP_RECEIVER:
		return replica_stop_receiver(ctx);
	case ACTION_FINALIZE_VOTE:
		return do_finalize_own_vote(o);
	case ACTION_PREPARE_FOR_ELECTION:
		return do_prepare_for_election(o);
	case ACTION_REQUEST_COPY:
		return do_request_copy(o, decision->reason);
	case ACTION_KEEP_OR_CANCEL_COPY:
		return do_keep_or_cancel_copy(o);
	case ACTION_CHECK_PROMOTABLE:
		return do_check_promotable(o);
	case ACTION_MARK_PROMOTABLE:
	case ACTION_MARK_UNPROMOTABLE:
		run_record_update(ctx->call, unpromotable,
				  decision->action == ACTION_MARK_UNPROMOTABLE);
		if (o->trigger != TRIGGER_START)
			run_record_update(ctx->call, repair, RECORDED_REPAIR_NONE);
		break;
	}
	return 0;
}

int decide_and_act(struct observation *o)
{
	int r = 0;

	context_withdraw_claim(&o->ctx);
	while (!r) {
		struct instance_facts facts;
		struct decision decision;

		o->data_consistency = eligibility_data_consistency(&o->ctx);
		facts = observation_facts(o);
		decision = decide_state_and_action(&facts);
		if (decision.action == ACTION_NONE)
			break;
		context_log(&o->ctx, LOG_DEBUG, "next step: %s", decision.reason);
		o->done_action_mask |= 1U << decision.action;
		r = execute_decision(o, &decision);
	}
	if (o->trigger == TRIGGER_START || o->trigger == TRIGGER_MONITOR)
		impairment_report(&o->ctx);
	return r;
}

int repair_instance(struct call *call, const void *config, void *observation)
{
	struct observation *o = observation;
	struct context *ctx = &o->ctx;
	int r;

	/* Keep a third of the remaining time, to observe the server again after the repair. */
	ctx->deadline = deadline_capped(&ctx->deadline, deadline_left_ms(&ctx->deadline) * 2LL / 3);
	r = decide_and_act(o);
	if (r && (action_was_run(o->done_action_mask, ACTION_FAIL) ||
		  action_was_run(o->done_action_mask, ACTION_FINISH_PROMOTION)))
		return r;
	/* If no repair was attempted, the problem that the last one saved still applies. */
	if (r || o->done_action_mask >> ACTION_FIRST_TERMINAL) {
		save_repair_error(ctx, ctx->fault->kind ? ctx->fault : &o->replication_problem);
		*ctx->fault = FAULT_INIT;
	}
	return 0;
}

/* 3. Publishing -------------------------------------------------------------------------------- */

static void publish_reader_attribute(struct call *call, const struct mysql_config *c, bool readable)
{
	if (!call->promotable || !c->reader_attribute)
		return;
	run_record_update(call, reader, readable ? RECORDED_READER_YES : RECORDED_READER_NO);
	(void)cached_attribute_set(call, c->reader_attribute, readable ? "1" : "0");
}

void reset_reader_attribute(struct call *call, const struct mysql_config *config)
{
	if (run_record_get(call, reader) ||
	    (config->reader_attribute &&
	     cached_attribute_may_exist(call, config->reader_attribute)))
		publish_reader_attribute(call, config, false);
}

static bool should_serve_reads(struct call *call, enum read_eligibility readable)
{
	const long long grace =
		run_timer_track(call, reader_grace, readable == READABLE_DURING_GRACE);
	const bool served = run_record_get(call, reader) == RECORDED_READER_YES;

	if (readable != READABLE_DURING_GRACE)
		return readable == READABLE_YES;
	return served && grace < SERVE_READS_GRACE_PERIOD_MS;
}

/* The warning is a node attribute, and every change of it aborts Pacemaker's transition. */
static void suppress_warning_text_changes(struct call *call)
{
	const char *first = run_record_get(call, frozen_warning);
	const long long grace = run_timer_elapsed_ms(run_record_get(call, reader_grace));
	const bool steady = call->fault.kind && grace >= 0 && grace < WARNING_TEXT_FREEZE_MS;

	if (steady && first)
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "%s", first);
	else if (steady || first)
		run_record_store(call, frozen_warning, steady ? call->fault.reason : NULL);
}

/* The watcher must not race with an operation, and leaves a failed primary to Pacemaker's monitor. */
static bool watcher_may_set_attributes(const struct observation *o, enum role_state state)
{
	if (o->ctx.call->lock_fd < 0 && !o->query_timeout_tolerated &&
	    (!o->storage_state || (o->server_pid && !o->query_error)))
		return false;
	return context_has_role(&o->ctx, state == ROLE_ACTIVE || state == ROLE_ACTIVE_DEGRADED ?
						 RECORDED_ROLE_ACTIVE :
						 RECORDED_ROLE_STANDBY);
}

/* A failure is only logged: the fault holds the monitor's result, and the next monitor tries again. */
static void update_start_gate(struct call *call)
{
	const struct fault result = call->fault;

	if (start_gate_register(call, config_has_two_primaries(call)))
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	call->fault = result;
}

int publish_node_attributes(struct call *call, const void *config, const void *observation,
			    enum role_state state)
{
	const struct observation *o = observation;
	const struct instance_facts facts = observation_facts(o);

	if (o->trigger == TRIGGER_MONITOR_BY_WATCHER && !watcher_may_set_attributes(o, state))
		return -EBUSY;
	if (state == ROLE_ABSENT) {
		reset_reader_attribute(call, config);
		return 0;
	}
	/* Without a run record, every monitor would ask the server's executable for the paths. */
	if (!call->promotable && state == ROLE_ACTIVE)
		role_adopt_if_probed(call);
	paths_mark_standalone_datadir(call, config, o->server_pid);
	/* The instance may have been started by an earlier release, or with another promoted-max. */
	if (o->trigger != TRIGGER_MONITOR_BY_WATCHER)
		update_start_gate(call);
	/* A promotion by 0.2.0 has not recorded the mode, which must outlast a change of promoted-max. */
	if (facts.role == RECORDED_ROLE_ACTIVE && facts.dual_primary && facts.has_source &&
	    !facts.read_only)
		run_record_update(call, promoted_as_dual_primary, true);
	/* Resend the attributes in case they were changed by hand: reading them would need a fork. */
	if (o->trigger == TRIGGER_MONITOR_BY_WATCHER &&
	    run_timer_track(call, attributes_sent, true) >= ATTRIBUTE_RESEND_INTERVAL_MS) {
		char name[sizeof(call->instance) + 8];

		run_timer_restart_or_clear(call, attributes_sent, true);
		(void)snprintf(name, sizeof(name), "master-%s", call->instance);
		cached_attribute_invalidate(call, name);
		if (o->ctx.config->reader_attribute)
			cached_attribute_invalidate(call, o->ctx.config->reader_attribute);
	}
	(void)run_timer_track(call, unresponsive, o->query_error == -ETIMEDOUT);
	if (o->server_pid && !o->query_error && !o->watcher_answered)
		watermark_raise_required_gtids(&o->ctx);
	publish_reader_attribute(call, config,
				 should_serve_reads(call, decide_read_eligibility(&facts, state)));
	if (o->ctx.repl.epoch)
		suppress_warning_text_changes(call);
	call->degraded_code =
		observation_degraded_code(o, decide_state_and_action(&facts).diagnosis);
	run_record_set_unsaved(call, pending_score, decide_score(&facts, state));
	return 0;
}

int promotion_score(struct call *call, const void *config, enum role_state state)
{
	const struct run_record record = run_record_read(call);
	const char *stopping = call_get_meta("notify_stop_uname");
	const bool primary = state == ROLE_ACTIVE || state == ROLE_ACTIVE_DEGRADED;
	long long score = primary ? SCORE_PRIMARY : SCORE_REPLICA;
	char self[NODE_NAME_MAX];

	config_local_node_name(self);
	if (record.pending_score != RUN_RECORD_UNSET)
		score = record.pending_score;
	run_record_set_unsaved(call, pending_score, RUN_RECORD_UNSET);
	if (primary)
		return (int)score;
	/* Only a monitor runs decide_score(). Any other action knows the obstacles that it has recorded. */
	if (record.unpromotable || record.catch_up_position)
		return SCORE_UNPROMOTABLE;
	/*
	 * A demotion never raises the score, because it does not find out whether the node is in
	 * sync. Lowering it would abort the transition while clients wait, so that is left to the
	 * next monitor or the stop, unless the server is down.
	 */
	if (!strcmp(call->action, "demote") && record.score != RUN_RECORD_UNSET) {
		const bool stays = process_find(config) || name_list_contains(stopping, self);

		if (record.score <= (stays ? SCORE_PRIMARY : score))
			score = record.score;
	}
	return (int)score;
}
