// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode (promoted-max=2, two nodes). Each node accepts writes and is a semi-synchronous
 * replica of the other.
 *
 * A node's position in node_list selects its GTID domain and auto-increment offset. The replication
 * state names the primary that was promoted first; the second joins once it is in sync.
 *
 * This file executes the steps of state/dual_state.h that change the server. A
 * node that has left the in-sync set is an ordinary former primary: transactions that only it holds are
 * errant.
 */

#include "mysql/roles/dual.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/pacemaker.h"
#include "mysql/server/process.h"
#include "mysql/state/store.h"
#include "mysql/watcher_client.h"

#define DUAL_PRIMARY_POLL_INTERVAL_MS 20
#define LOST_PEER_CONNECT_TIMEOUT_MS 1500 /* enough for one retransmission */
#define LOST_PEER_QUERY_TIMEOUT_MS 2000
#define BLOCK_WRITES_DELAY_MS 1000	/* for the relay log, before clients are disconnected */
#define RELAY_LOG_DRAIN_TIMEOUT_MS 5000 /* for the rest of it, in one action */

/* No answer is not an error. */
static enum dual_peer query_peer(struct context *ctx, struct server_status *ret_theirs)
{
	if (!context_try_query_peer_status(ctx, dual_primary_peer(ctx), ret_theirs))
		return DUAL_PEER_SILENT;
	return ret_theirs->read_only ? DUAL_PEER_READ_ONLY : DUAL_PEER_WRITABLE;
}

int dual_primary_set_writes_blocked(struct context *ctx, bool blocked)
{
	int r;

	if (blocked)
		run_record_update(ctx->call, writes_blocked, true);
	else if (!run_record_get(ctx->call, writes_blocked))
		return 0;
	r = server_set_new_sessions_read_only(ctx, blocked);
	if (!r)
		r = sessions_kill(ctx);
	if (!r)
		run_record_update(ctx->call, writes_blocked, blocked);
	return r;
}

/*
 * MySQL's applier cannot start while new sessions are read-only, and init_replica comes too late for that.
 * So the block is lifted for a moment, in which commits must wait for an acknowledgement.
 */
static int start_applier(struct context *ctx)
{
	int r;

	if (ctx->dialect->flavour == GTID_MARIADB || !run_record_get(ctx->call, writes_blocked))
		return replica_start_threads(ctx, REPLICA_APPLIER);
	r = source_set_semisync(ctx, true);
	if (!r)
		r = server_allow_applier_start(ctx);
	if (!r)
		r = replica_start_threads(ctx, REPLICA_APPLIER);
	return r ? r : dual_primary_set_writes_blocked(ctx, true);
}

int dual_primary_set_variables(struct context *ctx)
{
	const int id = config_dual_primary_id(ctx->call, &ctx->nodes, ctx->local_node);
	const int r = dual_primary_set_writes_blocked(ctx, false);

	run_record_update(ctx->call, promoted_as_dual_primary, true);
	if (!r && dual_record_update(ctx, DUAL_KEY_PROMOTED, "1"))
		context_log_and_clear_fault(ctx, LOG_ERR);
	return r ? r : server_set_dual_primary_id(ctx, id);
}

bool dual_primary_peer_is_writable(struct context *ctx)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};

	/* A lost node is not queried, which would delay the takeover. */
	return context_is_dual_primary(ctx) && ctx->status.receiving &&
	       !context_require_quorum(ctx) &&
	       node_names_has(&ctx->partition_members, dual_primary_peer(ctx)->name) &&
	       query_peer(ctx, &theirs) == DUAL_PEER_WRITABLE;
}

/* Returns whether apply_backlog_of_authority() is unfinished. */
static bool takeover_is_pending(const struct context *ctx)
{
	const struct dual_facts facts = dual_primary_facts(ctx);

	return facts.authority == AUTHORITY_PEER && facts.peer_in_sync_set &&
	       facts.writes_blocked && !facts.receiver_active;
}

