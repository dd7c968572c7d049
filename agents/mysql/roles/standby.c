// SPDX-License-Identifier: BSD-3-Clause
/*
 * The unpromoted role: starts the server read-only, verifies its history against the primary's, and
 * replicates from it. verify_and_change_source() lists the steps. The
 * steps of follow_primary() may also return an enum divergence.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <string.h>

#include "base/num.h"
#include "mysql/check_host.h"
#include "mysql/copy/staging.h"
#include "mysql/roles/dual.h"
#include "mysql/roles/succession.h"
#include "mysql/server/process.h"
#include "mysql/watcher_client.h"

#define FOLLOW_CONNECT_TIMEOUT_MS 5000
/* A short wait for the replication threads, because other operations wait for this one. */
#define REPLICATION_THREAD_TIMEOUT_MS 1000
#define FOLLOW_POLL_INTERVAL_MS 3
#define SEMISYNC_ADMISSION_TIMEOUT_MS 5000
#define SEMISYNC_ADMISSION_POLL_INTERVAL_MS 100
#define NEW_PROMOTION_MESSAGE "cannot start replication yet: a new promotion has just taken place"

/* Starting and waiting ------------------------------------------------------------------------- */

/*
 * Reads the replication state. Fails if the data directory is from a later epoch than the
 * cluster's: it may belong to another cluster, and must not be repaired or replaced.
 */
static int standby_read_repl_state(struct context *ctx)
{
	const int r = context_read_repl_state(ctx);

	if (r || ctx->datadir_state.repl.epoch <= ctx->repl.epoch)
		return r;
	return fault_set(
		ctx->fault, FAULT_ARGS, -EEXIST,
		"cannot start: datadir is from epoch %lld, the cluster is at %lld; if another cluster or resource used it, remove its quorate.state",
		ctx->datadir_state.repl.epoch, ctx->repl.epoch);
}

static int check_settings_and_init_gtids(struct context *ctx)
{
	int r = check_settings_after_start(ctx);

	if (!r && !ctx->datadir_state.repl.epoch)
		r = bootstrap_set_initial_gtid(ctx);
	if (r || ctx->repl.epoch)
		return r;
	/* With a watermark, this node can vote even if it never connects to the first primary. */
	return watermark_set_required_gtids(ctx, &ctx->status, &ctx->status);
}

int standby_adopt_running_server(struct context *ctx)
{
	int r = standby_read_repl_state(ctx);

	if (!r)
		r = gtid_reset_resume(ctx);
	return r ? r : check_settings_and_init_gtids(ctx);
}

int standby_start(struct context *ctx)
{
	const bool uses_elections = context_uses_elections(ctx);
	int r = uses_elections ? staging_install(ctx->call, ctx->config) : 0;

	if (r > 0) /* a full copy comes with its own quorate.state */
		context_load_state(ctx);
	ctx->reports_awaited_copy = r > 0 && ctx->policy.rollback == ROLLBACK_RUN;
	if (r >= 0 && uses_elections)
		r = standby_read_repl_state(ctx);
	if (!r)
		dual_election_record_crash(ctx);
	if (!r && uses_elections && recovery_defer_to_watcher(ctx, true))
		return 0; /* the watcher starts the server after another node is elected */
	if (!r)
		r = recovery_start_server(ctx);
	if (r)
		return r == -EINPROGRESS ? 0 : r;
	return standby_finish_start(ctx);
}

int standby_finish_start(struct context *ctx)
{
	const bool uses_elections = context_uses_elections(ctx);
	int r = context_connect(ctx, process_find(ctx->config));

	if (!r && uses_elections)
		r = gtid_reset_resume(ctx);
	if (!r && uses_elections)
		r = full_copy_set_gtids(ctx);
	if (!r)
		r = context_read_server_status(ctx);
	if (!r && uses_elections)
		r = replica_flag_unlogged_change(ctx);
	return r || !uses_elections ? r : check_settings_and_init_gtids(ctx);
}

