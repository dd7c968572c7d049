// SPDX-License-Identifier: BSD-3-Clause
/*
 * Settles a suspicion about a replica's tables by comparing them with the primary's (row_comparison.c).
 *
 * - After a gap in the binary log, a data error or the promotion of unproven tables (quorate.tainted), nothing shows
 *   what differs. So the definitions, the accounts and all tables are compared.
 * - After an unclean stop (quorate.unproven), the non-transactional tables are checked and compared.
 *
 * The marker stays until everything is equal. The server only replicates meanwhile, so an interrupted
 * verification is simply repeated.
 */

#include "mysql/operations/rollback.h"

#include <errno.h>
#include <string.h>

#include "mysql/copy/staging.h"
#include "mysql/crash_check.h"
#include "mysql/operations/operations.h"

/* A schema change on the primary can spoil an attempt. */
#define VERIFICATION_ATTEMPTS_MAX 3
#define CATALOG_DIFFERS (-EBADR)

/* Each comparison loads the primary, so one that keeps failing is not repeated at every monitor. */
#define VERIFICATION_PAUSE_MS 300000

/*
 * The tables whose rows replicate and last. Those left out of the database mysql differ between servers, or
 * are part of the catalog. A table that cannot be opened has no engine, and is included.
 */
#define TABLES_QUERY                                                                                      \
	"SELECT table_schema AS db, table_name AS name, engine <=> 'InnoDB' AS innodb "                   \
	"FROM information_schema.tables WHERE table_type NOT IN ('VIEW', 'SYSTEM VIEW', 'TEMPORARY') "    \
	"AND IFNULL(engine, '') NOT IN ('MEMORY', 'BLACKHOLE', 'FEDERATED', 'MRG_MyISAM', 'MRG_MYISAM') " \
	"AND table_schema NOT IN ('information_schema', 'performance_schema', 'sys') AND "
#define MARIADB_TABLES                                                                             \
	"(table_schema <> 'mysql' OR table_name NOT RLIKE '^(.*_priv|db|host|user|roles_mapping|"  \
	"proc|event|func|plugin|servers|.*_stats|.*_log|help_.*|gtid_slave_pos.*|"                 \
	"transaction_registry|ndb_binlog_index|wsrep_.*)$')"
#define USER_TABLES "table_schema <> 'mysql'"
#define NONTRANSACTIONAL_TABLES USER_TABLES " AND NOT engine <=> 'InnoDB'"

bool verification_is_possible(const struct context *ctx, const struct server_status *primary)
{
	const struct server_status *status = &ctx->status;

	return doubt_comparison(&ctx->doubt) && context_mode(ctx)->has_linear_history &&
	       !status->has_repl_filter && !status_applied_but_not_binlogged(status) &&
	       !status_has_errant(status, primary);
}

bool verification_is_paused(const struct context *ctx)
{
	const long long paused_ms =
		run_timer_elapsed_ms(run_record_get(ctx->call, comparison_pause));

	return paused_ms >= 0 && paused_ms < VERIFICATION_PAUSE_MS &&
	       run_record_get(ctx->call, comparison_error);
}

static bool compares_everything(const struct context *ctx)
{
	return doubt_comparison(&ctx->doubt) != COMPARE_NONTRANSACTIONAL;
}

/* The server lists only the objects that an account may see, so a comparison could pass for lack of privileges. */
static int require_global_privileges(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(
		ctx, &rows,
		"SELECT COUNT(*) AS granted FROM information_schema.user_privileges "
		"WHERE privilege_type IN ('SELECT', 'SHOW VIEW', 'TRIGGER', 'LOCK TABLES') "
		"AND REPLACE(grantee, '''', '') = CURRENT_USER()");

	if (r || rows_number(&rows, 0, "granted", 0) == 4)
		return r;
	return context_fail(ctx, -EPERM,
			    "sql_user lacks SELECT, SHOW VIEW, TRIGGER or LOCK TABLES on *.*");
}