bool dual_primary_find_lost_peer(struct context *ctx, struct sync_set_facts *facts)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const struct config_node *peer = dual_primary_peer(ctx);
	bool member;
	int r;

	if (takeover_is_pending(ctx))
		return !node_names_add(&facts->errant_or_broken, peer->name);
	if (!ctx->status.no_other_server_reported || !dual_primary_facts(ctx).peer_in_sync_set)
		return false;
	r = context_require_quorum(ctx);
	member = node_names_has(&ctx->partition_members, peer->name);
	if (r || (!member && pacemaker_node_is_down(peer->name, &ctx->deadline) != PACEMAKER_YES)) {
		*ctx->fault = FAULT_INIT;
		return false;
	}
	/* A fenced node does not even refuse the connection. This timeout makes its silence count as a refusal. */
	ctx->peer_connect_timeout_ms = member ? 0 : LOST_PEER_CONNECT_TIMEOUT_MS;
	r = context_query_peer_status(ctx, peer, LOST_PEER_QUERY_TIMEOUT_MS, &theirs);
	ctx->peer_connect_timeout_ms = 0;
	*ctx->fault = FAULT_INIT;
	if (r != -ECONNREFUSED)
		return false;
	(void)node_names_add(member ? &facts->errant_or_broken : &facts->nodes_unable_to_ack,
			     peer->name);
	return true;
}

bool dual_primary_needs_peer_vote(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && run_record_get(ctx->call, primary_crashed) &&
	       ctx->datadir_state.server_state == STATE_PRIMARY && ctx->repl.sync_set.count > 1 &&
	       !ctx->repl.election_forced && !dual_conflict_backlog_is_set_aside(ctx);
}

/*
 * Returns -EINPROGRESS while this node is too far behind the first primary to serve clients. Under
 * load an applier may never be idle, so progress with a small lag is enough.
 */
static int await_small_lag(struct context *ctx, const struct server_status *theirs)
{
	const struct server_status *status = &ctx->status;
	const uint64_t applied_before = gtid_count_transactions(&status->executed_gtids);
	int r = context_await_position(ctx, NULL, &theirs->executed_gtids,
				       MIN(ctx->apply_timeout_ms,
					   DUAL_PRIMARY_JOIN_LAG_MAX_S * 1000LL));
	bool progressed, lag_is_small;

	if (r != -ETIMEDOUT)
		return r;
	*ctx->fault = FAULT_INIT;
	/* If the server has stalled on a busy disk, the timeout has closed the connection. */
	r = context_connect_read_status(ctx, process_find(ctx->config));
	if (r && r != -ETIMEDOUT)
		return r;
	progressed = gtid_count_transactions(&status->executed_gtids) > applied_before;
	lag_is_small = status->lag_s != STATUS_LAG_UNKNOWN &&
		       status->lag_s <= DUAL_PRIMARY_JOIN_LAG_MAX_S;
	if (!r && progressed && lag_is_small)
		return 0;
	return context_fail(ctx, -EINPROGRESS, "the transactions of %s are still being applied",
			    ctx->repl.primary);
}

/*
 * Returns -EINPROGRESS if the first primary was promoted before promoted-max was raised. It would generate
 * this node's keys too, and its monitors would expel a second primary. A failure would end in a ban of this
 * node, which can take over meanwhile.
 */
static int await_dual_settings_on_peer(struct context *ctx)
{
	const struct config_node *peer = dual_primary_peer(ctx);
	const int id = config_dual_primary_id(ctx->call, &ctx->nodes, peer->name);
	const int r = server_has_dual_primary_id(ctx, peer, id);

	if (r < 0)
		return -EINPROGRESS;
	if (r)
		return 0;
	run_record_update(ctx->call, first_primary_needs_restart, true);
	return context_fail(ctx, -EINPROGRESS, FIRST_PRIMARY_NEEDS_RESTART_MESSAGE);
}

