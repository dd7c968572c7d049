/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Maintains the in-sync set on the primary: queries the replicas, lets ledger/sync_plan.h decide,
 * stores the result, and then turns semi-synchronous replication on or off. Needs the instance lock.
 */
#pragma once

#include "mysql/ledger/sync_plan.h"

struct context;

#define IN_SYNC_MONITOR_MS 1000 /* how long a monitor waits for a replica to catch up */
#define IN_SYNC_NOTIFY_MS 2000	/* how long a notification waits for that */

/*
 * Updates the in-sync set. The caller sets these fields of `known`: stalled, overdue, on_hold,
 * stopped, starting and unfit. Stalled commits are released even without ctx->sql, through the
 * watcher. Does nothing unless this node is the primary; the second of two primaries only takes
 * over from the first. Returns 0, or -errno with the fault set.
 */
int in_sync_reconcile(struct context *ctx, const struct sync_facts *known, long long patience_ms);
