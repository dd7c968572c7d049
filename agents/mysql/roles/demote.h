/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * roles/: what an action does to make the own server a writer or a replica, and keep it one.
 *
 * Demotes the writer within retire_timeout, whatever clients, locks and replicas do.
 *
 * In order: refuse writes, disconnect the clients, wait until a replica has everything. When that
 * takes longer, SIGKILL and a start in the role of a replica. A commit that waits for its
 * acknowledgement is never killed, and its waiting is never ended: both would leave it committed
 * here and on no replica.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

struct context;

/*
 * 0 when the server is read-only, replicates from no other and has no waiting commit, or when it is
 * down and the watcher will start it (roles/recovery.h); -errno.
 */
int demote_server(struct context *ctx);

/*
 * The first part of that, also for the write fence: writes are refused, clients disconnected, and
 * no commit waits for an acknowledgement. 0, or -errno after the deadline of the context.
 */
int demote_stop_writes(struct context *ctx, pid_t server);

/*
 * Stores the final position of a demoted primary that is about to stop and so cannot vote. Returns 0,
 * or -errno with the fault set.
 */
int demote_publish_position(struct context *ctx);
