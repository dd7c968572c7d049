// SPDX-License-Identifier: BSD-3-Clause
/*
 * Replica operations on the local server: set the source, and start and stop the receiver and the
 * applier.
 *
 * MariaDB purges relay logs whenever START SLAVE finds both threads stopped. So the applier is
 * started before the receiver is stopped, and relay logs from before a restart are replayed from
 * their files before any START SLAVE. Each function expects a current ctx->status, from
 * context_read_server_status(). The agent owns only the default channel, which has no name.
 */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>

#include "mysql/operations/incomplete_transaction.h"
#include "mysql/server/log_tail.h"
#include "mysql/server/process.h"
#include "mysql/slave_pos_table.h"

#define REPLICA_FREE_BYTES_MIN (1U << 20)
#define SQL_MASTER_INFO_ERROR 1201 /* ER_MASTER_INFO */

#define RECEIVER_EXIT_TIMEOUT_MS 20
#define RECEIVER_POLL_INTERVAL_MS 4
#define BACKUP_LOCK_POLL_INTERVAL_MS 20
#define SQL_BACKUP_LOCK_ERROR 3857    /* ER_RPL_CANT_STOP_REPLICA_WHILE_LOCKED_BACKUP */
#define SQL_RELAY_LOG_INIT_ERROR 1872 /* ER_REPLICA_AM_INIT_REPOSITORY */

/* The replication source ----------------------------------------------------------------------- */

/* Lowers `position` to what `theirs` has too, and drops the domains that it lacks. */
static void replica_limit_to_common_gtids(struct gtid_set *position, const struct gtid_set *theirs)
{
	size_t kept = 0;

	for (size_t i = 0; i < position->range_count; i++) {
		const struct gtid_range own = position->ranges[i],
					other = gtid_last_in_domain(theirs, own.domain);

		if (other.to)
			position->ranges[kept++] = own.to < other.to ? own : other;
	}
	position->range_count = kept;
}

int replica_require_space(struct context *ctx)
{
	if (!disk_is_full(ctx->config->datadir, REPLICA_FREE_BYTES_MIN))
		return 0;
	return context_fail(ctx, -ENOSPC, "cannot set up replication: the disk of %s is full",
			    ctx->config->datadir);
}

/*
 * Sets gtid_slave_pos, where replication resumes, to include the transactions written here as a
 * primary. In dual-primary mode, the other node may lack part of this node's domain.
 */
static int replica_set_resume_position(struct context *ctx, const struct gtid_set *theirs)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MARIADB);
	AUTO_FREE char *text = NULL;
	int r = replica_require_space(ctx);

	if (r)
		return r;
	/* MySQL finds the position itself, but a restored backup names relay logs that it lacks. */
	if (ctx->dialect->flavour != GTID_MARIADB)
		return context_execute(ctx, "RESET REPLICA" FOR_DEFAULT_CHANNEL);
	if (gtid_copy(&position, &ctx->status.executed_gtids))
		return fault_no_memory(ctx->fault);
	r = slave_pos_table_ensure(ctx);
	if (!r && theirs) {
		replica_limit_to_common_gtids(&position, theirs);
		/* Strict mode would reject a position that is behind the local binary log. */
		r = context_execute(ctx, "SET GLOBAL gtid_strict_mode=0");
	}
	text = gtid_text(&position);
	if (!r)
		r = context_execute_with_literal(ctx, "SET GLOBAL gtid_slave_pos=", text);
	/* Enable strict mode even if the agent did not start the server. */
	return r ? r : context_execute(ctx, "SET GLOBAL gtid_strict_mode=1");
}

