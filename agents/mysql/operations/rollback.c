// SPDX-License-Identifier: BSD-3-Clause
/*
 * Removes errant transactions from a running server. Maintenance statements are only dropped from the
 * GTID history. MariaDB's row changes are saved (errant.c), undone by a flashback, and verified against
 * the primary (rollback.h). Anything else needs a full copy.
 */

#include "mysql/operations/rollback.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "mysql/crash_check.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "mysql/operations/errant.h"
#include "mysql/copy/staging.h"
#include "mysql/operations/operations.h"
#include "mysql/server/process.h"

#define MARIADB_CLIENT "/usr/bin/mariadb"
#define MYSQL_SCANNED_BINLOGS_MAX 4 /* errant transactions are detected within seconds */
#define WRITER_QUIET_PERIOD_MS 5000

int defer_to_repair(const struct context *ctx)
{
	if (ctx->policy.rollback == ROLLBACK_REQUEST)
		return DIVERGED_ERRANT;
	return ctx->policy.rollback == ROLLBACK_POSTPONE ? -EAGAIN : 0;
}

static int errant_refuse_rollback(struct context *ctx, const char *why)
{
	return context_fail(ctx, DIVERGED_ERRANT, "cannot roll back errant transactions: %s", why);
}

/* Like errant_refuse_rollback(), for the reason in the fault. */
static int errant_fail_rollback(struct context *ctx)
{
	fault_prepend(ctx->fault, "cannot roll back errant transactions: ");
	return DIVERGED_ERRANT;
}

static int errant_defer_dropping_maintenance(struct errant_binlogs *e)
{
	const int r = defer_to_repair(e->ctx);

	e->changes_no_data = true;
	if (!r)
		return 0;
	return context_fail(e->ctx, r, "errant maintenance statements were logged on this replica");
}

/* MariaDB -------------------------------------------------------------------------------------- */

/*
 * Executes the statements in `script` without logging them. The client needs root's identity to log
 * in, and the server's user controls the statements, so its commands and its file access are off.
 */
static int errant_execute_script(struct context *ctx, int script)
{
	const struct mysql_config *c = ctx->config;
	char login[PATH_MAX + 20] = "--no-defaults", socket[PATH_MAX + 20];
	const char *const argv[] = {MARIADB_CLIENT,
				    login,
				    socket,
				    "--init-command=SET sql_log_bin=0",
				    "--binary-mode",
				    "--local-infile=0",
				    "--loose-sandbox", /* older clients only warn */
				    CLIENT_NO_TLS_VERIFY_OPTION,
				    c->sql_option_file ? NULL : "--user",
				    c->sql_user,
				    NULL};

	if (c->sql_option_file)
		(void)snprintf(login, sizeof(login), "--defaults-file=%s", c->sql_option_file);
	(void)snprintf(socket, sizeof(socket), "--socket=%s", c->socket);
	return errant_run_program(
		ctx, &(struct spawn_options){.argv = argv, .stdin_fd = script, .stdout_fd = -1});
}

/*
 * Finds the touched rows. They are read from the events as they were logged, and not from the flashback,
 * which they serve to verify. Returns DIVERGED_ERRANT if they do not contain what a flashback needs.
 */
static int errant_find_touched_rows(struct errant_binlogs *e, struct touched_rows *touched)
{
	struct context *ctx = e->ctx;
	AUTO_CLOSE int sql = memfd_create("errant", MFD_CLOEXEC);
	int r = sql < 0 ? fault_set_errno(ctx->fault, -errno, "memfd_create") :
			  errant_dump_sql(e, "--base64-output=auto", sql);

	if (!r)
		r = touched_rows_read(ctx, sql, touched);
	return r ? errant_fail_rollback(ctx) : 0;
}

/* Returns whether the foreign key in row `i` passes on a change that was made to the table. */
static bool foreign_key_cascades(const struct rows *keys, size_t i,
				 const struct touched_table *table)
{
	if (strcmp(rows_get_or_empty(keys, i, "db"), table->database) != 0 ||
	    strcmp(rows_get_or_empty(keys, i, "parent"), table->name) != 0)
		return false;
	return (table->updated && rows_is_true(keys, i, "on_update")) ||
	       (table->deleted && rows_is_true(keys, i, "on_delete"));
}

/*
 * Returns DIVERGED_ERRANT if a foreign key may have passed an errant change on to other rows. The binary log
 * does not contain those, so they can be neither restored nor compared.
 */