bool standby_awaits_full_copy(const struct context *ctx)
{
	return run_record_get(ctx->call, resync_reason);
}

void standby_start_or_cancel_full_copy(struct context *ctx)
{
	const bool follows = ctx->status.receiving;

	if (follows)
		run_record_store(ctx->call, resync_reason, NULL);
	if (watcher_client_request(ctx->call, &ctx->deadline,
				   follows ? WATCHER_CANCEL_COPY : WATCHER_START_COPY))
		context_log(ctx, LOG_WARNING,
			    "cannot request a full copy: the watcher is not responding");
}

/* Following the primary ------------------------------------------------------------------------ */

bool replication_source_is_current(const struct context *ctx)
{
	return replicates_from(&ctx->status, context_remote_primary(ctx)) &&
	       ctx->datadir_state.repl.epoch == ctx->repl.epoch;
}

/* A state that the primary has announced during a split would be lost with it, unknown to the third node. */
static bool only_primary_shows_state(const struct context *ctx)
{
	return ctx->nodes.count > 2 && ctx->same_repl_state_nodes.count == 1 &&
	       node_names_has(&ctx->same_repl_state_nodes, ctx->repl.primary);
}

/* While this node reports that it awaits a copy, the primary may remove it from `ack_nodes` at any moment. */
static bool may_acknowledge_commits(const struct context *ctx)
{
	return !ctx->reports_awaited_copy && !only_primary_shows_state(ctx) &&
	       node_names_has(&ctx->repl.ack_nodes, ctx->local_node);
}

/*
 * Without the write fence, a primary in another partition is still writable, and this node's state may be outdated.
 * A notification comes from the partition that has just promoted it.
 */
static int require_primary_in_partition(struct context *ctx, const struct config_node *primary)
{
	const long long epoch = ctx->repl.epoch;
	int r;

	if (ctx->config->write_fence || ctx->policy.is_urgent)
		return 0;
	if (context_require_quorum(ctx) || !node_names_has(&ctx->partition_members, primary->name))
		return context_fail(
			ctx, -EAGAIN,
			"not replicating from %s: it is not in a partition with quorum together with this node",
			primary->name);
	r = context_read_repl_state(ctx); /* the nodes may just have met */
	if (r || ctx->repl.epoch == epoch)
		return r;
	return context_fail(ctx, -EAGAIN, NEW_PROMOTION_MESSAGE);
}

static int follow_query_primary(struct context *ctx, const struct config_node *primary,
				struct server_status *ret_status)
{
	const int r = context_query_peer_status(ctx, primary, PEER_QUERY_TIMEOUT_MS, ret_status);

	if (r) {
		fault_prepend(ctx->fault, "cannot connect to primary ");
		return r == -EACCES || r == -EPERM ? r : -EAGAIN;
	}
	if (ret_status->read_only)
		return context_fail(ctx, -EAGAIN, "there is no primary: %s is read-only",
				    primary->name);
	if (!context_peer_has_promotion_gtids(ctx, ret_status))
		return context_fail(
			ctx, -EAGAIN,
			"not replicating from %s: it has lost transactions since its promotion",
			primary->name);
	/* A replaced primary may still be writable, and must get no acknowledgements. */
	return context_require_latest_repl_state(ctx);
}

/* Refreshes ctx->status until the condition holds or the time is up. */
static int wait_until(struct context *ctx, bool (*holds)(const struct context *), long long ms)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, ms);
	int r = context_read_server_status(ctx);

	while (!r && !holds(ctx) && !deadline_passed(&wait)) {
		context_pause(FOLLOW_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
	}
	return r;
}

static bool applier_is_idle(const struct context *ctx)
{
	return !ctx->status.applying || !replica_unapplied_count(ctx);
}

static bool receiver_connect_ended(const struct context *ctx)
{
	return !ctx->status.receiver_connecting;
}

static bool receiver_has_stopped(const struct context *ctx)
{
	return !ctx->status.receiving;
}

