// SPDX-License-Identifier: BSD-3-Clause
/*
 * Errant transactions exist only on this server: they never reached a replica, or were written on
 * one.
 *
 * Before crash recovery or flashback removes data changes, they are saved in quorate.errant-TIME.sql
 * or .binlog in the data directory (owner root, mode 0600). It is no error if there are none.
 * rollback.c removes them from a running server.
 */

#include "mysql/operations/errant.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/untrusted_dir.h"
#include "mysql/operations/operations.h"

#define BINLOG_INDEX_PATH_FILE "quorate.binlog" /* holds the path of the binary log's index */
#define ERRANT_FILE_COUNTER_MAX 99		/* a counter in their names tells them apart */
#define CRASH_BINLOG_SUFFIX "crash.binlog" /* suffix of a whole file that is saved after a crash */
#define CRASH_BINLOG_COPIES_MAX 3
#define COMPARED_SQL_BYTES_MAX (64U << 20)
#define MARIADB_BINLOG_TOOL "/usr/bin/mariadb-binlog"
#define ERRANT_BINLOG_FILES_MAX 60 /* binary log files that errant transactions may span */
#define ENCRYPTED_BINLOG_MESSAGE "the binary log is encrypted"
#define MYSQL_UUID_FILE "auto.cnf" /* holds the server UUID; regenerated if missing */

void errant_binlogs_release(struct errant_binlogs *e)
{
	cleanup_close(&e->datadir_fd);
	logfile_list_release(&e->binlog_files);
}

int errant_open_binlogs(struct errant_binlogs *e, bool running)
{
	struct context *ctx = e->ctx;
	AUTO_BUF struct buf index = BUF_INIT;
	struct stat st;
	int r = untrusted_dir_open(ctx->config->datadir, &e->datadir_fd);

	if (r || fstat(e->datadir_fd, &st) < 0)
		return fault_set_errno(ctx->fault, r ? r : -errno, "%s", ctx->config->datadir);
	e->datadir_gid = st.st_gid;
	if (running) {
		r = context_locate_logs(ctx, LOGFILE_BINARY, &e->binlog_access);
		if (r || !*e->binlog_access.index_path)
			return r;
		return logfile_list_read(&e->binlog_files, &e->binlog_access, ctx->fault);
	}
	r = untrusted_dir_read_file(e->datadir_fd, BINLOG_INDEX_PATH_FILE, PATH_MAX, &index);
	if (r)
		return r == -ENOENT ? 0 : fault_set_errno(ctx->fault, r, BINLOG_INDEX_PATH_FILE);
	(void)snprintf(e->binlog_access.index_path, sizeof(e->binlog_access.index_path), "%s",
		       index.data);
	e->binlog_access.server_uid = st.st_uid;
	r = logfile_list_read(&e->binlog_files, &e->binlog_access, ctx->fault);
	if (!r && e->binlog_files.count)
		context_resolve_log_path(ctx, e->binlog_files.names[e->binlog_files.count - 1],
					 e->binlog_access.base_path);
	if (r == -ENOENT)
		*ctx->fault = FAULT_INIT;
	return r == -ENOENT ? 0 : r;
}

int save_binlog_index_path(struct context *ctx)
{
	AUTO_BUF struct buf kept = BUF_INIT;
	AUTO_CLOSE int dir = -1;
	struct logfile_access logs;
	int r = context_locate_logs(ctx, LOGFILE_BINARY, &logs);

	if (r || !*logs.index_path)
		return r;
	r = untrusted_dir_open(ctx->config->datadir, &dir);
	if (!r && (untrusted_dir_read_file(dir, BINLOG_INDEX_PATH_FILE, PATH_MAX, &kept) ||
		   strcmp(kept.data, logs.index_path) != 0))
		r = untrusted_dir_replace_file(dir, BINLOG_INDEX_PATH_FILE, logs.index_path,
					       strlen(logs.index_path));
	return fault_set_errno(ctx->fault, r, BINLOG_INDEX_PATH_FILE);
}

/* Saving ---------------------------------------------------------------------------------------- */

