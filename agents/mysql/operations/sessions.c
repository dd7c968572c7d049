// SPDX-License-Identifier: BSD-3-Clause
/* Inspects and disconnects the clients of the local server, and sets whether their commits wait. */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>

#define SQL_UNKNOWN_THREAD 1094
#define LONG_WRITE_THRESHOLD_S 5

int session_kill(struct context *ctx, long long id)
{
	if (context_execute(ctx, "KILL %lld", id) &&
	    sql_error_number(ctx->sql) != SQL_UNKNOWN_THREAD)
		return -EIO;
	*ctx->fault = FAULT_INIT;
	return 0;
}

/* Uses one KILL per session, because KILL USER waits for each session to end. */
static int kill_listed_sessions(struct context *ctx, const struct rows *sessions)
{
	int r = 0;

	for (size_t i = 0; !r && i < rows_count(sessions); i++) {
		const long long id = rows_number(sessions, i, "id", -1);

		if (id > 0)
			r = session_kill(ctx, id);
	}
	if (!r)
		*ctx->fault = FAULT_INIT;
	return r;
}

int sessions_end_workers_blocked_after_errant(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	AUTO_ROWS struct rows workers = ROWS_INIT;
	int r;

	if (ctx->dialect->flavour != GTID_MARIADB || !context_mode(ctx)->has_linear_history ||
	    !status->errant_count || !status->applying)
		return 0;
	r = context_query(ctx, &workers,
			  "SELECT id FROM information_schema.processlist "
			  "WHERE command = 'Slave_worker' AND state LIKE 'Waiting for %% lock'");
	if (r || !rows_count(&workers))
		return r;
	context_log(
		ctx, LOG_WARNING,
		"stopping the applier: a local write has taken the place of a transaction that waits for a lock");
	return kill_listed_sessions(ctx, &workers);
}

int sessions_kill(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(
		ctx, &rows,
		"SELECT id FROM information_schema.processlist "
		"WHERE id <> CONNECTION_ID() AND command NOT LIKE 'Binlog Dump%%' "
		"AND command NOT IN ('Daemon', 'Slave_IO', 'Slave_SQL', 'Slave_worker') "
		"AND user NOT IN ('system user', 'event_scheduler')");

	return r ? r : kill_listed_sessions(ctx, &rows);
}

int sessions_kill_log_readers(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = context_query(
		ctx, &rows,
		"SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%%'");

	if (!r)
		r = kill_listed_sessions(ctx, &rows);
	return r ? r : (int)rows_count(&rows);
}

static bool user_can_bypass_read_only(struct context *ctx, const char *user)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	AUTO_BUF struct buf name = BUF_INIT;

	sql_quote(&name, user);
	return !buf_error(&name) &&
	       !sql_query(ctx->sql, &ctx->deadline, NULL, &rows,
			  "SELECT 1 FROM information_schema.user_privileges "
			  "WHERE privilege_type IN ('READ_ONLY ADMIN', 'READ ONLY ADMIN') "
			  "AND LOCATE(CONCAT(QUOTE(%s), '@'), grantee) = 1",
			  name.data) &&
	       rows_count(&rows);
}

/* The sessions of the agent and the watcher select no database. */
bool sessions_warn_of_privileged_client(struct context *ctx)
{
	AUTO_ROWS struct rows sessions = ROWS_INIT;
	const char *ordinary_user = "";

	if (!ctx->dialect->privilege_bypasses_read_only)
		return false;
	(void)sql_query(ctx->sql, &ctx->deadline, NULL, &sessions, "SHOW PROCESSLIST");
	for (size_t i = 0; i < rows_count(&sessions); i++) {
		const char *user = rows_get_or_empty(&sessions, i, "User");
		const char *host = rows_get_or_empty(&sessions, i, "Host");
		const char *database = rows_get(&sessions, i, "db");

		if (!database || !strcmp(user, ordinary_user) ||
		    fnmatch("@(localhost?(:*)|127.*|::1:*)", host, FNM_EXTMATCH))
			continue;
		if (user_can_bypass_read_only(ctx, user)) {
			context_log(
				ctx, LOG_WARNING,
				"ending a local session of %s in database %s: if it connects again, read_only will not stop its writes",
				user, database);
			return true;
		}
		ordinary_user = user;
	}
	return false;
}

