// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/crash_check.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/untrusted_dir.h"
#include "host/proc.h"
#include "mysql/server/process.h"
#include "mysql/state/server_run.h"

#define DEFAULT_TEMP_TABLESPACE "ibtmp1"
#define FLUSH_TIMEOUT_S 5
#define PROC_STAT_FIELDS_BEFORE_START_TIME 20 /* from the end of the command's name */

static int crash_check_fail(const struct context *ctx, int error)
{
	return fault_set_errno(ctx->fault, error, "cannot check %s for an unclean stop",
			       ctx->config->datadir);
}

/* The marker only leads to an alert, so a failure does not stop the server. */
static void mark_run_outside_cluster(const struct context *ctx, int dir)
{
	if (ctx->datadir_state.repl.epoch &&
	    untrusted_dir_replace_file(dir, RAN_OUTSIDE_MARKER_FILE, "", 0))
		context_log(ctx, LOG_WARNING,
			    "cannot record that a server has run outside the cluster");
}

/* While no server is running ------------------------------------------------------------------- */

static bool run_has_ended_cleanly(const struct server_run *run, int dir)
{
	return !run->crashed && !datadir_has_marker(dir, run->temp_tablespace);
}

void crash_check_after_stop(const char *datadir, pid_t server)
{
	AUTO_CLOSE int dir = -1;
	struct server_run run;

	if (!untrusted_dir_open(datadir, &dir) && !server_run_load(&run, dir) &&
	    (!server || strtol(run.process_id, NULL, 10) == server) &&
	    run_has_ended_cleanly(&run, dir))
		(void)unlinkat(dir, SERVER_RUN_FILE, 0);
}

/*
 * Describes a run that has no record, from the watermark. Returns -ENOENT if that is exact, as
 * after a stop, or belongs to other files.
 */
static int infer_unrecorded_run(const struct context *ctx, struct server_run *run)
{
	const struct gtid_watermark *mark = &ctx->datadir_required_gtids;
	char id[DATADIR_IDENTITY_SIZE];

	datadir_identity(ctx->config->datadir, id);
	if (!mark->damaged && (!mark->position || strcmp(mark->datadir_id, id) != 0))
		return -ENOENT;
	*run = (struct server_run){.durability = DURABILITY_UNKNOWN,
				   .temp_tablespace = DEFAULT_TEMP_TABLESPACE};
	if (!mark->damaged && !mark->predates_boot)
		read_boot_id(run->boot_id);
	return 0;
}

int crash_check_before_start(struct context *ctx)
{
	AUTO_CLOSE int dir = -1;
	struct server_run run;
	int r;

	if (untrusted_dir_open(ctx->config->datadir, &dir))
		return 0; /* the start reports that */
	r = server_run_load(&run, dir);
	/* The agent removes the record after its own clean stop, so this was another server's. */
	if (!r && run_has_ended_cleanly(&run, dir))
		mark_run_outside_cluster(ctx, dir);
	if (r == -ENOENT)
		r = infer_unrecorded_run(ctx, &run);
	if (r || run.crashed)
		return crash_check_fail(ctx, r == -ENOENT ? 0 : r);
	if (run_has_ended_cleanly(&run, dir))
		return crash_check_fail(ctx, untrusted_dir_remove_entry(dir, SERVER_RUN_FILE));
	run.crashed = true;
	return crash_check_fail(ctx, server_run_save(&run, dir));
}

/* While a server is running -------------------------------------------------------------------- */

static enum durability server_durability(const struct server_status *status)
{
	if (status->commits_are_durable)
		return DURABILITY_POWER_FAILURE;
	return status->delays_redo_writes ? DURABILITY_NONE : DURABILITY_PROCESS_CRASH;
}

/* Fills in all but the temporary tablespace. Returns 0 or -ESRCH. */
static int describe_current_run(const struct context *ctx, struct server_run *run)
{
	const pid_t server = sql_server_pid(ctx->sql);
	AUTO_BUF struct buf text = BUF_INIT;
	const char *field = proc_read(server, "stat", &text) ? NULL : strrchr(text.data, ')');
	long long ticks;

	for (int i = 0; field && i < PROC_STAT_FIELDS_BEFORE_START_TIME; i++)
		field = strchr(field + 1, ' ');
	if (!field)
		return -ESRCH;
	ticks = strtoll(field, NULL, 10);
	*run = (struct server_run){.durability = server_durability(&ctx->status)};
	(void)snprintf(run->process_id, sizeof(run->process_id), "%d:%lld", server, ticks);
	read_boot_id(run->boot_id);
	run->started_at_ms = clock_ms(CLOCK_REALTIME) - clock_ms(CLOCK_BOOTTIME) +
			     ticks * 1000 / sysconf(_SC_CLK_TCK);
	return 0;
}

