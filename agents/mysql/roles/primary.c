// SPDX-License-Identifier: BSD-3-Clause
/*
 * Maintains a running primary: queries the replicas, lets state/sync_plan.h decide on the in-sync
 * set, stores that, and only then changes whether commits wait. Changes need the instance lock.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/pacemaker.h"
#include "mysql/roles/dual.h"
#include "mysql/server/process.h"
#include "mysql/state/store.h"
#include "mysql/watcher_client.h"

#define SYNC_REJOIN_DELAY_MS 20000
#define ACK_STALL_HANDLING_TIME_MS 6000 /* of ack_timeout: to detect a stall and store the state */
#define DUAL_PRIMARY_ACK_TIMEOUT_STAGGER_MS                                                        \
	2000 /* so that both primaries do not react concurrently */
#define LOCAL_SERVER_TIMEOUT_MS 1000
#define FENCER_QUERY_TIMEOUT_MS 3000
#define RECONNECT_SETTLE_MS 500
#define PRIMARY_POLL_INTERVAL_MS 20
#define MONITOR_CATCH_UP_TIMEOUT_MS 1000  /* how long a monitor waits for a replica to catch up */
#define NOTIFY_CATCH_UP_TIMEOUT_MS 2000	  /* the same, after another replica has stopped */
#define DOWN_REPLICA_QUERY_TIMEOUT_MS 100 /* for a server that its watcher reports as down */

static bool peer_is_semisync_client(const struct context *ctx, const struct server_status *theirs)
{
	return theirs->receiving && theirs->semisync_replica &&
	       replicates_from(theirs, config_find_node(&ctx->nodes, ctx->local_node));
}

/*
 * Loading a dump of another MySQL server adds its GTIDs without logging the data. A connected replica
 * notices nothing. It gets no automatic copy, because the load may still be running.
 */
static bool lacks_unlogged_transactions(struct context *ctx, const char *node,
					const struct server_status *theirs)
{
	if (!theirs->receiving || gtid_contains(&theirs->received_gtids, &ctx->status.purged_gtids))
		return false;
	if (node_names_has(&ctx->repl.sync_set, node))
		context_log(
			ctx, LOG_WARNING,
			"%s lacks transactions that are in no binary log, as after loading a dump that sets gtid_purged; run quorate-mysql reinit there when the load has ended",
			node);
	return true;
}

/*
 * Returns whether the replica is writable, filters or cannot replicate, or has errant transactions.
 * ctx->status must be newer than `theirs`, or replicated transactions would appear errant.
 *
 * A temporary error does not count, because a promotion gets past it. A dump of all databases causes one on every
 * replica at once, and would otherwise leave none for a failover.
 */
static bool is_unfit_for_sync_set(struct context *ctx, const char *node,
				  const struct server_status *theirs,
				  const struct sync_set_facts *facts)
{
	const bool applier_has_failed = theirs->sql_errno && !theirs->applying &&
					!node_names_has(&facts->resuming_nodes, node);
	const bool cannot_replicate = applier_has_failed ||
				      theirs->io_errno == IO_ERRNO_SOURCE_FATAL;

	if (!theirs->read_only)
		return !dual_sync_set_allows_writes(ctx, node);
	return dual_sync_set_peer_has_external_replica(ctx, theirs) || theirs->has_repl_filter ||
	       cannot_replicate || status_has_errant(theirs, &ctx->status);
}

/* Returns whether the replica holds `position`. Having it in the relay log is enough. */
static bool replica_reached_position(const struct context *ctx, const struct server_status *theirs,
				     const struct gtid_set *position)
{
	return gtid_contains(&theirs->received_gtids, position) &&
	       !dual_sync_set_peer_lacks_rejoin_position(ctx, theirs);
}

/*
 * Polls a connected replica until it holds `position` or `timeout_ms` have passed. Returns the
 * result of the first query.
 */
static int poll_replica_until_caught_up(struct context *ctx, const struct config_node *node,
					const struct gtid_set *position, long long timeout_ms,
					struct server_status *theirs)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, timeout_ms);
	const int r = context_query_peer_status(ctx, node, deadline_left_ms(&wait), theirs);

	if (!r && peer_is_semisync_client(ctx, theirs))
		dual_sync_set_record_rejoin_position(ctx, position);
	while (!r && peer_is_semisync_client(ctx, theirs) &&
	       !replica_reached_position(ctx, theirs, position)) {
		struct server_status later = {.lag_s = 0};

		context_pause(PRIMARY_POLL_INTERVAL_MS);
		if (deadline_passed(&wait) ||
		    context_query_peer_status(ctx, node, deadline_left_ms(&wait), &later)) {
			status_release(&later);
			break;
		}
		status_release(theirs);
		*theirs = later;
	}
	*ctx->fault = FAULT_INIT;
	return r;
}

struct replica_query_round {
	struct gtid_set primary_position; /* the primary's, taken first */
	struct rows connected_replicas;	  /* the server's list of connected replicas */
	struct node_names
		possible_semisync_nodes; /* nodes that may be among its semi-synchronous clients */
};

