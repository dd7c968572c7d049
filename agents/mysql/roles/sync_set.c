// SPDX-License-Identifier: BSD-3-Clause
/*
 * Stores a new in-sync set. While the set has another member, an acknowledged commit is on two nodes, and
 * may be in memory only on one of them. Once this node is the only member, the others discard whatever it
 * lacks. So everything that it has acknowledged must be on its disk first.
 */

#include "mysql/roles/dual.h"

#define ABSENT_NODE_REVISIONS_MAX 1000 /* far more than it can write without a majority */

static int stop_receiver_and_sync_relay_log(struct context *ctx)
{
	int r = replica_stop_receiver(ctx);

	if (!r)
		r = durability_sync_logs(ctx, LOGFILE_RELAY);
	return r ? r : durability_sync_info_files(ctx);
}

/* A server that is being promoted has applied its relay log, and receives nothing. */
static int sync_acknowledged_commits(struct context *ctx)
{
	const bool has_relay_log = ctx->status.has_source && !ctx->status.read_only;
	int r = 0;

	if (!has_relay_log && ctx->status.commits_are_durable)
		return 0;
	if (!ctx->sql) /* only the server knows where its logs are */
		return durability_sync_filesystem(ctx);
	if (has_relay_log)
		r = stop_receiver_and_sync_relay_log(ctx);
	if (r || ctx->status.commits_are_durable)
		return r;
	r = durability_sync_logs(ctx, LOGFILE_BINARY);
	return r ? r : durability_flush_redo_log(ctx);
}

/*
 * A node that has left may have stored an epoch of its own during the split, before it was fenced. It has
 * acknowledged nothing in it, so this node's state must be the later one when they meet again.
 * Returns whether `next` has a new epoch, whose revision must be raised for that.
 */
static bool outrank_absent_nodes(const struct context *ctx, struct repl_state *next)
{
	if (node_names_has_all(&ctx->partition_members, &ctx->repl.sync_set))
		return false;
	if (context_is_dual_primary(ctx))
		next->epoch = ctx->repl.epoch + 1;
	return next->epoch > ctx->repl.epoch;
}

/*
 * Of three nodes, one can outrank the second and be cut off from the third. Its high revision would also outrank
 * the next primary, so it gets that only if it still has quorum after it has announced the epoch.
 */
static int announce_high_revision(struct context *ctx)
{
	struct repl_state next = ctx->repl;
	const int r = context_require_quorum(ctx);

	next.revision += ABSENT_NODE_REVISIONS_MAX;
	return r ? r : context_write_repl_state(ctx, &next);
}

static int store_as_only_member(struct context *ctx, struct repl_state alone)
{
	bool outranks;
	int r = context_require_latest_repl_state(ctx);

	if (!r)
		r = dual_primary_prepare_takeover(ctx);
	if (!alone.conflict &&
	    (dual_primary_facts(ctx).has_data_error || dual_conflict_backlog_is_set_aside(ctx)))
		alone.conflict = CONFLICT_HELD;
	if (!r)
		r = sync_acknowledged_commits(ctx);
	if (!r)
		r = dual_authority_confirm_takeover(ctx);
	outranks = outrank_absent_nodes(ctx, &alone);
	if (outranks && ctx->nodes.count <= 2)
		alone.revision += ABSENT_NODE_REVISIONS_MAX;
	if (!r)
		r = context_write_repl_state(ctx, &alone);
	if (!r && outranks && ctx->nodes.count > 2)
		r = announce_high_revision(ctx);
	if (!r)
		dual_authority_pass(ctx, AUTHORITY_LOCAL);
	return r;
}

/*
 * If the cluster splits during the announcement, only this node's disk gets the new state. The other side may fence
 * this node and continue, so the disk must not let it start alone. A node that is alone already has survived a split.
 */
static void mark_leaving_nodes(const struct context *ctx, struct repl_state *next)
{
	const struct node_names *before = &ctx->repl.sync_set;

	next->leaving_nodes = ctx->repl.leaving_nodes;
	for (size_t i = 0; ctx->partition_members.count > 1 && i < before->count; i++)
		if (!node_names_has(&next->sync_set, before->names[i]))
			(void)node_names_add(&next->leaving_nodes, before->names[i]);
}

int sync_set_store(struct context *ctx, const struct repl_state *next)
{
	struct repl_state marked = *next;

	mark_leaving_nodes(ctx, &marked);
	if (next->sync_set.count > 1 || (node_names_equal(&next->sync_set, &ctx->repl.sync_set) &&
					 !dual_conflict_backlog_is_set_aside(ctx)))
		return context_write_repl_state(ctx, &marked);
	return store_as_only_member(ctx, marked);
}

int sync_set_confirm_removals(struct context *ctx)
{
	const struct node_names *leaving = &ctx->repl.leaving_nodes;
	struct repl_state next = ctx->repl;

	if (!leaving->count)
		return 0;
	/* With two_node, both halves of a split cluster have quorum until one is fenced. */
	for (size_t i = 0; ctx->partition_members.count == 1 && i < leaving->count; i++)
		if (context_node_is_unclean(ctx, leaving->names[i]))
			return 0;
	next.leaving_nodes.count = 0;
	return context_write_repl_state(ctx, &next);
}