/* The statement contains the password, so it is sent only over the local socket. */
static int replica_configure_source(struct context *ctx, const struct config_node *node)
{
	const struct dialect *d = ctx->dialect;
	const char *word = d->source_option_prefix;
	const struct mysql_config *c = ctx->config;
	const struct {
		const char *name, *value;
	} files[] = {{"CA", c->ssl_ca}, {"CERT", c->ssl_cert}, {"KEY", c->ssl_key}};
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	buf_addf(&text, "%s %s_HOST=", d->change_source, word);
	sql_quote(&text, node->address);
	buf_addf(&text, ", %s_PORT=%d, %s_USER=", word, node->port, word);
	sql_quote(&text, c->replication_user);
	buf_addf(&text, ", %s_PASSWORD=", word);
	sql_quote(&text, ctx->repl_password);
	buf_addf(&text, ", %s_CONNECT_RETRY=1, %s_HEARTBEAT_PERIOD=1, %s_DELAY=0", word, word,
		 word);
	buf_addf(&text, ", %s_SSL=%d", word, c->replication_require_ssl);
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		if (!files[i].value)
			continue;
		buf_addf(&text, ", %s_SSL_%s=", word, files[i].name);
		sql_quote(&text, files[i].value);
	}
	if (c->ssl_verify != PARAM_UNSET_CHOICE)
		buf_addf(&text, ", %s_SSL_VERIFY_SERVER_CERT=%d", word,
			 c->ssl_verify == CONFIG_TRUE);
	buf_addf(&text, ", %s%s", d->follow_by_gtid_options, d->channel_clause);
	r = buf_error(&text) ? fault_no_memory(ctx->fault) : context_execute(ctx, "%s", text.data);
	explicit_bzero(text.data, text.length);
	return r;
}

int replica_stop_other_channels(struct context *ctx)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = context_query(ctx, &rows, "%s", ctx->dialect->all_channels_status_query);

	for (size_t i = 0; !r && i < rows_count(&rows); i++) {
		const char *name = rows_get_or_empty(&rows, i, ctx->dialect->channel_name_column);

		if (!*name ||
		    (!strcmp(rows_get_or_empty(&rows, i, ctx->dialect->io_running_column), "No") &&
		     !rows_is_true(&rows, i, ctx->dialect->sql_running_column)))
			continue;
		context_log(
			ctx, LOG_WARNING,
			"stopping replication channel '%s', which would write to a replica; set it up on the primary",
			name);
		r = context_execute_with_literal(ctx, ctx->dialect->stop_named_channel, name);
	}
	return r;
}

int replica_set_semisync(struct context *ctx, bool acknowledges)
{
	return context_execute(ctx, "SET GLOBAL %s_enabled=%d",
			       ctx->dialect->semisync_replica_prefix, acknowledges);
}

int replica_change_source(struct context *ctx, const struct config_node *node,
			  const struct gtid_set *theirs)
{
	int r = ctx->status.read_only ? replica_stop_other_channels(ctx) : 0;

	if (!r)
		r = replica_set_resume_position(ctx, theirs);
	if (!r)
		r = replica_configure_source(ctx, node);
	if (r == -EREMOTEIO && sql_error_number(ctx->sql) == SQL_MASTER_INFO_ERROR) {
		/* A full disk or a power failure has damaged master.info, which only a reset removes. */
		context_log_and_clear_fault(ctx, LOG_WARNING);
		r = context_execute(ctx, "%s", ctx->dialect->reset_replica_all);
		if (!r)
			r = replica_configure_source(ctx, node);
	}
	if (!r && durability_sync_info_files(ctx))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	return r;
}

/* The receiver and the applier ----------------------------------------------------------------- */

/*
 * When MariaDB's semi-synchronous receiver exits, it connects to its source to end its session
 * there. If the source is unreachable, STOP SLAVE interrupts that attempt only when it repeats its
 * signal, after 2 s. Killing the thread first makes the first signal interrupt it.
 */
