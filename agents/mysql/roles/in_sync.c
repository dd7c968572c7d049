// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/in_sync.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/ledger/tools.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/semisync.h"
#include "mysql/roles/votes.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

#define IN_SYNC_POLL_MS 20

static bool in_sync_is_connected(const struct context *ctx, const struct view *theirs)
{
	return theirs->receiving && theirs->semi_replica &&
	       context_has_source(theirs, config_find_node(&ctx->nodes, ctx->self));
}

/*
 * Returns whether the replica is writable, filters or cannot replicate, or has errant transactions.
 * ctx->view must be newer than `theirs`, or replicated transactions would appear errant.
 */
static bool in_sync_is_unfit(const struct context *ctx, const char *node, const struct view *theirs)
{
	if (context_is_dual_primary(ctx) && !theirs->read_only)
		return !node_names_has(&ctx->ledger.sync, node);
	/* As a second primary, it would take acknowledgements from a client outside the cluster. */
	if (context_is_dual_primary(ctx) && theirs->semi_clients > ctx->view.has_source)
		return true;
	return !theirs->read_only || theirs->filtered || (theirs->sql_error && !theirs->applying) ||
	       theirs->io_error == VIEW_SOURCE_FATAL || view_has_errant(theirs, &ctx->view);
}

/*
 * Returns whether the replica holds `position`. Having it in the relay log is enough, except on a
 * second primary, which will accept writes as soon as it is in sync.
 */
static bool in_sync_has(const struct context *ctx, const struct view *theirs,
			const struct gtid_set *position)
{
	const bool joins_as_primary = context_is_dual_primary(ctx) && theirs->read_only;

	return gtid_covers(joins_as_primary ? &theirs->executed : &theirs->received, position);
}

/*
 * Polls a connected replica until it holds `position` or `patience_ms` have passed. Returns the
 * result of the first query.
 */
static int in_sync_query(struct context *ctx, const struct config_node *node,
			 const struct gtid_set *position, long long patience_ms,
			 struct view *theirs)
{
	const struct deadline patience = deadline_within(&ctx->deadline, patience_ms);
	const int r = context_view_peer(ctx, node, &patience, theirs);

	while (!r && (in_sync_is_connected(ctx, theirs) && !in_sync_has(ctx, theirs, position))) {
		struct view later;

		(void)poll(NULL, 0, IN_SYNC_POLL_MS);
		if (deadline_passed(&patience))
			break;
		if (context_view_peer(ctx, node, &patience, &later)) {
			view_release(&later);
			break;
		}
		view_release(theirs);
		*theirs = later;
	}
	*ctx->fault = FAULT_INIT;
	return r;
}

/* Returns whether the list of connected replicas has a row with that value. */
static bool in_sync_lists(const struct rows *replicas, const char *column, const char *value)
{
	for (size_t i = 0; i < rows_count(replicas); i++)
		if (rows_get(replicas, i, column) && !strcmp(rows_get(replicas, i, column), value))
			return true;
	return false;
}

/* One round of queries to the replicas. */
struct in_sync_survey {
	struct gtid_set position;  /* the primary's, taken first */
	struct rows replicas;	   /* the server's list of connected replicas */
	struct node_names clients; /* nodes that may be among its semi-synchronous clients */
};

static void in_sync_survey_release(struct in_sync_survey *survey)
{
	gtid_release(&survey->position);
	rows_release(&survey->replicas);
}

static int in_sync_observe_node(struct context *ctx, const struct config_node *node,
				struct in_sync_survey *survey, long long patience_ms,
				struct sync_facts *facts)
{
	const char *identity = ctx->dialect->gtid == GTID_MARIADB ? "Server_id" : "Replica_UUID";
	const struct gtid_set *position = &survey->position;
	const bool member = node_names_has(&ctx->members, node->name);
	AUTO_VIEW struct view theirs = {.lag = 0};
	int r = in_sync_query(ctx, node, position, patience_ms, &theirs);

