// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/errant_mysql.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/errant_file.h"
#include "mysql/server/mysql_tail.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

#define ERRANT_MYSQL_SYNTAX_ERROR 1064
/*
 * Number of binary log files to search. Errant transactions are detected within seconds, so they
 * are in the newest files.
 */
#define ERRANT_MYSQL_FILES 4

/*
 * Counts the maintenance statements in the binary logs whose GTIDs are not in `known`. Reads the
 * newest file first, and stops once it has found `wanted` of them.
 */
static int errant_mysql_count(struct context *ctx, const struct gtid_set *known, uint64_t wanted,
			      uint64_t *ret_count)
{
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_ROWS struct rows index = ROWS_INIT, logs = ROWS_INIT;
	int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &index,
			"SELECT @@global.log_bin_index AS path");

	home.logs.index = rows_get(&index, 0, "path");
	if (!r)
		r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &logs, "SHOW BINARY LOGS");
	if (!r)
		r = errant_open(ctx, &home);
	for (size_t i = rows_count(&logs), read = 0;
	     !r && i-- > 0 && *ret_count < wanted && read < ERRANT_MYSQL_FILES; read++) {
		const char *name = rows_get(&logs, i, "Log_name");
		struct mysql_tail tail;
		AUTO_CLOSE int fd = -1;

		if (!name || !home.logs.index || logfile_open(&home.logs, name, &fd) ||
		    mysql_tail_find(fd, known, &tail))
			break;
		*ret_count += tail.maintenance;
	}
	return r;
}

static int errant_mysql_reset(struct context *ctx, const struct gtid_set *kept)
{
	AUTO_BUF struct buf text = BUF_INIT, quoted = BUF_INIT;
	int r;

	gtid_print(kept, &text);
	sql_quote(&quoted, text.data);
	if (buf_error(&text) || buf_error(&quoted))
		return errant_no_memory(ctx);
	r = context_execute(ctx, "RESET BINARY LOGS AND GTIDS");
	if (r && sql_error(ctx->sql) == ERRANT_MYSQL_SYNTAX_ERROR) { /* before 8.2 */
		*ctx->fault = FAULT_INIT;
		r = context_execute(ctx, "RESET MASTER");
	}
	return r ? r : context_execute(ctx, "SET GLOBAL gtid_purged=%s", quoted.data);
}

int errant_mysql_forget(struct context *ctx, const struct view *primary)
{
	AUTO_GTID struct gtid_set errant = GTID_SET_INIT(GTID_MYSQL),
				  kept = GTID_SET_INIT(GTID_MYSQL);
	uint64_t harmless = 0;
	int r;

	if (view_find_errant(&ctx->view, primary, &errant) ||
	    gtid_errant(&ctx->view.executed, &errant, &kept))
		return errant_no_memory(ctx);
	r = errant_mysql_count(ctx, &kept, gtid_size(&errant), &harmless);
	if (!r && harmless != gtid_size(&errant))
		r = fault_set(ctx->fault, FAULT_GENERIC, -ESTALE,
			      "cannot roll back errant transactions: MySQL has no flashback");
	if (!r)
		r = errant_mysql_reset(ctx, &kept);
	if (!r)
		log_line(&ctx->call->log, LOG_WARNING,
			 "removed %" PRIu64 " errant maintenance statements from the GTID history",
			 harmless);
	return r ? r : context_observe(ctx);
}