/* A comparison of rows would miss a damaged index. */
static int check_table(struct context *ctx, const char *database, const char *table)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	AUTO_BUF struct buf name = BUF_INIT;
	const char *result;
	int r;

	table_name_print(&name, database, table);
	r = buf_error(&name) ? fault_no_memory(ctx->fault) :
			       context_query(ctx, &rows, "CHECK TABLE %s", name.data);
	result = rows_get_or_empty(&rows, rows_count(&rows) - 1, "Msg_text");
	if (r || !strcmp(result, "OK"))
		return r;
	return context_fail(ctx, ROWS_DIFFER, "CHECK TABLE %.64s.%.64s reports: %.60s", database,
			    table, result);
}

/* InnoDB comes first, because a snapshot can be older than the position of a locked table. */
static int select_doubted_tables(struct context *ctx, struct touched_rows *selected)
{
	AUTO_ROWS struct rows tables = ROWS_INIT;
	const char *all = ctx->dialect->flavour == GTID_MARIADB ? MARIADB_TABLES : USER_TABLES;
	int r = context_query(ctx, &tables, TABLES_QUERY "%s ORDER BY innodb DESC",
			      compares_everything(ctx) ? all : NONTRANSACTIONAL_TABLES);

	for (size_t i = 0; !r && i < rows_count(&tables); i++) {
		const char *database = rows_get_or_empty(&tables, i, "db");
		const char *table = rows_get_or_empty(&tables, i, "name");
		const bool innodb = rows_is_true(&tables, i, "innodb");

		if (doubt_suggests_damage(&ctx->doubt) && !innodb)
			r = check_table(ctx, database, table);
		if (!r)
			r = touched_rows_add_table(ctx, selected, database, table, !innodb);
	}
	return r;
}

static int compare_with_primary(struct context *ctx, const struct server_status *primary,
				struct touched_rows *selected)
{
	const int r = row_comparison_request(ctx, &ctx->status.executed_gtids, selected);

	return r ? r : row_comparison_verify(ctx, primary, selected);
}

/* The primary cannot lock its catalog, so one difference proves nothing. */
static int compare_catalog(struct context *ctx, const struct server_status *primary)
{
	AUTO_TOUCHED_ROWS struct touched_rows selected = {.table_count = 0};
	const int r = touched_rows_add_catalog(&selected) ?
			      fault_no_memory(ctx->fault) :
			      compare_with_primary(ctx, primary, &selected);

	return r == ROWS_DIFFER ? CATALOG_DIFFERS : r;
}

/*
 * The tables are listed after the server has replicated a recent position, so that they still exist on
 * the primary.
 */
static int compare_doubted_data(struct context *ctx, const struct server_status *primary)
{
	AUTO_TOUCHED_ROWS struct touched_rows selected = {.table_count = 0};
	int r = compares_everything(ctx) ? compare_catalog(ctx, primary) : 0;

	if (!r)
		r = select_doubted_tables(ctx, &selected);
	return r ? r : compare_with_primary(ctx, primary, &selected);
}

/* The tables that the primary could not find may have been renamed or dropped in this server's backlog. */
static int prepare_next_attempt(struct context *ctx, const struct server_status *primary)
{
	AUTO_STATUS struct server_status now = {.lag_s = 0};

	context_log_and_clear_fault(ctx, LOG_NOTICE);
	if (!context_try_query_peer_status(ctx, context_remote_primary(ctx), &now) || now.read_only)
		return context_fail(ctx, -EAGAIN, "primary %s is not available", ctx->repl.primary);
	return row_comparison_replicate_until(ctx, primary, &now.executed_gtids);
}

/*
 * The binary log may lack a transaction whose effect the tables have. A replica that fetched from it would
 * skip that one too, so the history starts anew, as after a full copy.
 */