static int errant_refuse_fk_cascades(struct context *ctx, const struct touched_rows *touched)
{
	AUTO_ROWS struct rows keys = ROWS_INIT;
	const int r = context_query(
		ctx, &keys,
		"SELECT DISTINCT BINARY unique_constraint_schema AS db, BINARY referenced_table_name AS parent, "
		"update_rule IN ('CASCADE', 'SET NULL') AS on_update, delete_rule IN ('CASCADE', 'SET NULL') AS on_delete "
		"FROM information_schema.referential_constraints HAVING on_update OR on_delete");

	for (size_t i = 0; i < rows_count(&keys); i++)
		for (size_t k = 0; k < touched->table_count; k++)
			if (foreign_key_cascades(&keys, i, &touched->tables[k]))
				return errant_refuse_rollback(
					ctx, "a foreign key may have cascaded them to other rows");
	return r;
}

/*
 * Undoes the errant row changes. The data is tainted meanwhile: a flashback is not logged, so an
 * interrupted one can be neither resumed nor repeated. The script stays in memory, because it is not
 * encrypted.
 */
static int errant_run_flashback(struct errant_binlogs *e)
{
	struct context *ctx = e->ctx;
	AUTO_CLOSE int script = memfd_create("flashback", MFD_CLOEXEC);
	int r = script < 0 ? fault_set_errno(ctx->fault, -errno, "memfd_create") :
			     errant_dump_sql(e, "--flashback", script);

	if (!r && lseek(script, 0, SEEK_SET) < 0)
		r = fault_set_errno(ctx->fault, -errno, "lseek");
	if (!r)
		r = gtid_reset_require_no_writer(ctx, 0);
	if (r == -EAGAIN)
		return r;
	if (!r)
		r = doubt_begin_step(ctx, CAUSE_ROLLBACK, NULL);
	if (!r)
		r = errant_execute_script(ctx, script);
	return r ? errant_fail_rollback(ctx) : 0;
}

/*
 * Resets the server's GTID history to the last position that it shares with the primary. Returns -EAGAIN
 * if it has logged more since ctx->status was read, because the reset would hide that.
 */
static int errant_reset_gtid_history(struct context *ctx, const struct server_status *primary,
				     const struct gtid_set *common)
{
	AUTO_FREE char *position = gtid_text(common);
	AUTO_BUF struct buf state = BUF_INIT;
	int r;

	binlog_state_print_common(&ctx->status.binlog_state, &primary->binlog_state, &state);
	if (!position || buf_error(&state))
		return fault_no_memory(ctx->fault);
	r = gtid_reset_unless_written(ctx, state.data, position);
	return r ? r : context_read_server_status(ctx);
}

/* Returns why flashback cannot undo the errant transactions, or NULL. */
static const char *errant_why_no_flashback(const struct log_scan *tail)
{
	if (tail->has_common_trx_after_errant)
		return "replicated transactions were applied after the errant ones";
	if (tail->has_unprintable_table_name)
		return UNPRINTABLE_TABLE_NAME_MESSAGE;
	if (tail->has_statement_events)
		return "the transactions contain statements other than row changes";
	return NULL;
}

static int errant_save_or_defer(struct errant_binlogs *e)
{
	const int r = defer_to_repair(e->ctx);

	if (!r)
		return errant_save_to_file(e);
	return context_fail(e->ctx, r,
			    "errant transactions have changed data on this replica: %s to %s",
			    e->tail_scan.first_extra_gtid, e->tail_scan.last_extra_gtid);
}

/* The reset of the history has removed the source. */
static int errant_compare_touched_rows(struct context *ctx, const struct server_status *primary,
				       struct touched_rows *touched)
{
	int r = source_set_semisync(ctx, false);

	if (!r)
		r = replica_enforce_commit_order(ctx, &primary->executed_gtids);
	if (!r)
		r = replica_change_source(ctx, context_remote_primary(ctx), NULL);
	return r ? r : row_comparison_verify(ctx, primary, touched);
}

/* No file holds what a client has committed since the rollback began, so the full copy must not discard it. */
static void keep_unsaved_commits(struct context *ctx)
{
	struct fault fault = FAULT_INIT;

	if (staging_keep_data(ctx->config, "a client's commit during a rollback", &fault))
		context_log(ctx, LOG_ERR, "%s", fault.reason);
}

/*
 * Returns whether errant transactions may come from a privileged client that has outlasted the demotion. A job
 * that connects for each statement is rarely seen, but its commits are, until this node follows a primary.
 */