static void replica_query_round_release(struct replica_query_round *seen)
{
	gtid_release(&seen->primary_position);
	rows_release(&seen->connected_replicas);
}

static int primary_observe_replica(struct context *ctx, const struct config_node *node,
				   struct replica_query_round *seen, long long timeout_ms,
				   struct sync_set_facts *facts)
{
	const char *identity = ctx->dialect->replica_identity_column;
	const struct gtid_set *position = &seen->primary_position;
	const bool member = node_names_has(&ctx->partition_members, node->name);
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const bool down = node_names_has(&facts->server_down_nodes, node->name);
	int r = poll_replica_until_caught_up(
		ctx, node, position, down ? DOWN_REPLICA_QUERY_TIMEOUT_MS : timeout_ms, &theirs);

	if (r == -EACCES)
		(void)node_names_add(&ctx->login_denied_by, node->name);
	if (r == -EKEYREJECTED || r == -EPERM)
		(void)node_names_add(&ctx->unsafe_login_nodes, node->name);
	if (!r || r == -EUSERS || r == -EACCES || (r == -ETIMEDOUT && member))
		(void)node_names_add(&facts->running_nodes, node->name);
	else if (!member && !node_names_has(&facts->unclean_nodes, node->name))
		(void)node_names_add(&facts->nodes_unable_to_ack, node->name);
	if (r)
		return 0;
	r = context_read_server_status(ctx);
	if (r)
		return r;
	if (theirs.receiving && !theirs.semisync_replica)
		node_names_remove(&seen->possible_semisync_nodes, node->name);
	if (lacks_unlogged_transactions(ctx, node->name, &theirs) ||
	    is_unfit_for_sync_set(ctx, node->name, &theirs, facts))
		(void)node_names_add(&facts->errant_or_broken, node->name);
	if (!peer_is_semisync_client(ctx, &theirs))
		return 0;
	(void)node_names_add(&facts->acking_replicas, node->name);
	/* A promotion would have ended its replication from this node. */
	(void)node_names_add(&ctx->no_newer_repl_state_nodes, node->name);
	/* A node outside the partition would not learn that it has joined the in-sync set. */
	if (!replica_reached_position(ctx, &theirs, position) ||
	    (!member && !node_names_has(&ctx->repl.sync_set, node->name)))
		return 0;
	(void)node_names_add(&facts->caught_up_nodes, node->name);
	/*
	 * A server that the agent did not start is not listed under its node's name. Its ID proves
	 * less, because a client with the same ID takes over its connection.
	 */
	if (rows_contain(&seen->connected_replicas, identity, theirs.server_id_or_uuid))
		(void)node_names_add(&seen->possible_semisync_nodes, node->name);
	return 0;
}

/*
 * Fills in the facts about the replicas. The server counts its semi-synchronous clients but does not
 * name them, so those that no node accounts for are outside the cluster. A count that changes during
 * the queries may prove nothing.
 */
static int primary_observe_replicas(struct context *ctx, long long timeout_ms,
				    struct sync_set_facts *facts, struct replica_query_round *seen)
{
	int r = context_read_server_status(ctx);
	const long long clients = ctx->status.semisync_clients;
	long long known;
	bool denied;

	facts->acks_were_already_required = ctx->status.semisync_source;
	if (!r && gtid_copy(&seen->primary_position, &ctx->status.executed_gtids))
		r = fault_no_memory(ctx->fault);
	if (!r && clients)
		r = source_list_replicas(ctx, NULL, &seen->connected_replicas);
	/* If sql_user lacks the privilege for that list, every node is assumed to be connected. */
	denied = r == -EREMOTEIO;
	if (denied) {
		context_log_and_clear_fault(ctx, LOG_DEBUG);
		r = 0;
	}
	for (size_t i = 0; !r && i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (!strcmp(node->name, ctx->local_node))
			continue;
		if (denied || rows_contain(&seen->connected_replicas, "Host", node->name))
			(void)node_names_add(&seen->possible_semisync_nodes, node->name);
		if (!node_names_has(&facts->nodes_unable_to_ack, node->name) &&
		    !node_names_has(&facts->starting_nodes, node->name) &&
		    (node_names_has(&ctx->partition_members, node->name) ||
		     node_names_has(&ctx->repl.ack_nodes, node->name)))
			r = primary_observe_replica(ctx, node, seen, timeout_ms, facts);
	}
	known = (long long)seen->possible_semisync_nodes.count;
	if (MAX(clients, ctx->status.semisync_clients) <= known) {
		(void)node_names_add(&facts->nodes_unable_to_ack, EXTERNAL_REPLICA_NAME);
	} else if (MIN(clients, ctx->status.semisync_clients) > known) {
		(void)node_names_add(&facts->running_nodes, EXTERNAL_REPLICA_NAME);
		dual_sync_set_note_external_replica(ctx, facts);
	}
	return r;
}