static void errant_name_file(struct errant_binlogs *e, int counter, const char *suffix)
{
	const time_t now = time(NULL);
	char timestamp[32];
	struct tm tm;

	(void)strftime(timestamp, sizeof(timestamp), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &tm));
	(void)snprintf(e->last_created_file, sizeof(e->last_created_file),
		       "quorate.errant-%s-%d.%s", timestamp, counter, suffix);
}

static int errant_create_file(struct errant_binlogs *e, const char *suffix, int *ret_fd)
{
	int r = -EEXIST;

	for (int n = 1; r == -EEXIST && n <= ERRANT_FILE_COUNTER_MAX; n++) {
		errant_name_file(e, n, suffix);
		r = untrusted_dir_create_file(e->datadir_fd, e->last_created_file, ret_fd);
	}
	return fault_set_errno(e->ctx->fault, r, "%s", e->last_created_file);
}

/* Gives an open file a second name. Returns 0, or -errno without a fault. */
static int errant_link_file(struct errant_binlogs *e, int file, const char *suffix)
{
	int r = -EEXIST;

	for (int n = 1; r == -EEXIST && n <= ERRANT_FILE_COUNTER_MAX; n++) {
		errant_name_file(e, n, suffix);
		r = linkat(file, "", e->datadir_fd, e->last_created_file, AT_EMPTY_PATH) < 0 ?
			    -errno :
			    0;
	}
	return r;
}

/* Syncs the file and logs that it holds `what`, or removes it if writing it failed with `error`. */
static int errant_finish_file(struct errant_binlogs *e, int file, int error, const char *what)
{
	struct context *ctx = e->ctx;

	if (!error && (fsync(file) < 0 || fsync(e->datadir_fd) < 0))
		error = -errno;
	if (!error) {
		context_log(ctx, LOG_WARNING, "%s in %s/%s", what, ctx->config->datadir,
			    e->last_created_file);
		return 0;
	}
	(void)unlinkat(e->datadir_fd, e->last_created_file, 0);
	return ctx->fault->kind ? error :
				  fault_set_errno(ctx->fault, error, "%s", e->last_created_file);
}

static int errant_finish_transaction_file(struct errant_binlogs *e, int file, int error,
					  uint64_t count, const char *from, const char *to)
{
	char what[2 * MYSQL_GTID_TEXT_MAX + 64];

	(void)snprintf(what, sizeof(what), "%" PRIu64 " errant transaction(s) (%s to %s) saved",
		       count, from, to);
	return errant_finish_file(e, file, error, what);
}

/* Appends a byte range of the log to fd. Returns 0, -EIO if the log has shrunk, or -errno. */
static int errant_copy_bytes(int fd, int log, uint64_t from, uint64_t to)
{
	for (off_t at = (off_t)from; at < (off_t)to;) {
		const ssize_t n = sendfile(fd, log, &at, (size_t)((off_t)to - at));

		if (n <= 0)
			return n ? -errno : -EIO;
	}
	return 0;
}

/* Saves the binary log files from number `first` onwards as they are, for the reason `why`. */
static int copy_binlogs(struct errant_binlogs *e, size_t first, const char *suffix, const char *why)
{
	char what[200];
	int r = 0;

	(void)snprintf(what, sizeof(what), "%s: saved the end of the binary log", why);
	for (size_t i = first; !r && i < e->binlog_files.count; i++) {
		const char *name = e->binlog_files.names[i];
		AUTO_CLOSE int file = -1, log = -1;
		struct stat st;

		r = logfile_open(&e->binlog_access, name, &log);
		if (r || fstat(log, &st) < 0)
			return fault_set_errno(e->ctx->fault, r ? r : -errno, "%s", name);
		r = errant_create_file(e, suffix, &file);
		if (r)
			return r;
		r = errant_copy_bytes(file, log, 0, (uint64_t)st.st_size);
		r = errant_finish_file(e, file, r, what);
	}
	return r;
}

