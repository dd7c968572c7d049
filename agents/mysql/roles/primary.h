/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Maintains a running primary: queries the replicas, lets ledger/sync_plan.h decide on the in-sync
 * set, stores that, and only then changes whether commits wait. Changes need the instance lock.
 */
#pragma once

#include <stdbool.h>

struct context;
struct sync_facts;

#define PRIMARY_OUTSIDE_CLIENT                                                                     \
	"failover is not possible: a semi-synchronous replica outside node_list acknowledges commits; set rpl_semi_sync_slave_enabled=0 (MySQL: rpl_semi_sync_replica_enabled) there and restart its replication"

/* Returns how long commits have waited without any acknowledgement, in milliseconds, or -1. */
long long primary_stalled_for(const struct context *ctx);

/* Returns whether ctx->view or the stored state calls for primary_reconcile(). No I/O. */
bool primary_needs_repair(const struct context *ctx);

/*
 * Releases stalled commits and maintains the in-sync set. Connects only if there is work. If
 * `thorough` is set, verifies the replicas and the copies of the replication state even when
 * nothing appears wrong. Returns 0, or -errno with the fault set.
 */
int primary_reconcile(struct context *ctx, bool thorough);

/*
 * Updates the in-sync set after a notification, which gives the fields stopped, starting and unfit
 * of `members`. Returns 0, or -errno with the fault set.
 */
int primary_update_members(struct context *ctx, const struct sync_facts *members);

/*
 * Sets whether commits wait indefinitely for a replica. They must not on a replica, where that would
 * block the applier. Returns 0, or -errno with the fault set.
 */
int primary_set_semisync(struct context *ctx, bool waits);

/* Stores the list of disabled events if it has changed. Returns 0, or -errno with the fault set. */
int primary_publish_events(struct context *ctx);
