// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/promote.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "mysql/context.h"
#include "mysql/copy/staging.h"
#include "mysql/ledger/node_state.h"
#include "mysql/roles/bootstrap.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/errant.h"
#include "mysql/roles/events.h"
#include "mysql/roles/primary.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/replica.h"
#include "mysql/server/dialect.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

#define PROMOTION_TIMING_MS 1000000

/* Votes ---------------------------------------------------------------------------------------- */

/*
 * Returns whether Pacemaker's notification variables list the node as available, so that a node
 * that was just fenced is not waited for. In the watcher, these variables are from an earlier
 * action and are ignored.
 */
static bool votes_is_node_up(const struct context *ctx, const char *node)
{
	const char *up = getenv("OCF_RESKEY_CRM_meta_notify_available_uname");

	return !up || !*up || !strcmp(ctx->call->action, "daemon") || config_names(up, node);
}

void votes_release(struct votes *votes)
{
	while (votes->report_count)
		peer_report_release(&votes->reports[--votes->report_count]);
	while (votes->count)
		gtid_release(&votes->list[--votes->count].received);
}

static void votes_add_quiet(struct votes *votes, const struct config_node *node)
{
	if (votes->quiet_count < ARRAY_SIZE(votes->quiet))
		votes->quiet[votes->quiet_count++] = node;
}

static struct election_vote *votes_find(struct votes *votes, const char *node)
{
	for (size_t i = 0; i < votes->count; i++)
		if (!strcmp(votes->list[i].node, node))
			return &votes->list[i];
	return NULL;
}

/* Takes view->received as the node's vote, replacing any earlier vote. */
static struct election_vote *votes_add(struct votes *votes, const char *node, long long epoch,
				       bool frozen, struct view *view)
{
	struct election_vote *vote = votes_find(votes, node);

	if (vote)
		gtid_release(&vote->received);
	else
		vote = &votes->list[votes->count++];
	*vote = (struct election_vote){.epoch = epoch, .frozen = frozen};
	(void)snprintf(vote->node, sizeof(vote->node), "%s", node);
	vote->received = view->received;
	view->received = GTID_SET_INIT(vote->received.flavour);
	return vote;
}

static const struct peer_report *votes_report(const struct votes *votes, const char *node)
{
	for (size_t i = 0; i < votes->report_count; i++)
		if (!strcmp(votes->reports[i].vote.node, node))
			return &votes->reports[i];
	return NULL;
}

/*
 * Returns whether the server is "quiet": read-only, with no commit that could wait for a replica. A
 * replica that is still connected to it can receive no further commit to acknowledge.
 */
static bool votes_is_quiet(const struct view *view)
{
	return view->read_only && !view->semi_writer;
}

/*
 * Returns whether the receiver can get no further acknowledged commits: it is stopped,
 * disconnected, or connected to a read-only server without waiting commits.
 */
static bool votes_is_frozen(const struct votes *votes, const struct view *view)
{
	if (!view->read_only || !view->settled || view->conflict)
		return false;
	for (size_t i = 0; view->receiving && i < votes->quiet_count; i++)
		if (context_has_source(view, votes->quiet[i]))
			return true;
	return !view->receiving;
}

/*
 * On MySQL, a voter's own transactions are errant unless it wrote them as an earlier primary. Those
 * are recognized because the replication state's minimum position (`floor`) and this in-sync
 * candidate both contain all transactions of earlier epochs.
 */
