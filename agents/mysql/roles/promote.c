// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/promote.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "mysql/context.h"
#include "mysql/copy/staging.h"
#include "mysql/ledger/node_state.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/errant.h"
#include "mysql/roles/events.h"
#include "mysql/roles/origin.h"
#include "mysql/roles/primary.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/votes.h"
#include "mysql/server/dialect.h"
#include "ocf/call.h"

#define PROMOTION_TIMING_MS 1000000

/* In the order of enum promotion_phase. */
static const char *const promotion_phase_names[] = {"look",  "ledger", "freeze", "votes",
						    "drain", "epoch",  "open"};

void promotion_timing_begin(struct promotion_timing *timing, long long begun)
{
	*timing = (struct promotion_timing){.last = begun};
}

void promotion_timing_note(struct promotion_timing *timing, enum promotion_phase phase)
{
	const long long now = deadline_now();

	timing->milliseconds[phase] +=
		(now - timing->last + PROMOTION_TIMING_MS / 2) / PROMOTION_TIMING_MS;
	timing->last = now;
}

void promotion_timing_print(const struct promotion_timing *timing, long long epoch,
			    struct buf *text)
{
	buf_addf(text, "%lld@%lld:", epoch, (long long)time(NULL));
	for (int i = 0; i < PHASE_COUNT; i++)
		buf_addf(text, "%s%s=%lld", i ? "," : "", promotion_phase_names[i],
			 timing->milliseconds[i]);
}

#define PROMOTE_POLL_MS 20
#define PROMOTE_RECHECK_NS 1000000000LL /* after this long, the membership is read again */

/*
 * Each of two primaries may lack transactions of the other's domain. They are fetched before the
 * votes are compared. Those of a node that has left the in-sync set are errant.
 */
static int promote_fetch_other_domain(struct context *ctx, struct votes *votes)
{
	struct election_vote *own = &votes->list[0], *theirs = &votes->list[1];
	int r = replica_drain(ctx);

	if (r || votes->count < 2 || !theirs->frozen)
		return r;
	if (!node_names_has(&ctx->ledger.sync, theirs->node))
		gtid_release(&theirs->received);
	if (!gtid_covers(&ctx->view.executed, &theirs->received))
		r = replica_fetch(ctx, dual_primary_other(ctx), &theirs->received);
	if (!r)
		r = gtid_unite(&own->received, &ctx->view.executed);
	return r == -ESTALE ?
		       fault_set(ctx->fault, FAULT_GENERIC, r,
				 "the histories of this node and %s have diverged", theirs->node) :
		       r;
}

/*
 * Collects the votes and decides the election. Retries until the deadline if a node's watcher
 * responds but its server is slow to vote.
 */
static int promote_vote(struct context *ctx, struct votes *votes,
			enum election_outcome *ret_outcome, const struct election_vote **ret_best)
{
	for (;;) {
		int r = votes_collect(ctx, votes);

		if (!r && context_is_dual_primary(ctx))
			r = promote_fetch_other_domain(ctx, votes);
		if (r)
			return r;
		*ret_outcome = election_decide(&ctx->ledger, ctx->self, votes->list, votes->count,
					       ret_best, ctx->fault);
		if (*ret_outcome != ELECTION_INCOMPLETE || !votes->late ||
		    deadline_passed(&ctx->deadline))
			return 0;
		*ctx->fault = FAULT_INIT;
		(void)poll(NULL, 0, PROMOTE_POLL_MS);
		votes_ask_watchers(ctx, votes);
	}
}

/* Applies the relay logs and catches up with the most advanced voter. */
static int promote_catch_up(struct context *ctx, struct votes *votes, struct node_names *voters,
			    struct promotion_timing *timing)
{
	enum election_outcome outcome = ELECTION_INCOMPLETE;
	const struct election_vote *best = NULL;
	int r = promote_vote(ctx, votes, &outcome, &best);

	promotion_timing_note(timing, PHASE_VOTES);
	if (r)
		return r;
	if (outcome != ELECTION_WON && outcome != ELECTION_BEHIND)
		return outcome == ELECTION_INCOMPLETE ? -EAGAIN : -EPERM;
	for (size_t i = 0; i < votes->count; i++)
		(void)node_names_add(voters, votes->list[i].node);
	r = replica_drain(ctx);
	if (r || outcome == ELECTION_WON)
		return r;
	log_line(&ctx->call->log, LOG_INFO,
		 "fetching missing transactions from %s before promotion", best->node);
	return replica_fetch(ctx, config_find_node(&ctx->nodes, best->node), &best->received);
}

/*
 * Returns whether this node is the one of two primaries to be promoted first; the other joins it
 * later. Drops the other node's position from the votes, because the two may differ until then.
 */
static bool promote_is_first(struct context *ctx, struct votes *votes)
{
	if (votes->count < 2)
		return true;
	gtid_release(&votes->list[1].received);
	if (!dual_primary_is_second(ctx) || !node_names_has(&ctx->ledger.sync, votes->list[1].node))
		return true;
	(void)fault_set(ctx->fault, FAULT_GENERIC, -EAGAIN, "%s must be promoted first",
			votes->list[1].node);
	return false;
}

bool promote_is_possible(struct context *ctx)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	const struct election_vote *best = NULL;
	enum election_outcome outcome = ELECTION_INCOMPLETE;

	if (proof_require(ctx))
		return false;
	votes_ask_watchers(ctx, &votes);
	if (!votes_collect(ctx, &votes) &&
	    (!context_is_dual_primary(ctx) || promote_is_first(ctx, &votes)))
		outcome = election_decide(&ctx->ledger, ctx->self, votes.list, votes.count, &best,
					  ctx->fault);
	return outcome == ELECTION_WON || outcome == ELECTION_BEHIND;
}

