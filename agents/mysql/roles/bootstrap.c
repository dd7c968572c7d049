// SPDX-License-Identifier: BSD-3-Clause
/*
 * Handles data that predates the cluster's first primary.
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

#include "mysql/roles/roles.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/untrusted_dir.h"
#include "mysql/roles/dual.h"
#include "mysql/roles/fingerprint.h"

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

static bool bootstrap_history_contains(const struct binlog_state *state,
				       const struct gtid_set *position)
{
	for (size_t i = 0; i < position->range_count; i++) {
		const struct gtid_range *range = &position->ranges[i];

		if (binlog_state_last_sequence(state, range->domain, range->server_id) < range->to)
			return false;
	}
	return true;
}

/*
 * MariaDB: returns whether the server has transactions that the other lacks. Its position names only the
 * last one, and a master may have replicated that after commits of its own.
 */
static bool bootstrap_holds_more(const struct server_status *server,
				 const struct server_status *other)
{
	return !bootstrap_history_contains(&other->binlog_state, &server->executed_gtids) ||
	       binlog_state_has_errant(&server->binlog_state, &other->binlog_state);
}

/*
 * MariaDB: returns whether the other server is further in this one's own transactions. Its binary log was
 * then reset or renamed, and it may have reused their numbers for newer ones.
 */
static bool bootstrap_has_restarted_history(const struct server_status *server,
					    const struct server_status *other)
{
	for (size_t i = 0; i < other->executed_gtids.range_count; i++) {
		const struct gtid_range *range = &other->executed_gtids.ranges[i];
		const uint64_t own = binlog_state_last_sequence(&server->binlog_state,
								range->domain, range->server_id);

		if (range->server_id == strtoul(server->server_id_or_uuid, NULL, 10) && own &&
		    own < range->to)
			return true;
	}
	return false;
}

static bool bootstrap_has_diverged(const struct context *ctx, const struct server_status *theirs)
{
	const struct gtid_set *own = &ctx->status.executed_gtids;

	if (!own->range_count || !theirs->executed_gtids.range_count)
		return false;
	/* Each of two primaries may be ahead in a domain of its own; the election merges those. */
	if (context_is_dual_primary(ctx) &&
	    gtid_compare(own, &theirs->executed_gtids) == GTID_DIVERGED)
		return false;
	if (ctx->dialect->flavour != GTID_MARIADB)
		return gtid_compare(own, &theirs->executed_gtids) == GTID_DIVERGED;
	if (!ctx->repl.epoch && (bootstrap_has_restarted_history(&ctx->status, theirs) ||
				 bootstrap_has_restarted_history(theirs, &ctx->status)))
		return true;
	return bootstrap_holds_more(&ctx->status, theirs) &&
	       bootstrap_holds_more(theirs, &ctx->status);
}

/* GTIDs do not show which of two unrelated histories holds more, so no message advises discarding data. */
static int bootstrap_report_divergence(struct context *ctx, const char *other)
{
	const int r = fingerprint_databases(ctx, NULL);

	if (r < 0)
		return r;
	if (!r)
		return fault_set(
			ctx->fault, FAULT_ARGS, DIVERGED_ERRANT,
			"this server has no databases but has transactions that %s lacks; run RESET MASTER on this server",
			other);
	if (ctx->repl.epoch)
		return fault_set(
			ctx->fault, FAULT_ARGS, -EEXIST,
			"this server has pre-existing databases that %s lacks, and may hold more than that primary; compare their data",
			other);
	return fault_set(
		ctx->fault, FAULT_ARGS, -EEXIST,
		"this server has pre-existing databases that %s lacks; compare their data, and name the node that holds more: quorate-mysql force-election %.*s NODE",
		other, resource_name_length(ctx->call->instance), ctx->call->instance);
}

/*
 * Copies the earlier GTID history from the primary into a restored backup, which knows only its
 * last transaction. Otherwise this node, once promoted, would mistake older copies of the same data
 * for unrelated data.
 */
static int bootstrap_copy_gtid_history(struct context *ctx, const struct binlog_state *primary)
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

int bootstrap_prepare_replica(struct context *ctx, const struct server_status *primary)
{
	int r;

	if (ctx->dialect->flavour == GTID_MARIADB ?
		    !bootstrap_history_contains(&primary->binlog_state,
						&ctx->status.executed_gtids) :
		    status_has_errant(&ctx->status, primary))
		return bootstrap_report_divergence(ctx, ctx->repl.primary);
	r = bootstrap_copy_gtid_history(ctx, &primary->binlog_state);
	return r ? r : bootstrap_archive_binlogs(ctx);
}

static void bootstrap_report_silent_peer(struct context *ctx, const char *peer, int error)
{
	const struct fault cause = *ctx->fault;
	const char *resource = ctx->call->instance;
	const char *remedy = error == -EACCES ? "create the replication_user account there" :
						"start it, remove it from node_list";

	if (node_names_has(&ctx->silent_nodes, peer))
		context_explain_silent_node(ctx);
	else if (ctx->status.executed_gtids.range_count)
		(void)context_fail(
			ctx, error,
			"%s has not answered and may have newer data: %s, or run quorate-mysql force-election %.*s %s (%s)",
			peer, remedy, resource_name_length(resource), resource, ctx->local_node,
			cause.reason);
	else
		(void)context_fail(
			ctx, error,
			"this server is empty and %s may have data: %s, or run quorate-mysql force-election %.*s %s (%s)",
			peer, remedy, resource_name_length(resource), resource, ctx->local_node,
			cause.reason);
}

static enum bootstrap_comparison bootstrap_compare_with_peer(struct context *ctx,
							     const struct config_node *node)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const int r = context_query_peer_status(ctx, node, PEER_QUERY_TIMEOUT_MS, &theirs);

	if (r) {
		bootstrap_report_silent_peer(ctx, node->name, r);
		return BOOTSTRAP_BEHIND;
	}
	if (bootstrap_has_diverged(ctx, &theirs)) {
		(void)bootstrap_report_divergence(ctx, node->name);
		return BOOTSTRAP_DIVERGED;
	}
	if (context_is_dual_primary(ctx))
		return dual_election_compare_initial_data(ctx, node, &theirs);
	if (gtid_contains(&ctx->status.executed_gtids, &theirs.executed_gtids) &&
	    !binlog_state_has_errant(&theirs.binlog_state, &ctx->status.binlog_state))
		return BOOTSTRAP_MOST_ADVANCED;
	context_log(ctx, LOG_INFO,
		    "%s is ahead of this server and takes precedence as the first primary",
		    node->name);
	return BOOTSTRAP_BEHIND;
}

enum bootstrap_comparison bootstrap_compare_with_peers(struct context *ctx)
{
	enum bootstrap_comparison worst = BOOTSTRAP_MOST_ADVANCED;
	struct fault reason = FAULT_INIT;

	for (size_t i = 0; i < ctx->nodes.count && worst != BOOTSTRAP_DIVERGED; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		enum bootstrap_comparison result = BOOTSTRAP_MOST_ADVANCED;

		if (strcmp(node->name, ctx->local_node) != 0)
			result = bootstrap_compare_with_peer(ctx, node);
		if (result > worst) {
			worst = result;
			reason = *ctx->fault;
		}
		*ctx->fault = FAULT_INIT;
	}
	*ctx->fault = reason;
	return worst;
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
