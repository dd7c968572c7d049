// SPDX-License-Identifier: BSD-3-Clause
/* Completes the installation of a full copy on the running server. */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <unistd.h>

#include "base/untrusted_dir.h"
#include "mysql/copy/staging.h"
#include "mysql/copy/table_files.h"

/* Only the first start shows which tables CLONE has left out: the server then creates them empty. */
static int adopt_cloned_data(struct context *ctx)
{
	int r = 0;

	if (table_files_check_copyable(ctx->config, ctx->config->datadir, ctx->fault)) {
		context_log_and_clear_fault(ctx, LOG_WARNING);
		r = doubt_raise(ctx, CAUSE_INCOMPLETE_CLONE, NULL);
	}
	/* The replication settings are the donor's. */
	return r ? r : replica_remove_source(ctx);
}

int full_copy_set_gtids(struct context *ctx)
{
	AUTO_RECORD struct record copied = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int dir = -1;
	const char *datadir = ctx->config->datadir, *history, *position;
	int r = untrusted_dir_open(datadir, &dir);

	if (!r)
		r = untrusted_dir_read_file(dir, STAGING_COPY_INFO_FILE, RECORD_FILE_SIZE_MAX,
					    &text);
	if (!r)
		r = record_parse_kv(&copied, text.data, text.length);
	if (r == -ENOENT)
		return 0;
	if (r)
		return fault_set_errno(ctx->fault, r, "%s/" STAGING_COPY_INFO_FILE, datadir);
	history = record_get(&copied, "lineage");
	position = record_get(&copied, "position");
	if (ctx->dialect->flavour == GTID_MYSQL)
		r = adopt_cloned_data(ctx);
	else
		r = gtid_reset_history(ctx, history ? history : "", position ? position : "");
	if (!r)
		r = events_adopt_full_copy(ctx);
	if (r || !unlinkat(dir, STAGING_COPY_INFO_FILE, 0))
		return r;
	return fault_set_errno(ctx->fault, -errno, "cannot remove %s/" STAGING_COPY_INFO_FILE,
			       datadir);
}
