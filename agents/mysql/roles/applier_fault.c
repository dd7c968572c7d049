// SPDX-License-Identifier: BSD-3-Clause
/*
 * Remembers what was tried against a data error of the applier, so that decide.c escalates: first another
 * attempt, then a full copy, if copy/rebuild.h allows it.
 *
 * A data error shows that two servers differ, but not which one is wrong. So the copy keeps the previous data,
 * with an alert (copy/staging.h).
 */

#include "mysql/roles/roles.h"

#include <stdio.h>

#include "mysql/copy/staging.h"

static long long applied_count(const struct context *ctx)
{
	return (long long)gtid_count_transactions(&ctx->status.executed_gtids);
}

enum applier_remedy applier_fault_next_remedy(const struct context *ctx)
{
	if (!status_has_data_error(&ctx->status))
		return APPLIER_RETRY;
	return run_record_get(ctx->call, applier_retried_at) == applied_count(ctx) ?
		       APPLIER_REBUILD :
		       APPLIER_RETRY;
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
	const bool doubts_primary = doubt_includes_primary(&ctx->doubt);
	char cause[STAGING_KEEP_CAUSE_MAX] = "a comparison that did not pass";

	if (ctx->config->resync == RESYNC_NONE || run_record_get(ctx->call, reinit_requested) ||
	    (doubt_spares_logs(&ctx->doubt) && !doubts_primary))
		return 0;
	if (status_has_data_error(status) && !has_errant)
		(void)snprintf(cause, sizeof(cause), "error %lld (%.50s)", status->sql_errno,
			       status_applier_error_summary(status));
	else if (doubt_comparison(&ctx->doubt) != COMPARE_EVERYTHING && !doubts_primary)
		return 0;
	return staging_keep_data(ctx->config, cause, ctx->fault);
}