static int discard_log_with_gap(struct context *ctx)
{
	AUTO_FREE char *position = gtid_text(&ctx->status.executed_gtids);
	AUTO_BUF struct buf history = BUF_INIT;
	int r;

	binlog_state_print_common(&ctx->status.binlog_state, &ctx->status.binlog_state, &history);
	if (!position || buf_error(&history))
		return fault_no_memory(ctx->fault);
	r = ctx->dialect->flavour == GTID_MARIADB ?
		    gtid_reset_unless_written(ctx, history.data, position) :
		    gtid_reset_history(ctx, position, NULL);
	return r ? r : doubt_settle(ctx, DOUBT_TAINTED);
}

/* The comparison can take hours, in which something worse may have been found. */
static int accept_data(struct context *ctx)
{
	const bool tainted = doubt_prevents_vote(&ctx->doubt),
		   unproven = doubt_suggests_damage(&ctx->doubt);
	int r = context_read_server_status(ctx);

	doubt_load(ctx);
	if (!r && (!doubt_comparison(&ctx->doubt) || ctx->status.errant_count ||
		   ctx->status.has_repl_filter))
		return context_fail(ctx, -EIO, "the server was changed during the comparison");
	if (!r && tainted)
		r = discard_log_with_gap(ctx);
	if (!r)
		r = staging_keep_data(ctx->config, NULL, ctx->fault);
	if (!r && unproven) {
		crash_check_forget_writes(ctx);
		r = doubt_settle(ctx, DOUBT_UNPROVEN);
	}
	return r ? r : context_read_server_status(ctx);
}

/* A data error is a difference too, and a purged log leaves no way to reach the primary's position. */
static bool is_proof_of_difference(const struct context *ctx, int result)
{
	return result == ROWS_DIFFER || result == CATALOG_DIFFERS ||
	       (result == -EIO && (status_has_data_error(&ctx->status) ||
				   ctx->status.io_errno == IO_ERRNO_SOURCE_FATAL));
}

/* The first failure may be an accident, such as the administrator's START REPLICA, and needs no pause. */
static int repeat_later(struct context *ctx, int result)
{
	const struct fault cause = *ctx->fault;
	const bool primary_works = context_remote_primary_writable(ctx);

	*ctx->fault = cause;
	fault_prepend(ctx->fault,
		      "the comparison of the tables could not finish, and will be repeated: ");
	if (result != -EAGAIN && primary_works) {
		run_timer_restart_or_clear(ctx->call, comparison_pause,
					   run_record_get(ctx->call, comparison_error));
		run_record_store(ctx->call, comparison_error, ctx->fault->reason);
	}
	return -EAGAIN;
}

int verification_run(struct context *ctx, const struct server_status *primary)
{
	const char *doubt = doubt_message(
		&ctx->doubt, doubt_prevents_vote(&ctx->doubt) ? DOUBT_TAINTED : DOUBT_UNPROVEN,
		ADVISE_NOTHING);
	int r = require_global_privileges(ctx);

	context_log(ctx, LOG_NOTICE, "%s: comparing them with those on %s", doubt,
		    ctx->repl.primary);
	if (!r)
		r = row_selection_prepare_session(ctx);
	if (!r)
		r = compare_doubted_data(ctx, primary);
	for (int attempt = 1;
	     (r == -EREMOTEIO || r == CATALOG_DIFFERS) && attempt < VERIFICATION_ATTEMPTS_MAX;
	     attempt++) {
		r = prepare_next_attempt(ctx, primary);
		if (!r)
			r = compare_doubted_data(ctx, primary);
	}
	if (!r && doubt_includes_primary(&ctx->doubt) && ctx->repl.nontransactional_epoch)
		row_comparison_report_equal(ctx);
	if (!r)
		r = accept_data(ctx);
	if (r && !is_proof_of_difference(ctx, r))
		return repeat_later(ctx, r);
	run_record_update(ctx->call, comparison_error, NULL);
	if (!r) {
		context_log(ctx, LOG_NOTICE, "the doubted tables are equal to the primary's");
		return 0;
	}
	fault_prepend(ctx->fault, "%s: ", doubt);
	return DIVERGED_TABLES;
}
