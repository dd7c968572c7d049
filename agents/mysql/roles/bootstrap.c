// SPDX-License-Identifier: BSD-3-Clause
/* Compares histories that predate the cluster's first primary, and may be unrelated. */

#include "mysql/roles/dual.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "mysql/operations/fingerprint.h"

static bool bootstrap_history_contains(const struct binlog_state *state,
				       const struct gtid_set *position)
{
	for (size_t i = 0; i < position->range_count; i++) {
		const struct gtid_range *range = &position->ranges[i];

		if (binlog_state_last_sequence(state, range->domain, range->server_id) < range->to)
			return false;
	}
	return true;
}

/*
 * MariaDB: returns whether the server has transactions that the other lacks. Its position names only the
 * last one, and a master may have replicated that after commits of its own.
 */
static bool bootstrap_holds_more(const struct server_status *server,
				 const struct server_status *other)
{
	return !bootstrap_history_contains(&other->binlog_state, &server->executed_gtids) ||
	       binlog_state_has_errant(&server->binlog_state, &other->binlog_state);
}

/*
 * MariaDB: returns whether the other server is further in this one's own transactions. Its binary log was
 * then reset or renamed, and it may have reused their numbers for newer ones.
 */
static bool bootstrap_has_restarted_history(const struct server_status *server,
					    const struct server_status *other)
{
	for (size_t i = 0; i < other->executed_gtids.range_count; i++) {
		const struct gtid_range *range = &other->executed_gtids.ranges[i];
		const uint64_t own = binlog_state_last_sequence(&server->binlog_state,
								range->domain, range->server_id);

		if (range->server_id == strtoul(server->server_id_or_uuid, NULL, 10) && own &&
		    own < range->to)
			return true;
	}
	return false;
}

static bool bootstrap_has_diverged(const struct context *ctx, const struct server_status *theirs)
{
	const struct gtid_set *own = &ctx->status.executed_gtids;

	if (!own->range_count || !theirs->executed_gtids.range_count)
		return false;
	/* Each of two primaries may be ahead in a domain of its own; the election merges those. */
	if (context_is_dual_primary(ctx) &&
	    gtid_compare(own, &theirs->executed_gtids) == GTID_DIVERGED)
		return false;
	if (ctx->dialect->flavour != GTID_MARIADB)
		return gtid_compare(own, &theirs->executed_gtids) == GTID_DIVERGED;
	if (!ctx->repl.epoch && (bootstrap_has_restarted_history(&ctx->status, theirs) ||
				 bootstrap_has_restarted_history(theirs, &ctx->status)))
		return true;
	return bootstrap_holds_more(&ctx->status, theirs) &&
	       bootstrap_holds_more(theirs, &ctx->status);
}

/* GTIDs do not show which of two unrelated histories holds more, so no message advises discarding data. */
static int bootstrap_report_divergence(struct context *ctx, const char *other)
{
	const int r = fingerprint_databases(ctx, NULL);

	if (r < 0)
		return r;
	if (!r)
		return fault_set(
			ctx->fault, FAULT_ARGS, DIVERGED_ERRANT,
			"this server has no databases but has transactions that %s lacks; run RESET MASTER on this server",
			other);
	if (ctx->repl.epoch)
		return fault_set(
			ctx->fault, FAULT_ARGS, -EEXIST,
			"this server has pre-existing databases that %s lacks, and may hold more than that primary; compare their data",
			other);
	return fault_set(
		ctx->fault, FAULT_ARGS, -EEXIST,
		"this server has pre-existing databases that %s lacks; compare their data, and name the node that holds more: quorate-mysql force-election %.*s NODE",
		other, resource_name_length(ctx->call->instance), ctx->call->instance);
}

int bootstrap_prepare_replica(struct context *ctx, const struct server_status *primary)
{
	int r;

	if (ctx->dialect->flavour == GTID_MARIADB ?
		    !bootstrap_history_contains(&primary->binlog_state,
						&ctx->status.executed_gtids) :
		    status_has_errant(&ctx->status, primary))
		return bootstrap_report_divergence(ctx, ctx->repl.primary);
	r = bootstrap_copy_gtid_history(ctx, &primary->binlog_state);
	return r ? r : bootstrap_archive_binlogs(ctx);
}

static void bootstrap_report_silent_peer(struct context *ctx, const char *peer, int error)
{
	const struct fault cause = *ctx->fault;
	const char *resource = ctx->call->instance;
	const char *remedy = error == -EACCES ? "create the replication_user account there" :
						"start it, remove it from node_list";

	if (node_names_has(&ctx->silent_nodes, peer))
		context_explain_silent_node(ctx);
	else if (ctx->status.executed_gtids.range_count)
		(void)context_fail(
			ctx, error,
			"%s has not answered and may have newer data: %s, or run quorate-mysql force-election %.*s %s (%s)",
			peer, remedy, resource_name_length(resource), resource, ctx->local_node,
			cause.reason);
	else
		(void)context_fail(
			ctx, error,
			"this server is empty and %s may have data: %s, or run quorate-mysql force-election %.*s %s (%s)",
			peer, remedy, resource_name_length(resource), resource, ctx->local_node,
			cause.reason);
}

static enum bootstrap_comparison bootstrap_compare_with_peer(struct context *ctx,
							     const struct config_node *node)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const int r = context_query_peer_status(ctx, node, PEER_QUERY_TIMEOUT_MS, &theirs);

	if (r) {
		bootstrap_report_silent_peer(ctx, node->name, r);
		return BOOTSTRAP_BEHIND;
	}
	if (bootstrap_has_diverged(ctx, &theirs)) {
		(void)bootstrap_report_divergence(ctx, node->name);
		return BOOTSTRAP_DIVERGED;
	}
	if (context_is_dual_primary(ctx))
		return dual_election_compare_initial_data(ctx, node, &theirs);
	if (gtid_contains(&ctx->status.executed_gtids, &theirs.executed_gtids) &&
	    !binlog_state_has_errant(&theirs.binlog_state, &ctx->status.binlog_state))
		return BOOTSTRAP_MOST_ADVANCED;
	context_log(ctx, LOG_INFO,
		    "%s is ahead of this server and takes precedence as the first primary",
		    node->name);
	return BOOTSTRAP_BEHIND;
}

enum bootstrap_comparison bootstrap_compare_with_peers(struct context *ctx)
{
	enum bootstrap_comparison worst = BOOTSTRAP_MOST_ADVANCED;
	struct fault reason = FAULT_INIT;

	for (size_t i = 0; i < ctx->nodes.count && worst != BOOTSTRAP_DIVERGED; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		enum bootstrap_comparison result = BOOTSTRAP_MOST_ADVANCED;

		if (strcmp(node->name, ctx->local_node) != 0)
			result = bootstrap_compare_with_peer(ctx, node);
		if (result > worst) {
			worst = result;
			reason = *ctx->fault;
		}
		*ctx->fault = FAULT_INIT;
	}
	*ctx->fault = reason;
	return worst;
}
