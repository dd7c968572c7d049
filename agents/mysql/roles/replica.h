/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Replica operations on the local server: freeze (stop receiving), drain (apply the relay logs) and
 * fetch (copy missing transactions from another replica).
 *
 * MariaDB purges relay logs whenever START SLAVE finds both threads stopped. So the applier is
 * started before the receiver is stopped, and relay logs from before a restart are replayed from
 * their files before any START SLAVE. Each function expects a current ctx->view, from
 * context_observe(). The agent owns only the default channel, which has no name.
 */
#pragma once

#include "mysql/context.h"
#include "mysql/ledger/election.h"

/*
 * Stops the named channels, and keeps their settings and positions. They ignore read_only, so on a
 * replica their transactions would be errant. Returns 0, or -errno with the fault set.
 */
int source_stop_other_channels(struct context *ctx);

/*
 * Returns -ENOSPC, with the fault set, if gtid_slave_pos must not be set now. That truncates an InnoDB
 * table, and MariaDB 10.11 may be unable to recover from a crash after it has failed on a full disk.
 */
int source_require_space(struct context *ctx);

/*
 * Deletes MariaDB's binary logs, and continues them from `binlog_state`. Replication resumes at
 * `position`, unless that is NULL.
 */
int replica_set_history(struct context *ctx, const char *binlog_state, const char *position);

/* Sets whether this replica acknowledges commits, from its next connection. */
int source_acknowledge(struct context *ctx, bool acknowledges);

/*
 * Stops the receiver, so that the old primary gets no more acknowledgements. The applier keeps
 * running. Does nothing if no source is configured.
 */
int replica_freeze(struct context *ctx);

/*
 * Waits for ctx->apply_ms at most until the running applier has finished the relay log, with
 * relaxed durability if the backlog is long. Returns -EINPROGRESS if it is still working; the
 * durability then stays relaxed, and replica_is_catching_up() holds until replica_stop_applier().
 */
int replica_catch_up(struct context *ctx);

/*
 * Applies all relay logs, including those from before a restart, and stops the applier. Returns 0
 * only if everything was applied. After -EINPROGRESS (see replica_catch_up()), call it again later.
 */
int replica_drain(struct context *ctx);

/*
 * Starts replicating from the node. In dual-primary mode, `theirs` is that node's position if it
 * differs from the local one; otherwise it is NULL.
 */
int replica_attach(struct context *ctx, const struct config_node *node,
		   const struct gtid_set *theirs);

/*
 * Replicates from `voter` until `position` is applied, then stops replication. Call replica_drain()
 * first. Returns -EINPROGRESS like replica_catch_up().
 */
int replica_fetch(struct context *ctx, const struct config_node *voter,
		  const struct gtid_set *position);

/*
 * Returns whether a replay of the relay log is unfinished. The server then does not replicate by
 * GTID, and replication must be set up again.
 */
bool replica_is_replaying(const struct context *ctx);

/* Returns whether an earlier action has left the applier working on the relay log. No I/O. */
bool replica_is_catching_up(const struct context *ctx);

/* Returns the number of transactions that are left to apply; 1 if that is unknown. No I/O. */
long long replica_backlog(const struct context *ctx);

/*
 * Returns whether the applier has stopped at a transaction that conflicts with the local data, which
 * a restart does not fix. Excludes errant transactions and tainted data, which a start deals with.
 */
bool replica_has_data_error(const struct view *view, enum data_verdict verdict);

/* Starting and following ----------------------------------------------------------------------- */

/*
 * Starts a server as a replica, and provides the steps with which it follows the primary or waits
 * for an election or a full copy. The resource's run record carries state to the next action.
 */

/*
 * Installs a completed full copy, if any, and starts the server read-only. Returns 0, or -errno with
 * the fault set. ctx->sql stays NULL if the server is not up yet (roles/recovery.h).
 */
int standby_start(struct context *ctx);

/* The part of standby_start() that needs a running server. */
int standby_finish_start(struct context *ctx);

/* Like standby_start(), for a server that is already running when the node joins the cluster. */
int standby_adopt_running(struct context *ctx);

/*
 * Saves the fault's message in the run record, so that later monitors report it, and clears the
 * fault. If no fault is set, removes the saved message.
 */
void standby_keep_problem(struct context *ctx);

/*
 * Stops replication and requests a full copy, for the reason in the fault. The server keeps its data
 * until the copy is complete. Returns 0, or -errno with the fault set.
 */
int standby_request_copy(struct context *ctx);

/* Without a primary: applies the relay log, and finds out whether this node can be elected. */
int standby_prepare_election(struct context *ctx);

/* Returns whether a promotion would succeed and, in epoch 0, no other node is ahead. */
bool standby_may_be_promoted(struct context *ctx);

/* Returns whether a full copy was requested for this node, according to the run record. */
bool standby_waits_for_copy(const struct context *ctx);

/* Tells the watcher to start the full copy, or to cancel it once replication has resumed. */
void standby_update_copy_job(struct context *ctx);

/* Returns whether replication is set up for the primary and epoch of ctx->ledger. No I/O. */
bool follow_is_configured(const struct context *ctx);

/* Returns whether another node is the primary and is running as one; may set the fault. */
bool follow_primary_answers(struct context *ctx);

/*
 * Replicates from that node, which must be the primary of ctx->ledger, after verifying that their
 * histories agree. Returns 0, or with the fault set:
 *	-EAGAIN		the primary or this replica is not ready; try again later
 *	-ESTALE		only a rollback or a full copy can repair this server
 *	-EEXIST		it holds pre-existing databases that the primary lacks
 * or another -errno.
 */
int follow_primary(struct context *ctx, const struct config_node *primary);