static int replica_kill_receiver(struct context *ctx)
{
	static const char receivers[] =
		"SELECT id FROM information_schema.processlist WHERE command = 'Slave_IO'";
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r;

	if (ctx->dialect->flavour != GTID_MARIADB || !ctx->status.semisync_replica)
		return 0;
	r = context_query(ctx, &rows, "%s", receivers);
	if (!r && rows_count(&rows) != 1) /* other channels are not ours */
		return 0;
	if (!r && context_execute(ctx, "KILL %lld", rows_number(&rows, 0, "id", 0)))
		/* The thread may have exited; STOP SLAVE reports real errors. */
		*ctx->fault = FAULT_INIT;
	/* If its source answers, the thread is gone much sooner. */
	for (int ms = 0; !r && rows_count(&rows) && ms < RECEIVER_EXIT_TIMEOUT_MS;
	     ms += RECEIVER_POLL_INTERVAL_MS) {
		(void)poll(NULL, 0, RECEIVER_POLL_INTERVAL_MS);
		r = context_query(ctx, &rows, "%s", receivers);
	}
	if (r != -EREMOTEIO) /* that table needs space in tmpdir */
		return r;
	context_log_and_clear_fault(ctx, LOG_INFO);
	return 0;
}

int replica_stop_receiver(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	int r = 0;

	if (!status->has_source || (!status->receiving && !status->receiver_connecting))
		return 0;
	if (status_stopped_at_slave_pos_table(status))
		r = slave_pos_table_ensure(ctx);
	if (!r && !status->applying && !status_applied_but_not_binlogged(status))
		r = context_execute(ctx, "%s", ctx->dialect->start_sql_thread);
	if (!r)
		r = replica_kill_receiver(ctx);
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->stop_io_thread);
	return r ? r : context_read_server_status(ctx);
}

/* Reads the number of parallel appliers. */
static int query_applier_threads(struct context *ctx, long long *ret_count)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(ctx, &rows, "SELECT @@global.%s AS appliers",
				    ctx->dialect->applier_threads_variable);

	*ret_count = rows_number(&rows, 0, "appliers", 0);
	return r;
}

int query_binlog_start_position(struct context *ctx, bool oldest, struct gtid_set *ret_start)
{
	AUTO_ROWS struct rows log = ROWS_INIT, rows = ROWS_INIT;
	AUTO_BUF struct buf file = BUF_INIT;
	int r = context_query(ctx, &log, oldest ? "SHOW BINARY LOGS" : "SHOW MASTER STATUS");
	const char *text = rows_get(&log, 0, oldest ? "Log_name" : "File");

	if (r || !text)
		return r ? r : 1;
	sql_quote(&file, text);
	if (buf_error(&file))
		return fault_no_memory(ctx->fault);
	r = context_query(ctx, &rows, "SELECT BINLOG_GTID_POS(%s, 4) AS start", file.data);
	text = rows_get(&rows, 0, "start");
	return r ? r : !text || gtid_parse(ret_start, text);
}

/*
 * Returns 1 if the server may have restarted since its first errant transaction, 0 if not, or
 * -errno. A restart forgets what was received, and begins a new binary log file.
 */
static int may_have_restarted_since_errant(struct context *ctx)
{
	AUTO_GTID struct gtid_set start = GTID_SET_INIT(GTID_MARIADB);
	int r;

	if (!gtid_contains(&ctx->status.slave_pos, &ctx->status.gtids_from_source))
		return 0;
	r = query_binlog_start_position(ctx, false, &start);
	return r ? r : !gtid_contains(&ctx->status.slave_pos, &start);
}

int replica_flag_unlogged_change(struct context *ctx)
{
	AUTO_LOG_SCAN struct log_scan pending = {.extra_trx_count = 0};
	struct logfile_access logs;
	long long appliers = 0;
	int r = 0;

	if (ctx->status.errant_count && !doubt_prevents_vote(&ctx->doubt) &&
	    ctx->dialect->flavour == GTID_MARIADB)
		r = may_have_restarted_since_errant(ctx);
	if (r <= 0)
		return r;
	r = context_locate_logs(ctx, LOGFILE_RELAY, &logs);
	if (!r)
		r = query_applier_threads(ctx, &appliers);
	if (r || !*logs.index_path)
		return r;
	/* No unapplied transaction can commit, so each applier has begun at most one. */
	if (log_scan_for_extra_gtids(&pending, &logs, &ctx->status.binlog_state, ctx->fault))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	else if (!pending.first_irreversible_ordinal ||
		 pending.first_irreversible_ordinal > (uint64_t)(appliers ? appliers : 1))
		return 0;
	return doubt_raise(ctx, CAUSE_UNLOGGED_CHANGE,
			   "the server restarted with errant transactions");
}

