/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Two writers (promoted-max=2, two nodes). Each accepts writes, waits until the other has received
 * its commits, and applies those of the other.
 *
 * Each writes into its own GTID domain with its own auto-increment numbers, by its place in
 * node_list. So transactions that only one node has in its domain are no divergence: the other gets
 * them. The ledger's writer is the one that was promoted first. The second one joins when it is in
 * sync, and takes over when Pacemaker has stopped or fenced the first. If both write one row, the
 * applier stops at the conflict where the server detects it, and monitor reports it.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/* Whether this node waits for the other one when both stand by. */
bool dual_primary_is_second(const struct context *ctx);

/* The other node. */
const struct config_node *dual_primary_other(const struct context *ctx);

/* Sets this node's domain and numbers, before it accepts writes. */
int dual_primary_set_numbers(struct context *ctx);

/*
 * The second writer joins the first one, with which it must be in sync. 0 when this node writes,
 * too; -EAGAIN when there is no first writer, and nothing was changed. -EBUSY, with the fault set,
 * when this node is not in sync, or when Pacemaker is promoting the other one.
 */
int dual_primary_join(struct context *ctx);

/* A writer replicates from the other writer, if there is one. 0 or -errno. */
int dual_primary_follow(struct context *ctx);

/*
 * Makes the second primary the first, in a new epoch, because Pacemaker has stopped the other node or
 * because that node no longer acknowledges. Returns 0, or -errno with the fault set.
 */
int dual_primary_lead(struct context *ctx, bool stopped);
