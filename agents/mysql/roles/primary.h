/* SPDX-License-Identifier: BSD-3-Clause */
/* Repairs on a running primary. Functions that take a non-const context need the instance lock. */
#pragma once

#include <stdbool.h>

struct context;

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

/* Stores the list of disabled events if it has changed. Returns 0, or -errno with the fault set. */
int primary_publish_events(struct context *ctx);
