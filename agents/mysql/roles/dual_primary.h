/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Dual-primary mode (promoted-max=2, two nodes). Each node accepts writes and is a semi-synchronous
 * replica of the other.
 *
 * A node's position in node_list selects its GTID domain and auto-increment offset. The replication
 * state names the primary that was promoted first; the second joins once it is in sync.
 *
 * A primary replicates from the other node only while that is in the in-sync set. A node that has
 * left the set is an ordinary former primary: transactions that only it holds are errant.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/* Returns whether the other node is promoted first when both are unpromoted. */
bool dual_primary_is_second(const struct context *ctx);

/* Returns the other of the two nodes. */
const struct config_node *dual_primary_other(const struct context *ctx);

/* Returns whether this primary replicates from a cluster member that accepts writes. */
bool dual_primary_other_writes(struct context *ctx);

/*
 * Returns whether this node crashed as a primary, and the other is still in the in-sync set. The relay
 * log is not synced to disk, so commits that this node acknowledged may exist only on the other. No I/O.
 */
bool dual_primary_needs_other(const struct context *ctx);

/* Sets the GTID domain and auto-increment variables. Call before enabling writes. */
int dual_primary_set_numbers(struct context *ctx);

/*
 * Joins the first primary as the second. Returns 0 when this node accepts writes, -EAGAIN without
 * changes if there is no first primary, or -EBUSY with the fault set if this node is not in sync or
 * the other is still being promoted. Returns -EINPROGRESS while the applier catches up.
 */
int dual_primary_join(struct context *ctx);

/*
 * Makes this primary replicate from the other node, if that is a primary too. Does nothing with a
 * single primary. Returns 0 or -errno.
 */
int dual_primary_follow(struct context *ctx);

/* Returns whether the other node has left the in-sync set, and dual_primary_detach() is due. */
bool dual_primary_must_detach(const struct context *ctx);

/*
 * Ends replication from the other node, and lets commits proceed without acknowledgements. No write
 * is acknowledged before the relay log is applied, which could overwrite it. Returns 0, or -errno
 * with the fault set; after -EINPROGRESS, the applier continues and a later call finishes.
 */
int dual_primary_detach(struct context *ctx);

/*
 * Removes the source and the relay log of a former primary that has restarted outside the in-sync
 * set: the log may continue after transactions that crash recovery has discarded. Does nothing on
 * any other server. Returns 0, or -errno with the fault set.
 */
int dual_primary_forget(struct context *ctx);
