/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Standing by: how a server that was down starts. It takes over a complete copy of another node's
 * data if there is one, and follows the writer, or waits for an election or for a full copy.
 *
 * The resource's record keeps what the next action must know.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/* 0 or -errno with the fault set. */
int standby_start(struct context *ctx);

/*
 * The same of a server that ran already, as the distribution's service starts it, when this node
 * joins.
 */
int standby_adopt_running(struct context *ctx);

/* Moves the fault into the record, from where monitors report it. An empty fault clears it. */
void standby_keep_problem(struct context *ctx);

/*
 * Returns whether the data may be replaced automatically. A verified in-sync replica keeps its data
 * until the primary removes it from the set, because it may be the primary that has lost data.
 */
bool standby_may_discard_data(const struct context *ctx);

/*
 * Stops replication and requests a full copy, for the reason in the fault. The server keeps its data
 * until the copy is complete. Returns 0, or -errno with the fault set.
 */
int standby_request_copy(struct context *ctx);

/*
 * Follows the writer, for the first time only if the writer has this server's data. 0 or as
 * follow_primary(); -EEXIST for databases from before the cluster, which are never replaced.
 */
int standby_join_writer(struct context *ctx, const struct config_node *writer);

/*
 * Whether a promotion would succeed; before the first writer, also whether no other node has more.
 */
bool standby_may_be_promoted(struct context *ctx);

/* Whether the record asks for a full copy. */
bool standby_waits_for_copy(const struct context *ctx);

/*
 * Tells the watcher to get the full copy, or to give it up when this node follows a writer again.
 */
void standby_update_copy_job(struct context *ctx);
