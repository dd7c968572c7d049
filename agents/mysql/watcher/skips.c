// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/skips.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/server/binlog.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

static int skips_count(struct context *ctx, const char *pattern, long long *ret_count)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows,
			      "SHOW GLOBAL STATUS LIKE '%s'", pattern);

	for (size_t i = 0; i < rows_count(&rows); i++)
		*ret_count += rows_number(&rows, i, "Value", 0) & UINT32_MAX;
	return r;
}

/*
 * Reads the end of the binary log and the statement counters. The counters are read last, so that
 * they include every statement that affected the position. Without row format, a replica does not
 * log a transaction that changes nothing, and gaps are normal.
 */
static int skips_read(struct context *ctx, struct skips *now)
{
	AUTO_ROWS struct rows log = ROWS_INIT, variables = ROWS_INIT;
	int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &log, "SHOW MASTER STATUS");
	const char *file = rows_get(&log, 0, "File"), *position;

	if (!r)
		r = sql_ask(
			ctx->sql, &ctx->deadline, ctx->fault, &variables,
			"SELECT @@global.gtid_binlog_pos AS position, @@global.binlog_format = 'ROW' AS row_format");
	if (!r)
		r = skips_count(ctx, "Com_start%slave%", &now->starts);
	if (!r)
		r = skips_count(ctx, "Com_reset", &now->resets);
	position = rows_get(&variables, 0, "position");
	if (r || !file || !position || strlen(position) >= sizeof(now->position) ||
	    !rows_true(&variables, 0, "row_format"))
		return r;
	(void)snprintf(now->file, sizeof(now->file), "%s", file);
	(void)snprintf(now->position, sizeof(now->position), "%s", position);
	now->offset = rows_number(&log, 0, "Position", 0);
	return 0;
}

/*
 * Returns whether gtid_slave_pos is ahead of the binary log, which indicates a skip: the applier
 * logs a transaction before it updates that position.
 */
static bool skips_applier_is_ahead(const struct gtid_set *applied, const struct gtid_set *logged)
{
	for (size_t i = 0; i < applied->count; i++)
		for (size_t k = 0; k < logged->count; k++)
			if (applied->ranges[i].domain == logged->ranges[k].domain &&
			    applied->ranges[i].to > logged->ranges[k].to)
				return true;
	return false;
}

/* Reads the log from where the previous check ended, and updates now->pending. */
static int skips_scan(const struct skips *last, struct skips *now, struct context *ctx)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MARIADB);
	struct binlog_sequence sequence = {.position = &position};
	struct logfile_set logs;
	long long resets = 0;
	int r = gtid_parse(&position, last->position);

	if (r)
		return fault_set(ctx->fault, FAULT_GENERIC, r,
				 "cannot check for skipped transactions: %s", strerror(-r));
	r = context_find_logs(ctx, LOGFILE_BINARY, &logs);
	if (r || !logs.index)
		return r;
	r = binlog_follow(&sequence, &logs, last->file, (uint64_t)last->offset, ctx->fault);
	if (r)
		return r;
	now->pending = now->starts != last->starts || !sequence.advanced;
	if (!sequence.gap && !skips_applier_is_ahead(&ctx->view.applied, &position))
		return 0;
	r = skips_count(ctx, "Com_reset", &resets);
	if (r || resets != now->resets) /* the log was replaced while it was read */
		return r;
	log_line(&ctx->call->log, LOG_ERR,
		 "this replica has skipped transactions of the primary after %s", last->position);
	ctx->view.filtered = true; /* a running monitor may already have checked the taint marker */
	return context_taint(ctx, true);
}

int skips_check(struct skips *skips, struct context *ctx, pid_t server)
{
	const struct skips last = *skips;
	int r;

	*skips = (struct skips){.server = server};
	if (ctx->view.executed.flavour != GTID_MARIADB || !ctx->view.read_only || ctx->tainted ||
	    !ctx->view.has_source || !context_is_clustered(ctx) || context_is_dual_primary(ctx))
		return 0;
	r = skips_read(ctx, skips);
	if (r) {
		*skips = last;
		return r;
	}
	/*
	 * Removing errant transactions replaces the log twice under the same name, while
	 * view.settled is false. An offset and a position from that time may belong to different
	 * files.
	 */
	if (!ctx->view.settled || last.resets != skips->resets)
		*skips->file = '\0';
	if (!*last.file || !*skips->file || last.server != server ||
	    (last.starts == skips->starts && !last.pending))
		return 0;
	return skips_scan(&last, skips, ctx);
}