/*
 * While a node reconnects, its previous connection can pass for a client outside the cluster, which would
 * cost a second primary its role. So a new one is believed only if it is still there a moment later.
 */
static int observe_replicas_and_confirm(struct context *ctx, long long timeout_ms,
					struct sync_set_facts *facts,
					struct replica_query_round *seen)
{
	const struct sync_set_facts known = *facts;
	const int r = primary_observe_replicas(ctx, timeout_ms, facts, seen);

	if (r || !node_names_has(&facts->running_nodes, EXTERNAL_REPLICA_NAME) ||
	    node_names_has(&ctx->repl.ack_nodes, EXTERNAL_REPLICA_NAME))
		return r;
	context_pause(RECONNECT_SETTLE_MS);
	*facts = known;
	replica_query_round_release(seen);
	seen->possible_semisync_nodes.count = 0;
	return primary_observe_replicas(ctx, timeout_ms, facts, seen);
}

/*
 * Pacemaker also notifies the stop of a node that it has not fenced. Its receiver may still acknowledge, so it
 * only leaves the in-sync set if a third node could be elected without it.
 */
static int primary_observe_membership(struct context *ctx, struct sync_set_facts *facts)
{
	const int r = context_require_quorum(ctx);

	/* With two_node, both halves of a split cluster have quorum until one is fenced. */
	facts->has_majority = ctx->partition_members.count > 1;
	facts->unclean_nodes.count = 0;
	for (size_t i = 0; !r && i < ctx->repl.ack_nodes.count; i++) {
		const char *node = ctx->repl.ack_nodes.names[i];
		const bool seems_stopped = node_names_has(&facts->nodes_unable_to_ack, node);
		const bool needs_proof = facts->has_majority && config_find_node(&ctx->nodes, node);

		if (!strcmp(node, EXTERNAL_REPLICA_NAME) || (seems_stopped && !needs_proof) ||
		    !context_node_is_unclean(ctx, node))
			continue;
		(void)node_names_add(&facts->unclean_nodes, node);
		node_names_remove(&facts->nodes_unable_to_ack, node);
		if (seems_stopped)
			(void)node_names_add(&facts->errant_or_broken, node);
	}
	return r;
}

/* A replica acknowledges nothing while its doubted tables are compared, so commits must not wait for it. */
static void note_verdict_of_replica(const struct context *ctx, const struct peer_report *report,
				    struct sync_set_facts *facts)
{
	const char *node = report->vote.node;

	if (report->votes_unless_ahead)
		(void)node_names_add(&facts->errant_or_broken, node);
	else if (node_names_has(&ctx->repl.sync_set, node) &&
		 (report->obstacle == OBSTACLE_NOT_REPLICATING ||
		  report->obstacle == OBSTACLE_IN_REPAIR))
		(void)node_names_add(&facts->resuming_nodes, node);
}

/*
 * Treats a node as stopped if it waits for a full copy or for its storage, or was removed from
 * node_list and has no watcher. Such a node cannot vote, and would block every election if it stayed
 * in `ack_nodes`.
 */
static void primary_read_watcher_reports(struct context *ctx, struct sync_set_facts *facts)
{
	struct peer_report reports[NODE_NAMES_MAX] = {{.awaits_full_copy = false}};
	const size_t count = watcher_client_query_votes(ctx, reports);
	struct node_names unlisted = ctx->repl.ack_nodes;

	node_names_remove(&unlisted, EXTERNAL_REPLICA_NAME);
	if (!count)
		return; /* the local watcher did not answer, so nothing is known about the others */
	facts->stopped_nodes = facts->nodes_unable_to_ack;
	for (size_t i = 0; i < count; i++) {
		node_names_remove(&unlisted, reports[i].vote.node);
		node_names_remove(&facts->stopped_nodes, reports[i].vote.node);
		if (reports[i].state == STATE_DOWN)
			(void)node_names_add(&facts->server_down_nodes, reports[i].vote.node);
		else /* a notification of its stop is out of date */
			node_names_remove(&facts->nodes_unable_to_ack, reports[i].vote.node);
		if (reports[i].awaits_full_copy || (reports[i].state == STATE_DOWN &&
						    reports[i].health.problem == PROBLEM_STORAGE))
			(void)node_names_add(&facts->nodes_unable_to_ack, reports[i].vote.node);
		note_verdict_of_replica(ctx, &reports[i], facts);
		peer_report_release(&reports[i]);
	}
	for (size_t i = 0; i < unlisted.count; i++)
		if (!config_find_node(&ctx->nodes, unlisted.names[i]))
			(void)node_names_add(&facts->nodes_unable_to_ack, unlisted.names[i]);
}

static bool must_drain_relay_log(const struct context *ctx)
{
	return dual_primary_step(ctx, DUAL_ON_STATE_STORED) == DUAL_STEP_DRAIN;
}

