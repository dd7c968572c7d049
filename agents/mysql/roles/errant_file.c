// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/errant_file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "mysql/context.h"
#include "mysql/server/rows.h"
#include "mysql/server/sql.h"

#define ERRANT_INDEX "quorate.binlog" /* holds the path of the binary log's index */
#define ERRANT_NAMES 99 /* limit of the counter in file names with the same timestamp */

int errant_no_memory(struct context *ctx)
{
	(void)fault_set(ctx->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	return -ENOMEM;
}

int errant_failed(struct context *ctx, const char *path, int error)
{
	return fault_set(ctx->fault, FAULT_GENERIC, error, "%s: %s", path ? path : ERRANT_INDEX,
			 strerror(-error));
}

int errant_open(struct context *ctx, struct errant_home *home)
{
	struct stat st;
	int r = owned_dir_open(ctx->config->datadir, &home->dir);

	if (!r && fstat(home->dir, &st) < 0)
		r = -errno;
	if (r)
		return errant_failed(ctx, ctx->config->datadir, r);
	home->logs.user = st.st_uid;
	home->group = st.st_gid;
	return 0;
}

void errant_close(struct errant_home *home)
{
	attr_close(&home->dir);
}

int errant_create(struct context *ctx, const struct errant_home *home, const char *suffix,
		  char **ret_path, int *ret_fd)
{
	const time_t now = time(NULL);
	char moment[32], name[64];
	struct tm tm;
	int r = -EEXIST;

	(void)strftime(moment, sizeof(moment), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &tm));
	for (int n = 1; r == -EEXIST && n <= ERRANT_NAMES; n++) {
		(void)snprintf(name, sizeof(name), "quorate.errant-%s-%d.%s", moment, n, suffix);
		r = owned_dir_create(home->dir, name, ret_fd);
	}
	if (asprintf(ret_path, "%s/%s", ctx->config->datadir, name) < 0) {
		*ret_path = NULL;
		return errant_no_memory(ctx);
	}
	return r ? errant_failed(ctx, *ret_path, r) : 0;
}

int errant_prepare(struct context *ctx)
{
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	AUTO_BUF struct buf kept = BUF_INIT;
	const char *index;
	int r;

	r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows,
		    "SELECT @@global.log_bin_index AS path");
	index = rows_get(&rows, 0, "path");
	if (r || !index)
		return r;
	r = errant_open(ctx, &home);
	if (r ||
	    (!owned_dir_read(home.dir, ERRANT_INDEX, PATH_MAX, &kept) && !strcmp(kept.data, index)))
		return r;
	r = owned_dir_replace(home.dir, ERRANT_INDEX, index, strlen(index));
	return r ? errant_failed(ctx, ERRANT_INDEX, r) : 0;
}

int errant_find_logs(struct context *ctx, struct errant_home *home, struct buf *index)
{
	int r = owned_dir_read(home->dir, ERRANT_INDEX, PATH_MAX, index);

	home->logs.index = index->data;
	return r && r != -ENOENT ? errant_failed(ctx, ERRANT_INDEX, r) : r;
}
