/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * roles/: the steps that make the local server a primary or a replica and keep it in that role. Each
 * file begins with the rules of its subject. Calls between the files form no cycle. They contain no SQL, file
 * access or sleep: operations/ and the context do that.
 *
 * Unless noted otherwise, an int result is 0, or -errno with the fault of the context set.
 */
#pragma once

#include "mysql/operations/operations.h"
#include "mysql/state/dual_state.h"
#include "mysql/state/election.h"
#include "mysql/state/follow_result.h"
#include "mysql/state/sync_plan.h"

/* promote.c ------------------------------------------------------------------------------------ */

/*
 * Returns 0 when this server accepts writes in a new epoch. Otherwise -errno with the fault set:
 * the server is read-only as before, nothing was purged, and an epoch that was already written has
 * no commits.
 */
int promote_server(struct context *ctx);

/*
 * Like promote_server(), but succeeds with a read-only server if the appliers need longer than
 * ctx->apply_timeout_ms: after a failure, Pacemaker would restart the server and discard their work. The
 * promotion is then pending, and the next call continues it.
 */
int promote_or_defer(struct context *ctx);

/* Returns whether a promotion is pending. A new epoch cancels it. No I/O. */
bool promote_is_pending(const struct context *ctx);

/*
 * Returns whether a promotion would succeed now; if not, the fault says why. The promotion score
 * depends on it: while Pacemaker retries a promotion that must fail, it handles no other failure.
 */
bool promote_is_possible(struct context *ctx);

/*
 * Returns whether the other nodes can elect a primary without the vote of this node, whose server
 * is down. ctx->dialect selects the format of positions.
 */
bool peers_can_elect_primary(struct context *ctx);

/* demote.c ------------------------------------------------------------------------------------- */

/*
 * Returns 0 if the server is read-only with no source and no waiting commit, or is down and left
 * for the watcher to start (roles/recovery.c). Otherwise returns -errno.
 */
int demote_server(struct context *ctx);

/*
 * Ends the fetch of an unfinished promotion of two primaries. A server that receives cannot vote, and after a crash
 * of both nodes neither is elected without the other's vote. Also finishes the demotion of one of two primaries that
 * an administrator or the write fence has made read-only.
 */
int demote_read_only_server(struct context *ctx);

/*
 * Refuses writes, disconnects clients and waits for pending acknowledgements. Also used by the
 * write fence. Returns 0, or -errno by the context's deadline.
 */
int demote_stop_writes(struct context *ctx, pid_t server);

/*
 * Saves the final position of a demoted primary in the replication state, as the minimum for the
 * next primary. Called before a stop, because a stopped node cannot vote.
 */
int demote_publish_final_position(struct context *ctx);

/* primary.c ------------------------------------------------------------------------------------ */

#define EXTERNAL_REPLICA_ACKS_MESSAGE                                                              \
	"failover is not possible: a semi-synchronous replica outside node_list acknowledges commits; set rpl_semi_sync_slave_enabled=0 (MySQL: rpl_semi_sync_replica_enabled) there and restart its replication"

/* Returns how long commits have waited without any acknowledgement, in milliseconds, or -1. */
long long primary_commits_stalled_for_ms(const struct context *ctx);

/* Returns whether ctx->status or the stored state calls for primary_reconcile(). No I/O. */
bool primary_needs_reconcile(const struct context *ctx);

/*
 * Releases stalled commits and maintains the in-sync set. Connects only if there is work. If
 * `thorough` is set, verifies the replicas and the copies of the replication state even when nothing
 * appears wrong.
 */
int primary_reconcile(struct context *ctx, bool thorough);

/* Updates the in-sync set after a notification, which names the stopped, starting and unfit nodes. */
int primary_update_after_notify(struct context *ctx, struct sync_set_facts facts);

/* Stores the list of disabled events if it has changed. */
int primary_publish_disabled_events(struct context *ctx);

/* sync_set.c ----------------------------------------------------------------------------------- */

