/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Starts a server as a replica, and provides the steps with which it follows the primary or waits
 * for an election or a full copy. The resource's run record carries state to the next action.
 */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/*
 * Installs a completed full copy, if any, and starts the server read-only. Returns 0, or -errno with
 * the fault set. ctx->sql stays NULL if the server is not up yet (roles/recovery.h).
 */
int standby_start(struct context *ctx);

/* The part of standby_start() that needs a running server. */
int standby_finish_start(struct context *ctx);

/* Like standby_start(), for a server that is already running when the node joins the cluster. */
int standby_adopt_running(struct context *ctx);

/*
 * Saves the fault's message in the run record, so that later monitors report it, and clears the
 * fault. If no fault is set, removes the saved message.
 */
void standby_keep_problem(struct context *ctx);

/*
 * Stops replication and requests a full copy, for the reason in the fault. The server keeps its data
 * until the copy is complete. Returns 0, or -errno with the fault set.
 */
int standby_request_copy(struct context *ctx);

/* Without a primary: applies the relay log, and finds out whether this node can be elected. */
int standby_prepare_election(struct context *ctx);

/* Returns whether a promotion would succeed and, in epoch 0, no other node is ahead. */
bool standby_may_be_promoted(struct context *ctx);

/* Returns whether a full copy was requested for this node, according to the run record. */
bool standby_waits_for_copy(const struct context *ctx);

/* Tells the watcher to start the full copy, or to cancel it once replication has resumed. */
void standby_update_copy_job(struct context *ctx);

/* Returns whether replication is set up for the primary and epoch of ctx->ledger. No I/O. */
bool follow_is_configured(const struct context *ctx);

/* Returns whether another node is the primary and is running as one; may set the fault. */
bool follow_primary_answers(struct context *ctx);

/*
 * Replicates from that node, which must be the primary of ctx->ledger, after verifying that their
 * histories agree. Returns 0, or with the fault set:
 *	-EAGAIN		the primary or this replica is not ready; try again later
 *	-ESTALE		only a rollback or a full copy can repair this server
 *	-EEXIST		it holds pre-existing databases that the primary lacks
 * or another -errno.
 */
int follow_primary(struct context *ctx, const struct config_node *primary);
