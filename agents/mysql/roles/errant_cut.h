/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Removes errant transactions from a stopped MySQL server before crash recovery commits them.
 *
 * MariaDB does this automatically when it recovers as a replica (errant.h).
 */
#pragma once

struct context;
struct gtid_set;

/*
 * Saves the trailing transactions of the last binary log that are not in `known` (the primary's
 * GTID set) to quorate.errant-TIME.binlog, then truncates the log. Returns 0, also if there are
 * none, or -errno with the fault set. The log is not modified unless they were saved.
 */
int errant_cut(struct context *ctx, const struct gtid_set *known);
