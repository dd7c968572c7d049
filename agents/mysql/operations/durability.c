// SPDX-License-Identifier: BSD-3-Clause
/* Writes what the running server holds in memory to its disk. */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "base/untrusted_dir.h"

/* If the index is missing, a restart could not use the files either. */
int durability_sync_logs(struct context *ctx, enum logfile_kind kind)
{
	struct logfile_access logs;
	int r = context_locate_logs(ctx, kind, &logs);

	if (!r && *logs.index_path)
		r = logfile_sync_all(&logs, ctx->fault);
	if (r != -ENOENT)
		return r;
	context_log_and_clear_fault(ctx, LOG_WARNING);
	return 0;
}

int durability_sync_filesystem(struct context *ctx)
{
	AUTO_CLOSE int dir = -1;
	int r = untrusted_dir_open(ctx->config->datadir, &dir);

	if (!r && syncfs(dir) < 0)
		r = -errno;
	return fault_set_errno(ctx->fault, r, "cannot sync the filesystem of %s",
			       ctx->config->datadir);
}

int durability_flush_redo_log(struct context *ctx)
{
	return context_execute(ctx, "FLUSH LOCAL ENGINE LOGS");
}

static int sync_datadir_file(struct context *ctx, const char *name)
{
	AUTO_CLOSE int dir = -1, fd = -1;
	int r = untrusted_dir_open(ctx->config->datadir, &dir);

	if (!r)
		fd = openat(dir, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (!r && (fd < 0 || fsync(fd) < 0))
		r = -errno;
	return fault_set_errno(ctx->fault, r == -ENOENT ? 0 : r, "cannot sync %s/%s",
			       ctx->config->datadir, name);
}

int durability_sync_info_files(struct context *ctx)
{
	const int r = sync_datadir_file(ctx, "master.info");

	return r ? r : sync_datadir_file(ctx, "relay-log.info");
}