static int promote_forget_source(struct context *ctx)
{
	int r = ctx->view.has_source ? context_execute(ctx, "%s", ctx->dialect->reset) : 0;

	return r ? r :
		   context_execute(ctx, "SET GLOBAL relay_log_purge=1, GLOBAL %s_enabled=0",
				   ctx->dialect->semi_slave);
}

/*
 * Starts a new epoch and makes the server writable. The server can no longer receive or apply
 * anything, so its position is final.
 */
static int promote_become_writer(struct context *ctx, const struct node_names *voters,
				 struct promotion_timing *timing)
{
	struct ledger next = ledger_elect(&ctx->ledger, ctx->self, voters);
	int r = errant_prepare(ctx);

	ledger_set_floor(&next, &ctx->view.executed);
	staging_forget(ctx->config);
	ctx->state.partial = false;
	if (!r)
		r = proof_reset(ctx, &ctx->view, &ctx->view);
	if (!r && ctx->tainted) /* after force-election, this node's data is authoritative */
		r = context_taint(ctx, false);
	if (!r)
		r = promote_forget_source(ctx);
	if (!r)
		r = context_write_ledger(ctx, &next);
	if (!r)
		r = primary_set_semisync(ctx, next.acks.count > 1);
	promotion_timing_note(timing, PHASE_EPOCH);
	if (!r && context_is_dual_primary(ctx))
		r = dual_primary_set_numbers(ctx);
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->allow);
	promotion_timing_note(timing, PHASE_OPEN);
	if (!r && events_enable(ctx))
		context_log_fault(ctx, LOG_ERR);
	return r;
}

/* Saves the duration of each promotion phase in the run record, for quorate-mysql status. */
static void promote_keep_timing(struct context *ctx, const struct promotion_timing *timing)
{
	AUTO_BUF struct buf text = BUF_INIT;

	promotion_timing_print(timing, ctx->ledger.epoch, &text);
	if (!buf_error(&text))
		call_keep(ctx->call, "office", text.data);
}

/*
 * Checks that the data is complete. If replication was stopped by hand or a replay is unfinished,
 * the missing transactions may be in the relay log, so that is applied first.
 */
static int promote_verify_data(struct context *ctx)
{
	const bool behind = proof_verdict(ctx) == DATA_BEHIND && !ctx->view.applying &&
			    node_names_has(&ctx->ledger.sync, ctx->self);
	const int r = behind || replica_is_replaying(ctx) ? replica_drain(ctx) : 0;

	return r ? r : proof_require(ctx);
}

static int promote_elect(struct context *ctx, struct promotion_timing *timing)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	struct node_names voters = {.count = 0};
	int r = replica_freeze(ctx);

	if (!r)
		r = promote_verify_data(ctx);
	promotion_timing_note(timing, PHASE_FREEZE);
	if (r)
		return r;
	votes_ask_watchers(ctx, &votes);
	r = promote_catch_up(ctx, &votes, &voters, timing);
	if (!r)
		r = context_observe(ctx);
	promotion_timing_note(timing, PHASE_DRAIN);
	if (!r && (ctx->view.errant || !gtid_covers(&ctx->view.executed, &ctx->view.received)))
		r = fault_set(
			ctx->fault, FAULT_GENERIC, -EAGAIN,
			"cannot promote %s: the server has not applied all transactions that it received",
			ctx->self);
	if (!r && deadline_now() - ctx->call->begun > PROMOTE_RECHECK_NS)
		r = context_require_quorum(ctx);
	if (!r)
		r = promote_become_writer(ctx, &voters, timing);
	if (!r)
		promote_keep_timing(ctx, timing);
	return r;
}

int promote_server(struct context *ctx)
{
	struct promotion_timing timing;
	int r;

	promotion_timing_begin(&timing, ctx->call->begun);
	promotion_timing_note(&timing, PHASE_OBSERVE);
	r = context_require_quorum(ctx);
	if (!r)
		r = context_read_ledger(ctx);
	if (!r && !ctx->ledger.epoch)
		r = origin_begin_log(ctx);
	promotion_timing_note(&timing, PHASE_LEDGER);
	if (r)
		return r;
	r = context_is_dual_primary(ctx) ? dual_primary_join(ctx) : -EAGAIN;
	if (r == -EAGAIN)
		r = promote_elect(ctx, &timing);
	if (r)
		return r;
	context_set_flag(ctx, RECORD_PROMOTING, false);
	context_set_flag(ctx, RECORD_FENCED, false);
	context_set_flag(ctx, RECORD_UNELECTABLE, false);
	context_set_flag(ctx, RECORD_PROBLEM, false);
	return 0;
}

int promote_begin(struct context *ctx)
{
	char epoch[24];
	int r = 0;

	ctx->promoting = true;
	/* A new election would stop the receiver in the middle of a transaction that it fetches. */
	if (promote_is_pending(ctx) && ctx->view.receiving && ctx->view.applying)
		r = replica_catch_up(ctx);
	if (!r)
		r = promote_server(ctx);
	if (r != -EINPROGRESS)
		return r;
	if (!promote_is_pending(ctx))
		log_line(&ctx->call->log, LOG_WARNING, "a monitor will complete the promotion: %s",
			 ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	call_keep(ctx->call, RECORD_PROMOTING, num_text((uint64_t)ctx->ledger.epoch, epoch));
	return 0;
}

bool promote_is_pending(const struct context *ctx)
{
	const char *text = record_get(&ctx->call->record, RECORD_PROMOTING);
	long long epoch;

	return text && context_has_role(ctx, "active") && ctx->view.read_only &&
	       !num_parse(text, 0, LLONG_MAX, &epoch) && epoch == ctx->ledger.epoch;
}
