// SPDX-License-Identifier: BSD-3-Clause
/* What the run record says about an applier that works across actions. */

#include "mysql/operations/operations.h"

void replica_record_target_position(struct context *ctx, const struct gtid_set *position)
{
	AUTO_FREE char *text = gtid_text(position);

	if (text)
		run_record_store(ctx->call, catch_up_position, text);
}

bool replica_replay_pending(const struct context *ctx)
{
	return run_record_get(ctx->call, saved_applier_threads) >= 0;
}

bool replica_catch_up_pending(const struct context *ctx)
{
	return replica_replay_pending(ctx) || run_record_get(ctx->call, catch_up_position);
}

const char *replica_reachable_target(const struct context *ctx)
{
	if (!replica_replay_pending(ctx) && !ctx->status.receiving)
		return NULL;
	return run_record_get(ctx->call, catch_up_position);
}

long long replica_unapplied_count(const struct context *ctx)
{
	const char *target = replica_reachable_target(ctx);
	const struct server_status *status = &ctx->status;
	AUTO_GTID struct gtid_set rest = GTID_SET_INIT(status->executed_gtids.flavour);

	if ((target && gtid_parse(&rest, target)) || gtid_merge(&rest, &status->received_gtids) ||
	    gtid_subtract(&rest, &status->executed_gtids, &rest))
		return 1;
	return (long long)(gtid_count_transactions(&rest) & GTID_NUMBER_MAX);
}