/*
 * When two nodes split, each requests the fencing of the other. The requests still run if the nodes meet again, so
 * this node can lose power until its own has succeeded, or the other's has had time to end. That one is only a
 * hint: the local fencer learns of it late or never, and may list it as pending after its node has restarted.
 *
 * An unreadable history may hide a request, so it counts as one for as long as a slow fence device takes.
 */
static bool must_await_fencing(struct context *ctx)
{
	const struct deadline deadline = deadline_capped(&ctx->deadline, FENCER_QUERY_TIMEOUT_MS);
	struct node_names others = ctx->partition_members;
	enum pacemaker_answer unsettled = PACEMAKER_NO;
	long long unknown_for_ms;

	node_names_remove(&others, ctx->local_node);
	if (others.count == 1)
		unsettled =
			pacemaker_fencing_is_unsettled(others.names[0], ctx->local_node, &deadline);
	unknown_for_ms =
		run_timer_track(ctx->call, fencing_unknown, unsettled == PACEMAKER_UNKNOWN);
	if (unsettled == PACEMAKER_NO || unknown_for_ms >= PACEMAKER_SLOW_FENCING_S * 1000LL)
		return false;
	if (unsettled == PACEMAKER_UNKNOWN)
		context_log(
			ctx, LOG_WARNING,
			"cannot read the fencing history of %s: commits keep waiting for up to %d s; check stonith_admin --history, and that Expat is installed",
			others.names[0], PACEMAKER_SLOW_FENCING_S);
	else
		context_log(
			ctx, LOG_WARNING,
			"commits keep waiting until the fencing between this node and %s has ended",
			others.names[0]);
	return true;
}

/*
 * Returns whether the other of two nodes has left, and may still fence this one. It may not have seen its removal
 * from the in-sync set. The notification of its stop may precede the split, so that counts only without fencing.
 */
static bool lost_peer_may_take_over(const struct context *ctx, const struct sync_set_facts *facts)
{
	const char *peer = dual_primary_peer(ctx)->name;

	if (ctx->nodes.count != 2 || facts->has_majority || !context_node_is_unclean(ctx, peer))
		return false;
	return !node_names_has(&facts->nodes_unable_to_ack, peer) ||
	       pacemaker_fencing_is_enabled(&ctx->deadline) != PACEMAKER_NO;
}

/* A node that has just been without quorum may be fenced, although it is a member again. */
static bool was_write_fenced(const struct context *ctx)
{
	return run_record_get(ctx->call, write_fenced) ||
	       watcher_client_query_bool(ctx->call, QUERY_WRITE_FENCE_UNRECORDED);
}

/*
 * The same is true of a primary that has kept running without quorum, unless each other node is down, or is a member
 * on which Pacemaker has stopped the instance. It does that only when no fencing is pending. With
 * no-quorum-policy=freeze, it also announces the stop of lost nodes, so a notification is no proof.
 */
static bool may_be_fenced_after_isolation(struct context *ctx, const struct sync_set_facts *facts)
{
	if (!watcher_client_query_bool(ctx->call, QUERY_RECENTLY_ISOLATED))
		return false;
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;
		const bool was_stopped = node_names_has(&facts->stopped_nodes, node) &&
					 node_names_has(&ctx->partition_members, node);

		if (!strcmp(node, ctx->local_node) || was_stopped ||
		    pacemaker_node_is_down(node, &ctx->deadline) == PACEMAKER_YES)
			continue;
		context_log(
			ctx, LOG_WARNING,
			"commits keep waiting for up to %d s after the return of quorum, because %s may have requested the fencing of this node",
			PACEMAKER_FENCING_TIMEOUT_S, node);
		return true;
	}
	return false;
}

/*
 * Renews the facts for sync_plan_may_skip_acks(). A split can stall commits before Corosync has detected it. A
 * replica that left the in-sync set for that reason could not take over if this node were fenced.
 */
static int primary_confirm_membership(struct context *ctx, struct sync_set_facts *facts)
{
	int r;

	pacemaker_await_stable_membership(&ctx->deadline);
	r = primary_observe_membership(ctx, facts);
	facts->fencing_is_pending =
		!r && (was_write_fenced(ctx) || may_be_fenced_after_isolation(ctx, facts) ||
		       must_await_fencing(ctx) || lost_peer_may_take_over(ctx, facts));
	return r;
}

/*
 * The cluster may have split while the state was written, so membership is checked again. If the nodes have already
 * met again, only the confirmation tells the replica of its removal.
 */
static int primary_stop_requiring_acks(struct context *ctx, struct sync_set_facts *facts)
{
	int r = primary_confirm_membership(ctx, facts);

	if (r || !sync_plan_may_skip_acks(&ctx->repl, facts))
		return r;
	r = sync_set_confirm_removals(ctx);
	if (r)
		return r;
	if (facts->acks_were_already_required)
		context_log(ctx, LOG_WARNING,
			    "no replica is in sync: commits no longer wait for an acknowledgement");
	if (ctx->sql && must_drain_relay_log(ctx))
		return dual_primary_drain(ctx);
	return ctx->sql ? source_set_semisync(ctx, false) :
			  watcher_client_disable_semisync(ctx->call, &ctx->deadline);
}

