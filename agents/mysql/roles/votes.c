// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/votes.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/server/dialect.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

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
