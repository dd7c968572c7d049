// SPDX-License-Identifier: BSD-3-Clause
/*
 * Stores a new in-sync set. While the set has another member, an acknowledged commit is on two nodes, and
 * may be in memory only on one of them. Once this node is the only member, the others discard whatever it
 * lacks. So everything that it has acknowledged must be on its disk first.
 */

#include "mysql/roles/dual.h"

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

int sync_set_store(struct context *ctx, const struct repl_state *next)
{
	struct repl_state alone = *next;
	int r;

	if (next->sync_set.count > 1 || (node_names_equal(&next->sync_set, &ctx->repl.sync_set) &&
					 !dual_conflict_backlog_is_set_aside(ctx)))
		return context_write_repl_state(ctx, next);
	r = context_require_latest_repl_state(ctx);
	if (!r)
		r = dual_primary_prepare_takeover(ctx);
	if (!alone.conflict &&
	    (dual_primary_facts(ctx).has_data_error || dual_conflict_backlog_is_set_aside(ctx)))
		alone.conflict = CONFLICT_HELD;
	if (!r)
		r = sync_acknowledged_commits(ctx);
	if (!r)
		r = context_write_repl_state(ctx, &alone);
	if (!r)
		dual_authority_pass(ctx, AUTHORITY_LOCAL);
	return r;
}