/* A relay log can be too large to copy within an action, so it is linked if possible. */
int errant_save_relay_logs(struct context *ctx)
{
	AUTO_ERRANT_BINLOGS struct errant_binlogs e = {.ctx = ctx, .datadir_fd = -1};
	const struct logfile_list *files = &e.binlog_files;
	int r = untrusted_dir_open(ctx->config->datadir, &e.datadir_fd);

	if (r)
		return fault_set_errno(ctx->fault, r, "%s", ctx->config->datadir);
	r = context_locate_logs(ctx, LOGFILE_RELAY, &e.binlog_access);
	if (!r)
		r = logfile_list_read(&e.binlog_files, &e.binlog_access, ctx->fault);
	for (size_t i = 0; !r && i < files->count; i++) {
		AUTO_CLOSE int log = -1;

		if (logfile_open(&e.binlog_access, files->names[i], &log) ||
		    errant_link_file(&e, log, "relay"))
			return copy_binlogs(&e, i, "relay", "cannot link the relay log");
		r = errant_finish_file(&e, log, 0, "saved a relay log");
	}
	return r;
}

/* MariaDB --------------------------------------------------------------------------------------- */

int errant_run_program(struct context *ctx, const struct spawn_options *options)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0, r;

	call_unsetenv_secrets(ctx->call);
	r = spawn_run_with_options(options, &ctx->deadline, &output, &status);
	if (r)
		return fault_set(ctx->fault, r == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, r,
				 "%s: %s", options->argv[0], strerror(-r));
	if (!WIFEXITED(status) || WEXITSTATUS(status))
		return context_fail(ctx, -EIO, "%s: %.160s", options->argv[0],
				    output.length ? output.data : "failed without output");
	return 0;
}

/*
 * Writes an option file with which mariadb-binlog reads the log from the local server, logging in as
 * the other nodes do. Returns 0 or -errno.
 */
static int errant_write_option_file(const struct context *ctx, int *ret_fd)
{
	const struct config_node *self = config_find_node(&ctx->nodes, ctx->local_node);
	char password[2 * sizeof(ctx->repl_password)], *end = password;
	int n = -1;

	if (!self)
		return -ENOENT;
	for (const char *c = ctx->repl_password; *c; *end++ = *c++)
		if (*c == '"' || *c == '\\')
			*end++ = '\\';
	*end = '\0';
	*ret_fd = memfd_create("login", MFD_CLOEXEC);
	if (*ret_fd >= 0 && !fchmod(*ret_fd, 0444)) /* a writable option file is ignored */
		n = dprintf(
			*ret_fd,
			"[client]\nread-from-remote-server\nto-last-log\nprotocol=tcp\n%s\nssl=%d\nhost=%s\nport=%d\nuser=\"%s\"\npassword=\"%s\"\n",
			&CLIENT_NO_TLS_VERIFY_OPTION[2], ctx->config->replication_require_ssl,
			self->address, self->port, ctx->config->replication_user, password);
	explicit_bzero(password, sizeof(password));
	return n < 0 ? -errno : 0;
}

int errant_dump_sql(struct errant_binlogs *e, const char *option, int output)
{
	const struct log_scan *tail = &e->tail_scan;
	const size_t first = logfile_list_find(&e->binlog_files, tail->tail_start_file);
	char start[48], *paths[ERRANT_BINLOG_FILES_MAX] = {NULL};
	const char *argv[ERRANT_BINLOG_FILES_MAX + 6] = {MARIADB_BINLOG_TOOL, "--no-defaults",
							 option, start, "--"};
	struct spawn_options options = {.argv = argv,
					.stdout_fd = output,
					.user = e->binlog_access.server_uid,
					.group = e->datadir_gid};
	AUTO_CLOSE int login = -1;
	int r = e->binlog_files.count - first > ERRANT_BINLOG_FILES_MAX ? -E2BIG : 0;

	(void)snprintf(start, sizeof(start), "--start-position=%" PRIu64, tail->tail_start_offset);
	if (tail->encrypted) {
		argv[1] = "--defaults-file=/dev/stdin";
		argv[5] = basename(tail->tail_start_file);
		r = errant_write_option_file(e->ctx, &login);
	}
	for (size_t i = 0; !r && !tail->encrypted && first + i < e->binlog_files.count; i++) {
		argv[5 + i] = paths[i] =
			logfile_path(&e->binlog_access, e->binlog_files.names[first + i]);
		r = paths[i] ? 0 : -ENOMEM;
	}
	options.stdin_fd = login;
	r = r ? fault_set_errno(e->ctx->fault, r, MARIADB_BINLOG_TOOL) :
		errant_run_program(e->ctx, &options);
	for (size_t i = 0; i < ERRANT_BINLOG_FILES_MAX; i++)
		free(paths[i]);
	return r;
}

