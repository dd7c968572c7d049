/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Restarts a crashed primary, if possible after another node has been elected.
 *
 * Recovery as a replica discards unacknowledged commits, and sometimes acknowledged ones. That is
 * safe after an election, which collects every acknowledged commit. Until then, this server may
 * hold the only surviving copy, and must keep everything and vote. The recovery mode is therefore
 * known only when another node is the primary, or none can be elected without this one.
 *
 * No action waits for that: Pacemaker promotes only after all starts in a transition, and recovery
 * can be slow. Instead, start returns and the watcher starts the server.
 */
#pragma once

#include <stdbool.h>

struct call;
struct deadline;
struct context;

/*
 * Returns true if the watcher will start the stopped server, or false if the caller must call
 * recovery_start_server(). ctx->ledger must be current. `starts` is set in a start action, which
 * also launches the watcher.
 */
bool recovery_defer(struct context *ctx, bool starts);

/*
 * Kills the server, and leaves its start to a repair (see repair_run()). A monitor requests that when
 * the storage works, and a primary that has stepped down has a successor. Returns 0 or -errno.
 */
int recovery_suspend(struct context *ctx);

/*
 * Returns whether a primary that demote killed stays down until the next start. MySQL's crash
 * recovery would commit unacknowledged transactions, so they must be truncated first.
 */
bool recovery_is_for_start(struct context *ctx);

/* Waits until the watcher has finished recovering the server. Returns false at the deadline. */
bool recovery_await(struct call *call, const struct deadline *deadline);

/*
 * Runs in a watcher thread: waits until the recovery mode is known, then starts the server. Returns
 * 0, or -errno with the fault set.
 */
int recovery_run(struct context *ctx);

/*
 * Starts a stopped server in the appropriate recovery mode. Returns 0 or -errno; -EINPROGRESS, with
 * RECORD_STARTING set, if the server is still recovering.
 */
int recovery_start_server(struct context *ctx);

/* Starts a former primary so that it can vote, and refreshes ctx->view. */
int recovery_restart_primary(struct context *ctx);