/*
 * Plans and applies one update of the in-sync set. Returns 1 if commits have just started to wait
 * for acknowledgements, so that another pass can add replicas.
 */
static int update_sync_set_once(struct context *ctx, struct sync_set_facts facts,
				long long timeout_ms)
{
	CLEANUP(replica_query_round_release)
	struct replica_query_round seen = {.possible_semisync_nodes.count = 0};
	const struct node_names before = ctx->repl.sync_set;
	AUTO_BUF struct buf names = BUF_INIT;
	struct sync_plan plan;
	int r = 0;

	facts.acks_were_already_required = ctx->status.semisync_source;
	if (!facts.commit_acks_stalled)
		r = observe_replicas_and_confirm(ctx, timeout_ms, &facts, &seen);
	/* The write fence turns the acknowledgements off on a read-only server, which is no fault of the replicas. */
	if (r || (ctx->status.read_only && !facts.acks_were_already_required && before.count > 1))
		return r;
	plan = sync_plan_make(&ctx->repl, &facts);
	if (facts.acks_were_already_required && !plan.requires_ack) {
		r = primary_confirm_membership(ctx, &facts);
		if (r)
			return r;
		plan = sync_plan_make(&ctx->repl, &facts);
	}
	if (!node_names_has_all(&before, &plan.next_state.sync_set))
		repl_state_set_promotion_min(&plan.next_state, &seen.primary_position);
	r = sync_set_store(ctx, &plan.next_state);
	node_names_print(&ctx->repl.sync_set, &names);
	if (!node_names_equal(&before, &ctx->repl.sync_set))
		context_log(ctx,
			    node_names_has_all(&ctx->repl.sync_set, &before) ? LOG_INFO :
									       LOG_WARNING,
			    "the in-sync set is now %s", names.data);
	if (!r &&
	    (must_drain_relay_log(ctx) || (facts.acks_were_already_required && !plan.requires_ack)))
		return primary_stop_requiring_acks(ctx, &facts);
	if (r || plan.requires_ack == facts.acks_were_already_required)
		return r;
	r = source_set_semisync(ctx, true);
	return r ? r : 1;
}

static bool node_has_failed(const struct sync_set_facts *facts, const char *node)
{
	return facts->commit_acks_stalled || node_names_has(&facts->nodes_unable_to_ack, node) ||
	       node_names_has(&facts->starting_nodes, node) ||
	       node_names_has(&facts->errant_or_broken, node);
}

/* Only the first of two primaries maintains the in-sync set. The second takes that over in a new epoch. */
static int second_primary_take_sync_set(struct context *ctx, struct sync_set_facts *facts)
{
	const int r = primary_confirm_membership(ctx, facts);
	struct repl_state next;

	if (r || !sync_plan_may_skip_acks(&ctx->repl, facts))
		return r;
	next = repl_state_next_epoch(&ctx->repl, ctx->local_node, &ctx->repl.ack_nodes);
	return sync_set_store(ctx, &next);
}

/*
 * Updates the in-sync set, and then turns semi-synchronous replication on or off. Stalled commits are
 * released even without ctx->sql, through the watcher.
 */
static int update_sync_set(struct context *ctx, struct sync_set_facts facts, long long timeout_ms)
{
	int r = context_read_repl_state(ctx);

	if (!r && node_has_failed(&facts, ctx->repl.primary) && context_remote_primary(ctx) &&
	    dual_primary_step(ctx, DUAL_ON_PEER_FAILED) != DUAL_STEP_NONE)
		r = second_primary_take_sync_set(ctx, &facts);
	if (r || !context_is_primary(ctx) || strcmp(ctx->repl.primary, ctx->local_node) != 0)
		return r;
	if (ctx->cib_repl_state_stale)
		context_log(
			ctx, LOG_WARNING,
			"restoring the replication state in the CIB: its cluster option was rolled back, edited or deleted");
	/* In this order, a node that returns meanwhile is either still unclean or already reports. */
	r = primary_observe_membership(ctx, &facts);
	if (!r && !facts.commit_acks_stalled)
		primary_read_watcher_reports(ctx, &facts);
	if (!r)
		r = update_sync_set_once(ctx, facts, timeout_ms);
	if (r > 0)
		r = update_sync_set_once(ctx, facts, timeout_ms);
	if (r < 0 || !ctx->repl.leaving_nodes.count)
		return MIN(r, 0);
	pacemaker_await_stable_membership(&ctx->deadline);
	r = context_require_quorum(ctx);
	return r ? r : sync_set_confirm_removals(ctx);
}

