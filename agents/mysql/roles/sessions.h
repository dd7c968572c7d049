/* SPDX-License-Identifier: BSD-3-Clause */
/* Disconnects clients of the local server. The functions return 0, or -errno with the fault set. */
#pragma once

struct context;

/* Kills every session except this one, the server's own threads and the connections of replicas. */
int sessions_kill(struct context *ctx);

/* Returns 1 if a replication applier is waiting for a lock. */
int sessions_block_applier(struct context *ctx);

/* Kills the clients if they block the applier. The server cannot tell which one holds the lock. */
int sessions_unblock_applier(struct context *ctx);