	if (r == -EACCES)
		(void)node_names_add(&ctx->refused, node->name);
	if (!r || r == -EUSERS || r == -EACCES || (r == -ETIMEDOUT && member))
		(void)node_names_add(&facts->running, node->name);
	else if (!member && !node_names_has(&facts->unfenced, node->name))
		(void)node_names_add(&facts->stopped, node->name);
	if (r)
		return 0;
	r = context_observe(ctx);
	if (r)
		return r;
	if (theirs.receiving && !theirs.semi_replica)
		node_names_remove(&survey->clients, node->name);
	else if (in_sync_lists(&survey->replicas, identity, theirs.identity))
		(void)node_names_add(&survey->clients, node->name);
	if (in_sync_is_unfit(ctx, node->name, &theirs))
		(void)node_names_add(&facts->unfit, node->name);
	if (!in_sync_is_connected(ctx, &theirs))
		return 0;
	(void)node_names_add(&facts->connected, node->name);
	if (in_sync_has(ctx, &theirs, position))
		(void)node_names_add(&facts->caught_up, node->name);
	return 0;
}

/*
 * Fills in the facts about the replicas. The server counts its semi-synchronous clients but does not
 * name them, so those that no node accounts for are outside the cluster. A count that changes during
 * the survey may prove nothing.
 */
static int in_sync_observe(struct context *ctx, long long patience_ms, struct sync_facts *facts,
			   struct in_sync_survey *survey)
{
	int r = context_observe(ctx);
	const long long clients = ctx->view.semi_clients;

	facts->waits = ctx->view.semi_writer;
	if (!r && gtid_unite(&survey->position, &ctx->view.executed))
		r = fault_set(ctx->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	if (!r && clients)
		r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &survey->replicas, "%s",
			    ctx->dialect->replicas);
	for (size_t i = 0; !r && i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (!strcmp(node->name, ctx->self))
			continue;
		if (in_sync_lists(&survey->replicas, "Host", node->name))
			(void)node_names_add(&survey->clients, node->name);
		if (!node_names_has(&facts->stopped, node->name) &&
		    !node_names_has(&facts->starting, node->name) &&
		    (node_names_has(&ctx->members, node->name) ||
		     node_names_has(&ctx->ledger.acks, node->name)))
			r = in_sync_observe_node(ctx, node, survey, patience_ms, facts);
	}
	if (MAX(clients, ctx->view.semi_clients) <= (long long)survey->clients.count) {
		(void)node_names_add(&facts->stopped, LEDGER_OUTSIDE);
	} else if (MIN(clients, ctx->view.semi_clients) > (long long)survey->clients.count) {
		(void)node_names_add(&facts->running, LEDGER_OUTSIDE);
		if (context_is_dual_primary(ctx)) /* the other node could not take over safely */
			(void)node_names_add(&facts->unfit, dual_primary_other(ctx)->name);
	}
	return r;
}

static int in_sync_observe_cluster(struct context *ctx, struct sync_facts *facts)
{
	const int r = context_require_quorum(ctx);

	/* With two_node, both halves of a split cluster have quorum until one is fenced. */
	facts->majority = ctx->members.count > 1;
	facts->unfenced.count = 0;
	for (size_t i = 0; !r && i < ctx->ledger.acks.count; i++) {
		const char *node = ctx->ledger.acks.names[i];

		if (!node_names_has(&ctx->members, node) && strcmp(node, LEDGER_OUTSIDE) != 0 &&
		    !node_names_has(&facts->stopped, node) &&
		    !tools_node_is_down(node, &ctx->deadline))
			(void)node_names_add(&facts->unfenced, node);
	}
	return r;
}

/*
 * Treats a node as stopped if it waits for a full copy, or was removed from node_list and has no
 * watcher. Such a node cannot vote, and would block every election if it stayed in `acks`.
 */
static void in_sync_observe_watchers(struct context *ctx, struct sync_facts *facts)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	struct node_names unlisted = ctx->ledger.acks;

	node_names_remove(&unlisted, LEDGER_OUTSIDE);
	for (size_t i = 0; i < ctx->nodes.count; i++)
		node_names_remove(&unlisted, ctx->nodes.nodes[i].name);
	votes_ask_watchers(ctx, &votes);
	if (!votes.report_count)
		return; /* the local watcher did not answer, so nothing is known about the others */
	for (size_t i = 0; i < votes.report_count; i++) {
		node_names_remove(&unlisted, votes.reports[i].vote.node);
		if (votes.reports[i].copying)
			(void)node_names_add(&facts->stopped, votes.reports[i].vote.node);
	}
	for (size_t i = 0; i < unlisted.count; i++)
		(void)node_names_add(&facts->stopped, unlisted.names[i]);
}

