/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Replica operations on the local server: freeze, drain, fetch.
 *
 * MariaDB purges relay logs whenever START SLAVE finds both threads stopped. So the applier is
 * started before the receiver is stopped, and relay logs from before a restart are replayed from
 * their files before any START SLAVE. Each function expects ctx->view as context_observe() left it,
 * and leaves a new one.
 */
#pragma once

#include "mysql/context.h"

/*
 * Stops the receiver, so that the old primary gets no more acknowledgements. The applier keeps
 * running. Does nothing if no source is configured.
 */
int replica_freeze(struct context *ctx);

/*
 * Applies all relay logs, including those from before a restart, and stops the applier. A long
 * drain relaxes durability, then restores it and flushes to disk. Returns 0 only if everything was
 * applied.
 */
int replica_drain(struct context *ctx);

/* Restores the durability settings after a drain that was killed. */
int replica_restore_durability(struct context *ctx);

/*
 * Starts replicating from the node. theirs is its position in dual-primary mode if the positions
 * differ, otherwise NULL.
 */
int replica_attach(struct context *ctx, const struct config_node *node,
		   const struct gtid_set *theirs);

/* After a drain, fetches and applies missing transactions from the voter, then detaches. */
int replica_fetch(struct context *ctx, const struct config_node *voter,
		  const struct gtid_set *position);
