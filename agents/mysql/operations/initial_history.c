// SPDX-License-Identifier: BSD-3-Clause
/*
 * Makes data that predates the cluster's first primary a part of the GTID history.
 *
 * Databases older than the binary log are not part of any GTID position, so an empty server would
 * appear to be an exact copy. The agent accounts for them once, before the node first replicates:
 *
 * - An empty binary log starts at gtid_slave_pos (a manual copy), or with a synthetic transaction,
 *   0-F...-1, derived from table names and counters. Copies of one data directory then match,
 *   different data diverges, and an empty server is behind.
 * - A log that started after the databases were created loses its oldest files to an archive when
 *   its server first becomes a primary or a replica. The server then refuses empty replicas.
 */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/untrusted_dir.h"
#include "mysql/operations/fingerprint.h"

/* Above the IDs that are derived from IPv4 addresses. The low bits hold the fingerprint. */
#define SYNTHETIC_SERVER_ID_BASE 0xf0000000U
#define SCHEMA_FINGERPRINT_MASK 0x0fffffffU

#define ARCHIVED_BINLOG_PREFIX "quorate.before-"
#define BACKUP_INFO_BYTES_MAX 65536U
#define BINLOG_PURGE_TRIES 100
#define PURGE_RETRY_INTERVAL_MS 20

/*
 * MySQL: represents pre-existing data by a synthetic transaction in gtid_purged, whose UUID is
 * derived from the data's fingerprint.
 */
static int bootstrap_set_gtid_purged(struct context *ctx)
{
	uint32_t fingerprint = 0;
	int r = ctx->status.executed_gtids.range_count ? 0 :
							 fingerprint_databases(ctx, &fingerprint);

	if (r <= 0)
		return r;
	context_log(
		ctx, LOG_INFO,
		"existing databases predate the first GTID; adding a placeholder transaction for them to gtid_purged, with a UUID that starts with %08" PRIx32,
		fingerprint);
	r = context_execute(ctx,
			    "SET GLOBAL gtid_purged='%08" PRIx32 "-0000-0000-0000-000000000000:1'",
			    fingerprint);
	return r ? r : context_read_server_status(ctx);
}

/*
 * A restored mariadb-backup has no binary log, and its gtid_slave_pos is out of date if it was taken on
 * a primary. Adds the position from the backup's information file, if there is one.
 */
static void bootstrap_add_backup_position(const struct context *ctx, struct gtid_set *position)
{
	static const char *const names[] = {"mariadb_backup_info", "xtrabackup_info"};
	static const char label[] = "GTID of the last change '";
	AUTO_CLOSE int dir = -1;

	if (untrusted_dir_open(ctx->config->datadir, &dir))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		AUTO_GTID struct gtid_set backup = GTID_SET_INIT(GTID_MARIADB);
		AUTO_BUF struct buf text = BUF_INIT;
		char *found = untrusted_dir_read_file(dir, names[i], BACKUP_INFO_BYTES_MAX, &text) ?
				      NULL :
				      strstr(text.data, label);

		if (!found)
			continue;
		found += strlen(label);
		if (!gtid_parse(&backup, strsep(&found, "'")))
			(void)gtid_merge(position, &backup);
	}
}

int bootstrap_set_initial_gtid(struct context *ctx)
{
	AUTO_BUF struct buf state = BUF_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	uint32_t fingerprint;
	const char *now;
	int r;

	if (ctx->dialect->flavour != GTID_MARIADB)
		return bootstrap_set_gtid_purged(ctx);
	r = context_query(ctx, &rows,
			  "SELECT @@global.gtid_binlog_state AS state, @@global.log_bin AS log");
	now = rows_get(&rows, 0, "state");
	if (r || !now || *now || !rows_is_true(&rows, 0, "log"))
		return r;
	r = fingerprint_databases(ctx, &fingerprint);
	if (r <= 0)
		return r;
	if (ctx->repl.epoch)
		bootstrap_add_backup_position(ctx, &ctx->status.slave_pos);
	gtid_print(&ctx->status.slave_pos, &state);
	if (!state.length)
		buf_addf(&state, "0-%" PRIu32 "-1",
			 SYNTHETIC_SERVER_ID_BASE | (fingerprint & SCHEMA_FINGERPRINT_MASK));
	if (buf_error(&state))
		return fault_no_memory(ctx->fault);
	context_log(ctx, LOG_INFO,
		    "existing databases predate the binary log; setting its initial position to %s",
		    state.data);
	r = context_execute_with_literal(ctx, "SET GLOBAL gtid_binlog_state=", state.data);
	return r ? r : context_read_server_status(ctx);
}

int bootstrap_copy_gtid_history(struct context *ctx, const struct binlog_state *primary)
{
	AUTO_GTID struct gtid_set backup = GTID_SET_INIT(GTID_MARIADB);
	struct binlog_state *history = &ctx->status.binlog_state;
	AUTO_BUF struct buf text = BUF_INIT;
	int r = 0;

	bootstrap_add_backup_position(ctx, &backup);
	/* Anything beyond the backup would be in a binary log that must not be reset. */
	if (!backup.range_count || !primary->count ||
	    gtid_compare(&backup, &ctx->status.executed_gtids) != GTID_EQUAL)
		return 0;
	for (size_t i = 0; i < primary->count; i++)
		for (size_t k = 0; !r && k < backup.range_count; k++)
			if (primary->entries[i].domain == backup.ranges[k].domain &&
			    primary->entries[i].sequence < backup.ranges[k].to)
				r = binlog_state_add_entry(history, &primary->entries[i]);
	binlog_state_print_common(history, history, &text);
	return r || buf_error(&text) ? fault_no_memory(ctx->fault) :
				       gtid_reset_history(ctx, text.data, NULL);
}

