// SPDX-License-Identifier: BSD-3-Clause
/*
 * Brings a replica up to a position: applies its relay log, and fetches missing transactions from a voter.
 * Each function expects a current ctx->status, from context_read_server_status().
 */

#include "mysql/roles/dual.h"

#include <errno.h>

#include "mysql/server/process.h"

#define GTID_WAIT_TIMEOUT_MS 1000

bool replica_has_data_error(const struct server_status *status, enum data_consistency consistency)
{
	return status->has_source && !status->applying && status_has_data_error(status) &&
	       !status->errant_count && consistency != DATA_ERRANT && consistency != DATA_TAINTED;
}

/*
 * Waits until `wanted` is applied, in short intervals to detect a stopped applier early. Ignores
 * locally written transactions, which no applier delivers. Returns -EINPROGRESS after
 * ctx->apply_timeout_ms.
 */
static int replica_await_position(struct context *ctx, const struct gtid_set *wanted, bool receives)
{
	const struct deadline limit = deadline_capped(&ctx->deadline, ctx->apply_timeout_ms);
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(wanted->flavour);
	int r = gtid_subtract(wanted, &ctx->status.executed_gtids, &position);

	while (!r) {
		r = context_await_position(ctx, NULL, &position, GTID_WAIT_TIMEOUT_MS);
		if (r != -ETIMEDOUT || deadline_passed(&ctx->deadline))
			break;
		*ctx->fault = FAULT_INIT;
		r = context_read_server_status(ctx);
		/* If the server stalled on a busy disk, the timeout has closed the connection. */
		if (r == -ETIMEDOUT && !deadline_passed(&ctx->deadline)) {
			*ctx->fault = FAULT_INIT;
			r = context_connect_read_status(ctx, process_find(ctx->config));
		}
		if (!r && ctx->may_disconnect_clients)
			r = sessions_kill_all_to_unblock(ctx);
		if (!r && !ctx->status.applying)
			r = context_fail(ctx, -EIO, "the applier has stopped: %s",
					 ctx->status.last_repl_error);
		else if (!r && receives && !ctx->status.receiving &&
			 !ctx->status.receiver_connecting)
			r = context_fail(ctx, -EIO, "the receiver has stopped: %s",
					 ctx->status.last_repl_error);
		else if (!r && deadline_left_ms(&limit) < GTID_WAIT_TIMEOUT_MS / 2)
			r = context_fail(ctx, -EINPROGRESS, "the relay log is still being applied");
	}
	if (r == -EINPROGRESS)
		replica_record_target_position(ctx, &position);
	return r;
}

/*
 * Prepares a delayed replica for applying its relay log now. On MariaDB, replication is stopped,
 * and the replay that follows removes the delay. On MySQL this fails, because removing the delay
 * would discard the relay log.
 */
static int stop_delayed_replication(struct context *ctx)
{
	int r;

	if (!ctx->status.has_apply_delay ||
	    gtid_contains(&ctx->status.executed_gtids, &ctx->status.received_gtids))
		return 0;
	if (ctx->dialect->flavour != GTID_MARIADB)
		return context_fail(ctx, DIVERGED_RELAY_LOG,
				    "cannot apply the relay log: a replication delay is set");
	r = replica_stop_threads(ctx);
	return r ? r : context_read_server_status(ctx);
}

/* For callers that have no remedy for a divergence. */
static int divergence_as_error(int result)
{
	return result > 0 ? -ENOTRECOVERABLE : result;
}

static int catch_up_or_diverge(struct context *ctx)
{
	AUTO_GTID struct gtid_set wanted = GTID_SET_INIT(ctx->dialect->flavour);
	const char *target;
	int r = replica_restore_durability(ctx);

	if (r)
		return r;
	target = replica_reachable_target(ctx);
	if (target)
		r = gtid_parse(&wanted, target);
	if (r || gtid_merge(&wanted, &ctx->status.received_gtids))
		return context_fail(ctx, DIVERGED_RELAY_LOG,
				    "the GTID positions of the server contradict each other");
	if (gtid_contains(&ctx->status.executed_gtids, &wanted))
		return 0;
	return replica_await_position(ctx, &wanted, false);
}

