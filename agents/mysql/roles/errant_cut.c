// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/errant_cut.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/owned_dir.h"
#include "mysql/context.h"
#include "mysql/roles/errant_file.h"
#include "mysql/server/mysql_tail.h"
#include "ocf/call.h"

#define ERRANT_CUT_UUID "auto.cnf" /* holds the server UUID; regenerated if missing */

/* Returns the last entry of the index, or "" if it is empty. Strips trailing newlines in place. */
static const char *errant_cut_last(struct buf *index)
{
	const char *last;

	while (index->length && index->data[index->length - 1] == '\n')
		index->data[--index->length] = '\0';
	if (!index->length)
		return "";
	last = strrchr(index->data, '\n');
	return last ? last + 1 : index->data;
}

/* Appends a byte range of the log to fd. Returns 0, -EIO if the log has shrunk, or -errno. */
static int errant_cut_copy(int fd, int log, uint64_t from, uint64_t to)
{
	while (from < to) {
		char chunk[16384];
		const ssize_t n =
			pread(log, chunk, (size_t)MIN(to - from, sizeof(chunk)), (off_t)from);
		int r;

		if (n <= 0)
			return n ? -errno : -EIO;
		r = file_write_open(fd, chunk, (size_t)n);
		if (r)
			return r;
		from += (uint64_t)n;
	}
	return 0;
}

/* Saves the file header and the errant transactions as a self-contained binary log. */
static int errant_cut_keep(struct context *ctx, const struct errant_home *home, int log,
			   const struct mysql_tail *tail)
{
	AUTO_FREE char *path = NULL;
	AUTO_CLOSE int fd = -1;
	int r = errant_create(ctx, home, "binlog", &path, &fd);

	if (r)
		return r;
	r = errant_cut_copy(fd, log, 0, tail->head);
	if (!r)
		r = errant_cut_copy(fd, log, tail->begin, tail->end);
	if (!r && fsync(fd) < 0)
		r = -errno;
	if (r) {
		(void)unlinkat(home->dir, strrchr(path, '/') + 1, 0);
		return errant_failed(ctx, path, r);
	}
	log_line(&ctx->call->log, LOG_WARNING,
		 "%" PRIu64 " errant transaction(s) (%s to %s) saved in %s", tail->count,
		 tail->from, tail->to, path);
	return 0;
}

/* Truncates the log, unless the server's user has replaced it with a link to another file. */
static int errant_cut_shorten(const struct errant_home *home, const char *path, uint64_t length)
{
	AUTO_CLOSE int found = -1, fd = -1;
	char opened[40];
	struct stat st;
	int r = owned_file_open(path, home->logs.user, &found);

	if (r)
		return r;
	if (fstat(found, &st) < 0)
		return -errno;
	if (st.st_uid != home->logs.user || st.st_nlink != 1)
		return -EPERM;
	(void)snprintf(opened, sizeof(opened), "/proc/self/fd/%d", found);
	fd = open(opened, O_WRONLY | O_CLOEXEC);
	return fd < 0 || ftruncate(fd, (off_t)length) < 0 || fsync(fd) < 0 ? -errno : 0;
}

/*
 * Truncates the log before the errant transactions, and discards the server UUID. Otherwise the
 * server would reuse the removed GTIDs, and a node that received the originals could not tell them
 * apart.
 */
static int errant_cut_off(struct context *ctx, const struct errant_home *home, const char *name,
			  const struct mysql_tail *tail)
{
	AUTO_FREE char *path = logfile_path(&home->logs, name);
	int r = path ? errant_cut_shorten(home, path, tail->begin) : -ENOMEM;

	if (!r && unlinkat(home->dir, ERRANT_CUT_UUID, 0) < 0 && errno != ENOENT)
		r = -errno;
	return r ? errant_failed(ctx, path, r) : 0;
}

static int errant_cut_explain(struct context *ctx, const char *name, int error)
{
	return fault_set(ctx->fault, FAULT_GENERIC, error,
			 "cannot scan binary log %s for errant transactions: %s", name,
			 error == -EOPNOTSUPP ?
				 "the log is encrypted, or contains anonymous or tagged GTIDs" :
				 strerror(-error));
}

int errant_cut(struct context *ctx, const struct gtid_set *known)
{
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_BUF struct buf index = BUF_INIT, names = BUF_INIT;
	AUTO_CLOSE int log = -1;
	struct mysql_tail tail = {.count = 0};
	const char *name;
	int r = errant_open(ctx, &home);

	if (!r)
		r = errant_find_logs(ctx, &home, &index);
	if (!r)
		r = logfile_read_index(&home.logs, &names, ctx->fault);
	if (r == -ENOENT) /* never a primary, or the binary log was removed */
		*ctx->fault = FAULT_INIT;
	if (r)
		return r == -ENOENT ? 0 : r;
	name = errant_cut_last(&names);
	r = logfile_open(&home.logs, name, &log);
	if (!r)
		r = mysql_tail_find(log, known, &tail);
	if (r)
		return errant_cut_explain(ctx, name, r);
	if (!tail.count)
		return 0;
	if (tail.lasting)
		return fault_set(
			ctx->fault, FAULT_GENERIC, -ESTALE,
			"%" PRIu64
			" errant transactions (%s to %s) cannot be rolled back: they include DDL or changes to non-InnoDB tables",
			tail.count, tail.from, tail.to);
	r = errant_cut_keep(ctx, &home, log, &tail);
	return r ? r : errant_cut_off(ctx, &home, name, &tail);
}
