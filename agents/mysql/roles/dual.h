/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The steps that exist only in dual-primary mode, and that the common steps call by name. mode.h has
 * the properties on which common code depends. roles.h declares dual_primary.c, and
 * states the convention for results.
 */
#pragma once

#include "mysql/roles/roles.h"

/* dual_authority.c ----------------------------------------------------------------------------- */

/*
 * Call it when this node has become the only one in sync, or has joined the other. Passes the authority, if
 * there is one, and forgets a backlog that was set aside. Does nothing with a single primary.
 */
void dual_authority_pass(struct context *ctx, enum dual_authority to);

/* Compares the record with Pacemaker's view of the addresses. A failure is only logged. */
void dual_authority_refresh(struct context *ctx, bool only_if_due);

/* Returns whether Pacemaker leaves this instance to the administrator, as in maintenance mode. */
bool dual_authority_is_unmanaged(struct context *ctx);

/* Returns whether the other node's watcher reports a writable server, whose port may be blocked. */
bool dual_authority_peer_reports_writable(struct context *ctx);

/* Makes this primary withdraw its promotion score until it is demoted. `reason` describes the other node. */
void dual_authority_step_down(struct context *ctx, const char *reason);

/*
 * Call it before the authority is removed from the in-sync set. Returns -EBUSY, with the fault set, if that node
 * works, or could be elected again while this one is still applying its backlog (`takeover_is_slow`). This
 * node then steps down instead; for a working authority, only after a delay.
 */
int dual_authority_yield(struct context *ctx, bool takeover_is_slow);

/*
 * Call it just before this node stores that it continues alone. The authority may have recovered while this
 * node applied its backlog or waited for the network. Fails if this node must give way.
 */
int dual_authority_confirm_takeover(struct context *ctx);

/* dual_conflict.c ------------------------------------------------------------------------------ */

/* The private attribute of the node to keep (state/store.h): the request, and that node's answers. */
#define RESOLVE_ATTRIBUTE "resolve"
#define RESOLVE_REQUESTED "requested"
#define RESOLVE_DONE "done"
#define RESOLVE_REFUSED "refused" /* there is no conflict */

/* On a primary: acts on the administrator's request, and steps down if the authority is needed. */
int dual_conflict_reconcile(struct context *ctx);

/* Steps down and returns -EBUSY, unless the administrator has just made this node the authority. */
int dual_conflict_defer_to_authority(struct context *ctx);

/* Records the conflict, saves the relay log and removes the source. */
int dual_conflict_set_backlog_aside(struct context *ctx);

/* Returns whether this former primary has done that since its demotion. No I/O. */
bool dual_conflict_backlog_is_set_aside(const struct context *ctx);

/* Returns whether this read-only server has a conflict, and may be promoted without its backlog. */
bool dual_conflict_may_be_elected(const struct context *ctx);

/* On a read-only server: prepares the authority for its election, or the other node for its repair. */
int dual_conflict_settle_on_replica(struct context *ctx);

/* Returns -EAGAIN, with the fault set, while this node must keep transactions that the primary lacks. */
int dual_conflict_require_resolution(struct context *ctx, const struct server_status *primary);

/* Sets the fault to the report of a conflict, with the command that resolves it. */
void dual_conflict_describe(const struct context *ctx, struct fault *fault);

/* dual_election.c ------------------------------------------------------------------------------ */

/*
 * With a single primary, the next three do nothing, and return 0 or false. `votes` starts with the
 * local vote.
 */

/*
 * Records whether the server had crashed, for dual_primary_needs_peer_vote(). One of two primaries then keeps
 * that mode. Call it before a start.
 */
void dual_election_record_crash(struct context *ctx);

/*
 * Returns -EAGAIN if the other node is writable, or must vote or be promoted first. Otherwise clears the position in
 * its vote, because a promotion would fetch the difference.
 */
int dual_election_check_candidacy(struct context *ctx, struct election_vote *votes, size_t count);

/*
 * Applies the relay log, fetches the transactions that only the other node holds, and updates the
 * votes, which can then be compared.
 */
int dual_election_fetch_from_peer(struct context *ctx, struct election_vote *votes, size_t count);

/*
 * Replaces the comparison of positions before the first promotion. The node that is listed first is
 * promoted first, so it must not be empty if the other holds data.
 */
enum bootstrap_comparison dual_election_compare_initial_data(struct context *ctx,
							     const struct config_node *peer,
							     const struct server_status *theirs);

/* dual_rejoin.c -------------------------------------------------------------------------------- */

/* With a single primary, these return 0 or false without I/O. */

/*
 * Returns whether the other primary still replicates from this node, whose server is down. If it
 * started, that receiver would reconnect and fetch transactions that were never acknowledged.
 */
bool dual_rejoin_must_stay_down(struct context *ctx);

/*
 * Returns whether the other node has restarted too, which leaves its receiver stopped. It then needs
 * this node's vote.
 */
bool dual_rejoin_peer_needs_vote(struct context *ctx);

/*
 * Returns whether this node is the authority, and the other has stopped receiving. Unless that has already
 * taken over, this server starts with its whole log, and may be elected again.
 */
bool dual_rejoin_may_resume(struct context *ctx);

/* Returns -EAGAIN while the other primary applies the backlog of this node, which is still in sync. No I/O. */
int dual_rejoin_require_finished_takeover(struct context *ctx, const struct server_status *primary);

/* Waits until the server may start. Returns -ETIMEDOUT at the deadline. */
int dual_rejoin_await_removal(struct context *ctx);

/*
 * Returns whether this former primary has restarted outside the in-sync set. Its relay log may continue
 * after transactions that crash recovery has discarded. No I/O.
 */
bool dual_rejoin_relay_log_is_stale(const struct context *ctx);

/*
 * Returns -EAGAIN while the primary still has this node as its source: transactions that appear errant
 * may be in its relay log.
 */
int dual_rejoin_require_drained_primary(struct context *ctx, const struct server_status *primary);

/*
 * Returns whether this node is a returning replica, whose vote no election needs. Without a vote it
 * keeps its relay logs, in which the watcher looks for conflicts (server/conflicts.h). No I/O.
 */
bool dual_rejoin_withholds_vote(const struct context *ctx);

/* dual_sync_set.c ------------------------------------------------------------------------------ */

/* With a single primary, these do nothing, and return false. */

/* Returns whether the other node may be writable, as the second primary. */
bool dual_sync_set_allows_writes(const struct context *ctx, const char *node);

/*
 * Returns whether the other node has a semi-synchronous client outside the cluster. As the second
 * primary, it would accept acknowledgements from that client.
 */
bool dual_sync_set_peer_has_external_replica(struct context *ctx,
					     const struct server_status *theirs);

/* Call it if this primary has such a client. Marks the other node as unfit: it could not take over safely. */
void dual_sync_set_note_external_replica(const struct context *ctx, struct sync_set_facts *facts);

/*
 * A returning node finds conflicts by applying the writes around its failure, so it must have applied
 * the rejoin position to be in sync. That is the primary's `position` when it first sees the node
 * replicate again. It stays fixed, so that an applier with a constant lag reaches it.
 */
void dual_sync_set_record_rejoin_position(struct context *ctx, const struct gtid_set *position);
bool dual_sync_set_peer_lacks_rejoin_position(const struct context *ctx,
					      const struct server_status *theirs);