static int join_as_second_primary(struct context *ctx, const struct server_status *theirs)
{
	int r = eligibility_require_complete_data(ctx);

	if (!r)
		r = replica_publish_may_vote(ctx);
	if (!r)
		r = await_dual_settings_on_peer(ctx);
	if (!r)
		r = await_small_lag(ctx, theirs);
	if (!r)
		r = save_binlog_index_path(ctx);
	if (!r)
		r = dual_primary_set_variables(ctx);
	if (!r)
		r = source_set_semisync(ctx, true);
	if (!r)
		r = context_save_node_state(ctx, STATE_PRIMARY);
	if (r)
		return r;
	dual_authority_pass(ctx, AUTHORITY_PEER);
	events_set_pending(ctx);
	r = server_enable_writes(ctx);
	if (!r && (events_follow_address(ctx) || events_enable(ctx))) /* the monitors try again */
		context_log_and_clear_fault(ctx, LOG_ERR);
	return r;
}

int dual_primary_join(struct context *ctx)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	struct dual_facts facts = dual_primary_facts(ctx);
	struct dual_transition transition;

	run_record_update(ctx->call, first_primary_needs_restart, false);
	facts.peer = query_peer(ctx, &theirs);
	/* Pacemaker promotes the second primary while the first is running, so silence allows no election. */
	if (facts.peer == DUAL_PEER_SILENT && dual_authority_peer_reports_writable(ctx))
		facts.peer = DUAL_PEER_WRITABLE;
	transition = dual_transition(DUAL_ON_PROMOTE, &facts);
	if (transition.obstacle)
		return context_fail(ctx, -EBUSY, "%s", transition.obstacle);
	return transition.step == DUAL_STEP_JOIN ? join_as_second_primary(ctx, &theirs) : -EAGAIN;
}

/*
 * Returns the position at which to resume from the other primary, and modifies *theirs. In this
 * node's domain, only what the other has committed counts: the rest awaits an acknowledgement, and
 * must be sent again.
 */
static const struct gtid_set *dual_primary_resume_position(const struct context *ctx,
							   struct server_status *theirs)
{
	const uint32_t own =
		(uint32_t)config_dual_primary_id(ctx->call, &ctx->nodes, ctx->local_node);
	const struct gtid_range applied = gtid_last_in_domain(&theirs->slave_pos, own);
	struct gtid_set *position = &theirs->executed_gtids;

	/* Without an applied position, the waiting commit may be this node's very first. */
	if (!applied.to && !theirs->commits_awaiting_ack)
		return position;
	for (size_t i = 0; i < position->range_count; i++)
		if (position->ranges[i].domain == own && applied.to < position->ranges[i].to)
			position->ranges[i] = applied;
	return position;
}

static int change_source_to_peer(struct context *ctx, struct server_status *theirs)
{
	int r = replica_set_semisync(ctx, true);

	if (!r && (ctx->status.applying || ctx->status.receiver_connecting))
		r = replica_stop_threads(ctx);
	if (!r)
		r = replica_change_source(ctx, dual_primary_peer(ctx),
					  dual_primary_resume_position(ctx, theirs));
	return r ? r : replica_start_threads(ctx, REPLICA_BOTH_THREADS);
}

/*
 * MySQL does not send transactions that a replica already had when it connected, and so gets no
 * acknowledgement for them. The other primary has everything in this node's backlog. Those transactions
 * need no acknowledgement, but a client's would, so clients are kept out meanwhile. If the time does not
 * suffice, the applier stalls again, and a later monitor continues.
 */
