/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotes the local server: stops receiving, collects votes, applies relay logs, catches up with
 * the most advanced voter, starts a new epoch, sets up semi-synchronous replication and finally
 * enables writes.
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
 * Returns whether a promotion would succeed now; if not, the fault says why. The promotion score
 * depends on it: while Pacemaker retries a promotion that must fail, it handles no other failure.
 */
bool promote_is_possible(struct context *ctx);
