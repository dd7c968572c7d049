/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * operations/: what the steps of roles/ do to one server and its files. Decisions about the order of
 * steps belong to roles/, where the simulation tests them.
 *
 * Unless noted otherwise, an int result is 0, or -errno with the fault of the context set.
 */
#pragma once

#include "mysql/context.h"
#include "mysql/state/follow_result.h"

/* statements.c --------------------------------------------------------------------------------- */

int server_enable_writes(struct context *ctx);

/* Waits for clients' locks and commits. After -ETIMEDOUT, the connection cannot be used. */
int server_disable_writes(struct context *ctx, const struct deadline *deadline);

/* Sets `may_vote` of server/status.h, but does not update ctx->status. */
int server_set_may_vote(struct context *ctx, bool may_vote);

int server_set_new_sessions_read_only(struct context *ctx, bool read_only);

/* While new sessions are read-only, these exempt MySQL's next applier, and the agent's own session. */
int server_allow_applier_start(struct context *ctx);
int server_allow_own_writes(struct context *ctx);

/* Keeps the keys and GTIDs of primary `id` apart. The second queries another node, and returns 1, 0 or -errno. */
int server_set_dual_primary_id(struct context *ctx, int id);
int server_has_dual_primary_id(struct context *ctx, const struct config_node *node, int id);

/* Lists the replicas that are connected to the server of the node (NULL: the local one). */
int source_list_replicas(struct context *ctx, const struct config_node *node,
			 struct rows *replicas);

/*
 * After RESET MASTER the server reuses GTIDs, and a replica would skip the new transactions as
 * known. This logs a gap in the GTID history, which makes the server refuse every replica that has
 * not taken a full copy.
 */
int source_create_gtid_gap(struct context *ctx);

enum replica_threads {
	REPLICA_RECEIVER,
	REPLICA_APPLIER,
	REPLICA_BOTH_THREADS,
};

/* If both threads are stopped, MariaDB purges the relay log when one starts. */
int replica_start_threads(struct context *ctx, enum replica_threads threads);
int replica_stop_threads(struct context *ctx);

/* Also purges the relay log. Replication must be stopped. */
int replica_remove_source(struct context *ctx);

/* MariaDB: lets replication resume where the binary log ends. */
int replica_resume_from_binlog(struct context *ctx);

/*
 * Replaces the stopped source, if any, by one that is never started. Releases up to 0.3.0 ignore a held
 * conflict, but keep their errant transactions while the primary shows any source.
 */
int replica_set_placeholder_source(struct context *ctx);

/* replica.c ------------------------------------------------------------------------------------ */

/*
 * Stops the named channels, and keeps their settings and positions. They ignore read_only, so on a
 * replica their transactions would be errant.
 */
int replica_stop_other_channels(struct context *ctx);

/*
 * Returns -ENOSPC, with the fault set, if gtid_slave_pos must not be set now. That truncates an InnoDB
 * table, and MariaDB 10.11 may be unable to recover from a crash after it has failed on a full disk.
 */
int replica_require_space(struct context *ctx);

/* Sets whether this replica acknowledges commits, from its next connection. */
int replica_set_semisync(struct context *ctx, bool acknowledges);

/*
 * Stops the receiver, so that the old primary gets no more acknowledgements. The applier keeps
 * running. Does nothing if no source is configured.
 */
int replica_stop_receiver(struct context *ctx);

/*
 * Makes the node the replication source and purges the relay logs. Replication must be stopped, and
 * stays stopped. In dual-primary mode, `theirs` is that node's position if it differs from the
 * local one; otherwise it is NULL.
 */
int replica_change_source(struct context *ctx, const struct config_node *node,
			  const struct gtid_set *theirs);

/*
 * Taints the data if a restart may have erased the error that status_applied_but_not_binlogged() looks for: the
 * server has errant transactions, and its relay log continues with a change that cannot be rolled
 * back, or is unreadable. Call it with replication stopped, before anything purges the relay log.
 */
int replica_flag_unlogged_change(struct context *ctx);

/* Reads where MariaDB's oldest or current binary log starts. Returns 0, 1 if that is unknown, or -errno. */
int query_binlog_start_position(struct context *ctx, bool oldest, struct gtid_set *ret_start);

/*
 * MariaDB keeps the order between GTID domains only up to slave_parallel_mode=minimal, the agent's
 * default. This overrides a higher mode if the source's `position` has several domains. Replication
 * must be stopped.
 */
int replica_enforce_commit_order(struct context *ctx, const struct gtid_set *position);

/* Stops replication, restores the settings changed to apply the relay log, and updates ctx->status. */
int replica_stop_replication(struct context *ctx);

/*
 * Starts the applier without purging the relay logs. Returns -ENOLINK if one is missing, or an enum divergence
 * if they cannot be applied.
 */
int replica_start_replay(struct context *ctx);

/* Restores the durability that an earlier release has relaxed, and flushes what was applied meanwhile. */
int replica_restore_durability(struct context *ctx);