int replica_enforce_commit_order(struct context *ctx, const struct gtid_set *position)
{
	if (!ctx->status.may_reorder_domains || position->range_count < 2)
		return 0;
	context_log(ctx, LOG_NOTICE,
		    "setting slave_parallel_mode=minimal: the source has several GTID domains");
	return context_execute(ctx, "SET GLOBAL slave_parallel_mode='minimal'");
}

/* Applies from the applier's next start until replica_stop_replication(). */
static int use_single_applier(struct context *ctx)
{
	long long count;
	const int r = query_applier_threads(ctx, &count);

	if (r)
		return r;
	if (!replica_replay_pending(ctx))
		run_record_store(ctx->call, saved_applier_threads, count);
	return context_execute(ctx, "SET GLOBAL %s=0", ctx->dialect->applier_threads_variable);
}

/*
 * After a restart only the relay log files show what was received. The server applies them from
 * there, without a purge, and with one applier: MariaDB 10.11 crashes when parallel appliers begin
 * in the middle of a relay log.
 */
static int start_replay_from_relay_files(struct context *ctx)
{
	AUTO_LOG_SCAN struct log_scan relay = {.extra_trx_count = 0};
	AUTO_BUF struct buf file = BUF_INIT;
	struct logfile_access logs;
	int r = context_locate_logs(ctx, LOGFILE_RELAY, &logs);

	if (r)
		return r;
	r = log_scan_unapplied(&relay, &logs, &ctx->status.executed_gtids,
			       &ctx->status.binlog_state, ctx->fault);
	if (r == -ENOENT) /* the remaining files may continue after a gap */
		return -ENOLINK;
	if (r == -ENOTUNIQ)
		return DIVERGED_ERRANT;
	if (r || !relay.extra_trx_count)
		return r;
	sql_quote(&file, basename(relay.tail_start_file));
	if (buf_error(&file))
		return fault_no_memory(ctx->fault);
	context_log(ctx, LOG_INFO, "replaying relay logs from %s:%" PRIu64, relay.tail_start_file,
		    relay.tail_start_offset);
	replica_record_target_position(ctx, &relay.received_gtids);
	r = use_single_applier(ctx);
	if (!r)
		r = slave_pos_table_ensure(ctx);
	if (!r)
		r = context_execute(ctx,
				    "CHANGE MASTER TO MASTER_USE_GTID=no, MASTER_DELAY=0, "
				    "RELAY_LOG_FILE=%s, RELAY_LOG_POS=%" PRIu64,
				    file.data, relay.tail_start_offset);
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->start_sql_thread);
	if (r)
		return r;
	ctx->status.applying = true;
	if (gtid_copy(&ctx->status.received_gtids, &relay.received_gtids))
		return fault_no_memory(ctx->fault);
	return 0;
}

/* LOCAL keeps the FLUSH from becoming an errant transaction. */
int replica_restore_durability(struct context *ctx)
{
	const long long sync_binlog = run_record_get(ctx->call, saved_sync_binlog);
	const long long flush_log = run_record_get(ctx->call, saved_flush_log_at_commit);
	int r;

	if (sync_binlog < 0 || flush_log < 0)
		return 0;
	r = context_execute(
		ctx, "SET GLOBAL sync_binlog=%lld, GLOBAL innodb_flush_log_at_trx_commit=%lld",
		sync_binlog, flush_log);
	if (!r)
		r = context_execute(ctx, "FLUSH LOCAL BINARY LOGS");
	if (!r)
		r = context_execute(ctx, "FLUSH LOCAL ENGINE LOGS");
	if (r)
		return r;
	run_record_store(ctx->call, saved_sync_binlog, RUN_RECORD_UNSET);
	run_record_store(ctx->call, saved_flush_log_at_commit, RUN_RECORD_UNSET);
	return 0;
}

/*
 * MySQL refuses to stop the applier during LOCK INSTANCE FOR BACKUP, which lasts as long as the backup.
 * Ends the backup if ctx->may_disconnect_clients is set, and otherwise returns -EAGAIN.
 */
