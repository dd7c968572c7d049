/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Errant transactions: those that only this server has, since no replica had received them, or
 * since they were written on a replica.
 *
 * They are kept as SQL in quorate.errant-TIME.sql in the data directory (root's, mode 0600) before
 * a recovery cuts them off or flashback undoes them. MariaDB only.
 */
#pragma once

#include <stdbool.h>

struct binlog_state;
struct context;
struct view;

/*
 * Of a server that is down: keeps the transactions that theirs lacks. When theirs is empty, it
 * copies the last file of the binary log. 0, also when there was nothing to keep; -errno with the
 * fault set.
 */
int errant_keep(struct context *ctx, const struct binlog_state *theirs);

/*
 * Removes the transactions that the primary lacks from the history of the running, read-only server.
 * Maintenance statements are dropped. With flashback, row changes are saved and undone too. Returns 0,
 * or -errno with the fault set; after -ESTALE (they cannot be removed) the server is unchanged.
 */
int errant_rollback(struct context *ctx, const struct view *primary, bool flashback);
