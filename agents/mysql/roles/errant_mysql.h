/* SPDX-License-Identifier: BSD-3-Clause */
/* Errant transactions on a running MySQL replica, which logs FLUSH even under super_read_only. */
#pragma once

struct context;
struct view;

/*
 * Removes the transactions that the primary lacks from gtid_executed, if all are maintenance
 * statements. Replication must be stopped. Returns 0, or -errno with the fault set; after -ESTALE
 * (they change data, and MySQL has no flashback) the server is unchanged.
 */
int errant_mysql_forget(struct context *ctx, const struct view *primary);
