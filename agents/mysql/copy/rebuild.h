/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a full copy may start without the administrator's command. That needs evidence that this node's
 * data is the worse one, that a copy would help, and that making it does not stop the primary's writes. Every copy
 * passes here in each attempt, so a refused one starts when its obstacle is gone.
 */
#pragma once

#include "mysql/context.h"

/* Unlike a failure, a refusal is an expected state, which the status shows with the cause of the copy. */
bool rebuild_is_refusal(const char *error);

/* Returns whether quorate-mysql reinit has not requested the pending copy. */
bool rebuild_is_automatic(const struct context *ctx);

/* The joiner's part, which needs a current ctx->status. Returns 0, or -errno with the fault set. */
int rebuild_require_proof(struct context *ctx, const struct server_status *primary);

/* The donor's part, because the joiner may lack the tables. Returns like rebuild_require_proof(). */
int rebuild_require_harmless_backup(struct context *ctx);