static bool is_same_run(const struct server_run *a, const struct server_run *b)
{
	return !strcmp(a->process_id, b->process_id) && !strcmp(a->boot_id, b->boot_id);
}

/* Only MariaDB's applier stores its position in the transactions that it commits. */
static int query_engine_position(struct context *ctx, int dir, enum engine_position *ret_position)
{
	AUTO_GTID struct gtid_set applied = GTID_SET_INIT(GTID_MARIADB);
	AUTO_GTID struct gtid_set logged = GTID_SET_INIT(GTID_MARIADB);
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r;

	*ret_position = ENGINE_POSITION_UNKNOWN;
	if (ctx->status.executed_gtids.flavour != GTID_MARIADB || ctx->status.applying ||
	    ctx->datadir_state.server_state != STATE_REPLICATING || context_is_dual_primary(ctx) ||
	    faccessat(dir, "mysql/gtid_slave_pos.ibd", F_OK, 0) < 0)
		return 0;
	r = context_query(ctx, &rows,
			  "SELECT @@global.gtid_slave_pos AS applied, "
			  "@@global.gtid_binlog_pos AS logged, @@global.server_id AS id");
	if (!r && !gtid_parse(&applied, rows_get_or_empty(&rows, 0, "applied")) &&
	    !gtid_parse(&logged, rows_get_or_empty(&rows, 0, "logged")))
		*ret_position = engine_position_compare(&applied, &logged,
							(uint32_t)rows_number(&rows, 0, "id", 0));
	return r;
}

/* MySQL's crash recovery completes them from the binary log. */
static int query_prepared_xa_transactions(struct context *ctx, bool *ret_found)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const bool mariadb = ctx->status.executed_gtids.flavour == GTID_MARIADB;
	const int r = mariadb ? context_query(ctx, &rows, "XA RECOVER") : 0;

	*ret_found = rows_count(&rows) > 0;
	return r;
}

static int raise_doubt(struct context *ctx, enum doubt_cause cause, const char *reason,
		       const char *detail)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(&text, "%s%s%s", reason, *detail ? ": " : "", detail);
	return doubt_raise(ctx, cause, text.data);
}

/* Aria's crash recovery modifies the tables too, so this runs after it. */
static int evaluate_unclean_stop(struct context *ctx, int dir, const struct server_run *ended,
				 const struct server_run *current)
{
	struct unclean_stop stop = {.rebooted = strcmp(ended->boot_id, current->boot_id) != 0,
				    .durability = ended->durability,
				    .configured_durability = current->durability};
	char table[TABLE_FILE_NAME_SIZE];
	const char *doubt;
	int r = query_engine_position(ctx, dir, &stop.engine_position);

	if (!r)
		r = query_prepared_xa_transactions(ctx, &stop.has_prepared_xa_transactions);
	if (r)
		return r;
	r = find_unprotected_file(dir, EMPTY_DEFINITION, ended->started_at_ms, table);
	stop.has_empty_definition = *table;
	doubt = unclean_stop_doubt(&stop);
	if (!r && doubt)
		return raise_doubt(ctx, CAUSE_UNCLEAN_STOP, doubt, table);
	if (!r)
		r = find_unprotected_file(dir, NONTRANSACTIONAL_DATA, ended->started_at_ms, table);
	if (r || !*table)
		return crash_check_fail(ctx, r);
	return raise_doubt(ctx, CAUSE_NONTRANSACTIONAL_WRITE, WRITTEN_TABLES_DETAIL, table);
}

/*
 * Writing the redo log at each commit costs little without a sync, and makes a process crash safe.
 * live_settings_correct() would come too late: the run's record keeps the lowest durability that was seen.
 */
static void stop_delaying_redo_writes(struct context *ctx, struct server_run *run)
{
	if (run->durability != DURABILITY_NONE)
		return;
	context_log(
		ctx, LOG_WARNING,
		"changing innodb_flush_log_at_trx_commit from 0 to 2, so that a crash of the server loses no commit");
	if (!context_query(ctx, NULL, "SET GLOBAL innodb_flush_log_at_trx_commit=2"))
		run->durability = DURABILITY_PROCESS_CRASH;
	else
		context_log(ctx, LOG_WARNING, "%s", ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
}

static int query_temp_tablespace(struct context *ctx, struct server_run *run)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(ctx, &rows,
				    "SELECT @@global.innodb_data_home_dir AS home, "
				    "@@global.innodb_temp_data_file_path AS files");
	const char *home = rows_get(&rows, 0, "home"),
		   *files = rows_get_or_empty(&rows, 0, "files");

	(void)snprintf(run->temp_tablespace, sizeof(run->temp_tablespace), "%s%s%.*s",
		       home ? home : "", home && *home ? "/" : "", (int)strcspn(files, ":"), files);
	return r;
}