static bool demotion_has_left_a_writer(const struct context *ctx)
{
	const char *position = run_record_get(ctx->call, demotion_position);
	AUTO_GTID struct gtid_set final = GTID_SET_INIT(ctx->status.executed_gtids.flavour);

	if (run_record_get(ctx->call, had_privileged_client))
		return true;
	return position && ctx->datadir_state.server_state == STATE_PRIMARY &&
	       !gtid_parse(&final, position) && !gtid_contains(&final, &ctx->status.executed_gtids);
}

/*
 * Undoes the errant row changes and removes them from the history. The data stays tainted unless the
 * touched rows then equal the primary's.
 *
 * A commit during the rollback costs a full copy, so a client that may be a recurring job must have paused first.
 */
static int errant_undo_and_verify(struct errant_binlogs *e, const struct server_status *primary,
				  const struct gtid_set *common)
{
	struct context *ctx = e->ctx;
	AUTO_TOUCHED_ROWS struct touched_rows touched = {.table_count = 0};
	const bool may_recur = e->tail_scan.extra_trx_count > 1 || demotion_has_left_a_writer(ctx);
	int r = gtid_reset_require_no_writer(ctx, may_recur ? WRITER_QUIET_PERIOD_MS : 0);

	if (!r)
		r = row_selection_prepare_session(ctx);
	if (!r)
		r = errant_find_touched_rows(e, &touched);
	if (!r)
		r = errant_refuse_fk_cascades(ctx, &touched);
	if (r)
		return r;
	r = row_comparison_request(ctx, common, &touched);
	if (r)
		return r == -ENOMSG || r == -EREMOTEIO ? errant_fail_rollback(ctx) : r;
	r = errant_run_flashback(e);
	if (r)
		return r;
	r = errant_reset_gtid_history(ctx, primary, common);
	if (r == -EAGAIN)
		keep_unsaved_commits(ctx);
	if (r)
		return r;
	if (errant_compare_touched_rows(ctx, primary, &touched)) {
		if (ctx->status.errant_count)
			keep_unsaved_commits(ctx);
		return errant_fail_rollback(ctx);
	}
	return doubt_settle(ctx, DOUBT_TAINTED);
}

static int errant_remove_tail(struct errant_binlogs *e, const struct server_status *primary,
			      const struct gtid_set *common)
{
	struct context *ctx = e->ctx;
	const struct log_scan *tail = &e->tail_scan;
	const char *obstacle = errant_why_no_flashback(tail);
	int r;

	if (!obstacle && tail->maintenance_trx_count == tail->extra_trx_count) {
		r = errant_defer_dropping_maintenance(e);
		return r ? r : errant_reset_gtid_history(ctx, primary, common);
	}
	if (!obstacle && ctx->config->rejoin != REJOIN_AUTO)
		obstacle = "they change data, which requires rejoin=auto";
	r = errant_save_or_defer(e);
	if (r)
		return r;
	return obstacle ? errant_refuse_rollback(ctx, obstacle) :
			  errant_undo_and_verify(e, primary, common);
}

static int errant_scan_binlogs(struct errant_binlogs *e, const struct server_status *primary)
{
	const int r = errant_open_binlogs(e, true);

	if (r || !*e->binlog_access.index_path)
		return r ? r : errant_refuse_rollback(e->ctx, "the binary log is off");
	return log_scan_for_extra_gtids(&e->tail_scan, &e->binlog_access, &primary->binlog_state,
					e->ctx->fault);
}

int errant_scan_and_save(struct context *ctx, const struct server_status *primary)
{
	AUTO_ERRANT_BINLOGS struct errant_binlogs e = {.ctx = ctx, .datadir_fd = -1};
	const int r = errant_scan_binlogs(&e, primary);

	if (r || e.tail_scan.maintenance_trx_count == e.tail_scan.extra_trx_count)
		return r;
	return errant_save_or_defer(&e);
}

/* A restored former primary reuses GTIDs with its own server ID, which a scan takes for the primary's. */
static bool local_writes_may_look_common(const struct context *ctx,
					 const struct server_status *primary,
					 const struct gtid_set *common)
{
	const struct gtid_set *executed = &ctx->status.executed_gtids;
	long long self = 0;

	(void)num_parse(ctx->status.server_id_or_uuid, 0, UINT32_MAX, &self);
	for (size_t i = 0; i < executed->range_count; i++) {
		const struct gtid_range *last = &executed->ranges[i];
		const uint64_t shared = gtid_last_in_domain(common, last->domain).to;

		if (last->server_id == self && last->to > shared &&
		    binlog_state_last_sequence(&primary->binlog_state, last->domain,
					       last->server_id) > shared)
			return true;
	}
	return false;
}