/*
 * Waits for the first event from the source. The server shows a receiver as connected as soon as it has sent
 * its request, which the source may still refuse.
 */
int replica_await_first_event(struct context *ctx, long long ms);

/* catch_up_record.c ---------------------------------------------------------------------------- */

/* Records the position that the applier is working toward, so that later actions can resume waiting. */
void replica_record_target_position(struct context *ctx, const struct gtid_set *position);

/*
 * Returns whether a replay of the relay log is unfinished. The server then does not replicate by
 * GTID, and replication must be set up again.
 */
bool replica_replay_pending(const struct context *ctx);

/* Returns whether an earlier action has left the applier working on the relay log. No I/O. */
bool replica_catch_up_pending(const struct context *ctx);

/*
 * Returns the recorded position at which a replay or a fetch ends, which the server does not show. Returns NULL
 * if there is none, or if the fetch was abandoned.
 */
const char *replica_reachable_target(const struct context *ctx);

/* Returns the number of transactions that are left to apply; 1 if that is unknown. No I/O. */
long long replica_unapplied_count(const struct context *ctx);

/* durability.c --------------------------------------------------------------------------------- */

int durability_sync_logs(struct context *ctx, enum logfile_kind kind);
int durability_flush_redo_log(struct context *ctx);

/* Syncs the filesystem of the data directory. Needs no connection. */
int durability_sync_filesystem(struct context *ctx);

/*
 * Syncs master.info and relay-log.info, which MariaDB creates without doing so. If a power loss leaves
 * either empty, the restarted server has no source, and ignores its relay log.
 */
int durability_sync_info_files(struct context *ctx);

/* full_copy.c ---------------------------------------------------------------------------------- */

/* Gives a newly installed full copy, which has no binary log, its position. Does nothing for other data. */
int full_copy_set_gtids(struct context *ctx);

/* initial_history.c ---------------------------------------------------------------------------- */

/*
 * Adds pre-existing data to the position of the read-only local server at its first start. Refreshes
 * ctx->status.
 */
int bootstrap_set_initial_gtid(struct context *ctx);

/*
 * Copies the earlier GTID history from the primary into a restored backup, which knows only its
 * last transaction. Otherwise this node, once promoted, would mistake older copies of the same data
 * for unrelated data.
 */
int bootstrap_copy_gtid_history(struct context *ctx, const struct binlog_state *primary);

/*
 * If the binary logs do not cover all databases, archives and purges the oldest ones until the server
 * refuses an empty replica. Returns 0 or -errno.
 */
int bootstrap_archive_binlogs(struct context *ctx);

/* errant.c ------------------------------------------------------------------------------------- */

/* Stores the path of the binary log index, for use while the server is stopped. */
int save_binlog_index_path(struct context *ctx);

/*
 * Saves those transactions of a stopped MariaDB server that are missing from `theirs`, the history
 * of the other nodes. If `theirs` is empty or the log is encrypted, copies the last log file.
 */
int errant_save_from_stopped_server(struct context *ctx, const struct binlog_state *theirs);

/*
 * Saves the trailing transactions of a stopped MySQL server that are not in `known`, and then
 * truncates the binary log, so that crash recovery does not commit them.
 */
int errant_save_and_truncate(struct context *ctx, const struct gtid_set *known);

/* Saves the relay logs of a running server, whose receiver is stopped, as quorate.errant-*.relay. */
int errant_save_relay_logs(struct context *ctx);

/* verification.c ------------------------------------------------------------------------------- */

/* Returns whether a comparison with the primary can settle every doubt about the tables. No SQL. */
bool verification_is_possible(const struct context *ctx, const struct server_status *primary);

/* Returns whether the next comparison must wait, because the last ones could not finish. No I/O. */
bool verification_is_paused(const struct context *ctx);

/*
 * Compares the doubted tables with the primary's, and removes the markers if they are equal. Expects the
 * primary as the source, and leaves replication stopped, possibly without a source. Returns 0, DIVERGED_TABLES if
 * they differ or the server cannot catch up, or -EAGAIN if the comparison could not finish.
 */
int verification_run(struct context *ctx, const struct server_status *primary);

/* rollback.c ----------------------------------------------------------------------------------- */

/*
 * Returns 0 if the policy allows work that depends on the size of the data. Otherwise returns an enum
 * divergence or -EAGAIN, without a fault.
 */
int defer_to_repair(const struct context *ctx);

/*
 * Saves the data changes on a running MariaDB server that the primary lacks. Returns like
 * errant_rollback().
 */
int errant_scan_and_save(struct context *ctx, const struct server_status *primary);

/*
 * Removes the transactions that the primary lacks from the history of the running, read-only server,
 * whose replication is stopped. Maintenance statements are dropped. MariaDB's data changes are saved,
 * and undone with rejoin=auto. Returns an enum divergence if they remain, or -EAGAIN if ctx->policy
 * postpones the rollback.
 */