static int execute_stop_replica(struct context *ctx)
{
	for (bool first = true;; first = false) {
		int r = context_execute(ctx, "%s", ctx->dialect->stop_replica);

		if (r != -EREMOTEIO || sql_error_number(ctx->sql) != SQL_BACKUP_LOCK_ERROR)
			return r;
		if (!ctx->may_disconnect_clients)
			return context_fail(
				ctx, -EAGAIN,
				"cannot stop replication yet: a backup has locked the instance");
		if (first)
			context_log(
				ctx, LOG_WARNING,
				"disconnecting clients: the lock of a backup blocks the promotion");
		r = sessions_kill(ctx);
		if (r)
			return r;
		(void)poll(NULL, 0, BACKUP_LOCK_POLL_INTERVAL_MS);
	}
}

/*
 * Abandoning a transaction leaves an applier error. If the relay log holds nothing else, a reset removes
 * both, and keeps the source.
 */
static int stop_both_threads(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const int abandoned = incomplete_transaction_abandon(ctx);
	const int r = abandoned < 0 ? abandoned : execute_stop_replica(ctx);

	if (r || !abandoned || !gtid_contains(&status->executed_gtids, &status->received_gtids))
		return r;
	return context_execute(ctx, "RESET REPLICA" FOR_DEFAULT_CHANNEL);
}

/* MySQL's workers cannot start between the statements of a dump that drop and create their table. */
static int restore_applier_threads(struct context *ctx, long long count)
{
	const char *variable = ctx->dialect->applier_threads_variable;
	AUTO_ROWS struct rows tables = ROWS_INIT;

	if (ctx->dialect->flavour == GTID_MYSQL) {
		const int r = context_query(ctx, &tables,
					    "SHOW TABLES FROM mysql LIKE 'slave_worker_info'");

		if (r)
			return r;
		if (!rows_count(&tables)) {
			context_log(
				ctx, LOG_WARNING,
				"%s stays 0 until the server restarts: mysql.slave_worker_info is missing",
				variable);
			return 0;
		}
	}
	return context_execute(ctx, "SET GLOBAL %s=%lld", variable, count);
}

int replica_stop_replication(struct context *ctx)
{
	const long long appliers = run_record_get(ctx->call, saved_applier_threads);
	int r = stop_both_threads(ctx);

	if (!r)
		r = replica_restore_durability(ctx);
	if (!r && appliers >= 0)
		r = restore_applier_threads(ctx, appliers);
	if (r)
		return r;
	run_record_update(ctx->call, saved_applier_threads, RUN_RECORD_UNSET);
	run_record_update(ctx->call, catch_up_position, NULL);
	return context_read_server_status(ctx);
}

/*
 * A restored MySQL backup has no relay logs, which is not an error here: the comparison with the watermark
 * shows whether it lacks transactions.
 */
int replica_start_replay(struct context *ctx)
{
	int r;

	if (ctx->dialect->flavour == GTID_MARIADB)
		return start_replay_from_relay_files(ctx);
	r = status_stopped_at_worker_table(&ctx->status) ? use_single_applier(ctx) : 0;
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->start_sql_thread);
	if (r != -EREMOTEIO || sql_error_number(ctx->sql) != SQL_RELAY_LOG_INIT_ERROR)
		return r;
	*ctx->fault = FAULT_INIT;
	return 0;
}

/* After the first event, the server shows the name of the source's log. */
int replica_await_first_event(struct context *ctx, long long ms)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, ms);
	int r = 0;

	while (!r && ctx->status.receiving && !deadline_passed(&wait)) {
		AUTO_ROWS struct rows rows = ROWS_INIT;
		const char *log;

		r = context_query(ctx, &rows, "%s", ctx->dialect->replica_status_query);
		log = rows_get(&rows, 0, "Master_Log_File");
		/* MySQL lacks Master_Log_File; its next monitor notices a replication error. */
		if (r || !log || *log)
			break;
		(void)poll(NULL, 0, RECEIVER_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
	}
	return r;
}
