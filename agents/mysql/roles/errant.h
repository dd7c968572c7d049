/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Errant transactions exist only on this server: they never reached a replica, or were written on
 * one.
 *
 * Before crash recovery or flashback removes data changes, they are saved in
 * quorate.errant-TIME.sql in the data directory (owner root, mode 0600). MariaDB only; see
 * roles/errant_mysql.h and roles/errant_cut.h for MySQL.
 */
#pragma once

struct binlog_state;
struct context;
struct view;

/*
 * Saves those transactions of the stopped local server that are missing from `theirs`, the history
 * of the other nodes. If `theirs` is empty, copies the last binary log file. Returns 0, even if
 * there is nothing to save, or -errno with the fault set.
 */
int errant_keep(struct context *ctx, const struct binlog_state *theirs);

/* Like errant_keep(), for the data changes on a running server that the primary lacks. */
int errant_export(struct context *ctx, const struct view *primary);

/*
 * Removes the transactions that the primary lacks from the history of the running, read-only server.
 * Maintenance statements are dropped. Data changes are saved, and undone with rejoin=auto. Returns 0,
 * or -errno with the fault set; -ESTALE means that the server needs a full copy.
 */
int errant_rollback(struct context *ctx, const struct view *primary);