int sessions_are_blocking_applier(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(
		ctx, &rows,
		"SELECT id FROM information_schema.processlist WHERE user = 'system user' "
		"AND (state LIKE 'Waiting%% lock' OR state LIKE 'Waiting%% flush' OR id IN "
		"(SELECT trx_mysql_thread_id FROM information_schema.innodb_trx "
		"WHERE trx_state = 'LOCK WAIT'))");

	return r ? r : rows_count(&rows) > 0;
}

bool sessions_only_applier_awaits_ack(struct context *ctx)
{
	AUTO_ROWS struct rows sessions = ROWS_INIT;
	size_t appliers = 0, clients = 0;

	(void)sql_query(ctx->sql, &ctx->deadline, NULL, &sessions, "SHOW PROCESSLIST");
	for (size_t i = 0; i < rows_count(&sessions); i++) {
		if (!strstr(rows_get_or_empty(&sessions, i, "State"), SESSION_STATE_AWAITS_ACK))
			continue;
		if (!strcmp(rows_get_or_empty(&sessions, i, "User"), "system user"))
			appliers++;
		else
			clients++;
	}
	return appliers && !clients;
}

int sessions_kill_all_to_unblock(struct context *ctx)
{
	const int r = sessions_are_blocking_applier(ctx);

	if (r <= 0)
		return r;
	context_log(
		ctx, LOG_WARNING,
		"disconnecting clients: their locks block transactions that the new primary needs");
	return sessions_kill(ctx);
}

/* These statements write without an InnoDB transaction that counts changed rows. */
static bool is_schema_change(const char *statement)
{
	static const char *const verbs[] = {"ALTER", "CREATE", "DROP", "OPTIMIZE", "REPAIR"};

	while (statement && !strncmp(statement += strspn(statement, " \t\r\n"), "/*", 2))
		statement = strstr(statement, "*/") ? strstr(statement, "*/") + 2 : NULL;
	for (size_t i = 0; statement && i < ARRAY_SIZE(verbs); i++)
		if (!strncasecmp(statement, verbs[i], strlen(verbs[i])))
			return true;
	return false;
}

/* Unlike information_schema.processlist, SHOW PROCESSLIST needs no temporary table on disk. */
long long sessions_oldest_write_age_s(struct context *ctx)
{
	AUTO_ROWS struct rows writes = ROWS_INIT, sessions = ROWS_INIT;
	long long longest;

	if (!sql_query(ctx->sql, &ctx->deadline, NULL, &writes,
		       "SELECT MAX(TIMESTAMPDIFF(SECOND, trx_started, "
		       "CONVERT_TZ(NOW(), @@time_zone, 'SYSTEM'))) AS age "
		       "FROM information_schema.innodb_trx WHERE trx_rows_modified > 0"))
		(void)sql_query(ctx->sql, &ctx->deadline, NULL, &sessions, "SHOW PROCESSLIST");
	longest = rows_number(&writes, 0, "age", 0);
	for (size_t i = 0; i < rows_count(&sessions); i++)
		if (rows_number(&sessions, i, "Time", 0) > longest &&
		    is_schema_change(rows_get(&sessions, i, "Info")))
			longest = rows_number(&sessions, i, "Time", 0);
	return longest >= LONG_WRITE_THRESHOLD_S ? longest : 0;
}

int source_configure_semisync(struct context *ctx)
{
	return ctx->dialect->configure_semisync(CONTEXT_SESSION(ctx), ctx->dialect);
}

int source_set_semisync(struct context *ctx, bool requires_ack)
{
	const int r = requires_ack ? source_configure_semisync(ctx) : 0;

	return r ? r :
		   context_execute(ctx, "SET GLOBAL %s_enabled=%d",
				   ctx->dialect->semisync_source_prefix, requires_ack);
}
