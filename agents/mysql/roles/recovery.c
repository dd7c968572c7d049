// SPDX-License-Identifier: BSD-3-Clause
/*
 * Restarts a crashed primary, if possible after another node has been elected.
 *
 * Recovery as a replica discards unacknowledged commits, and sometimes acknowledged ones. That is
 * safe after an election, which collects every acknowledged commit. Until then, this server may
 * hold the only surviving copy, and must keep everything and vote. The recovery mode is therefore
 * known only when another node is the primary, or none can be elected without this one.
 *
 * No action waits for that: Pacemaker promotes only after all starts in a transition, and recovery
 * can be slow. Instead, start returns and the watcher starts the server.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <sys/param.h>

#include "mysql/crash_check.h"
#include "mysql/roles/dual.h"
#include "mysql/roles/succession.h"
#include "mysql/server/process.h"
#include "mysql/server/settings.h"
#include "mysql/watcher_client.h"

/* The interval between reads of the replication state grows by half each time. */
#define RECOVERY_POLL_INTERVAL_MS 100
#define RECOVERY_POLL_MAX_INTERVAL_MS 2000
#define RECOVERY_ELECTION_TIMEOUT_MS 15000 /* longest wait for another node to be elected */
#define RECOVERY_START_TIMEOUT_MS 30000	   /* longest wait of an action for the server to start */

/* The GTID format depends on the version. The server is down, so query its executable. */
static int recovery_choose_dialect(struct context *ctx)
{
	if (ctx->dialect)
		return 0;
	return process_detect_dialect(ctx->config, &ctx->deadline, ctx->fault, &ctx->dialect);
}

/* The position is needed before crash recovery. The primary may still be busy being promoted. */
static int recovery_query_primary_gtids(struct context *ctx, struct gtid_set *known)
{
	const struct config_node *primary = config_find_node(&ctx->nodes, ctx->repl.primary);
	const struct deadline wait =
		deadline_capped(&ctx->deadline, deadline_left_ms(&ctx->deadline) / 2);
	int r = primary ? -EAGAIN : -ENOENT;

	while (primary && r) {
		AUTO_STATUS struct server_status status = {.lag_s = 0};

		*ctx->fault = FAULT_INIT;
		r = context_query_peer_status(
			ctx, primary, MIN(deadline_left_ms(&wait), PEER_QUERY_TIMEOUT_MS), &status);
		if (!r)
			return status.received_gtids.flavour == known->flavour ?
				       gtid_merge(known, &status.received_gtids) :
				       -EINVAL;
		if (deadline_passed(&wait))
			break;
		context_pause(RECOVERY_POLL_INTERVAL_MS);
	}
	return r;
}

/* Saves errant transactions and makes crash recovery discard them. */
static int recovery_prepare_errant_discard(struct context *ctx)
{
	AUTO_BINLOG_STATE struct binlog_state theirs = BINLOG_STATE_INIT;
	AUTO_GTID struct gtid_set known = GTID_SET_INIT(GTID_MYSQL);
	int r = recovery_choose_dialect(ctx);

	if (r)
		return r;
	if (ctx->dialect->flavour == GTID_MYSQL) {
		r = recovery_query_primary_gtids(ctx, &known);
		return r ? r : errant_save_and_truncate(ctx, &known);
	}
	/* Merge the GTID histories of all other nodes that respond. */
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		AUTO_BUF struct buf received = BUF_INIT;
		AUTO_STATUS struct server_status status = {.lag_s = 0};

		if (!context_try_query_peer_status(ctx, &ctx->nodes.nodes[i], &status))
			continue;
		gtid_print(&status.received_gtids, &received);
		(void)binlog_state_add_text(&theirs, received.data);
		for (size_t k = 0; k < status.binlog_state.count; k++)
			(void)binlog_state_add_entry(&theirs, &status.binlog_state.entries[k]);
	}
	return errant_save_from_stopped_server(ctx, &theirs);
}

/*
 * Records whether the recovery discards the waiting commits of a crashed primary that had a replica in
 * sync. That only adds evidence, so a failure does not prevent the start.
 */