/*
 * Like context_write_repl_state(), for a state whose in-sync set may differ. If that shrinks to this node,
 * first stops its receiver, and syncs the commits that it has acknowledged to its disk.
 */
int sync_set_store(struct context *ctx, const struct repl_state *next);

/*
 * Clears ctx->repl.leaving_nodes if the announcement has reached another member, or those nodes are down. Until
 * then, this node needs them after a restart of the cluster. Expects ctx->partition_members from a stable membership
 * with quorum, read after the announcement.
 */
int sync_set_confirm_removals(struct context *ctx);

/* relay_log.c ---------------------------------------------------------------------------------- */

/*
 * Waits for ctx->apply_timeout_ms at most until the running applier has finished the relay log.
 * Returns -EINPROGRESS if it is still working; replica_catch_up_pending() then holds until
 * replica_stop_replication().
 */
int replica_catch_up(struct context *ctx);

/*
 * Applies all relay logs, including those from before a restart, and stops the applier. Returns 0
 * only if everything was applied. After -EINPROGRESS (see replica_catch_up()), call it again later.
 */
int replica_apply_relay_log(struct context *ctx);

/* Like replica_apply_relay_log(), but returns an enum divergence if no later attempt can succeed. */
int replica_apply_relay_log_or_diverge(struct context *ctx);

/*
 * Replicates from `voter` until `position` is applied, then stops replication. Call replica_apply_relay_log()
 * first. Returns -EINPROGRESS like replica_catch_up().
 */
int replica_fetch_from_voter(struct context *ctx, const struct config_node *voter,
			     const struct gtid_set *position);

/*
 * Returns whether the applier has stopped at a transaction that conflicts with the local data, which
 * a restart does not fix. Excludes errant transactions and tainted data, which a start deals with.
 */
bool replica_has_data_error(const struct server_status *status, enum data_consistency consistency);

/* Removes the source and the relay log if dual_rejoin_relay_log_is_stale(). */
int replica_drop_stale_relay_log(struct context *ctx);

/*
 * Sets relay_log_purge, from which the other nodes read whether this server may vote (`may_vote` in
 * server/status.h). Call it only when no unapplied relay log from before the server's start remains.
 */
int replica_publish_may_vote(struct context *ctx);

/* standby.c ------------------------------------------------------------------------------------ */

/*
 * Installs a completed full copy, if any, and starts the server read-only. ctx->sql stays NULL if
 * the server is not up yet (roles/recovery.c).
 */
int standby_start(struct context *ctx);

/* The part of standby_start() that needs a running server. */
int standby_finish_start(struct context *ctx);

/* Like standby_start(), for a server that is already running when the node joins the cluster. */
int standby_adopt_running_server(struct context *ctx);

/* Returns whether a full copy was requested for this node, according to the run record. */
bool standby_awaits_full_copy(const struct context *ctx);

/* Tells the watcher to start the full copy, or to cancel it once replication has resumed. */
void standby_start_or_cancel_full_copy(struct context *ctx);

/* Returns whether replication is set up for the primary and epoch of ctx->repl. No I/O. */
bool replication_source_is_current(const struct context *ctx);

/*
 * Replicates from that node, which must be the primary of ctx->repl, after verifying that their
 * histories agree. Removes errant transactions if ctx->policy allows it. The fault is set unless the
 * result is FOLLOW_OK.
 */
enum follow_result follow_primary(struct context *ctx, const struct config_node *primary);

/* dual_facts.c --------------------------------------------------------------------------------- */

/* The other files of dual-primary mode are declared in dual.h. */

/* Returns whether the other node is promoted first when both are unpromoted. */
bool dual_primary_is_listed_second(const struct context *ctx);

/* Returns the facts that need no I/O. With a single primary, they lead to no step. */
struct dual_facts dual_primary_facts(const struct context *ctx);
enum dual_step dual_primary_step(const struct context *ctx, enum dual_event event);

/* dual_primary.c ------------------------------------------------------------------------------- */

/*
 * Returns whether the other node is in sync although its server is down or it was fenced, and adds it
 * to `facts` as a notification would. Does no I/O while its watcher reports a server.
 */