/*
 * Returns 0 if the scan has seen every errant transaction. Their number is no evidence of that: a local one
 * skips the sequence numbers of all transactions that are about to commit.
 */
static int errant_require_complete_scan(struct errant_binlogs *e,
					const struct server_status *primary,
					const struct gtid_set *common, bool written_here)
{
	struct context *ctx = e->ctx;
	AUTO_GTID struct gtid_set oldest = GTID_SET_INIT(GTID_MARIADB);
	const int r = written_here ? query_binlog_start_position(ctx, true, &oldest) : 0;

	if (r < 0)
		return r;
	if (written_here && local_writes_may_look_common(ctx, primary, common))
		return errant_refuse_rollback(
			ctx, "the primary has other transactions with their GTIDs");
	if (r || !e->tail_scan.extra_trx_count || !gtid_contains(common, &oldest))
		return errant_refuse_rollback(ctx,
					      "the transactions were purged from the binary log");
	return 0;
}

/*
 * Returns whether the server has only added transactions of its own to the replicated ones, and the primary has
 * never received one from it. That describes a former primary whose very first commit is errant.
 */
static bool only_own_transactions_are_unknown(const struct server_status *status,
					      const struct server_status *primary)
{
	long long self = 0;

	if (!status->slave_pos.range_count ||
	    num_parse(status->server_id_or_uuid, 0, UINT32_MAX, &self))
		return false;
	for (size_t i = 0; i < status->binlog_state.count; i++) {
		const struct binlog_state_entry *last = &status->binlog_state.entries[i];
		const uint64_t theirs = binlog_state_last_sequence(&primary->binlog_state,
								   last->domain, last->server_id);

		if (last->server_id == self ? theirs != 0 : theirs < last->sequence)
			return false;
	}
	return true;
}

static int errant_rollback_mariadb(struct errant_binlogs *e, const struct server_status *primary)
{
	struct context *ctx = e->ctx;
	AUTO_GTID struct gtid_set common = GTID_SET_INIT(GTID_MARIADB);
	const struct server_status *status = &ctx->status;
	const bool written_here = status->errant_count ||
				  only_own_transactions_are_unknown(status, primary);
	int r = 0;

	/* Find the last position that this server shares with the primary. */
	if (written_here && status_has_received(primary, &status->slave_pos))
		r = gtid_merge(&common, &status->slave_pos) ? fault_no_memory(ctx->fault) : 0;
	else if (binlog_state_common_position(&status->binlog_state, &primary->binlog_state,
					      &common))
		r = errant_refuse_rollback(
			ctx, "the history of the primary does not go back far enough");
	if (!r)
		r = errant_scan_binlogs(e, primary);
	if (!r)
		r = errant_require_complete_scan(e, primary, &common, written_here);
	if (r)
		return r;
	e->start_in_older_binlog =
		logfile_list_find(&e->binlog_files, e->tail_scan.tail_start_file) + 1 <
		e->binlog_files.count;
	r = errant_remove_tail(e, primary, &common);
	if (!r)
		context_log(ctx, LOG_WARNING,
			    "rolled back errant transactions %s to %s on this node",
			    e->tail_scan.first_extra_gtid, e->tail_scan.last_extra_gtid);
	return r;
}

/* MySQL ---------------------------------------------------------------------------------------- */

/*
 * Counts the maintenance statements that are not in `known`, newest first and up to `wanted`, the number
 * of errant transactions. Also sets e->start_in_older_binlog, if the newest file is readable.
 */
static uint64_t count_maintenance_statements(struct errant_binlogs *e, const struct gtid_set *known,
					     uint64_t wanted)
{
	const struct logfile_list *files = &e->binlog_files;
	uint64_t count = 0;

	for (size_t i = 1; i <= files->count && i <= MYSQL_SCANNED_BINLOGS_MAX && count < wanted;
	     i++) {
		struct mysql_errant_tail tail;
		AUTO_CLOSE int fd = -1;

		if (logfile_open(&e->binlog_access, files->names[files->count - i], &fd) ||
		    mysql_errant_tail_find(fd, known, false, &tail))
			break;
		if (i == 1)
			e->start_in_older_binlog = tail.transaction_count < wanted;
		count += tail.maintenance_trx_count;
	}
	return count;
}

