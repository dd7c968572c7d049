/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotes the local server: stops receiving, collects votes, applies relay logs, catches up with
 * the most advanced voter, starts a new epoch, sets up semi-synchronous replication and finally
 * enables writes. promote_elect() lists these steps.
 *
 * A vote is a GTID position. Votes come from all watchers concurrently, then over SQL from each
 * server whose watcher supplied none.
 */
#pragma once

#include <stdbool.h>

struct context;

/*
 * Returns 0 when this server accepts writes in a new epoch. Otherwise -errno with the fault set:
 * the server is read-only as before, nothing was purged, and an epoch that was already written has
 * no commits.
 */
int promote_server(struct context *ctx);

/*
 * Like promote_server(), but succeeds with a read-only server if the appliers need longer than
 * ctx->apply_ms: after a failure, Pacemaker would restart the server and discard their work. The
 * promotion is then pending, and the next call continues it.
 */
int promote_begin(struct context *ctx);

/* Returns whether a promotion is pending. A new epoch cancels it. No I/O. */
bool promote_is_pending(const struct context *ctx);

/*
 * Returns whether a promotion would succeed now; if not, the fault says why. The promotion score
 * depends on it: while Pacemaker retries a promotion that must fail, it handles no other failure.
 */
bool promote_is_possible(struct context *ctx);

/*
 * Returns whether the other nodes can elect a primary without the vote of this node, whose server
 * is down. ctx->dialect selects the format of positions.
 */
bool votes_elect_another(struct context *ctx);
