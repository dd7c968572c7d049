/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The own server as a replica: freeze, drain, fetch.
 *
 * MariaDB purges relay logs whenever START SLAVE finds both threads stopped. So the applier is
 * started before the receiver is stopped, and relay logs from before a restart are replayed from
 * their files before any START SLAVE. Each function expects ctx->view as context_look() left it,
 * and leaves a new one.
 */
#pragma once

#include "mysql/context.h"

/*
 * Stops the receiver, and with it the acknowledgements, without which the old writer can't commit;
 * the applier goes on. Does nothing for a server without a source.
 */
int replica_freeze(struct context *ctx);

/*
 * Applies everything received, also relay logs from before a restart, and stops the applier. 0 only
 * when all of it is applied. During a long drain durability is relaxed; when this returns, it is
 * restored and everything is on the disk.
 */
int replica_drain(struct context *ctx);

/* Restores the durability settings after a drain that was killed. */
int replica_restore_durability(struct context *ctx);

/*
 * Receives and applies from that node. theirs: its position, of two writers whose positions differ;
 * else NULL.
 */
int replica_attach(struct context *ctx, const struct config_node *node,
		   const struct gtid_set *theirs);

/*
 * From a drained state: gets and applies what that voter has more, and follows no node afterwards.
 */
int replica_fetch(struct context *ctx, const struct config_node *voter,
		  const struct gtid_set *position);