static bool catch_up_has_ended(const struct context *ctx)
{
	return !ctx->status.receiving || eligibility_data_consistency(ctx) == DATA_COMPLETE;
}

/*
 * Waits briefly for the applier, so that STOP SLAVE neither interrupts a long statement nor waits
 * for a client's lock, which a backup may hold for hours. Returns -EAGAIN unless the applier is idle
 * or has completed a transaction meanwhile.
 */
static int follow_await_applier(struct context *ctx)
{
	const uint64_t before = gtid_count_transactions(&ctx->status.executed_gtids);
	int r = wait_until(ctx, applier_is_idle, REPLICATION_THREAD_TIMEOUT_MS);

	if (r || applier_is_idle(ctx))
		return r;
	r = sessions_are_blocking_applier(ctx);
	if (r < 0 || (!r && (ctx->status.has_apply_delay ||
			     gtid_count_transactions(&ctx->status.executed_gtids) != before)))
		return r;
	return context_fail(ctx, -EAGAIN, "cannot switch to primary %s yet: %s", ctx->repl.primary,
			    r ? "a client lock blocks the applier" :
				"the relay log is still being applied");
}

/* If the relay log may hold the only replicated copy of a commit, applies it first if possible. */
static int drain_and_stop_replication(struct context *ctx)
{
	int r = replica_stop_receiver(ctx);

	if (ctx->status.has_apply_delay)
		context_log(ctx, LOG_WARNING,
			    "removing the replication delay: it would hold up a failover");
	if (!r)
		r = follow_await_applier(ctx);
	if (r)
		return r;
	if (ctx->status.has_apply_delay || ctx->status.errant_count ||
	    !repl_state_needs_relay_log(&ctx->repl, ctx->local_node, &ctx->datadir_state.repl))
		return ctx->status.has_source ? replica_stop_replication(ctx) :
						context_read_server_status(ctx);
	r = replica_apply_relay_log_or_diverge(ctx);
	if (r == -EIO && ctx->status.sql_errno)
		return DIVERGED_RELAY_LOG;
	if (r != -EINPROGRESS)
		return r;
	fault_prepend(ctx->fault, "cannot switch to primary %s yet: ", ctx->repl.primary);
	return -EAGAIN;
}

/* MySQL would refuse such a source itself, but not with --replicate-same-server-id. */
static bool shares_uuid(const struct context *ctx, const struct server_status *theirs)
{
	return ctx->dialect->flavour == GTID_MYSQL &&
	       !strcmp(ctx->status.server_id_or_uuid, theirs->server_id_or_uuid);
}

static int require_distinct_uuid(struct context *ctx, const struct server_status *theirs)
{
	if (!shares_uuid(ctx, theirs))
		return 0;
	return context_fail(
		ctx, -EAGAIN,
		"not replicating from %s: it has the same server_uuid; remove auto.cnf from this node's data directory, and restart the instance",
		ctx->repl.primary);
}

/* A successor with the same UUID reuses the GTIDs of a former primary's unacknowledged commits. */
static bool may_have_hidden_errant(const struct context *ctx, const struct server_status *theirs)
{
	return context_has_buried_errant(ctx, theirs) ||
	       (shares_uuid(ctx, theirs) && succession_was_primary(ctx));
}

/*
 * Waits until the primary allows this node to acknowledge commits, if the node must fetch back its
 * own transactions that crash recovery cut off. MariaDB discards events with its own server_id
 * unless it is a semi-synchronous replica. A notification does not wait, because the primary may be
 * notified later.
 */
