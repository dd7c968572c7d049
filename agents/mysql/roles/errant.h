/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Errant transactions exist only on this server: they never reached a replica, or were written on
 * one.
 *
 * Before crash recovery or flashback removes data changes, they are saved in quorate.errant-TIME.sql
 * or .binlog in the data directory (owner root, mode 0600). All functions return 0, also if there are
 * none, or -errno with the fault set.
 */
#pragma once

struct binlog_state;
struct context;
struct gtid_set;
struct view;

/* Stores the path of the binary log index, for use while the server is stopped. */
int errant_prepare(struct context *ctx);

/*
 * Saves those transactions of a stopped MariaDB server that are missing from `theirs`, the history
 * of the other nodes. If `theirs` is empty or the log is encrypted, copies the last log file.
 */
int errant_keep(struct context *ctx, const struct binlog_state *theirs);

/*
 * Saves the trailing transactions of a stopped MySQL server that are not in `known`, and then
 * truncates the binary log, so that crash recovery does not commit them.
 */
int errant_cut(struct context *ctx, const struct gtid_set *known);

/* Saves the data changes on a running MariaDB server that the primary lacks. */
int errant_export(struct context *ctx, const struct view *primary);

/*
 * Removes the transactions that the primary lacks from the history of the running, read-only server,
 * whose replication is stopped. Maintenance statements are dropped. MariaDB's data changes are saved,
 * and undone with rejoin=auto. -ESTALE means that the server needs a full copy, or rejoin=manual.
 */
int errant_rollback(struct context *ctx, const struct view *primary);
