/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * roles/: the steps that make the local server a primary or a replica and keep it in that role.
 *
 * Demotion finishes within retire_timeout regardless of clients, locks and replicas. It refuses
 * writes, disconnects clients and waits until a replica has received everything. On timeout, the
 * server is killed and restarted as a replica. A commit that awaits acknowledgement is never killed
 * or released: either would commit it on this node only.
 */
#pragma once

#include <sys/types.h>

struct context;

/*
 * Returns 0 if the server is read-only with no source and no waiting commit, or is down and left
 * for the watcher to start (roles/recovery.h). Otherwise returns -errno.
 */
int demote_server(struct context *ctx);

/*
 * Refuses writes, disconnects clients and waits for pending acknowledgements. Also used by the
 * write fence. Returns 0, or -errno by the context's deadline.
 */
int demote_stop_writes(struct context *ctx, pid_t server);

/*
 * Saves the final position of a demoted primary in the replication state, as the minimum for the
 * next primary. Called before a stop, because a stopped node cannot vote. Returns 0, or -errno with
 * the fault set.
 */
int demote_publish_position(struct context *ctx);