static int follow_await_semisync_admission(struct context *ctx, const struct server_status *theirs)
{
	const struct deadline wait = deadline_capped(
		&ctx->deadline, ctx->policy.is_urgent ? 0 : SEMISYNC_ADMISSION_TIMEOUT_MS);
	const bool may_still_apply_ours = context_is_dual_primary(ctx) && theirs->has_source;
	const long long epoch = ctx->repl.epoch;
	long long self = 0;
	int r = 0;

	if (num_parse(ctx->status.server_id_or_uuid, 0, UINT32_MAX, &self) ||
	    (!may_still_apply_ours &&
	     !binlog_state_lacks_server_gtids(&ctx->status.binlog_state, &theirs->binlog_state,
					      (uint32_t)self)))
		return 0;
	while (!r && !may_acknowledge_commits(ctx)) {
		if (deadline_passed(&wait))
			return context_fail(
				ctx, -EAGAIN,
				"waiting for primary %s to admit this node as a replica",
				ctx->repl.primary);
		context_pause(SEMISYNC_ADMISSION_POLL_INTERVAL_MS);
		r = context_read_repl_state(ctx);
	}
	if (r || ctx->repl.epoch == epoch)
		return r;
	return context_fail(ctx, -EAGAIN, NEW_PROMOTION_MESSAGE);
}

/*
 * Returns 0 if this process may compare the tables. The primary admits no node whose comparison is running or has
 * failed, so a node that needs the admission gets it first.
 */
static int request_comparison(struct context *ctx, const struct server_status *theirs)
{
	int r;

	if (verification_is_paused(ctx))
		return context_fail(ctx, -EAGAIN, "%s",
				    run_record_get(ctx->call, comparison_error));
	r = follow_await_semisync_admission(ctx, theirs);
	if (r) {
		run_record_update(ctx->call, comparison_error, NULL);
		return r;
	}
	r = defer_to_repair(ctx);
	return r ? context_fail(ctx, r, "the tables must be compared with the primary's") : 0;
}

/*
 * Returns DIVERGED_TABLES for tainted or unproven data. A start or a repair first saves the errant
 * transactions, which a full copy discards. If the caller can verify the data instead, returns 0.
 */
static int refuse_if_tables_may_differ(struct context *ctx, const struct server_status *theirs)
{
	const bool hidden = !doubt_prevents_vote(&ctx->doubt) &&
			    may_have_hidden_errant(ctx, theirs);
	int r = hidden ? doubt_raise(ctx, CAUSE_HIDDEN_ERRANT, NULL) : 0;
	const bool tainted = eligibility_data_consistency(ctx) == DATA_TAINTED;
	const char *message = doubt_message(&ctx->doubt, tainted ? DOUBT_TAINTED : DOUBT_UNPROVEN,
					    ADVISE_REBUILD);

	if (r || (!tainted && !doubt_suggests_damage(&ctx->doubt)))
		return r;
	if (verification_is_possible(ctx, theirs) && !may_have_hidden_errant(ctx, theirs))
		return request_comparison(ctx, theirs);
	if (ctx->dialect->flavour == GTID_MARIADB && ctx->policy.saves_errant_before_copy &&
	    (status_has_errant(&ctx->status, theirs) || context_has_buried_errant(ctx, theirs)))
		r = errant_scan_and_save(ctx, theirs);
	return r ? r :
		   context_fail(ctx, DIVERGED_TABLES, "%s",
				message ?: data_consistency_message(DATA_TAINTED));
}

/* Returns whether another in-sync replica would vote with everything that the primary has committed. */
static bool other_replica_has_caught_up(struct context *ctx, const struct server_status *primary)
{
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};

		if (node != context_remote_primary(ctx) &&
		    node_names_has(&ctx->repl.sync_set, node->name) &&
		    context_try_query_peer_status(ctx, node, &theirs) && theirs.may_vote &&
		    gtid_contains(&theirs.received_gtids, &primary->executed_gtids))
			return true;
	}
	return false;
}