static int apply_backlog_without_acks(struct context *ctx)
{
	int r = dual_primary_release_with_writes_blocked(ctx);

	context_log(ctx, LOG_NOTICE,
		    "refusing writes while transactions are applied that %s will not acknowledge",
		    dual_primary_peer(ctx)->name);
	context_set_apply_timeout(ctx, RELAY_LOG_DRAIN_TIMEOUT_MS);
	if (!r)
		r = context_await_position(ctx, NULL, &ctx->status.received_gtids,
					   ctx->apply_timeout_ms);
	if (r == -ETIMEDOUT) { /* which may have closed the connection */
		*ctx->fault = FAULT_INIT;
		r = context_connect(ctx, process_find(ctx->config));
	}
	if (!r)
		r = source_set_semisync(ctx, true);
	if (!r)
		r = dual_primary_set_writes_blocked(ctx, false);
	return r ? r : context_read_server_status(ctx);
}

bool dual_primary_may_miss_acks(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && ctx->status.executed_gtids.flavour == GTID_MYSQL &&
	       ctx->status.receiving && ctx->status.semisync_clients > 0;
}

int dual_primary_release_applier(struct context *ctx)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	struct dual_facts facts = dual_primary_facts(ctx);
	int r;

	facts.applier_awaits_ack = sessions_only_applier_awaits_ack(ctx) &&
				   query_peer(ctx, &theirs) == DUAL_PEER_WRITABLE &&
				   theirs.receiving;
	if (dual_transition(DUAL_ON_MONITOR, &facts).step != DUAL_STEP_APPLY_WITHOUT_ACKS)
		return 0;
	r = apply_backlog_without_acks(ctx);
	return r ? r : 1;
}

static enum dual_step monitor_step(const struct context *ctx, enum dual_peer peer)
{
	struct dual_facts facts = dual_primary_facts(ctx);

	facts.peer = peer;
	return dual_transition(DUAL_ON_MONITOR, &facts).step;
}

int dual_primary_follow(struct context *ctx)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	enum dual_peer peer = DUAL_PEER_NOT_QUERIED;
	int r = 0;

	if (monitor_step(ctx, peer) == DUAL_STEP_QUERY_PEER)
		peer = query_peer(ctx, &theirs);
	/* Pacemaker sends no notification to an unmanaged instance. */
	if (monitor_step(ctx, peer) == DUAL_STEP_NONE ||
	    (!ctx->policy.is_urgent && dual_authority_is_unmanaged(ctx)))
		return 0;
	/* A writable server may have been removed from the in-sync set, or have removed this one. */
	if (peer == DUAL_PEER_WRITABLE)
		r = context_read_repl_state(ctx);
	if (!r && monitor_step(ctx, peer) == DUAL_STEP_APPLY_RELAY_LOG) {
		context_set_apply_timeout(ctx, RELAY_LOG_DRAIN_TIMEOUT_MS);
		/* If the administrator has removed the source during a replay, only its record remains. */
		r = ctx->status.has_source ? replica_apply_relay_log(ctx) :
					     replica_stop_replication(ctx);
	}
	if (r)
		return r;
	switch (monitor_step(ctx, peer)) {
	case DUAL_STEP_START_APPLIER:
		return start_applier(ctx);
	case DUAL_STEP_APPLY_WITHOUT_ACKS: /* an earlier attempt was interrupted */
		return apply_backlog_without_acks(ctx);
	case DUAL_STEP_START_RECEIVER:
		r = replica_set_semisync(ctx, true);
		return r ? r : replica_start_threads(ctx, REPLICA_RECEIVER);
	case DUAL_STEP_CHANGE_SOURCE:
		return change_source_to_peer(ctx, &theirs);
	default:
		return 0;
	}
}

/*
 * Stops the receiver, and refuses writes unless the relay log is applied shortly. While commits still
 * wait, an earlier attempt may have failed to disconnect the clients.
 */