static void recovery_set_may_lack_commits(struct context *ctx, bool discards)
{
	if (!ctx->datadir_required_gtids.position || !*ctx->datadir_required_gtids.datadir_id ||
	    ctx->datadir_state.repl.sync_set.count < 2)
		return;
	ctx->datadir_state.may_lack_commits = discards;
	(void)context_write_node_state(ctx);
}

/* A slow crash recovery is never killed. The first monitor that reaches the server takes over. */
static int recovery_spawn_server(struct context *ctx, struct server_start_options *plan)
{
	const long long half = deadline_left_ms(&ctx->deadline) / 2;
	int r;

	/* Only an action holds the lock, and the watcher has time. */
	if (context_uses_elections(ctx))
		plan->ready_timeout_ms =
			ctx->call->lock_fd < 0 ? half : MIN(half, RECOVERY_START_TIMEOUT_MS);
	r = process_start(ctx->config, plan, &ctx->deadline, ctx->fault);
	if (r == -EINPROGRESS) {
		context_log(
			ctx, LOG_WARNING,
			"the server is not ready yet; its crash recovery continues in the background");
		run_record_update(ctx->call, unpromotable, true);
	}
	if (plan->ready_timeout_ms)
		run_record_update(ctx->call, in_crash_recovery, r == -EINPROGRESS);
	return r;
}

/* A recovery that runs out of space crashes, and could be mistaken for one that cannot cut off commits. */
static int recovery_check_space(struct context *ctx)
{
	if (!context_uses_elections(ctx) ||
	    !disk_is_full(ctx->config->datadir, START_FREE_BYTES_MIN))
		return 0;
	return context_fail(ctx, -ENOSPC, "cannot start the server: the disk of %s is full",
			    ctx->config->datadir);
}

int recovery_start_server(struct context *ctx)
{
	AUTO_ROWS struct rows options = ROWS_INIT;
	struct server_start_options plan = {
		.configured_options = &options,
		.agent_log = &ctx->call->log,
		.report_host = ctx->local_node,
		.dual_primary_id = config_dual_primary_id(ctx->call, &ctx->nodes, ctx->local_node),
		.uses_replication = context_uses_replication(ctx)};
	int r = recovery_check_space(ctx);

	if (!r)
		r = dual_rejoin_await_removal(ctx);
	if (!r && context_uses_replication(ctx))
		r = crash_check_before_start(ctx);
	if (r)
		return r;
	if (settings_read(&options, ctx->config, &ctx->call->deadline, ctx->fault))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	/* Until an election has collected every acknowledged commit, this may be the only copy. */
	if (succession_was_primary(ctx) && succession_was_replaced(ctx) &&
	    ctx->config->rejoin != REJOIN_MANUAL && ctx->repl.conflict != CONFLICT_HELD) {
		plan.recover_as_replica = !recovery_prepare_errant_discard(ctx);
		if (!plan.recover_as_replica) /* the data stays unchanged for the administrator */
			context_log_and_clear_fault(ctx, LOG_WARNING);
	}
	/* A crashed primary's events are still enabled. */
	plan.event_scheduler_off = context_uses_elections(ctx) &&
				   settings_event_scheduler_is_on(&options);
	context_log(ctx, LOG_INFO, "starting the server%s",
		    plan.recover_as_replica ? " as a replica" : "");
	if (plan.recover_as_replica)
		recovery_set_may_lack_commits(ctx, true);
	r = recovery_spawn_server(ctx, &plan);
	if (r != -ECHILD || !plan.recover_as_replica || recovery_check_space(ctx))
		return r;
	/* MariaDB exits if it would have to cut off DDL or a non-transactional change. */
	fault_prepend(ctx->fault, "starting again without discarding unacknowledged commits: ");
	context_log_and_clear_fault(ctx, LOG_WARNING);
	plan.recover_as_replica = false;
	recovery_set_may_lack_commits(ctx, false);
	return recovery_spawn_server(ctx, &plan);
}

/* A single primary has no relay logs, so its binary log determines its vote. */
int recovery_start_former_primary(struct context *ctx)
{
	int r = recovery_start_server(ctx);

	if (r == -EINPROGRESS)
		return 0;
	if (!r)
		r = context_connect_read_status(ctx, process_find(ctx->config));
	if (r || !succession_was_primary(ctx) || ctx->status.has_source)
		return r;
	return replica_publish_may_vote(ctx);
}