/* Removes errant transactions, and sets the position from which the data count as complete. */
static int follow_reconcile_history(struct context *ctx, const struct server_status *theirs)
{
	struct datadir_facts facts = eligibility_datadir_facts(ctx);
	const bool verified = data_consistency_from_facts(&facts) == DATA_COMPLETE;
	const bool errant = status_has_errant(&ctx->status, theirs);
	bool catches_up;
	int r = 0;

	/* Otherwise a node that returns from a long outage would block failovers until it catches up. */
	if (data_may_lack_relay_log_tail(&facts) && other_replica_has_caught_up(ctx, theirs))
		facts.rebooted_with_unsynced_relay_log = false;
	catches_up = data_must_catch_up(&facts, errant || ctx->status.has_apply_delay);
	if (errant && verified && ctx->datadir_state.server_state == STATE_REPLICATING &&
	    ctx->status.has_source && ctx->repl.revision && context_is_in_sync_set(ctx))
		return context_fail(
			ctx, -EAGAIN,
			"not replicating from %s: it lacks transactions of this in-sync replica",
			ctx->repl.primary);
	if (errant)
		r = dual_rejoin_require_drained_primary(ctx, theirs);
	if (errant && !r)
		r = server_set_may_vote(ctx, false);
	if (errant && !r)
		r = errant_rollback(ctx, theirs);
	return r ? r :
		   watermark_set_required_gtids(ctx, catches_up ? theirs : &ctx->status, theirs);
}

/* Two primaries compare nothing, and a mere suspicion about some tables must not keep one of them out. */
static enum doubt_cause suspicion_from_earlier_epoch(const struct context *ctx)
{
	const enum doubt_cause cause =
		repl_state_missed_promotion(&ctx->repl, &ctx->datadir_state.repl);

	return context_mode(ctx)->has_linear_history || cause == CAUSE_UNPROVEN_PRIMARY ?
		       cause :
		       CAUSE_NONE;
}

/*
 * Stops replication, verifies the history and points the server at the primary. The primary is
 * queried after replication has stopped, or its newest commits would seem errant.
 */
static int verify_and_change_source(struct context *ctx, const struct config_node *primary)
{
	const enum doubt_cause suspicion = suspicion_from_earlier_epoch(ctx);
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	int r = replica_drop_stale_relay_log(ctx);

	if (!r)
		r = drain_and_stop_replication(ctx);
	if (!r) /* the server may have been restarted outside the cluster */
		r = replica_flag_unlogged_change(ctx);
	if (!r)
		r = events_disable(ctx);
	if (!r)
		r = follow_query_primary(ctx, primary, &theirs);
	if (!r) /* the applier's last statement may have tainted the data */
		r = refuse_if_tables_may_differ(ctx, &theirs);
	if (!r)
		r = follow_await_semisync_admission(ctx, &theirs);
	if (!r)
		r = follow_reconcile_history(ctx, &theirs);
	if (!r)
		r = replica_enforce_commit_order(ctx, &theirs.executed_gtids);
	/* Left enabled, semi-synchronous commits would block the applier. */
	if (!r)
		r = source_set_semisync(ctx, false);
	if (!r && suspicion) /* after the rollback, which a suspicion would prevent */
		r = doubt_raise(ctx, suspicion, NULL);
	if (r)
		return r;
	/* Discard a pending full copy: it may lack commits that this node acknowledges next. */
	staging_invalidate(ctx->config);
	ctx->datadir_state.may_lack_commits = false;
	r = replica_change_source(ctx, primary, NULL);
	/*
	 * Save the new epoch before the receiver starts, so that after a crash the relay log is
	 * known to belong to it.
	 */
	if (!r)
		r = context_save_node_state(ctx, STATE_REPLICATING);
	/* The relay log is purged. */
	if (gtid_copy(&ctx->status.received_gtids, &ctx->status.executed_gtids) && !r)
		r = fault_no_memory(ctx->fault);
	ctx->status.errant_count = 0;
	if (!r)
		r = replica_publish_may_vote(ctx);
	return !r && suspicion ? refuse_if_tables_may_differ(ctx, &theirs) : r;
}

/*
 * Starts the threads, and waits for the connection. A receiver that cannot reach
 * the primary keeps trying, which is not a failure of this node.
 */
