// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: the return of a failed primary. It comes back like any former primary, as a
 * replica (recovery.c, standby.c), with the additional rules below, in this order:
 *
 * 1. Its server stays down until the other node has removed it from the in-sync set.
 * 2. Its old relay log is dropped.
 * 3. Its transactions count as errant only after the other node has applied its own relay log.
 * 4. It does not vote until it is in sync again.
 *
 * The authority does not wait in step 1 while the other node applies a backlog. It starts, and is elected again
 * if that node steps down (dual_authority_yield()).
 */

#include "mysql/roles/dual.h"

#include <errno.h>

#include "mysql/roles/succession.h"

#define REMOVAL_POLL_INTERVAL_MS 500

bool dual_rejoin_peer_needs_vote(struct context *ctx)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};

	return context_is_dual_primary(ctx) &&
	       context_try_query_peer_status(ctx, dual_primary_peer(ctx), &theirs) &&
	       !theirs.receiving && !theirs.receiver_connecting;
}

bool dual_rejoin_may_resume(struct context *ctx)
{
	return ctx->dual.authority == AUTHORITY_LOCAL && dual_rejoin_peer_needs_vote(ctx);
}

bool dual_rejoin_must_stay_down(struct context *ctx)
{
	return context_is_dual_primary(ctx) && succession_was_primary(ctx) &&
	       !succession_was_replaced(ctx) && succession_peer_is_writable(ctx) &&
	       !dual_rejoin_may_resume(ctx);
}

int dual_rejoin_await_removal(struct context *ctx)
{
	int r = 0;

	while (!r && dual_rejoin_must_stay_down(ctx)) {
		context_pause(REMOVAL_POLL_INTERVAL_MS);
		r = context_read_repl_state(ctx);
		if (deadline_passed(&ctx->deadline))
			r = fault_set(
				ctx->fault, FAULT_TIMEOUT, -ETIMEDOUT,
				"cannot start: the other primary still replicates from this node; check that notify=true is set");
	}
	return r;
}

static bool is_returning(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && !context_is_in_sync_set(ctx);
}

bool dual_rejoin_relay_log_is_stale(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const bool replicates = status->applying || status->receiving ||
				status->receiver_connecting;
	/* A server starts without replication, and may not vote until the agent has verified it. */
	const bool has_restarted = !replicates && !status->may_vote;

	return is_returning(ctx) && ctx->datadir_state.server_state == STATE_PRIMARY &&
	       has_restarted;
}

int dual_rejoin_require_drained_primary(struct context *ctx, const struct server_status *primary)
{
	if (!context_is_dual_primary(ctx) || !primary->has_source)
		return 0;
	return context_fail(ctx, -EAGAIN,
			    "waiting for primary %s to apply the last transactions of this node",
			    ctx->repl.primary);
}

int dual_rejoin_require_finished_takeover(struct context *ctx, const struct server_status *primary)
{
	if (!context_is_in_sync_set(ctx) || ctx->datadir_state.server_state != STATE_PRIMARY ||
	    primary->receiving || primary->receiver_connecting)
		return 0;
	return dual_rejoin_require_drained_primary(ctx, primary);
}

/* A vote would hide that the relay log is stale, and the position would keep transactions that were cut off. */
bool dual_rejoin_withholds_vote(const struct context *ctx)
{
	return dual_rejoin_relay_log_is_stale(ctx) ||
	       (is_returning(ctx) && ctx->datadir_state.server_state == STATE_REPLICATING);
}
