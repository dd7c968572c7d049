/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Dual-primary mode (promoted-max=2, two nodes). Each node accepts writes and is a semi-synchronous
 * replica of the other.
 *
 * A node's position in node_list selects its GTID domain and auto-increment offset. Being ahead in
 * its own domain is not divergence. The replication state names the primary that was promoted
 * first. The second joins once it is in sync, and takes over after Pacemaker has stopped or fenced
 * the first. If the server detects conflicting writes to a row, its applier stops and the monitor
 * reports it.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/* Returns whether the other node is promoted first when both are unpromoted. */
bool dual_primary_is_second(const struct context *ctx);

/* Returns the other of the two nodes. */
const struct config_node *dual_primary_other(const struct context *ctx);

/* Sets the GTID domain and auto-increment variables. Call before enabling writes. */
int dual_primary_set_numbers(struct context *ctx);

/*
 * Joins the first primary as the second. Returns 0 when this node accepts writes, -EAGAIN without
 * changes if there is no first primary, or -EBUSY with the fault set if this node is not in sync or
 * the other is still being promoted.
 */
int dual_primary_join(struct context *ctx);

/* Makes this primary replicate from the other node, if that accepts writes. Returns 0 or -errno. */
int dual_primary_follow(struct context *ctx);

/*
 * Starts a new epoch in which this node takes over as the first primary, because Pacemaker has
 * stopped the other node (`stopped`) or because that node no longer acknowledges. Returns 0, or
 * -errno with the fault set.
 */
int dual_primary_lead(struct context *ctx, bool stopped);