/*
 * Returns 1 if the log covers the whole history, or if the server already refuses replicas that
 * need earlier transactions.
 */
static int binlogs_safe_for_empty_replica(struct context *ctx, const struct logfile_access *logs)
{
	struct db_creation_search search = {.database_count = 0};
	AUTO_ROWS struct rows rows = ROWS_INIT, oldest = ROWS_INIT;
	AUTO_GTID struct gtid_set start = GTID_SET_INIT(GTID_MARIADB);
	int r = query_binlog_start_position(ctx, true, &start);

	if (r >= 0)
		r = context_query(ctx, &rows, USER_SCHEMAS_SQL);
	if (r || start.range_count || !rows_count(&rows))
		return r ? r : 1;
	search.database_count = MIN(rows_count(&rows), BINLOG_SEARCH_DATABASES_MAX);
	for (size_t i = 0; i < search.database_count; i++)
		search.databases[i] = rows_get(&rows, i, "name");
	r = db_creation_search_binlogs(&search, logs, ctx->fault);
	if (!r)
		r = context_query(
			ctx, &oldest,
			"SELECT UNIX_TIMESTAMP(MIN(create_time)) AS time FROM "
			"information_schema.tables WHERE table_schema NOT IN " SYSTEM_SCHEMAS);
	if (r)
		return r;
	return db_creation_search_found_all(&search) &&
	       rows_number(&oldest, 0, "time", search.first_file_time) >= search.first_file_time;
}

/*
 * Preserves a binary log by a hard link under another name, which the server will not purge. The
 * file is linked by its descriptor, and only if the server's user owns it: that user can replace
 * any name there.
 */
static int bootstrap_archive_binlog(const char *path, uid_t user)
{
	const char *name = strrchr(path, '/') + 1;
	AUTO_FREE char *directory = strndup(path, (size_t)(name - path));
	AUTO_CLOSE int file = -1, dir = -1;
	char fd_path[40], archive[NAME_MAX + 1];
	struct stat st;
	int r = directory ? file_open_as_user(path, user, &file) : -ENOMEM;

	if (!r)
		r = untrusted_dir_open(directory, &dir);
	if (r)
		return r;
	if (fstat(dir, &st) < 0 || st.st_uid != user)
		return -EPERM;
	(void)snprintf(fd_path, sizeof(fd_path), "/proc/self/fd/%d", file);
	(void)snprintf(archive, sizeof(archive), ARCHIVED_BINLOG_PREFIX "%.200s", name);
	if (linkat(AT_FDCWD, fd_path, dir, archive, AT_SYMLINK_FOLLOW) < 0 && errno != EEXIST)
		return -errno;
	return fsync(dir) < 0 ? -errno : 0; /* the other name is purged next */
}

/*
 * Purges the logs before the named one. Retries, because the server briefly refuses to purge logs
 * that crash recovery may still need.
 */
static int bootstrap_purge_logs_to(struct context *ctx, const char *name)
{
	for (int i = 0; i < BINLOG_PURGE_TRIES; i++) {
		AUTO_ROWS struct rows logs = ROWS_INIT;
		int r = context_execute_with_literal(ctx, "PURGE BINARY LOGS TO ", name);

		if (!r)
			r = context_query(ctx, &logs, "SHOW BINARY LOGS");
		if (r || !strcmp(rows_get_or_empty(&logs, 0, "Log_name"), name))
			return r;
		(void)poll(NULL, 0, PURGE_RETRY_INTERVAL_MS);
	}
	return context_fail(ctx, -EBUSY,
			    "cannot purge the binary logs before %s: disconnect their readers",
			    name);
}

int bootstrap_archive_binlogs(struct context *ctx)
{
	AUTO_LOGFILE_LIST struct logfile_list files = {.count = 0};
	struct logfile_access logs;
	int r;

	if (ctx->dialect->flavour != GTID_MARIADB)
		return 0;
	r = context_locate_logs(ctx, LOGFILE_BINARY, &logs);
	if (r || !*logs.index_path)
		return r;
	r = binlogs_safe_for_empty_replica(ctx, &logs);
	if (!r)
		r = context_execute(ctx, "FLUSH LOCAL BINARY LOGS");
	if (!r)
		r = logfile_list_read(&files, &logs, ctx->fault);
	/* Purge no more than necessary: a lagging replica can catch up from the later logs. */
	for (size_t i = 0; !r && i + 1 < files.count; i++) {
		AUTO_FREE char *path = logfile_path(&logs, files.names[i]);

		if (!path)
			return fault_no_memory(ctx->fault);
		context_log(
			ctx, LOG_WARNING,
			"existing databases predate the binary logs; purging %s and keeping it as " ARCHIVED_BINLOG_PREFIX
			"*",
			path);
		r = bootstrap_archive_binlog(path, logs.server_uid);
		r = fault_set_errno(ctx->fault, r, "cannot archive binary log %s", path);
		if (!r)
			r = bootstrap_purge_logs_to(ctx, basename(files.names[i + 1]));
		if (!r)
			r = binlogs_safe_for_empty_replica(ctx, &logs);
	}
	return r < 0 ? r : 0;
}