static int follow_start_replication(struct context *ctx, enum replica_threads threads,
				    bool acknowledges)
{
	const struct server_status *status = &ctx->status;
	const bool was_refused = status->io_errno == IO_ERRNO_SOURCE_FATAL;
	int r = replica_set_semisync(ctx, acknowledges);

	impairment_withdraw(ctx);
	if (!r)
		r = replica_start_threads(ctx, threads);
	if (!r)
		r = wait_until(ctx, receiver_connect_ended, FOLLOW_CONNECT_TIMEOUT_MS);
	if (!r && was_refused) /* the receiver shows as running until the refusal arrives */
		r = wait_until(ctx, receiver_has_stopped, REPLICATION_THREAD_TIMEOUT_MS);
	if (!r && !status->may_vote)
		r = wait_until(ctx, catch_up_has_ended, REPLICATION_THREAD_TIMEOUT_MS);
	if (!r && !status->may_vote)
		r = replica_publish_may_vote(ctx);
	if (r || status->receiving)
		return r;
	r = status->io_errno == IO_ERRNO_SOURCE_FATAL ? DIVERGED_POSITION : -EIO;
	(void)context_fail(ctx, r, "cannot replicate from %s: %s", ctx->repl.primary,
			   *status->last_repl_error ? status->last_repl_error :
						      "not connected yet");
	if (!status_is_reconnecting(status))
		return r;
	context_log_and_clear_fault(ctx, LOG_WARNING);
	return 0;
}

/* Returns whether replication is set up as verify_and_change_source() leaves it, and has no error. */
static bool replication_setup_is_intact(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const bool misconfigured = status->has_apply_delay || status->semisync_source ||
				   status_may_reorder_commits(status);
	const bool interrupted = !status->applying || status->io_errno ||
				 replica_catch_up_pending(ctx);

	return replication_source_is_current(ctx) && !misconfigured && !interrupted;
}

/*
 * Returns whether the history needs no new verification: the server has no errant transactions, and its
 * data is complete or will be once it has caught up.
 */
static bool replication_can_resume(const struct context *ctx, const struct server_status *theirs)
{
	const enum data_consistency consistency = eligibility_data_consistency(ctx);

	return !status_has_errant(&ctx->status, theirs) &&
	       !eligibility_may_lack_relay_log_tail(ctx) &&
	       (consistency == DATA_COMPLETE ||
		(consistency == DATA_LACKS_TRANSACTIONS &&
		 status_has_received_position_str(theirs, ctx->datadir_required_gtids.position)));
}

/* Reads the replication state again. Returns -EAGAIN if its epoch is not the one that this node has saved. */
static int require_saved_epoch(struct context *ctx)
{
	const int r = context_read_repl_state(ctx);

	if (r || ctx->repl.epoch == ctx->datadir_state.repl.epoch)
		return r;
	return context_fail(ctx, -EAGAIN, NEW_PROMOTION_MESSAGE);
}

/* A repair gets no notification, and may have read the replication state before a long recovery or rollback. */
static int follow_start_as_admitted(struct context *ctx, const struct server_status *theirs,
				    enum replica_threads threads)
{
	int r = ctx->policy.rollback == ROLLBACK_RUN ? require_saved_epoch(ctx) : 0;

	if (!r)
		r = follow_await_semisync_admission(ctx, theirs);
	return r ? r : follow_start_replication(ctx, threads, may_acknowledge_commits(ctx));
}

/*
 * The primary may remove this node from `ack_nodes` at any moment of a verification. So the receiver
 * acknowledges nothing, until a monitor has seen that it may.
 */
static int follow_after_verification(struct context *ctx, const struct config_node *primary,
				     const struct server_status *theirs)
{
	int r = verification_run(ctx, theirs);

	if (!r)
		r = require_saved_epoch(ctx);
	if (!r)
		r = verify_and_change_source(ctx, primary);
	return r ? r : follow_start_replication(ctx, REPLICA_BOTH_THREADS, false);
}

/*
 * An empty transaction on a MySQL primary adopts an errant GTID, but not its change. A replica that was connected then
 * receives that transaction (watcher/poll.c). Any other one only finds that its GTID is no longer errant.
 */
