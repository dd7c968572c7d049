// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/succession.h"

#include <string.h>

bool succession_was_primary(const struct context *ctx)
{
	const struct node_state *saved = &ctx->datadir_state;

	/* The replication state names only the first of two primaries. */
	if (context_is_dual_primary(ctx) && saved->server_state == STATE_PRIMARY)
		return true;
	return context_uses_elections(ctx) && !strcmp(saved->repl.primary, ctx->local_node) &&
	       saved->server_state != STATE_REPLICATING;
}

/* Returns whether the replication state has moved on since this node saved it as a primary. */
static bool repl_state_has_superseded_node(const struct context *ctx)
{
	const long long ahead = ctx->repl.epoch - ctx->datadir_state.repl.epoch;

	/*
	 * The first of two primaries continues alone without a new epoch. And a demoted one keeps replicating, so it
	 * can be in sync again before it has saved the new epoch.
	 */
	if (context_is_dual_primary(ctx))
		return ahead >= 0 && !context_is_in_sync_set(ctx);
	return ahead > 0;
}

/*
 * An earlier release records a takeover only in the CIB option, which is trusted if the node that it
 * names accepts writes.
 */
bool succession_was_replaced(struct context *ctx)
{
	const bool names_successor = repl_state_has_superseded_node(ctx) &&
				     strcmp(ctx->repl.primary, ctx->local_node) != 0;
	const bool replaced = names_successor && (repl_state_is_safe_to_save(&ctx->repl) ||
						  context_remote_primary_writable(ctx));

	*ctx->fault = FAULT_INIT;
	return replaced;
}

bool succession_peer_is_writable(struct context *ctx)
{
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};

		if (context_try_query_peer_status(ctx, &ctx->nodes.nodes[i], &theirs) &&
		    !theirs.read_only)
			return true;
	}
	return false;
}