int votes_view_voter(struct context *ctx, const struct config_node *node,
		     const struct deadline *deadline, struct view *ret_view)
{
	AUTO_GTID struct gtid_set known = GTID_SET_INIT(GTID_MYSQL);
	const int r = context_view_peer(ctx, node, deadline, ret_view);

	if (r || ctx->dialect->gtid != GTID_MYSQL || !ctx->ledger.revision ||
	    context_is_dual_primary(ctx) || !strcmp(node->name, ctx->ledger.writer))
		return r;
	(void)gtid_parse(&known, ctx->ledger.floor);
	if ((ctx->view.received.count && gtid_unite(&known, &ctx->view.received)) ||
	    view_separate_unknown(ret_view, &known))
		return fault_set(ctx->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	return 0;
}

/*
 * Queries the server's current position. The vote counts if the server can receive no further
 * acknowledged commits and its position includes all that it has acknowledged (`settled` in
 * server/view.h).
 */
static void votes_ask_server(struct context *ctx, const struct config_node *node,
			     struct votes *votes)
{
	const struct deadline visit = deadline_within(&ctx->deadline, CONTEXT_PEER_MS);
	CLEANUP(view_release) struct view view = {.lag = 0};
	const struct peer_report *report = votes_report(votes, node->name);
	int r = votes_view_voter(ctx, node, &visit, &view);
	bool frozen;

	if (r) {
		votes->late |= r == -ETIMEDOUT && report;
		log_line(&ctx->call->log, LOG_INFO,
			 "cannot get the position of a node for the election: %s",
			 ctx->fault->reason);
		*ctx->fault = FAULT_INIT;
		return;
	}
	if (view.errant)
		(void)node_names_add(&votes->errant, node->name);
	if (votes_is_quiet(&view))
		votes_add_quiet(votes, node);
	/*
	 * The watcher's report is newer than relay_log_purge, which shows the agent's last check of
	 * the data, so a negative report takes precedence.
	 */
	if (report && report->state != STATE_DOWN && view.settled && !report->settled) {
		view.settled = false;
		votes->late = true;
	}
	frozen = votes_is_frozen(votes, &view);
	if (!frozen)
		log_line(&ctx->call->log, LOG_INFO,
			 "the vote of %s does not count in the election%s%s%s%s%s", node->name,
			 view.read_only ? "" : "; its server is not read-only",
			 view.settled ? "" : "; its data is not verified yet",
			 view.conflict ? "; its GTID positions contradict each other" : "",
			 view.receiving ? "; it still replicates from " : "",
			 view.receiving ? view.source_host : "");
	(void)votes_add(votes, node->name, ctx->ledger.epoch, frozen, &view);
}

/*
 * Takes the node's vote from its watcher daemon's report, if the reported position is frozen and there
 * are no errant transactions. Otherwise the caller queries the node's server.
 */
static void votes_take_report(struct context *ctx, const struct config_node *node,
			      struct votes *votes)
{
	for (size_t i = 0; i < votes->report_count; i++) {
		const struct election_vote *vote = &votes->reports[i].vote;
		CLEANUP(view_release)
		struct view view = {.received = GTID_SET_INIT(ctx->dialect->gtid)};

		if (strcmp(vote->node, node->name) || !vote->frozen || votes->reports[i].errant ||
		    gtid_unite(&view.received, &vote->received))
			continue;
		votes_add(votes, node->name, ctx->ledger.epoch, true, &view)->partial =
			vote->partial && vote->epoch >= ctx->ledger.epoch;
		if (votes->reports[i].semi != SEMISYNC_WRITER)
			votes_add_quiet(votes, node);
		return;
	}
}

static bool votes_are_complete(const struct context *ctx, const struct votes *votes)
{
	const struct election_vote *best = NULL;
	struct fault fault = FAULT_INIT;
	const enum election_outcome outcome =
		election_decide(&ctx->ledger, ctx->self, votes->list, votes->count, &best, &fault);

	return outcome == ELECTION_WON || outcome == ELECTION_BEHIND;
}

/*
 * Returns whether to query the node's server. All live nodes are queried, because voters may
 * acknowledge commits later. A node without a watcher may be down, and is queried only while votes
 * are missing.
 */
static bool votes_needs(const struct context *ctx, const struct config_node *node,
			struct votes *votes)
{
	const struct election_vote *vote = votes_find(votes, node->name);

	return strcmp(node->name, ctx->self) && votes_is_node_up(ctx, node->name) &&
	       (!vote || !vote->frozen) &&
	       (!votes->report_count || votes_report(votes, node->name) ||
		!votes_are_complete(ctx, votes));
}

/*
 * A replica's vote is final only if it is taken after the replica's source has stopped committing.
 * The last primary is therefore queried first, and a node that was queried before its source is
 * queried again. After a missed notification, that source can be a former primary.
 */
static void votes_ask_servers(struct context *ctx, struct votes *votes)
{
	const struct config_node *last = config_find_node(&ctx->nodes, ctx->ledger.writer);
	const struct config_node *self = config_find_node(&ctx->nodes, ctx->self);

	if (self && votes_is_quiet(&ctx->view))
		votes_add_quiet(votes, self);
	if (last && votes_needs(ctx, last, votes))
		votes_ask_server(ctx, last, votes);
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (node != last && votes_needs(ctx, node, votes))
			votes_ask_server(ctx, node, votes);
	}
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (votes_find(votes, node->name) && votes_needs(ctx, node, votes))
			votes_ask_server(ctx, node, votes);
	}
}

void votes_ask_watchers(struct context *ctx, struct votes *votes)
{
	while (votes->report_count)
		peer_report_release(&votes->reports[--votes->report_count]);
	votes->report_count =
		watcher_client_votes(ctx->call, &ctx->deadline, ctx->dialect->gtid, votes->reports);
}

/* Takes the votes of all watchers, then queries the servers whose votes are missing. */
static void votes_ask_others(struct context *ctx, struct votes *votes)
{
	votes->late = false;
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (strcmp(ctx->nodes.nodes[i].name, ctx->self) != 0)
			votes_take_report(ctx, &ctx->nodes.nodes[i], votes);
	votes_ask_servers(ctx, votes);
}

int votes_collect(struct context *ctx, struct votes *votes)
{
	AUTO_GTID struct gtid_set own = GTID_SET_INIT(ctx->dialect->gtid);
	struct election_vote *vote;
	int r = gtid_unite(&own, &ctx->view.received);

	if (r)
		return fault_set(ctx->fault, FAULT_GENERIC, r, "%s", strerror(-r));
	vote = votes_add(votes, ctx->self, ctx->ledger.epoch, !ctx->view.conflict,
			 &(struct view){.received = own});
	vote->partial = ctx->state.partial && ctx->state.ledger.epoch >= ctx->ledger.epoch;
	own = GTID_SET_INIT(ctx->dialect->gtid);
	votes_ask_others(ctx, votes);
	return 0;
}

bool votes_elect_another(struct context *ctx)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	const struct election_vote *best = NULL;
	bool elected = false;

	votes_ask_others(ctx, &votes); /* query the servers directly: this may run in the watcher */
	for (size_t i = 0; !elected && i < ctx->ledger.sync.count; i++) {
		const char *node = ctx->ledger.sync.names[i];
		const enum election_outcome outcome = election_decide(
			&ctx->ledger, node, votes.list, votes.count, &best, ctx->fault);

		elected = strcmp(node, ctx->self) != 0 && !node_names_has(&votes.errant, node) &&
			  (outcome == ELECTION_WON || outcome == ELECTION_BEHIND);
	}
	*ctx->fault = FAULT_INIT;
	return elected;
}

/* The promotion -------------------------------------------------------------------------------- */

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
		r = bootstrap_archive_logs(ctx);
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