static int stop_receiver_block_writes_on_lag(struct context *ctx)
{
	const struct deadline grace = deadline_capped(&ctx->deadline, BLOCK_WRITES_DELAY_MS);
	const struct server_status *status = &ctx->status;
	int r = replica_stop_receiver(ctx);

	while (!r && !status_has_data_error(status) &&
	       !gtid_contains(&status->executed_gtids, &status->received_gtids) &&
	       (status->semisync_source || !run_record_get(ctx->call, writes_blocked))) {
		if (deadline_passed(&grace)) {
			context_log(
				ctx, LOG_WARNING,
				"disconnecting clients and refusing writes until the last transactions of %s are applied; if clients wrote the same rows on both nodes, verify the replica",
				dual_primary_peer(ctx)->name);
			return dual_primary_set_writes_blocked(ctx, true);
		}
		context_pause(DUAL_PRIMARY_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
	}
	return r;
}

/*
 * STOP SLAVE and START SLAVE purge MariaDB's relay log. If the other node failed before it had sent those
 * transactions again, they are fetched when it returns. It rolls nothing back while this node has a source,
 * but its crash recovery may cut off the last ones. They are then only in its quorate.errant-* files.
 */
static int fetch_purged_transactions(struct context *ctx)
{
	AUTO_GTID struct gtid_set acknowledged = GTID_SET_INIT(ctx->dialect->flavour);
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const struct config_node *peer = dual_primary_peer(ctx);
	int r;

	watcher_client_query_acknowledged(ctx->call, &acknowledged);
	if (!ctx->status.has_source || gtid_contains(&ctx->status.executed_gtids, &acknowledged))
		return 0;
	r = run_record_get(ctx->call, writes_blocked) ? 0 :
							dual_primary_set_writes_blocked(ctx, true);
	if (r)
		return r;
	if (query_peer(ctx, &theirs) != DUAL_PEER_READ_ONLY ||
	    !gtid_contains(&theirs.executed_gtids, &acknowledged))
		return context_fail(
			ctx, -EAGAIN,
			"writes are refused: the last transactions of %s were removed from the relay log before they were applied",
			peer->name);
	r = server_allow_own_writes(ctx);
	return r ? r : replica_fetch_from_voter(ctx, peer, &theirs.executed_gtids);
}

/* MariaDB's applier is left to replica_apply_relay_log(), which replays the files. */
static bool mysql_applier_must_start(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	return ctx->dialect->flavour == GTID_MYSQL && status->has_source && !status->applying &&
	       !status_has_data_error(status);
}

/* Leaves a server that receives nothing, and whose applier waits for no acknowledgement. */
static int disconnect_from_peer(struct context *ctx)
{
	int r = context_read_server_status(ctx);

	if (!r)
		r = stop_receiver_block_writes_on_lag(ctx);
	if (!r && mysql_applier_must_start(ctx))
		r = start_applier(ctx);
	if (!r)
		r = source_set_semisync(ctx, false);
	if (!r)
		r = context_read_server_status(ctx);
	if (!r && mysql_applier_must_start(ctx))
		return context_fail(ctx, -EIO, "the applier has stopped: %s",
				    ctx->status.last_repl_error);
	return r;
}

static int remove_source_and_allow_writes(struct context *ctx)
{
	int r = dual_primary_set_writes_blocked(ctx, false);

	if (!r && ctx->status.has_source)
		r = replica_remove_source(ctx);
	return r ? r : context_read_server_status(ctx);
}

/*
 * The lock of a backup keeps MySQL from stopping its applier. The backup may finish, unless an address
 * waits for this server: then its clients are disconnected, as in a promotion.
 */
static int apply_last_transactions(struct context *ctx)
{
	const bool was_allowed = ctx->may_disconnect_clients;
	int r = replica_apply_relay_log(ctx);

	if (r != -EAGAIN || !watcher_client_query_bool(ctx->call, QUERY_ADDRESS_WAITING))
		return r;
	*ctx->fault = FAULT_INIT;
	ctx->may_disconnect_clients = true;
	r = replica_apply_relay_log(ctx);
	ctx->may_disconnect_clients = was_allowed;
	return r;
}

/* Also succeeds if the applier stops at a conflict, which ctx->status then shows. */
static int apply_backlog_of_lost_peer(struct context *ctx, long long timeout_ms)
{
	int r = disconnect_from_peer(ctx);

	context_set_apply_timeout(ctx, timeout_ms);
	if (!r && !status_has_data_error(&ctx->status))
		r = apply_last_transactions(ctx);
	if (r != -EIO || !status_has_data_error(&ctx->status))
		return r;
	*ctx->fault = FAULT_INIT;
	return 0;
}

static int explain_unfinished_backlog(struct context *ctx, int error)
{
	if (error != -EINPROGRESS)
		return error;
	return context_fail(ctx, error,
			    "writes are refused until the last transactions of %s are applied",
			    dual_primary_peer(ctx)->name);
}

int dual_primary_drain(struct context *ctx)
{
	int r = apply_backlog_of_lost_peer(ctx, RELAY_LOG_DRAIN_TIMEOUT_MS);

	if (!r && status_has_data_error(&ctx->status))
		r = dual_conflict_set_backlog_aside(ctx);
	if (!r)
		r = fetch_purged_transactions(ctx);
	return r ? explain_unfinished_backlog(ctx, r) : remove_source_and_allow_writes(ctx);
}

int dual_primary_release_with_writes_blocked(struct context *ctx)
{
	const int r = dual_primary_set_writes_blocked(ctx, true);

	return r ? r : source_set_semisync(ctx, false);
}

/* A stalled account statement, such as GRANT, blocks MySQL's logins, but the watcher is connected. */
static int log_in_with_help_of_watcher(struct context *ctx)
{
	int r = run_record_store(ctx->call, writes_blocked, true);

	if (r)
		return fault_set_errno(ctx->fault, r, "cannot write %s", ctx->call->record_path);
	r = watcher_client_disable_semisync(ctx->call, &ctx->deadline);
	return r ? r : context_connect_read_status(ctx, process_find(ctx->config));
}

/*
 * The applier cannot finish while its commits wait, and a client's must not complete before the removal is
 * stored. So clients are kept out meanwhile. Only the first attempt waits for long, because each notification
 * delays the restart of the authority.
 */
static int apply_backlog_of_authority(struct context *ctx)
{
	const long long timeout_ms = takeover_is_pending(ctx) ? BLOCK_WRITES_DELAY_MS :
								RELAY_LOG_DRAIN_TIMEOUT_MS;
	int r = ctx->sql ? 0 : log_in_with_help_of_watcher(ctx);

	if (!r)
		r = stop_receiver_block_writes_on_lag(ctx);
	if (r || dual_primary_step(ctx, DUAL_ON_PEER_FAILED) != DUAL_STEP_APPLY_RELAY_LOG)
		return r;
	if (!run_record_get(ctx->call, writes_blocked))
		r = dual_primary_set_writes_blocked(ctx, true);
	return explain_unfinished_backlog(ctx, r ? r : apply_backlog_of_lost_peer(ctx, timeout_ms));
}

int dual_primary_prepare_takeover(struct context *ctx)
{
	const struct dual_facts facts = dual_primary_facts(ctx);
	int r;

	if (!facts.writable)
		return 0;
	if (facts.has_data_error && !facts.authority)
		dual_authority_refresh(ctx, false);
	if (ctx->dual.authority != AUTHORITY_PEER)
		return 0;
	r = dual_authority_yield(ctx, takeover_is_pending(ctx) && facts.relay_log_unapplied);
	if (!r && !facts.has_data_error && (ctx->sql || facts.relay_log_unapplied))
		r = apply_backlog_of_authority(ctx);
	if (r || dual_primary_step(ctx, DUAL_ON_PEER_FAILED) != DUAL_STEP_STEP_DOWN)
		return r;
	if (run_record_get(ctx->call, writes_blocked))
		r = source_set_semisync(ctx, true);
	if (!r)
		r = dual_primary_set_writes_blocked(ctx, false);
	return r ? r : dual_conflict_defer_to_authority(ctx);
}
