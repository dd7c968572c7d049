// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: what promote.c and bootstrap.c add to the election of the first primary. The
 * second needs no election; it joins (dual_primary.c).
 *
 * Each node may be ahead in its own GTID domain, so positions do not select the winner. The order of
 * node_list does, and the winner fetches the transactions that it lacks. After a crash of both nodes,
 * either may hold the only copy of acknowledged commits, so each needs the other's vote.
 */

#include "mysql/roles/dual.h"

#include <errno.h>

/* promoted-max may have been lowered, but only this mode can recover the logs of one of two primaries. */
static void keep_mode_after_crash(struct context *ctx, bool crashed)
{
	struct dual_record record;

	dual_record_load(ctx->call->instance, &record);
	if (!record.was_promoted)
		return;
	if (crashed && ctx->datadir_state.server_state == STATE_PRIMARY) {
		run_record_update(ctx->call, promoted_as_dual_primary, true);
		ctx->dual = record;
	} else if (dual_record_update(ctx, DUAL_KEY_PROMOTED, NULL)) {
		context_log_and_clear_fault(ctx, LOG_ERR);
	}
}

void dual_election_record_crash(struct context *ctx)
{
	const struct gtid_watermark *mark = &ctx->datadir_required_gtids;
	/* A clean stop saves an exact watermark, which names no data directory. */
	const bool crashed = mark->position && *mark->datadir_id;

	keep_mode_after_crash(ctx, crashed);
	if (context_is_dual_primary(ctx))
		run_record_update(ctx->call, primary_crashed, crashed);
}

/*
 * Returns -EAGAIN, with the fault set, if the other node may hold the only copy of commits that this
 * election cannot fetch. `theirs` is NULL if it has not answered.
 */
static int require_peer_vote(struct context *ctx, const struct election_vote *theirs)
{
	const bool has_voted = theirs && theirs->position_final;
	const bool has_nothing_new =
		theirs && gtid_contains(&ctx->status.received_gtids, &theirs->received_gtids);

	if (!dual_primary_needs_peer_vote(ctx) || has_voted || has_nothing_new)
		return 0;
	return context_fail(ctx, -EAGAIN, ELECTION_NOT_VOTED_MESSAGE, dual_primary_peer(ctx)->name);
}

/* Returns whether the other node is listed first, and can be elected instead. */
static bool peer_takes_precedence(struct context *ctx, const struct election_vote *theirs)
{
	const bool is_candidate = theirs->position_final &&
				  node_names_has(&ctx->repl.sync_set, theirs->node);
	struct impaired_nodes impaired;

	if (!dual_primary_is_listed_second(ctx) || !is_candidate)
		return false;
	if (repl_store_read_impaired(MAKE_REPL_STORE(ctx), &ctx->repl, &impaired))
		return true;
	if (node_names_has(&impaired.unproven, theirs->node))
		return eligibility_data_consistency(ctx) == DATA_UNPROVEN;
	return !node_names_has(&impaired.unfit, theirs->node);
}

static bool may_fetch_from_peer(const struct context *ctx, const struct election_vote *theirs)
{
	return theirs->position_final && node_names_has(&ctx->repl.sync_set, theirs->node) &&
	       !dual_conflict_backlog_is_set_aside(ctx);
}

int dual_election_check_candidacy(struct context *ctx, struct election_vote *votes, size_t count)
{
	struct election_vote *theirs = count > 1 ? &votes[1] : NULL;
	AUTO_STATUS struct server_status status = {.lag_s = 0};
	bool answered, has_backlog;
	int r;

	if (!context_is_dual_primary(ctx))
		return 0;
	r = require_peer_vote(ctx, theirs);
	if (r || !theirs)
		return r;
	/* A promotion fetches those transactions, so they count toward the last known position. */
	if (may_fetch_from_peer(ctx, theirs))
		(void)gtid_merge(&votes[0].received_gtids, &theirs->received_gtids);
	gtid_release(&theirs->received_gtids);
	answered = context_try_query_peer_status(ctx, dual_primary_peer(ctx), &status);
	if (answered && !status.read_only)
		return context_fail(ctx, -EAGAIN,
				    "waiting for primary %s to take over or step down",
				    theirs->node);
	/* It has stepped down because of that backlog, and is no candidate until it has applied it. */
	has_backlog = answered && ctx->dual.authority == AUTHORITY_LOCAL &&
		      !gtid_contains(&status.executed_gtids, &status.received_gtids);
	if (!has_backlog && peer_takes_precedence(ctx, theirs))
		return context_fail(ctx, -EAGAIN, "%s must be promoted first", theirs->node);
	return 0;
}

/* A conflict does not keep the authority from its promotion; the other node keeps those transactions. */
static int tolerate_conflict(struct context *ctx, int result)
{
	if (result != -EIO || !dual_conflict_may_be_elected(ctx))
		return result;
	*ctx->fault = FAULT_INIT;
	return dual_conflict_set_backlog_aside(ctx);
}

int dual_election_fetch_from_peer(struct context *ctx, struct election_vote *votes, size_t count)
{
	struct election_vote *own = &votes[0], *theirs = count > 1 ? &votes[1] : NULL;
	int r;

	if (!context_is_dual_primary(ctx))
		return 0;
	r = tolerate_conflict(ctx, replica_apply_relay_log(ctx));
	if (!r)
		r = require_peer_vote(ctx, theirs);
	/* Transactions that exist only on a node outside the in-sync set are errant. */
	if (theirs && !node_names_has(&ctx->repl.sync_set, theirs->node))
		gtid_release(&theirs->received_gtids);
	if (!r && theirs && may_fetch_from_peer(ctx, theirs) &&
	    !gtid_contains(&ctx->status.executed_gtids, &theirs->received_gtids))
		r = tolerate_conflict(ctx, replica_fetch_from_voter(ctx, dual_primary_peer(ctx),
								    &theirs->received_gtids));
	if (dual_conflict_backlog_is_set_aside(ctx)) {
		gtid_release(&own->received_gtids);
		if (theirs)
			gtid_release(&theirs->received_gtids);
	}
	if (!r)
		r = gtid_merge(&own->received_gtids, &ctx->status.executed_gtids);
	if (r != -ESTALE)
		return r;
	return context_fail(ctx, r, "the histories of this node and %s have diverged",
			    dual_primary_peer(ctx)->name);
}

enum bootstrap_comparison dual_election_compare_initial_data(struct context *ctx,
							     const struct config_node *peer,
							     const struct server_status *theirs)
{
	const bool only_peer_has_data = !ctx->status.executed_gtids.range_count &&
					theirs->executed_gtids.range_count;

	if (dual_primary_is_listed_second(ctx) || !only_peer_has_data)
		return BOOTSTRAP_MOST_ADVANCED;
	return fault_set(
		ctx->fault, FAULT_ARGS, BOOTSTRAP_DIVERGED,
		"%s has data and this server is empty; with two primaries, list %s first in node_list",
		peer->name, peer->name);
}