static int errant_rollback_mysql(struct errant_binlogs *e, const struct server_status *primary)
{
	struct context *ctx = e->ctx;
	AUTO_GTID struct gtid_set errant = GTID_SET_INIT(GTID_MYSQL),
				  kept = GTID_SET_INIT(GTID_MYSQL);
	AUTO_FREE char *text = NULL;
	uint64_t count;
	int r;

	if (status_find_errant(&ctx->status, primary, &errant) ||
	    gtid_subtract(&ctx->status.executed_gtids, &errant, &kept))
		return fault_no_memory(ctx->fault);
	count = gtid_count_transactions(&errant);
	r = errant_open_binlogs(e, true);
	if (!r && count_maintenance_statements(e, &kept, count) != count)
		r = errant_refuse_rollback(ctx, "MySQL has no flashback");
	if (!r)
		r = errant_defer_dropping_maintenance(e);
	if (r)
		return r;
	text = gtid_text(&kept);
	r = text ? gtid_reset_history(ctx, text, NULL) : fault_no_memory(ctx->fault);
	if (!r)
		context_log(ctx, LOG_WARNING,
			    "removed %" PRIu64
			    " errant maintenance statements from the GTID history",
			    count);
	return r;
}

/*
 * Returns whether the server has committed since the agent last stopped it cleanly. Only such a stop
 * leaves an exact watermark, which the node replaces when it next replicates.
 */
static bool has_committed_since_clean_stop(const struct context *ctx)
{
	const struct gtid_watermark *mark = &ctx->datadir_required_gtids;
	AUTO_GTID struct gtid_set stopped_at = GTID_SET_INIT(ctx->dialect->flavour);

	return mark->position && !*mark->datadir_id && !gtid_parse(&stopped_at, mark->position) &&
	       !gtid_contains(&stopped_at, &ctx->status.executed_gtids);
}

/* After an unclean stop, the watermark is no proof of that. A former primary has an alert of its own. */
static bool replica_has_run_outside_cluster(const struct context *ctx)
{
	AUTO_CLOSE int dir = -1;

	return ctx->datadir_state.server_state == STATE_REPLICATING &&
	       !untrusted_dir_open(ctx->config->datadir, &dir) &&
	       datadir_has_marker(dir, RAN_OUTSIDE_MARKER_FILE);
}

/* Raises an alert if clients may have been told that the errant transactions were committed. */
static void alert_if_acknowledged(const struct errant_binlogs *e, bool committed_since_stop,
				  bool committed_since_demotion)
{
	struct context *ctx = e->ctx;
	/* Each start of the server opens a new binary log. */
	const bool by_foreign_process = e->start_in_older_binlog ||
					!process_started_by_agent(process_find(ctx->config));

	/*
	 * Crash recovery has discarded every commit that was still waiting. One that remains had been
	 * completed, so something other than a node of the cluster has acknowledged or released it.
	 */
	if (ctx->datadir_state.may_lack_commits)
		context_alert_data_loss(
			ctx,
			"commits of this former primary were lost in the failover, although they may have been acknowledged: see quorate.errant-* and its previous data");
	else if (committed_since_stop && by_foreign_process)
		context_alert_data_loss(
			ctx,
			"this server has committed transactions while it ran outside the cluster, and the primary lacks them: see quorate.errant-* and its previous data");
	else if (committed_since_demotion)
		context_alert_data_loss(
			ctx,
			"a privileged client has committed on this server after its demotion, and the primary lacks that: point the client at the primary, and see quorate.errant-*");
}

int errant_rollback(struct context *ctx, const struct server_status *primary)
{
	AUTO_ERRANT_BINLOGS struct errant_binlogs e = {.ctx = ctx, .datadir_fd = -1};
	const bool committed_since_stop = has_committed_since_clean_stop(ctx) ||
					  replica_has_run_outside_cluster(ctx);
	const bool committed_since_demotion = demotion_has_left_a_writer(ctx);
	bool may_change_data;
	int r;

	if (ctx->config->rejoin == REJOIN_MANUAL)
		return context_fail(
			ctx, DIVERGED_ERRANT,
			"cannot replicate from %s: this server has errant transactions, and rejoin=manual",
			ctx->repl.primary);
	r = ctx->dialect->flavour == GTID_MYSQL ? errant_rollback_mysql(&e, primary) :
						  errant_rollback_mariadb(&e, primary);
	may_change_data = r == DIVERGED_ERRANT ||
			  e.tail_scan.maintenance_trx_count < e.tail_scan.extra_trx_count;
	if (may_change_data && !e.changes_no_data)
		alert_if_acknowledged(&e, committed_since_stop, committed_since_demotion);
	return r ? r : context_read_server_status(ctx);
}