bool dual_primary_find_lost_peer(struct context *ctx, struct sync_set_facts *facts);

/* Returns whether this primary replicates from a cluster member that accepts writes. */
bool dual_primary_peer_is_writable(struct context *ctx);

/*
 * Returns whether this node crashed as a primary, and the other is still in the in-sync set. The relay
 * log is not synced to disk, so commits that this node acknowledged may exist only on the other. No I/O.
 */
bool dual_primary_needs_peer_vote(const struct context *ctx);

/* Sets the GTID domain and auto-increment variables. Call before enabling writes. */
int dual_primary_set_variables(struct context *ctx);

/*
 * Joins the first primary as the second. Returns 0 when this node accepts writes, -EAGAIN without
 * changes if there is no first primary, or -EBUSY with the fault set if this node is not in sync or
 * the other is still being promoted. Returns -EINPROGRESS while the applier catches up.
 */
int dual_primary_join(struct context *ctx);

/*
 * Makes this primary replicate from the other node, if that is a primary too. Does nothing with a
 * single primary, or in maintenance mode.
 */
int dual_primary_follow(struct context *ctx);

/* Returns whether stalled commits may have the cause that the next function removes. No I/O. */
bool dual_primary_may_miss_acks(const struct context *ctx);

/*
 * Lets an applier continue that waits for acknowledgements which MySQL will never send. Returns 1 if it
 * has done so, 0 if the stall has another cause, or -errno with the fault set.
 */
int dual_primary_release_applier(struct context *ctx);

/*
 * Call it before this primary removes the other from the in-sync set. If that is the authority, applies its
 * last transactions first. Returns 0 if the removal may follow, or -errno with the fault set. After
 * -EINPROGRESS, dual_primary_find_lost_peer() resumes it. Does nothing with a single primary.
 */
int dual_primary_prepare_takeover(struct context *ctx);

/* Disconnects the clients and refuses their writes, and then lets commits proceed without acknowledgements. */
int dual_primary_release_with_writes_blocked(struct context *ctx);

/*
 * Makes new sessions read-only or writable, and disconnects the existing ones. Unlike read_only, this
 * does not wait for stalled commits, and the server keeps its role. Does nothing if there is no block to lift.
 */
int dual_primary_set_writes_blocked(struct context *ctx, bool blocked);

/*
 * Ends replication from the other node, and lets commits proceed without acknowledgements. No write
 * is acknowledged before the relay log is applied, which could overwrite it, or set aside at a
 * conflict. Returns 0, or -errno with the fault set; after -EINPROGRESS, the applier continues and a later call finishes.
 */
int dual_primary_drain(struct context *ctx);

/* recovery.c ----------------------------------------------------------------------------------- */

/*
 * Returns true if the watcher will start the stopped server, or false if the caller must call
 * recovery_start_server(). ctx->repl must be current. `starts` is set in a start action, which
 * also launches the watcher.
 */
bool recovery_defer_to_watcher(struct context *ctx, bool starts);

/*
 * Kills the server, and leaves its start to a repair (see repair.c). A monitor requests that
 * when the storage works, and a primary that has stepped down has a successor.
 */
int recovery_kill_and_defer_start(struct context *ctx);

/*
 * Returns whether a primary that demote killed stays down until the next start. MySQL's crash
 * recovery would commit unacknowledged transactions, so they must be truncated first.
 */
bool recovery_needs_start_action(struct context *ctx);

/* Runs in a watcher thread: waits until the recovery mode is known, then starts the server. */
int recovery_await_election_and_start(struct context *ctx);

/*
 * Starts a stopped server in the appropriate recovery mode. Returns 0 or -errno; -EINPROGRESS, with
 * in_crash_recovery set in the run record, if the server is still recovering.
 */
int recovery_start_server(struct context *ctx);

/* Starts a former primary so that it can vote, and refreshes ctx->status. */
int recovery_start_former_primary(struct context *ctx);