static int is_saved_sql(const struct dirent *entry)
{
	return !fnmatch("quorate.errant-*.sql", entry->d_name, 0);
}

/* Returns whether `sql` contains all transactions of the saved file, with their times and log positions. */
static bool sql_includes_file(const struct buf *sql, int dir, const char *name)
{
	static const char start[] = "\tGTID ", end[] = "\nDELIMITER ;\n# End of log file\n";
	AUTO_BUF struct buf old = BUF_INIT;
	const char *first, *last = NULL;

	if (untrusted_dir_read_file(dir, name, sql->length, &old))
		return false;
	first = memmem(old.data, old.length, start, strlen(start));
	for (const char *at = first; at;) { /* a row may contain that text too */
		at = memmem(at + 1, (size_t)(old.data + old.length - at - 1), end, strlen(end));
		if (at)
			last = at;
	}
	return last && memmem(sql->data, sql->length, first, (size_t)(last - first));
}

/* A postponed rollback saves its transactions again. Someone who applies all files must not apply any twice. */
static void remove_superseded_files(struct errant_binlogs *e)
{
	AUTO_BUF struct buf sql = BUF_INIT;
	struct dirent **files = NULL;
	int count;

	if (untrusted_dir_read_file(e->datadir_fd, e->last_created_file, COMPARED_SQL_BYTES_MAX,
				    &sql))
		return;
	count = scandirat(e->datadir_fd, ".", &files, is_saved_sql, NULL);
	for (int i = 0; i < count; i++) {
		const char *name = files[i]->d_name;

		if (strcmp(name, e->last_created_file) != 0 &&
		    sql_includes_file(&sql, e->datadir_fd, name) &&
		    !unlinkat(e->datadir_fd, name, 0))
			context_log(e->ctx, LOG_NOTICE,
				    "removed %s, whose transactions are also in %s", name,
				    e->last_created_file);
		free(files[i]);
	}
	free(files);
}

int errant_save_to_file(struct errant_binlogs *e)
{
	const struct log_scan *tail = &e->tail_scan;
	AUTO_CLOSE int file = -1;
	int r;

	if (tail->has_unprintable_table_name || tail->encrypted)
		return copy_binlogs(e, logfile_list_find(&e->binlog_files, tail->tail_start_file),
				    "binlog",
				    tail->encrypted ? ENCRYPTED_BINLOG_MESSAGE :
						      UNPRINTABLE_TABLE_NAME_MESSAGE);
	r = errant_create_file(e, "sql", &file);
	if (r)
		return r;
	r = errant_dump_sql(e, "--verbose", file); /* adds the changed rows as comments */
	r = errant_finish_transaction_file(e, file, r, tail->extra_trx_count,
					   tail->first_extra_gtid, tail->last_extra_gtid);
	if (!r)
		remove_superseded_files(e);
	return r;
}

static int is_crash_binlog_copy(const struct dirent *entry)
{
	return !fnmatch("quorate.errant-*." CRASH_BINLOG_SUFFIX, entry->d_name, 0);
}

/*
 * Saves the last binary log file, in case crash recovery cuts something off. That can only be
 * unacknowledged commits, so the copies from earlier crashes expire.
 */
static int back_up_last_binlog_after_crash(struct errant_binlogs *e, const char *why)
{
	struct dirent **copies = NULL;
	const int count = scandirat(e->datadir_fd, ".", &copies, is_crash_binlog_copy, versionsort);

	for (int i = 0; i < count; i++) {
		if (i <= count - CRASH_BINLOG_COPIES_MAX)
			(void)untrusted_dir_remove_entry(e->datadir_fd, copies[i]->d_name);
		free(copies[i]);
	}
	free(copies);
	return copy_binlogs(e, e->binlog_files.count - 1, CRASH_BINLOG_SUFFIX, why);
}