static int suspect_adopted_errant_gtids(struct context *ctx, const struct server_status *theirs)
{
	if (ctx->dialect->flavour != GTID_MYSQL || !context_mode(ctx)->has_linear_history ||
	    doubt_prevents_vote(&ctx->doubt) || !eligibility_errant_count(ctx) ||
	    status_has_errant(&ctx->status, theirs))
		return 0;
	return doubt_raise(ctx, CAUSE_ADOPTED_ERRANT, NULL);
}

static int follow_set_up_replication(struct context *ctx, const struct config_node *primary)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const struct server_status *status = &ctx->status;
	int r = require_primary_in_partition(ctx, primary);

	if (!r)
		r = follow_query_primary(ctx, primary, &theirs);
	if (!r)
		r = dual_conflict_require_resolution(ctx, &theirs);
	if (!r)
		r = dual_rejoin_require_finished_takeover(ctx, &theirs);
	if (!r && !ctx->datadir_state.repl.epoch)
		r = bootstrap_prepare_replica(ctx, &theirs);
	if (!r)
		r = suspect_adopted_errant_gtids(ctx, &theirs);
	if (!r)
		r = refuse_if_tables_may_differ(ctx, &theirs);
	if (!r)
		r = require_distinct_uuid(ctx, &theirs);
	if (r)
		return r;
	if (status_may_reorder_commits(status))
		context_alert_data_loss(
			ctx,
			"several GTID domains were applied in parallel, so this replica may differ from the primary: verify it, and set slave_parallel_mode=minimal");
	if (doubt_comparison(&ctx->doubt) || !replication_setup_is_intact(ctx) ||
	    !replication_can_resume(ctx, &theirs)) {
		r = verify_and_change_source(ctx, primary);
		if (!r && doubt_comparison(&ctx->doubt) && ctx->policy.rollback == ROLLBACK_RUN)
			return follow_after_verification(ctx, primary, &theirs);
		return r ? r : follow_start_as_admitted(ctx, &theirs, REPLICA_BOTH_THREADS);
	}
	if (status->receiving && status->semisync_replica == may_acknowledge_commits(ctx))
		return 0;
	/* Restarting only the receiver keeps the relay log. */
	r = replica_stop_receiver(ctx);
	return r ? r : follow_start_as_admitted(ctx, &theirs, REPLICA_RECEIVER);
}

/* Returns whether this empty server was refused because the primary's data predates its logs. */
static bool primary_refused_empty_replica(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	return status->io_errno == IO_ERRNO_SOURCE_FATAL && !status->executed_gtids.range_count &&
	       !status->receiving && ctx->datadir_state.repl.epoch == ctx->repl.epoch;
}

/* `result` is 0, an enum divergence or -errno. */
static enum follow_result follow_result_of(int result)
{
	if (result > 0)
		return FOLLOW_DIVERGED;
	switch (result) {
	case 0:
		return FOLLOW_OK;
	case -EAGAIN:
		return FOLLOW_NOT_READY;
	case -ECONNREFUSED:
	case -ETIMEDOUT:
		return FOLLOW_NO_ANSWER;
	case -EEXIST:
		return FOLLOW_PREEXISTING_DATA;
	default:
		return FOLLOW_FAILED;
	}
}

enum follow_result follow_primary(struct context *ctx, const struct config_node *primary)
{
	int r = 0;

	if (!primary_refused_empty_replica(ctx)) {
		r = follow_set_up_replication(ctx, primary);
		if (!r && !ctx->status.executed_gtids.range_count)
			r = replica_await_first_event(ctx, FOLLOW_CONNECT_TIMEOUT_MS);
	}
	if ((r >= 0 || r == -EIO) && primary_refused_empty_replica(ctx))
		r = context_fail(
			ctx, DIVERGED_POSITION,
			"this server is empty and the data of %s predates its binary logs%s",
			primary->name,
			ctx->config->resync != RESYNC_NONE ?
				"" :
				": set resync=backup, or copy the data directory here");
	return follow_result_of(r);
}
