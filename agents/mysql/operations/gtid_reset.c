// SPDX-License-Identifier: BSD-3-Clause
/*
 * Replaces the GTID history of the local server. That takes several statements, and between them the
 * server has no position: if it replicated then, it would apply transactions that it already holds.
 *
 * The data is therefore tainted meanwhile, and the marker contains the history to set. A start or a
 * repair resumes from it, unless the server has logged something else since. Any other reason for a
 * taint replaces that content, and an earlier release ignores it; both lead to a full copy.
 */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#define SQL_SYNTAX_ERROR 1064
#define SQL_POSITION_CONFLICTS_WITH_BINLOG 1947
#define SQL_POSITION_LACKS_DOMAIN 1948
#define WRITER_POLL_INTERVAL_MS 100
#define RESET_ATTEMPTS_MAX 20
#define RESET_RETRY_INTERVAL_MS 50

#define MARKER_FORMAT_VERSION "1"
#define MARKER_HISTORY "reset_history"
#define MARKER_POSITION "reset_position"
#define MARKER_PREVIOUS "reset_from" /* the logged position; absent once the logs are deleted */

static int query_logged_position(struct context *ctx, struct rows *ret_rows)
{
	return context_query(ctx, ret_rows, "SELECT @@global.%s AS logged",
			     ctx->dialect->logged_position_variable);
}

static int save_marker(struct context *ctx, const char *history, const char *position,
		       const char *previous)
{
	AUTO_RECORD struct record marker = RECORD_INIT;

	if (record_set(&marker, RECORD_VERSION_KEY, MARKER_FORMAT_VERSION) ||
	    record_set(&marker, MARKER_HISTORY, history) ||
	    record_set(&marker, MARKER_POSITION, position) ||
	    record_set(&marker, MARKER_PREVIOUS, previous))
		return fault_no_memory(ctx->fault);
	return doubt_begin_step(ctx, CAUSE_GTID_RESET, &marker);
}

/*
 * MariaDB 12.3 refuses the statement while a client reads the binary log. Such a reader loses its position
 * anyway. It takes a moment to end, and may connect again.
 */
static int reset_master(struct context *ctx)
{
	for (int attempt = 1;; attempt++) {
		const int readers = sessions_kill_log_readers(ctx);
		int r;

		if (readers < 0) /* the list needs space in tmpdir */
			context_log_and_clear_fault(ctx, LOG_INFO);
		r = context_execute(ctx, "RESET MASTER");
		if (r != -EREMOTEIO || attempt == RESET_ATTEMPTS_MAX ||
		    (attempt > 1 && readers <= 0))
			return r;
		context_log_and_clear_fault(ctx, LOG_INFO);
		(void)poll(NULL, 0, RESET_RETRY_INTERVAL_MS);
	}
}

/* Removes the source first, so that neither the relay log nor a restart can replay anything. */
static int delete_logs(struct context *ctx)
{
	int r = context_execute(ctx, "%s", ctx->dialect->reset_replica_all);

	if (r)
		return r;
	if (ctx->dialect->flavour == GTID_MYSQL) {
		r = context_execute(ctx, "RESET BINARY LOGS AND GTIDS");
		if (r != -EREMOTEIO || sql_error_number(ctx->sql) != SQL_SYNTAX_ERROR)
			return r;
		*ctx->fault = FAULT_INIT; /* a release before 8.2 */
	}
	return reset_master(ctx);
}

/* The result is durable afterwards, whatever innodb_flush_log_at_trx_commit says. */
static int set_history(struct context *ctx, const char *history, const char *position)
{
	int r = context_execute_with_literal(ctx, ctx->dialect->set_gtid_history, history);

	if (!r && position) /* which is stored in a table; see gtid_reset_unless_written() */
		r = context_execute(ctx, "UNLOCK TABLES");
	if (!r && position)
		r = context_execute_with_literal(ctx, "SET GLOBAL gtid_slave_pos=", position);
	return r ? r : context_execute(ctx, "FLUSH LOCAL ENGINE LOGS");
}