int primary_update_after_notify(struct context *ctx, struct sync_set_facts facts)
{
	long long timeout_ms = MONITOR_CATCH_UP_TIMEOUT_MS;
	int r = 0;

	/*
	 * After a cleanup, Pacemaker announces the start of an instance that it has not probed yet.
	 * Removing a running primary from the in-sync set would cost it a restart.
	 */
	if (!facts.errant_or_broken.count && dual_primary_peer_is_writable(ctx))
		facts.starting_nodes.count = facts.nodes_unable_to_ack.count = 0;
	if (!facts.starting_nodes.count && !facts.nodes_unable_to_ack.count &&
	    !facts.errant_or_broken.count)
		r = dual_primary_follow(ctx);
	if (facts.nodes_unable_to_ack.count)
		timeout_ms = NOTIFY_CATCH_UP_TIMEOUT_MS;
	if (!r)
		r = update_sync_set(ctx, facts, timeout_ms);
	/*
	 * A primary that was demoted because promoted-max was lowered has no fault. It rejoins the in-sync
	 * set now, because the next transition may stop this node before a monitor has run.
	 */
	if (!r && facts.errant_or_broken.count && !config_promoted_max_is_two())
		r = update_sync_set(ctx, (struct sync_set_facts){.commit_acks_stalled = false},
				    NOTIFY_CATCH_UP_TIMEOUT_MS);
	return r;
}

/* An outage of the network is no fault of the replicas, so their time starts when it has ended. */
static bool replica_ack_is_overdue(const struct context *ctx, long long elapsed)
{
	const long long unconfirmed_at = ctx->status.quorum_unconfirmed_at_ms;
	const long long limit = ctx->config->ack_timeout;
	const long long extra = context_remote_primary(ctx) ? DUAL_PRIMARY_ACK_TIMEOUT_STAGGER_MS :
							      0;

	if (unconfirmed_at)
		elapsed = MIN(elapsed, clock_ms(CLOCK_MONOTONIC) - unconfirmed_at);
	return limit && elapsed >= MAX(limit - ACK_STALL_HANDLING_TIME_MS, limit / 4) + extra;
}

static const char *format_ack_progress_marker(const struct context *ctx, char text[48])
{
	(void)snprintf(text, 48, "%lld:%lld", ctx->repl.epoch, ctx->status.acked_commits);
	return text;
}

long long primary_commits_stalled_for_ms(const struct context *ctx)
{
	const char *before = run_record_get(ctx->call, ack_progress);
	char now[48];

	if (ctx->status.commits_awaiting_ack <= 0 || !before ||
	    strcmp(before, format_ack_progress_marker(ctx, now)))
		return -1;
	return run_timer_elapsed_ms(run_record_get(ctx->call, commits_waiting));
}

static bool all_replicas_are_in_sync(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	return ctx->repl.revision && ctx->repl.sync_set.count == ctx->nodes.count &&
	       ctx->repl.ack_nodes.count == ctx->nodes.count &&
	       status->semisync_source == (ctx->nodes.count > 1) &&
	       status->semisync_clients + 1 == (long long)ctx->nodes.count &&
	       (!context_mode(ctx)->primary_has_source ||
		(status->receiving && !status_has_data_error(status)));
}

bool primary_needs_reconcile(const struct context *ctx)
{
	return !all_replicas_are_in_sync(ctx) || ctx->status.commits_awaiting_ack > 0 ||
	       events_are_pending(ctx) ||
	       run_timer_is_running(run_record_get(ctx->call, commits_waiting)) ||
	       run_timer_is_running(run_record_get(ctx->call, fencing_unknown)) ||
	       run_timer_is_running(run_record_get(ctx->call, replica_missing));
}

static bool is_within_rejoin_delay(struct run_timer timer)
{
	const long long elapsed = run_timer_elapsed_ms(timer);

	return elapsed >= 0 && elapsed < SYNC_REJOIN_DELAY_MS;
}

/* Updates the timers. Returns whether commits are stalled, but not yet for too long. */
static bool update_timers_should_await_acks(struct context *ctx, struct sync_set_facts *facts)
{
	const long long stalled = primary_commits_stalled_for_ms(ctx);
	const bool missing = ctx->status.semisync_clients + 1 < (long long)ctx->repl.sync_set.count;
	/* A primary with a conflict could not take the address over, so only its waiting clients count. */
	const bool can_replace_peer = !status_has_data_error(&ctx->status);
	char acked[48];

	if (stalled < 0) {
		run_record_set_unsaved(ctx->call, ack_progress,
				       format_ack_progress_marker(ctx, acked));
		run_timer_restart_or_clear(ctx->call, commits_waiting,
					   ctx->status.commits_awaiting_ack > 0);
	}
	if (!missing && ctx->status.commits_awaiting_ack <= 0 && !must_drain_relay_log(ctx))
		(void)run_timer_track(ctx->call, fencing_unknown,
				      false); /* the next stall gets the full time */
	facts->commit_acks_stalled = replica_ack_is_overdue(ctx, stalled);
	facts->reconnect_overdue = replica_ack_is_overdue(
		ctx, run_timer_track(ctx->call, replica_missing, missing && can_replace_peer));
	facts->rejoin_delay_active =
		is_within_rejoin_delay(run_record_get(ctx->call, rejoin_delay));
	return stalled >= 0 && !facts->commit_acks_stalled && ctx->config->ack_timeout;
}