int replica_catch_up(struct context *ctx)
{
	return divergence_as_error(catch_up_or_diverge(ctx));
}

int replica_drop_stale_relay_log(struct context *ctx)
{
	int r;

	if (!dual_rejoin_relay_log_is_stale(ctx))
		return 0;
	r = replica_require_space(ctx);
	if (!r)
		r = replica_remove_source(ctx);
	/* The other node returns this node's GTIDs, so gtid_slave_pos can include discarded ones. */
	if (!r && ctx->dialect->flavour == GTID_MARIADB)
		r = replica_resume_from_binlog(ctx);
	return r ? r : context_read_server_status(ctx);
}

static int start_replay(struct context *ctx)
{
	const int r = replica_start_replay(ctx);

	if (r != -ENOLINK)
		return r;
	context_log_and_clear_fault(ctx, LOG_WARNING);
	return watermark_mark_relay_log_lost(ctx);
}

/*
 * The relay log may drop or alter one of the applier's own tables. The first attempt may only reveal that, so a second one
 * without progress is needed to give up.
 */
static int start_applier_and_catch_up(struct context *ctx)
{
	for (int stalls = 0;;) {
		const uint64_t before = gtid_count_transactions(&ctx->status.executed_gtids);
		int r = ctx->status.applying ? 0 : start_replay(ctx);

		if (!r)
			r = catch_up_or_diverge(ctx);
		stalls += gtid_count_transactions(&ctx->status.executed_gtids) == before;
		if (r != -EIO || !status_stopped_at_applier_table(&ctx->status) || stalls > 1)
			return r;
		context_log_and_clear_fault(ctx, LOG_INFO);
	}
}

int replica_apply_relay_log_or_diverge(struct context *ctx)
{
	int r = replica_drop_stale_relay_log(ctx);

	if (!r)
		r = stop_delayed_replication(ctx);
	if (r)
		return r;
	if (ctx->status.errant_count && !ctx->status.applying)
		return context_fail(
			ctx, DIVERGED_ERRANT,
			"cannot apply the relay log: errant transactions were written on this replica");
	if (!ctx->status.applying) /* the relay log itself shows what is left */
		run_record_update(ctx->call, catch_up_position, NULL);
	if (!ctx->status.has_source)
		return replica_restore_durability(ctx);
	r = start_applier_and_catch_up(ctx);
	if (r)
		return r;
	r = replica_stop_replication(ctx);
	/* A backup keeps the idle applier running until a promotion, which a pending catch-up prevents. */
	if (r == -EAGAIN)
		run_record_update(ctx->call, catch_up_position, NULL);
	return r;
}

int replica_apply_relay_log(struct context *ctx)
{
	return divergence_as_error(replica_apply_relay_log_or_diverge(ctx));
}

int replica_fetch_from_voter(struct context *ctx, const struct config_node *voter,
			     const struct gtid_set *position)
{
	/*
	 * A server accepts transactions with its own server_id only as a semi-synchronous replica.
	 * No primary relies on its acknowledgements during an election.
	 */
	int r = replica_set_semisync(ctx, true);

	if (!r)
		r = replica_enforce_commit_order(ctx, position);
	if (!r)
		r = replica_change_source(ctx, voter,
					  context_mode(ctx)->has_linear_history ? NULL : position);
	if (!r)
		r = replica_start_threads(ctx, REPLICA_BOTH_THREADS);
	if (!r)
		r = replica_await_position(ctx, position, true);
	return r ? r : replica_stop_replication(ctx);
}

int replica_publish_may_vote(struct context *ctx)
{
	/* During a replay, the server's position does not include the rest of the relay log. */
	const bool is_replaying = replica_replay_pending(ctx) && replica_unapplied_count(ctx);
	/* The rest then consists of transactions of the other primary, which has them anyway. */
	const bool has_conflict = eligibility_stopped_at_conflict(ctx);
	const bool may_vote = eligibility_may_vote(ctx) && (!is_replaying || has_conflict);
	const int r = server_set_may_vote(ctx, may_vote);

	if (!r)
		ctx->status.may_vote = may_vote;
	return r;
}
