// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/sessions.h"

#include <errno.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

#define SESSIONS_UNKNOWN_THREAD 1094

/* Uses one KILL per session, because KILL USER waits for each session to end. */
int sessions_kill(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows,
			"SELECT id FROM information_schema.processlist "
			"WHERE id <> CONNECTION_ID() AND command NOT LIKE 'Binlog Dump%%' "
			"AND command NOT IN ('Daemon', 'Slave_IO', 'Slave_SQL', 'Slave_worker') "
			"AND user NOT IN ('system user', 'event_scheduler')");

	for (size_t i = 0; !r && i < rows_count(&rows); i++) {
		const long long id = rows_number(&rows, i, "id", -1);

		if (id > 0 && context_execute(ctx, "KILL %lld", id))
			r = sql_error(ctx->sql) == SESSIONS_UNKNOWN_THREAD ? 0 : -EIO;
	}
	if (!r)
		*ctx->fault = FAULT_INIT;
	return r;
}

int sessions_block_applier(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r =
		sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows,
			"SELECT id FROM information_schema.processlist WHERE user = 'system user' "
			"AND (state LIKE 'Waiting%% lock' OR state LIKE 'Waiting%% flush' OR id IN "
			"(SELECT trx_mysql_thread_id FROM information_schema.innodb_trx "
			"WHERE trx_state = 'LOCK WAIT'))");

	return r ? r : rows_count(&rows) > 0;
}

int sessions_unblock_applier(struct context *ctx)
{
	const int r = sessions_block_applier(ctx);

	if (r <= 0)
		return r;
	log_line(
		&ctx->call->log, LOG_WARNING,
		"disconnecting clients: their locks block transactions that the new primary needs");
	return sessions_kill(ctx);
}