static int primary_recover_from_gtid_reset(struct context *ctx)
{
	struct repl_state next;
	int r = update_sync_set(ctx, (struct sync_set_facts){.commit_acks_stalled = true}, 0);

	context_log(ctx, LOG_ERR,
		    "the GTID history of the primary was reset: every replica needs a full copy");
	/* MySQL's relay log cannot count as applied until its GTIDs are restored below. */
	if (r == -EINPROGRESS && ctx->dialect->flavour == GTID_MYSQL) {
		context_log_and_clear_fault(ctx, LOG_INFO);
		r = 0;
	}
	if (r || !context_is_primary(ctx) || ctx->repl.sync_set.count > 1)
		return r;
	r = source_create_gtid_gap(ctx);
	if (!r)
		r = gtid_reset_restore_executed(ctx);
	if (!r)
		r = context_read_server_status(ctx);
	next = ctx->repl;
	repl_state_set_promotion_min(&next, &ctx->status.executed_gtids);
	if (!r)
		r = context_write_repl_state(ctx, &next);
	return r ? r : watermark_set_required_gtids(ctx, &ctx->status, &ctx->status);
}

int primary_publish_disabled_events(struct context *ctx)
{
	const struct deadline action_deadline = ctx->deadline;
	struct repl_state listed = ctx->repl, next;
	int r;

	/*
	 * Use a short timeout: the query can block on a CREATE EVENT, which may itself be waiting
	 * for a replica.
	 */
	ctx->deadline = deadline_capped(&action_deadline, LOCAL_SERVER_TIMEOUT_MS);
	r = events_record_disabled(ctx, &listed);
	ctx->deadline = action_deadline;
	if (r || !strcmp(listed.disabled_events, ctx->repl.disabled_events))
		return r;
	r = context_read_repl_state(ctx);
	if (!r)
		r = context_require_quorum(ctx);
	if (!r) /* the write fence may have disabled the events in the meantime */
		r = context_read_server_status(ctx);
	if (r || ctx->status.read_only || !context_is_primary(ctx) || context_remote_primary(ctx))
		return r;
	next = ctx->repl;
	memcpy(next.disabled_events, listed.disabled_events, sizeof(next.disabled_events));
	return context_write_repl_state(ctx, &next);
}

/* Publishes the list of disabled events, and enables those that the promotion could not. */
static int primary_maintain_events(struct context *ctx)
{
	const struct deadline action_deadline = ctx->deadline;
	int r = primary_publish_disabled_events(ctx);

	if (!r)
		r = events_follow_address(ctx);
	if (r || !events_are_pending(ctx))
		return r;
	ctx->deadline = deadline_capped(&action_deadline, LOCAL_SERVER_TIMEOUT_MS);
	r = context_read_server_status(ctx); /* the write fence may have acted meanwhile */
	if (!r && !ctx->status.read_only)
		r = events_enable(ctx);
	ctx->deadline = action_deadline;
	return r;
}

/*
 * Connects to the local server unless already connected. If that fails, ctx->status is kept: a
 * stalled account statement, such as GRANT, can block every new login, and must still be released.
 */
static int ensure_local_sql_connection(struct context *ctx)
{
	const struct deadline action_deadline = ctx->deadline;
	int r;

	if (ctx->sql)
		return 0;
	ctx->deadline = deadline_capped(&action_deadline, LOCAL_SERVER_TIMEOUT_MS);
	r = context_connect(ctx, process_find(ctx->config));
	ctx->deadline = action_deadline;
	return r ? r : context_read_server_status(ctx);
}

/* Works without a connection to the server too. */
static int release_stalled_commits(struct context *ctx, struct sync_set_facts facts)
{
	int r;

	context_log_and_clear_fault(ctx, LOG_INFO);
	r = update_sync_set(ctx, facts, 0);
	if (r || ctx->repl.sync_set.count > 1)
		return r;
	run_timer_restart_or_clear(
		ctx->call, rejoin_delay,
		is_within_rejoin_delay(run_record_get(ctx->call, ack_stall_released)));
	run_timer_restart_or_clear(ctx->call, ack_stall_released, true);
	run_timer_restart_or_clear(ctx->call, commits_waiting, false);
	return 0;
}

/* Returns 1 if the stall has ended without a change of the in-sync set. */
static int release_stalled_applier(struct context *ctx)
{
	int r;

	if (primary_commits_stalled_for_ms(ctx) < 0 || !dual_primary_may_miss_acks(ctx))
		return 0;
	if (ensure_local_sql_connection(ctx)) {
		context_log_and_clear_fault(ctx, LOG_INFO);
		return 0;
	}
	r = dual_primary_release_applier(ctx);
	if (r > 0)
		run_timer_restart_or_clear(ctx->call, commits_waiting, false);
	return r;
}