/* Returns whether the other nodes can continue without this one, whose server then stays down. */
static bool recovery_should_await_successor(struct context *ctx)
{
	if (dual_rejoin_must_stay_down(ctx))
		return true;
	return !dual_rejoin_peer_needs_vote(ctx) && peers_can_elect_primary(ctx);
}

bool recovery_defer_to_watcher(struct context *ctx, bool starts)
{
	const bool stuck = process_is_unkillable(ctx->config);
	bool deferred;

	if (!stuck && (!succession_was_primary(ctx) || succession_was_replaced(ctx) ||
		       recovery_choose_dialect(ctx))) {
		*ctx->fault = FAULT_INIT;
		return false;
	}
	deferred = (stuck || recovery_should_await_successor(ctx)) &&
		   (!starts || !watcher_client_ensure_running(ctx->call)) &&
		   !watcher_client_request(ctx->call, &ctx->deadline, WATCHER_RECOVER_SERVER);
	*ctx->fault = FAULT_INIT;
	if (!deferred)
		return false;
	run_record_store(ctx->call, unpromotable, true);
	context_log(ctx, LOG_INFO,
		    "deferring the server start until another node has been elected");
	return true;
}

int recovery_kill_and_defer_start(struct context *ctx)
{
	int r;

	context_log_and_clear_fault(ctx, LOG_WARNING);
	context_log(ctx, LOG_WARNING, "the server stays down until this node can serve again");
	sql_close(&ctx->sql);
	r = process_stop(ctx->config, true, &ctx->call->deadline, ctx->fault);
	if (r)
		return r;
	run_record_update(ctx->call, unpromotable, true);
	run_record_update(ctx->call, in_crash_recovery, false);
	return run_record_store(ctx->call, repair, RECORDED_REPAIR_PENDING);
}

bool recovery_needs_start_action(struct context *ctx)
{
	const bool known = succession_was_primary(ctx) && !recovery_choose_dialect(ctx);

	*ctx->fault = FAULT_INIT;
	if (!known)
		return false;
	if (ctx->dialect->flavour == GTID_MYSQL && ctx->config->rejoin != REJOIN_MANUAL &&
	    !dual_rejoin_peer_needs_vote(ctx))
		return true;
	return dual_rejoin_must_stay_down(ctx);
}

/*
 * After finding that no other node can be elected, the loop reads the replication state once more
 * before it starts the server, because an election may have finished in the meantime.
 */
int recovery_await_election_and_start(struct context *ctx)
{
	int r = recovery_choose_dialect(ctx), delay_ms = RECOVERY_POLL_INTERVAL_MS;
	struct deadline election_deadline = {.at_ns = 0};
	bool alone = false;

	while (!r) {
		r = context_require_quorum(ctx); /* otherwise the state may be out of date */
		if (!r)
			r = context_read_repl_state(ctx);
		if (!r &&
		    (succession_was_replaced(ctx) || (alone && !succession_peer_is_writable(ctx)) ||
		     dual_rejoin_may_resume(ctx)))
			return recovery_start_former_primary(ctx);
		if (deadline_passed(&ctx->deadline))
			return r ? r : -ETIMEDOUT;
		*ctx->fault = FAULT_INIT;
		if (!r && !election_deadline.at_ns)
			election_deadline = deadline_in(RECOVERY_ELECTION_TIMEOUT_MS);
		/* Only the servers are queried during the election, which Pacemaker's tools would slow. */
		while (!r && ctx->config->rejoin != REJOIN_MANUAL &&
		       !deadline_passed(&election_deadline) && peers_can_elect_primary(ctx))
			context_pause(RECOVERY_POLL_INTERVAL_MS);
		alone = !r; /* unless it was replaced, the server starts and votes */
		context_pause(delay_ms);
		delay_ms = MIN(delay_ms * 3 / 2, RECOVERY_POLL_MAX_INTERVAL_MS);
		r = 0;
	}
	return r;
}