static int reset_under_marker(struct context *ctx, const char *history, const char *position,
			      const char *logged)
{
	int r = save_marker(ctx, history, position, logged);

	if (!r)
		r = delete_logs(ctx);
	/* From here on, a new local transaction could get the number of a removed one. */
	if (!r)
		r = save_marker(ctx, history, position, NULL);
	if (!r)
		r = set_history(ctx, history, position);
	return r ? r : doubt_settle(ctx, DOUBT_TAINTED);
}

int gtid_reset_history(struct context *ctx, const char *history, const char *position)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = replica_require_space(ctx);

	if (r)
		return r;
	if (doubt_prevents_vote(&ctx->doubt)) {
		r = delete_logs(ctx);
		return r ? r : set_history(ctx, history, position);
	}
	r = query_logged_position(ctx, &rows);
	return r ? r :
		   reset_under_marker(ctx, history, position,
				      rows_get_or_empty(&rows, 0, "logged"));
}

static int refuse_while_writing(struct context *ctx)
{
	return context_fail(ctx, -EAGAIN,
			    "clients are still writing on this replica; point them at the primary");
}

int gtid_reset_require_no_writer(struct context *ctx, long long quiet_ms)
{
	const struct deadline quiet = deadline_capped(&ctx->deadline, quiet_ms);
	AUTO_GTID struct gtid_set scanned = GTID_SET_INIT(GTID_MARIADB);

	if (gtid_copy(&scanned, &ctx->status.executed_gtids))
		return fault_no_memory(ctx->fault);
	for (;;) {
		const int r = context_read_server_status(ctx);

		if (!r && gtid_compare(&scanned, &ctx->status.executed_gtids) != GTID_EQUAL)
			return refuse_while_writing(ctx);
		if (r || deadline_passed(&quiet))
			return r;
		(void)poll(NULL, 0, WRITER_POLL_INTERVAL_MS);
	}
}

int gtid_reset_unless_written(struct context *ctx, const char *history, const char *position)
{
	/* This waits for changes and write locks, but not for queries. A timeout would cost a full copy. */
	int r = context_execute(ctx, "FLUSH TABLES WITH READ LOCK");
	unsigned error;

	if (!r)
		r = gtid_reset_require_no_writer(ctx, 0);
	if (!r)
		r = gtid_reset_history(ctx, history, position);
	if (!r || !ctx->sql)
		return r;
	error = r == -EREMOTEIO ? sql_error_number(ctx->sql) : 0;
	(void)context_execute(ctx, "UNLOCK TABLES");
	/* A commit that has waited for the lock precedes the setting of the position. */
	if (error == SQL_POSITION_CONFLICTS_WITH_BINLOG || error == SQL_POSITION_LACKS_DOMAIN)
		return refuse_while_writing(ctx);
	return r;
}

/* Returns whether `logged` is the end of `history`: a binlog state on MariaDB, a GTID set on MySQL. */
static bool position_ends_history(const struct gtid_set *logged, const char *history)
{
	AUTO_BINLOG_STATE struct binlog_state state = BINLOG_STATE_INIT;
	AUTO_GTID struct gtid_set set = GTID_SET_INIT(GTID_MYSQL);

	if (logged->flavour == GTID_MYSQL)
		return !gtid_parse(&set, history) && gtid_compare(logged, &set) == GTID_EQUAL;
	if (binlog_state_add_text(&state, history))
		return false;
	for (size_t i = 0; i < logged->range_count; i++) {
		const struct gtid_range *last = &logged->ranges[i];

		if (binlog_state_last_sequence(&state, last->domain, last->server_id) != last->to)
			return false;
	}
	return true;
}