int errant_rollback(struct context *ctx, const struct server_status *primary);

/* gtid_reset.c --------------------------------------------------------------------------------- */

/*
 * Removes the source and the binary logs of a server whose replication is stopped, and continues its
 * history from `history`: MariaDB's binlog state, or MySQL's GTID set. MariaDB resumes replication at
 * `position`, unless that is NULL. The data is tainted after an error, and if it was before.
 */
int gtid_reset_history(struct context *ctx, const char *history, const char *position);

/* MariaDB: returns -EAGAIN if the server has logged more since ctx->status was read, or does so within that time. */
int gtid_reset_require_no_writer(struct context *ctx, long long quiet_ms);

/*
 * MariaDB lets privileged clients write on a replica. This is gtid_reset_history(), with a `position`, and with their
 * commits blocked so that it hides none. Returns -EAGAIN if one has written since ctx->status was read.
 */
int gtid_reset_unless_written(struct context *ctx, const char *history, const char *position);

/*
 * Finishes an interrupted gtid_reset_history(), if there is one, and then updates ctx->status. Leaves
 * the data tainted, which is no error, if the server has logged other transactions since.
 */
int gtid_reset_resume(struct context *ctx);

/*
 * After a reset of MySQL's GTID history, marks the transactions that the server is known to hold as executed
 * again. The relay log would otherwise never count as applied. Does nothing with a single primary.
 */
int gtid_reset_restore_executed(struct context *ctx);

/* events.c ------------------------------------------------------------------------------------- */

/* Sets next->disabled_events from the local server, which must be the primary. */
int events_record_disabled(struct context *ctx, struct repl_state *next);

/* Records that events_enable() is due. Call it before a new primary accepts writes. */
void events_set_pending(struct context *ctx);

/* Returns whether events_enable() has not succeeded since then. No I/O. */
bool events_are_pending(const struct context *ctx);

/*
 * Enables the events of a new primary. Also turns the event scheduler on if the agent turned it off
 * when it started the server. Call it again after an error.
 */
int events_enable(struct context *ctx);

/*
 * With two primaries and one shared address, lets the events run only on the authority, and fails if an ALTER EVENT
 * has disabled one on both. The second stops the scheduler of a node that is losing the address, until its next
 * monitor has called the first.
 */
int events_follow_address(struct context *ctx);
int events_pause_for_handover(struct context *ctx);

/* Keeps a server that is not a primary from running events. */
int events_disable(struct context *ctx);

/*
 * With two primaries, disables the events that the donor of a new full copy runs, and raises an alert if
 * others exist that do not follow an address: this node has run those, unless they were disabled.
 */
int events_adopt_full_copy(struct context *ctx);

/* abandoned_sessions.c ------------------------------------------------------------------------- */

/*
 * Kills the TCP sessions whose connection or local address is gone, and waits briefly for them.
 * *ret_remaining is the number of those that can still commit.
 */
int sessions_end_abandoned(struct context *ctx, long long *ret_remaining);

/* sessions.c ----------------------------------------------------------------------------------- */

#define SESSION_STATE_AWAITS_ACK "semi-sync ACK" /* part of the state in the process list */

/* Succeeds also if the session has already ended. */
int session_kill(struct context *ctx, long long id);

/* Kills every session except this one, the server's own threads and the connections of replicas. */
int sessions_kill(struct context *ctx);

/* Logs a warning and returns true if a client on this host could write despite read_only. */
bool sessions_warn_of_privileged_client(struct context *ctx);

/* Disconnects the replicas and tools that read this server's binary log. Returns their number, or -errno. */
int sessions_kill_log_readers(struct context *ctx);

/* Returns whether an applier's commit waits for an acknowledgement, and no client's does. */
bool sessions_only_applier_awaits_ack(struct context *ctx);

/* Returns 1 if a replication applier is waiting for a lock. */
int sessions_are_blocking_applier(struct context *ctx);

/*
 * Ends MariaDB's parallel workers that wait for a lock after an errant transaction. Once released, they would commit as a
 * group, of which only the one with the errant sequence number fails (server/buried_errant.h). Returns 0 or -errno.
 */
int sessions_end_workers_blocked_after_errant(struct context *ctx);

/* Kills the clients if they block the applier. The server cannot tell which one holds the lock. */
int sessions_kill_all_to_unblock(struct context *ctx);

/*
 * Returns the age in seconds of the oldest uncommitted write or schema change, which a demotion
 * would roll back; 0 if it is only a few seconds old or the query fails.
 */
long long sessions_oldest_write_age_s(struct context *ctx);

/* Sets the variables so that no commit returns without an acknowledgement. */
int source_configure_semisync(struct context *ctx);

/*
 * Sets whether commits wait indefinitely for a replica. They must not on a replica, where that would
 * block the applier.
 */
int source_set_semisync(struct context *ctx, bool requires_ack);