static void in_sync_log(const struct context *ctx, const struct node_names *before)
{
	AUTO_BUF struct buf names = BUF_INIT;

	if (node_names_equal(before, &ctx->ledger.sync))
		return;
	node_names_print(&ctx->ledger.sync, &names);
	log_line(&ctx->call->log,
		 node_names_include(&ctx->ledger.sync, before) ? LOG_INFO : LOG_WARNING,
		 "the in-sync set is now %s", names.data);
}

/*
 * Lets commits proceed without acknowledgements. The cluster may have split while the state was
 * written, so membership is checked again.
 */
static int in_sync_release(struct context *ctx, struct sync_facts *facts)
{
	const int r = in_sync_observe_cluster(ctx, facts);

	if (r || !sync_plan_may_commit_alone(&ctx->ledger, facts))
		return r;
	if (facts->waits)
		log_line(&ctx->call->log, LOG_WARNING,
			 "no replica is in sync: commits no longer wait for an acknowledgement");
	if (ctx->sql && dual_primary_must_detach(ctx))
		return dual_primary_detach(ctx);
	return ctx->sql ? semisync_set_writer(ctx, false) :
			  watcher_client_release(ctx->call, &ctx->deadline);
}

/*
 * Plans and applies one update of the in-sync set. Returns 1 if commits have just started to wait
 * for acknowledgements, so that another pass can add replicas.
 */
static int in_sync_pass(struct context *ctx, struct sync_facts facts, long long patience_ms)
{
	CLEANUP(in_sync_survey_release)
	struct in_sync_survey survey = {.position.flavour = ctx->view.executed.flavour};
	const struct node_names before = ctx->ledger.sync;
	struct sync_plan plan;
	int r = 0;

	facts.waits = ctx->view.semi_writer;
	if (!facts.stalled)
		r = in_sync_observe(ctx, patience_ms, &facts, &survey);
	if (r)
		return r;
	plan = sync_plan_make(&ctx->ledger, &facts);
	if (!node_names_include(&before, &plan.ledger.sync))
		ledger_set_floor(&plan.ledger, &survey.position);
	r = context_write_ledger(ctx, &plan.ledger);
	in_sync_log(ctx, &before);
	if (!r && (dual_primary_must_detach(ctx) || (facts.waits && !plan.waits)))
		return in_sync_release(ctx, &facts);
	if (r || plan.waits == facts.waits)
		return r;
	r = semisync_set_writer(ctx, true);
	return r ? r : 1;
}

/*
 * Only the first of two primaries maintains the in-sync set. The second takes that over, in a new
 * epoch, if the first has stopped writing or acknowledging.
 */
static int in_sync_take_over(struct context *ctx, struct sync_facts *facts)
{
	const char *first = ctx->ledger.writer;
	struct ledger next;
	int r;

	if (!facts->stalled && !node_names_has(&facts->stopped, first) &&
	    !node_names_has(&facts->starting, first) && !node_names_has(&facts->unfit, first))
		return 0;
	r = in_sync_observe_cluster(ctx, facts);
	if (r || !sync_plan_may_commit_alone(&ctx->ledger, facts))
		return r;
	next = ledger_elect(&ctx->ledger, ctx->self, &ctx->ledger.acks);
	return context_write_ledger(ctx, &next);
}

int in_sync_reconcile(struct context *ctx, const struct sync_facts *known, long long patience_ms)
{
	struct sync_facts facts = *known;
	int r = context_read_ledger(ctx);

	if (!r && context_is_primary(ctx) && context_other_primary(ctx))
		r = in_sync_take_over(ctx, &facts);
	if (r || !context_is_primary(ctx) || strcmp(ctx->ledger.writer, ctx->self) != 0)
		return r;
	if (ctx->option_stale)
		log_line(
			&ctx->call->log, LOG_WARNING,
			"restoring the replication state in the CIB: its cluster option was rolled back, edited or deleted");
	if (!facts.stalled)
		in_sync_observe_watchers(ctx, &facts);
	r = in_sync_observe_cluster(ctx, &facts);
	if (!r)
		r = in_sync_pass(ctx, facts, patience_ms);
	if (r > 0)
		r = in_sync_pass(ctx, facts, patience_ms);
	return r < 0 ? r : 0;
}