/*
 * Established replication connections survive a change of the account and the expiry of a certificate, so
 * nothing else reveals these before a failover. The messages contain NEEDED_FOR_FAILOVER_PHRASE.
 */
static int report_refused_logins(struct context *ctx)
{
	if (ctx->login_denied_by.count)
		return context_fail(
			ctx, -EACCES,
			"%s denies access to replication_user, which a failover needs; check the account and the password file",
			ctx->login_denied_by.names[0]);
	if (ctx->unsafe_login_nodes.count)
		return context_fail(
			ctx, -EACCES,
			"cannot log in securely to %s, which a failover needs; check its TLS certificate and the account's authentication plugin",
			ctx->unsafe_login_nodes.names[0]);
	return 0;
}

/* A primary can lack transactions only after such a reset, except for those in a purged relay log. */
static bool gtid_history_was_reset(const struct context *ctx)
{
	return eligibility_data_consistency(ctx) == DATA_LACKS_TRANSACTIONS &&
	       (!context_mode(ctx)->primary_has_source || eligibility_primary_lacks_own_gtids(ctx));
}

/* One monitor of a primary. The first facts are from the watcher's status, which a connection replaces. */
struct primary_checkup {
	bool thorough, history_was_reset, sync_set_is_frozen;
	struct sync_set_facts facts;
	bool needs_maintenance; /* no urgent fault was found, and the server is connected */
};

/* Deals with stalled commits and a reset GTID history. */
static int handle_urgent_faults(struct context *ctx, struct primary_checkup *c)
{
	const bool reset = c->history_was_reset;
	int r;

	/*
	 * Commits are stalled, but not yet for too long. Querying a hung replica now would only
	 * delay their release. If this node is at fault, the replicas stay in sync to take over.
	 */
	if ((update_timers_should_await_acks(ctx, &c->facts) || c->sync_set_is_frozen) && !reset)
		return 0;
	if (!c->thorough && !reset && !c->facts.commit_acks_stalled &&
	    all_replicas_are_in_sync(ctx) && !run_record_get(ctx->call, repair_error) &&
	    !events_are_pending(ctx))
		return 0;
	r = ensure_local_sql_connection(ctx);
	if (c->facts.commit_acks_stalled)
		return release_stalled_commits(ctx, c->facts);
	if (!r && reset)
		return primary_recover_from_gtid_reset(ctx);
	c->needs_maintenance = !r;
	return r;
}

/* An administrator may have changed the settings. A second primary always waits. */
static int maintain_settings_and_report(struct context *ctx)
{
	int r = 0;

	if (context_remote_primary(ctx))
		r = source_set_semisync(ctx, true);
	else if (ctx->status.semisync_source)
		r = source_configure_semisync(ctx);
	if (!r)
		r = primary_maintain_events(ctx);
	if (!r && ctx->nodes.count > 1 &&
	    node_names_has(&ctx->repl.ack_nodes, EXTERNAL_REPLICA_NAME))
		return context_fail(ctx, -EPERM, EXTERNAL_REPLICA_ACKS_MESSAGE);
	return r ? r : report_refused_logins(ctx);
}

static int reconcile_single_primary(struct context *ctx, struct primary_checkup *c)
{
	int r = handle_urgent_faults(ctx, c);

	if (!c->needs_maintenance)
		return r;
	r = update_sync_set(ctx, c->facts, MONITOR_CATCH_UP_TIMEOUT_MS);
	return r ? r : maintain_settings_and_report(ctx);
}

static int reconcile_dual_primary(struct context *ctx, struct primary_checkup *c)
{
	int r;

	/* Pacemaker sends no notification after fencing by hand, and drops some when it aborts a transition. */
	if (dual_primary_find_lost_peer(ctx, &c->facts)) {
		if (ensure_local_sql_connection(ctx))
			context_log_and_clear_fault(ctx, LOG_INFO);
		return update_sync_set(ctx, c->facts, 0);
	}
	r = release_stalled_applier(ctx);
	if (r)
		return r < 0 ? r : 0;
	r = handle_urgent_faults(ctx, c);
	if (!c->needs_maintenance)
		return r;
	dual_authority_refresh(ctx, true);
	r = dual_primary_follow(ctx);
	if (!r)
		r = update_sync_set(ctx, c->facts, MONITOR_CATCH_UP_TIMEOUT_MS);
	if (!r)
		r = dual_conflict_reconcile(ctx);
	return r ? r : maintain_settings_and_report(ctx);
}

int primary_reconcile(struct context *ctx, bool thorough)
{
	struct primary_checkup checkup = {.thorough = thorough,
					  .history_was_reset = gtid_history_was_reset(ctx),
					  .sync_set_is_frozen = ctx->status.freeze_sync_set};

	return context_is_dual_primary(ctx) ? reconcile_dual_primary(ctx, &checkup) :
					      reconcile_single_primary(ctx, &checkup);
}
