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
 * Deletes MariaDB's binary logs, and continues them from `binlog_state`. Replication resumes at
 * `position`, unless that is NULL.
 */
int replica_set_history(struct context *ctx, const char *binlog_state, const char *position);

/* Sets whether this replica acknowledges commits, from its next connection. */
int source_acknowledge(struct context *ctx, bool acknowledges);

/*
 * Makes the node the replication source and purges the relay logs. Replication must be stopped, and
 * stays stopped. In dual-primary mode, `theirs` is that node's position if it differs from the
 * local one; otherwise it is NULL. Returns 0, or -errno with the fault set.
 */
int source_change(struct context *ctx, const struct config_node *node,
		  const struct gtid_set *theirs);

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

/* Stops replication, and restores the settings that were changed to apply the relay log. */
int replica_stop_applier(struct context *ctx);

/*
 * Taints the data if a restart may have erased the error that view_has_unlogged() looks for: the
 * server has errant transactions, and its relay log continues with a change that cannot be rolled
 * back, or is unreadable. Call it with replication stopped, before anything purges the relay log.
 */
int replica_record_unlogged(struct context *ctx);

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

/*
 * MariaDB keeps the order between GTID domains only up to slave_parallel_mode=minimal, the agent's
 * default. This overrides a higher mode if the source's `position` has several domains. Replication
 * must be stopped. Returns 0, or -errno with the fault set.
 */
int replica_keep_order(struct context *ctx, const struct gtid_set *position);
