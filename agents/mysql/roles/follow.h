/* SPDX-License-Identifier: BSD-3-Clause */
/* Points the local server at the primary, after verifying that their histories agree. */
#pragma once

#include <stdbool.h>

struct config_node;
struct context;

/* Returns whether replication is set up for the primary and epoch of ctx->ledger. No I/O. */
bool follow_is_configured(const struct context *ctx);

/* Returns whether another node is the primary and is running as one; may set the fault. */
bool follow_primary_answers(struct context *ctx);

/*
 * Replicates from that node, which must be the primary of ctx->ledger. Returns 0, or with the fault set:
 *	-EAGAIN		the primary or this replica is not ready; try again later
 *	-ESTALE		only a rollback or a full copy can repair this server
 *	-EEXIST		it holds pre-existing databases that the primary lacks
 * or another -errno.
 */
int follow_primary(struct context *ctx, const struct config_node *primary);