/* Returns whether the position is one that the reset starts from, passes through or ends at. */
static bool position_belongs_to_reset(const struct context *ctx, const struct record *marker,
				      const char *position)
{
	AUTO_GTID struct gtid_set logged = GTID_SET_INIT(ctx->dialect->flavour),
				  previous = GTID_SET_INIT(ctx->dialect->flavour);

	if (gtid_parse(&logged, position) ||
	    gtid_parse(&previous, record_get(marker, MARKER_PREVIOUS) ?: ""))
		return false;
	return !logged.range_count || gtid_compare(&logged, &previous) == GTID_EQUAL ||
	       position_ends_history(&logged, record_get(marker, MARKER_HISTORY));
}

int gtid_reset_resume(struct context *ctx)
{
	AUTO_RECORD struct record marker = RECORD_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const char *logged;
	int r;

	if (!doubt_load_notes(ctx, &marker) || !record_get(&marker, MARKER_HISTORY))
		return 0;
	r = query_logged_position(ctx, &rows);
	if (r)
		return r;
	logged = rows_get_or_empty(&rows, 0, "logged");
	if (!position_belongs_to_reset(ctx, &marker, logged)) {
		context_log(
			ctx, LOG_WARNING,
			"cannot resume the reset of the GTID history: the position has changed to %.200s",
			logged);
		return doubt_raise(ctx, CAUSE_GTID_RESET, NULL);
	}
	context_log(ctx, LOG_NOTICE, "resuming an interrupted reset of the GTID history");
	r = replica_require_space(ctx);
	if (!r)
		r = reset_under_marker(ctx, record_get(&marker, MARKER_HISTORY),
				       record_get(&marker, MARKER_POSITION), logged);
	return r ? r : context_read_server_status(ctx);
}

/* MySQL: a reset of the GTIDs leaves the applier's position in the source's binary log intact. */
static bool applier_has_reached_end_of_relay_log(const struct rows *channel)
{
	const char *read_file = rows_get_or_empty(channel, 0, "Source_Log_File");

	return *read_file &&
	       !strcmp(read_file, rows_get_or_empty(channel, 0, "Relay_Source_Log_File")) &&
	       rows_number(channel, 0, "Exec_Source_Log_Pos", -1) ==
		       rows_number(channel, 0, "Read_Source_Log_Pos", 0);
}

int gtid_reset_restore_executed(struct context *ctx)
{
	AUTO_GTID struct gtid_set lost = GTID_SET_INIT(GTID_MYSQL);
	AUTO_GTID struct gtid_set applied = GTID_SET_INIT(GTID_MYSQL);
	AUTO_ROWS struct rows channel = ROWS_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	if (!context_is_dual_primary(ctx) || ctx->dialect->flavour != GTID_MYSQL)
		return 0;
	/* In this order, because transactions that arrive in between must not count as applied. */
	r = context_read_server_status(ctx);
	if (!r)
		r = context_query(ctx, &channel, "%s", ctx->dialect->replica_status_query);
	if (r)
		return r;
	/*
	 * The relay log can be newer than the watermark. With a backlog, only this node's own transactions,
	 * which the other primary returns, are known to have been executed.
	 */
	r = gtid_copy(&applied, &ctx->status.received_gtids);
	if (!applier_has_reached_end_of_relay_log(&channel))
		status_filter_by_uuid(&applied, ctx->status.server_id_or_uuid, true);
	if (r || gtid_parse(&lost, ctx->datadir_required_gtids.position) ||
	    gtid_merge(&lost, &applied) || gtid_subtract(&lost, &ctx->status.executed_gtids, &lost))
		return fault_no_memory(ctx->fault);
	if (!lost.range_count)
		return 0;
	buf_adds(&text, "+");
	gtid_print(&lost, &text);
	if (buf_error(&text))
		return fault_no_memory(ctx->fault);
	return context_execute_with_literal(ctx, "SET GLOBAL gtid_purged=", text.data);
}
