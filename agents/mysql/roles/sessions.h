/* SPDX-License-Identifier: BSD-3-Clause */
/* Inspects and disconnects the clients of the local server. Errors are -errno, with the fault set. */
#pragma once

struct context;

/* Kills every session except this one, the server's own threads and the connections of replicas. */
int sessions_kill(struct context *ctx);

/* Returns 1 if a replication applier is waiting for a lock. */
int sessions_block_applier(struct context *ctx);

/* Kills the clients if they block the applier. The server cannot tell which one holds the lock. */
int sessions_unblock_applier(struct context *ctx);

/*
 * Returns the age in seconds of the oldest uncommitted write or schema change, which a demotion
 * would roll back; 0 if it is only a few seconds old or the query fails.
 */
long long sessions_longest_write(struct context *ctx);