/* A full disk must not fail a running server. Without a record, the watermark reveals a crash. */
static void save_run_or_warn(const struct context *ctx, int dir, const struct server_run *run)
{
	const int r = server_run_save(run, dir);

	if (r)
		context_log(ctx, LOG_WARNING, "cannot write %s/" SERVER_RUN_FILE ": %s",
			    ctx->config->datadir, strerror(-r));
}

/*
 * Brings the record up to date. A record of another process counts as an unclean stop: if the server
 * was restarted outside the cluster, nothing shows how that process ended.
 */
static int update_recorded_run(struct context *ctx, int dir, struct server_run *current)
{
	AUTO_CLOSE int lock = -1;
	struct server_run recorded;
	int r = statedir_lock(ctx->call->instance, &ctx->deadline, &lock);

	if (r == -ETIMEDOUT) /* any other error is of /var/lib/quorate, which this does not need */
		return crash_check_fail(ctx, r);
	r = server_run_load(&recorded, dir);
	if (r && r != -ENOENT)
		return crash_check_fail(ctx, r);
	if (!r && is_same_run(&recorded, current)) {
		if (current->durability < recorded.durability) {
			recorded.durability = current->durability;
			save_run_or_warn(ctx, dir, &recorded);
		}
		return 0;
	}
	if (!process_started_by_agent(sql_server_pid(ctx->sql)))
		mark_run_outside_cluster(ctx, dir);
	/* Data that have never replicated in this cluster are the administrator's. */
	r = !r && ctx->datadir_state.repl.epoch ?
		    evaluate_unclean_stop(ctx, dir, &recorded, current) :
		    0;
	if (!r)
		r = query_temp_tablespace(ctx, current);
	if (r)
		return r;
	(void)unlinkat(dir, SERVER_RUN_FILE, 0); /* even if there is no space for the new one */
	stop_delaying_redo_writes(ctx, current);
	save_run_or_warn(ctx, dir, current);
	return 0;
}

int crash_check_running_server(struct context *ctx)
{
	AUTO_CLOSE int dir = -1;
	struct server_run current, recorded;
	int r = untrusted_dir_open(ctx->config->datadir, &dir);

	if (!r)
		r = describe_current_run(ctx, &current);
	if (r)
		return crash_check_fail(ctx, r);
	if (server_run_load(&recorded, dir) || !is_same_run(&recorded, &current) ||
	    current.durability < recorded.durability)
		r = update_recorded_run(ctx, dir, &current);
	doubt_load_kind(ctx, DOUBT_UNPROVEN);
	if (r || doubt_suggests_damage(&ctx->doubt) || !status_has_corruption_error(&ctx->status))
		return r;
	/* A restart erases the error. Until then, each call tries again to write the marker. */
	if (raise_doubt(ctx, CAUSE_CORRUPTION, "a table is corrupt", ctx->status.last_repl_error))
		*ctx->fault = FAULT_INIT;
	return 0;
}

/* Closing a table modifies its files too, and so comes first. */
void crash_check_forget_writes(struct context *ctx)
{
	AUTO_CLOSE int dir = -1, lock = -1;
	struct server_run current, recorded;

	if (context_execute(ctx, "SET lock_wait_timeout=%d", FLUSH_TIMEOUT_S) ||
	    context_execute(ctx, "FLUSH LOCAL TABLES"))
		context_log_and_clear_fault(ctx, LOG_INFO);
	else if (!untrusted_dir_open(ctx->config->datadir, &dir) && !syncfs(dir) &&
		 !statedir_lock(ctx->call->instance, &ctx->deadline, &lock) &&
		 !describe_current_run(ctx, &current) && !server_run_load(&recorded, dir) &&
		 is_same_run(&recorded, &current)) {
		recorded.started_at_ms = clock_ms(CLOCK_REALTIME) + 1;
		save_run_or_warn(ctx, dir, &recorded);
	}
	if (context_execute(ctx, "SET lock_wait_timeout=DEFAULT"))
		context_log_and_clear_fault(ctx, LOG_INFO);
}
