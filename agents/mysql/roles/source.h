/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Configures the replication source and start position. The agent owns only the default channel,
 * which has no name.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;
struct gtid_set;
struct view;

/*
 * Stops the named channels, and keeps their settings and positions. They ignore read_only, so on a
 * replica their transactions would be errant. Returns 0, or -errno with the fault set.
 */
int source_stop_other_channels(struct context *ctx);

/* Sets whether this replica acknowledges commits, from its next connection. */
int source_acknowledge(struct context *ctx, bool acknowledges);

/*
 * Makes the node the replication source and purges the relay logs. Replication must be stopped, and
 * stays stopped. In dual-primary mode, `theirs` is that node's position if it differs from the
 * local one; otherwise it is NULL. Returns 0, or -errno with the fault set.
 */
int source_aim(struct context *ctx, const struct config_node *node, const struct gtid_set *theirs);

/*
 * Returns the position at which to resume from the other primary, and modifies *theirs. In that
 * primary's domain, only committed transactions count: later ones await this node's acknowledgement
 * and must be sent again.
 */
const struct gtid_set *source_position_of_writer(const struct context *ctx, struct view *theirs);