int errant_save_from_stopped_server(struct context *ctx, const struct binlog_state *theirs)
{
	AUTO_ERRANT_BINLOGS struct errant_binlogs e = {.ctx = ctx, .datadir_fd = -1};
	int r = errant_open_binlogs(&e, false);

	if (r || !e.binlog_files.count)
		return r;
	if (!theirs->count)
		return back_up_last_binlog_after_crash(
			&e,
			"cannot identify errant transactions without the GTID history of another node");
	r = log_scan_for_extra_gtids(&e.tail_scan, &e.binlog_access, theirs, ctx->fault);
	if (r != -EOPNOTSUPP)
		return r || !e.tail_scan.extra_trx_count ? r : errant_save_to_file(&e);
	*ctx->fault = FAULT_INIT;
	return back_up_last_binlog_after_crash(&e, ENCRYPTED_BINLOG_MESSAGE);
}

/* MySQL ----------------------------------------------------------------------------------------- */

/*
 * Truncates the log, unless the server's user has replaced it with a link to another file, and
 * discards the server UUID. Otherwise the server would reuse the removed GTIDs, and a node that
 * received the originals could not tell them apart. The UUID goes first: after an interruption, the
 * tail in the log makes the next start repeat both steps. Returns 0 or -errno.
 */
static int errant_truncate_and_drop_uuid(struct errant_binlogs *e, int log, uint64_t length)
{
	AUTO_CLOSE int fd = -1;
	char fd_path[40];
	struct stat st;

	if (fstat(log, &st) < 0)
		return -errno;
	if (st.st_uid != e->binlog_access.server_uid || st.st_nlink != 1)
		return -EPERM;
	(void)snprintf(fd_path, sizeof(fd_path), "/proc/self/fd/%d", log);
	fd = open(fd_path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || (unlinkat(e->datadir_fd, MYSQL_UUID_FILE, 0) < 0 && errno != ENOENT))
		return -errno;
	if (fsync(e->datadir_fd) < 0 || ftruncate(fd, (off_t)length) < 0 || fsync(fd) < 0)
		return -errno;
	return 0;
}

int errant_save_and_truncate(struct context *ctx, const struct gtid_set *known)
{
	AUTO_ERRANT_BINLOGS struct errant_binlogs e = {.ctx = ctx, .datadir_fd = -1};
	AUTO_CLOSE int log = -1, file = -1;
	struct mysql_errant_tail tail = {.transaction_count = 0};
	const char *name;
	int r = errant_open_binlogs(&e, false);

	if (r || !e.binlog_files.count)
		return r;
	name = e.binlog_files.names[e.binlog_files.count - 1];
	r = logfile_open(&e.binlog_access, name, &log);
	/* The other primary's transactions queue behind an unacknowledged commit, and are sent again. */
	if (!r)
		r = mysql_errant_tail_find(log, known, context_mode(ctx)->primary_has_source,
					   &tail);
	if (r)
		return context_fail(
			ctx, r, "cannot scan binary log %s for errant transactions: %s", name,
			r == -EOPNOTSUPP ?
				"the log is encrypted, or contains anonymous or unreadable GTIDs" :
				strerror(-r));
	if (!tail.transaction_count)
		return 0;
	if (tail.irreversible)
		return context_fail(
			ctx, -EOPNOTSUPP,
			"%" PRIu64
			" errant transactions (%s to %s) cannot be rolled back: they include DDL or changes to non-InnoDB tables",
			tail.transaction_count, tail.first_gtid, tail.last_gtid);
	/* The file header and the errant transactions are saved as a self-contained binary log. */
	r = errant_create_file(&e, "binlog", &file);
	if (r)
		return r;
	r = errant_copy_bytes(file, log, 0, tail.file_header_size);
	if (!r)
		r = errant_copy_bytes(file, log, tail.start_offset, tail.file_size);
	r = errant_finish_transaction_file(&e, file, r, tail.transaction_count, tail.first_gtid,
					   tail.last_gtid);
	if (r)
		return r;
	r = errant_truncate_and_drop_uuid(&e, log, tail.start_offset);
	return fault_set_errno(ctx->fault, r, "%s", name);
}
