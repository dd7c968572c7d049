// SPDX-License-Identifier: BSD-3-Clause
/*
 * Errant transactions, a purged binary log, a crash and a corrupt file are evidence against this node. A data
 * error or a failed comparison only shows that two servers differ. The primary, whose data the clients have seen,
 * then prevails unless its tables were in doubt, or a third node could confirm it and does not.
 */

#include "mysql/copy/rebuild.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "mysql/copy/staging.h"
#include "mysql/copy/table_files.h"
#include "mysql/server/database_files.h"

/* One recurrence can be chance. Each further copy would load the donor, and keep another data directory. */
#define REBUILDS_MAX 2
#define REBUILD_MEMORY_S 86400

/* mariadb-backup sends non-transactional tables while it blocks their writers. This takes 0.3 s at 1 Gbit/s. */
#define LOCKED_BYTES_MAX (32LL << 20)

#define REFUSAL_START "no automatic copy: "

bool rebuild_is_refusal(const char *error)
{
	return !strncmp(error, REFUSAL_START, strlen(REFUSAL_START));
}

bool rebuild_is_automatic(const struct context *ctx)
{
	return !run_record_get(ctx->call, copy_confirmed);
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
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (strcmp(ctx->nodes.nodes[i].name, ctx->repl.primary) != 0 &&
		    has_applied_failed_transaction(ctx, &ctx->nodes.nodes[i]))
			return true;
	return false;
}

/*
 * CLONE does not say what it has left out, and the replication account cannot list the donor's tables. The
 * local ones are the best evidence before the copy replaces them; its first start checks again. They
 * are outdated if this node has not replicated a conversion, so the administrator can overrule them.
 */
static int require_useful_clone(struct context *ctx)
{
	if (ctx->config->resync != RESYNC_CLONE_PLUGIN)
		return 0;
	return table_files_check_copyable(ctx->config, ctx->config->datadir, ctx->fault);
}

int rebuild_require_proof(struct context *ctx, const struct server_status *primary)
{
	const bool has_unexplained_error =
		status_has_data_error(&ctx->status) && !ctx->status.errant_count &&
		!status_has_errant(&ctx->status, primary) && !doubt_prevents_vote(&ctx->doubt) &&
		!doubt_suggests_damage(&ctx->doubt) && !context_is_dual_primary(ctx);
	const bool can_never_catch_up = ctx->status.io_errno == IO_ERRNO_SOURCE_FATAL;

	if (!rebuild_is_automatic(ctx))
		return 0;
	if (doubt_includes_primary(&ctx->doubt) && !can_never_catch_up)
		return context_fail(
			ctx, -EPERM,
			"no automatic copy: the primary may be wrong; check it, then run quorate-mysql reinit");
	if (has_unexplained_error && ctx->nodes.count > 2 &&
	    !another_replica_agrees_with_primary(ctx))
		return context_fail(
			ctx, -EPERM,
			"no automatic copy: no other replica has applied this, so the primary may be wrong");
	if ((has_unexplained_error || doubt_comparison(&ctx->doubt) == COMPARE_EVERYTHING) &&
	    staging_count_kept_data(ctx->config, time(NULL) - REBUILD_MEMORY_S) >= REBUILDS_MAX)
		return context_fail(
			ctx, -EPERM,
			"no automatic copy: full copies do not help; remove the cause, then run quorate-mysql reinit");
	return require_useful_clone(ctx);
}

/* On a replica, the backup's lock holds up only the applier. */
int rebuild_require_harmless_backup(struct context *ctx)
{
	char largest[DATABASE_FILE_PATH_SIZE];
	long long bytes = 0;
	int r;

	if (ctx->status.read_only)
		return 0;
	r = table_files_measure_nontransactional(ctx->config->datadir, &bytes, largest);
	if (r || bytes <= LOCKED_BYTES_MAX)
		return fault_set_errno(ctx->fault, r, "cannot list the tables in %s",
				       ctx->config->datadir);
	return context_fail(
		ctx, -EPERM,
		"no automatic copy: table %.48s would block writes on the primary; run quorate-mysql reinit at a quiet time",
		largest);
}
