// SPDX-License-Identifier: BSD-3-Clause
/*
 * Remembers what was tried against a data error of the applier, so that decide.c escalates: first another
 * attempt, then a full copy, and a report if copies do not help.
 *
 * A data error shows that two servers differ, but not which one is wrong. So a copy needs the evidence of another
 * replica if the cluster has one, and its previous data is kept, with an alert (copy/staging.h).
 */

#include "mysql/roles/roles.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "mysql/copy/staging.h"

/* One recurrence can be chance. Each further copy would load the donor, and keep another data directory. */
#define REBUILDS_MAX 2
#define REBUILD_MEMORY_S 86400

static long long applied_count(const struct context *ctx)
{
	return (long long)gtid_count_transactions(&ctx->status.executed_gtids);
}

enum applier_remedy applier_fault_next_remedy(const struct context *ctx)
{
	if (!status_has_data_error(&ctx->status))
		return APPLIER_RETRY;
	if (staging_count_kept_data(ctx->config, time(NULL) - REBUILD_MEMORY_S) >= REBUILDS_MAX)
		return APPLIER_REPORT;
	return run_record_get(ctx->call, applier_retried_at) == applied_count(ctx) ?
		       APPLIER_REBUILD :
		       APPLIER_RETRY;
}

/* The failed transaction is among those that this node has received. A restart may have forgotten them. */
static bool has_applied_failed_transaction(struct context *ctx, const struct config_node *node)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};

	return context_try_query_peer_status(ctx, node, &theirs) && theirs.may_vote &&
	       !theirs.errant_count &&
	       gtid_contains(&theirs.executed_gtids, &ctx->status.received_gtids) &&
	       gtid_compare(&theirs.executed_gtids, &ctx->status.executed_gtids) == GTID_SUPERSET;
}

static bool another_replica_agrees_with_primary(struct context *ctx)
{
	const struct fault saved = *ctx->fault;
	bool agrees = false;

	for (size_t i = 0; i < ctx->nodes.count && !agrees; i++)
		agrees = strcmp(ctx->nodes.nodes[i].name, ctx->repl.primary) != 0 &&
			 has_applied_failed_transaction(ctx, &ctx->nodes.nodes[i]);
	*ctx->fault = saved;
	return agrees;
}

const char *applier_fault_rebuild_obstacle(struct context *ctx)
{
	if (ctx->config->resync == RESYNC_NONE || context_is_dual_primary(ctx) ||
	    standby_awaits_full_copy(ctx))
		return NULL;
	if (ctx->nodes.count > 2 && !another_replica_agrees_with_primary(ctx))
		return "no other replica has applied this, so the primary may be wrong";
	return NULL;
}

void applier_fault_record_retry(struct context *ctx)
{
	if (!status_has_data_error(&ctx->status))
		return;
	context_log(ctx, LOG_WARNING, "the applier has stopped: %s", ctx->status.last_repl_error);
	run_record_store(ctx->call, applier_retried_at, applied_count(ctx));
}

/* A crash or a corrupt file explains a difference, and so do errant transactions, which are saved. */
int applier_fault_keep_data(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const bool has_errant = status->errant_count || (ctx->policy.saves_errant_before_copy &&
							 context_has_buried_errant(ctx, NULL));
	char cause[STAGING_KEEP_CAUSE_MAX] = "a comparison that did not pass";

	if (ctx->config->resync == RESYNC_NONE || run_record_get(ctx->call, reinit_requested) ||
	    doubt_spares_logs(&ctx->doubt))
		return 0;
	if (status_has_data_error(status) && !has_errant)
		(void)snprintf(cause, sizeof(cause), "error %lld (%.50s)", status->sql_errno,
			       status_applier_error_summary(status));
	else if (doubt_comparison(&ctx->doubt) != COMPARE_EVERYTHING)
		return 0;
	return staging_keep_data(ctx->config, cause, ctx->fault);
}