/* eligibility.c -------------------------------------------------------------------------------- */

struct datadir_facts eligibility_datadir_facts(const struct context *ctx);
enum data_consistency eligibility_data_consistency(const struct context *ctx);
bool eligibility_may_vote(const struct context *ctx);

/* Returns whether the node could vote if its binary log were not suspected of a gap. */
bool eligibility_only_suspicion_prevents_vote(const struct context *ctx);

/* Like data_consistency_message(), but names the cause of a doubt, and whether a comparison can settle it. */
const char *eligibility_data_message(const struct context *ctx, enum data_consistency consistency);
bool eligibility_may_lack_relay_log_tail(const struct context *ctx);

/* Returns whether this node was one of two primaries, and its applier has stopped at a data error. */
bool eligibility_stopped_at_conflict(const struct context *ctx);

/* Returns whether one of two primaries has lost GTIDs that it wrote, which only a reset of its logs does. */
bool eligibility_primary_lacks_own_gtids(const struct context *ctx);

/* The same for a server in either role; a read-only one may also have been restored. */
bool eligibility_lacks_own_gtids(const struct context *ctx);

/*
 * Lets a node that may lack the end of its relay log vote again, if it has applied everything that
 * the last primary votes with. Call it after the relay log is applied. Returns 0 or -errno.
 */
int eligibility_compare_with_last_primary(struct context *ctx);

/* Returns the number of transactions that were written on this replica. */
long long eligibility_errant_count(const struct context *ctx);

/* Returns 0 if the data directory is verified, otherwise -EPERM with the fault set. */
int eligibility_require_complete_data(struct context *ctx);

/* Raises the watermark to the server's position if the data is verified. Needs no lock. */
void watermark_raise_required_gtids(const struct context *ctx);

/*
 * Stores the server's final position as an exact watermark, if the data is verified. Call it when
 * the server can receive no more transactions.
 */
void watermark_finalize_required_gtids(const struct context *ctx);

/*
 * Records that a relay log is missing. It may have held acknowledged commits, so the data counts as
 * replaced, unless the watermark is exact and can show that.
 */
int watermark_mark_relay_log_lost(struct context *ctx);

/*
 * Replaces the watermark: the current data files count as complete once they contain every
 * transaction in required->executed_gtids. `primary` is a snapshot of the primary's status.
 */
int watermark_set_required_gtids(struct context *ctx, const struct server_status *required,
				 const struct server_status *primary);

/* applier_fault.c ------------------------------------------------------------------------------ */

enum applier_remedy applier_fault_next_remedy(const struct context *ctx);

/* Call it when a repair is requested. It does nothing unless a data error is the cause. */
void applier_fault_record_retry(struct context *ctx);

/* Call it before a full copy is requested. Protects the data if the primary's may be the wrong one. */
int applier_fault_keep_data(struct context *ctx);

/* impairment.c --------------------------------------------------------------------------------- */

/*
 * Report this node's impairment, or withdraw the report before the data can improve. Both keep the
 * fault, and do nothing on a node that was never impaired.
 */
void impairment_report(struct context *ctx);
void impairment_withdraw(struct context *ctx);

/* bootstrap.c ---------------------------------------------------------------------------------- */

enum bootstrap_comparison {
	BOOTSTRAP_MOST_ADVANCED, /* every node has answered, and none is ahead */
	BOOTSTRAP_BEHIND,	 /* another node is or may be ahead, and takes precedence */
	BOOTSTRAP_DIVERGED, /* another node has different data; the fault names it and the remedy */
};

/*
 * Decides whether this node may be the first primary. BOOTSTRAP_BEHIND sets the fault if manual
 * intervention is required.
 */
enum bootstrap_comparison bootstrap_compare_with_peers(struct context *ctx);

/*
 * Checks whether this node may start replicating for the first time. Returns 0, or with the fault
 * set: DIVERGED_ERRANT, or -EEXIST for pre-existing databases, which are never replaced or rolled back.
 */
int bootstrap_prepare_replica(struct context *ctx, const struct server_status *primary);
