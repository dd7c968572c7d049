// SPDX-License-Identifier: BSD-3-Clause
/* Replaces the evidence about a node's tables: what a crash leaves in doubt, and the comparison with the primary. */

#include <errno.h>

#include "mysql/crash_check.h"
#include "mysql/operations/operations.h"
#include "world.h"

#define COMPARISON_MAX_MS 5000
#define REPLICATION_TIMEOUT_MS 30000

int crash_check_before_start(struct context *ctx)
{
	if (!this_node()->datadir.has_crashed || !world.pace.crashes_leave_doubt ||
	    random_percent(40))
		return 0;
	return doubt_raise(
		ctx, random_percent(50) ? CAUSE_UNCLEAN_STOP : CAUSE_NONTRANSACTIONAL_WRITE, NULL);
}

int crash_check_running_server(struct context *ctx)
{
	doubt_load_kind(ctx, DOUBT_UNPROVEN);
	return 0;
}

void crash_check_after_stop(const char *datadir, pid_t server)
{
}

/* The rows are compared at the primary's position. */
static int replicate_until(struct context *ctx, const struct server_status *primary)
{
	int r = replica_set_semisync(ctx, binlog_state_lacks_server_gtids(
						  &ctx->status.binlog_state, &primary->binlog_state,
						  server_id_of(this_node())));

	if (!r)
		r = replica_start_threads(ctx, REPLICA_BOTH_THREADS);
	if (!r)
		r = context_await_position(ctx, NULL, &primary->executed_gtids,
					   REPLICATION_TIMEOUT_MS);
	return replica_stop_replication(ctx) ?: r;
}

int verification_run(struct context *ctx, const struct server_status *primary)
{
	int r;

	(void)sim_call(COMPARISON_MAX_MS);
	if (!context_remote_primary_writable(ctx) || replicate_until(ctx, primary))
		return context_fail(ctx, -EAGAIN, "the primary is not available");
	if (random_percent(20))
		return context_fail(ctx, DIVERGED_TABLES, "the tables differ");
	r = doubt_settle(ctx, DOUBT_TAINTED);
	return r ? r : doubt_settle(ctx, DOUBT_UNPROVEN);
}
