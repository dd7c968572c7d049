// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/data_error.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/untrusted_dir.h"

#define MARKER_FORMAT_VERSION "1"
#define MARKER_APPLIED "applied"

/* Errant transactions do not count. */
static long long replicated_count(const struct server_status *status)
{
	const bool mariadb = status->executed_gtids.flavour == GTID_MARIADB;
	const uint64_t count =
		gtid_count_transactions(mariadb ? &status->slave_pos : &status->executed_gtids);

	return (long long)(count & GTID_NUMBER_MAX) - status->own_gtid_count;
}

static bool has_stopped_at_data_error(const struct server_status *status)
{
	return !status->applying && status_has_data_error(status) && !status->errant_count;
}

/* A status reads the position before the error, so only a second one shows where the applier has stopped. */
static int record_error(struct context *ctx, int dir)
{
	AUTO_STATUS struct server_status stopped = {.lag_s = 0};
	char text[64];
	const int r = context_query_status(ctx, &stopped, ctx->dialect, ctx->sql, &ctx->deadline);

	if (r)
		return r;
	(void)snprintf(text, sizeof(text),
		       RECORD_VERSION_KEY "=" MARKER_FORMAT_VERSION "\n" MARKER_APPLIED "=%lld\n",
		       replicated_count(has_stopped_at_data_error(&stopped) ? &stopped :
									      &ctx->status));
	return fault_set_errno(ctx->fault,
			       untrusted_dir_replace_file(dir, DATA_ERROR_MARKER_FILE, text,
							  strlen(text)),
			       "cannot write %s/" DATA_ERROR_MARKER_FILE, ctx->config->datadir);
}

/* An unreadable record counts as passed. */
static bool has_passed_recorded_error(const struct context *ctx, int dir)
{
	AUTO_RECORD struct record marker = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	long long applied = 0;
	const int r =
		untrusted_dir_read_file(dir, DATA_ERROR_MARKER_FILE, RECORD_FILE_SIZE_MAX, &text);

	if (r)
		return r != -ENOENT;
	return record_parse_kv(&marker, text.data, text.length) ||
	       !record_has_file_format(&marker, MARKER_FORMAT_VERSION) ||
	       record_get_number(&marker, MARKER_APPLIED, 0, LLONG_MAX, &applied) ||
	       replicated_count(&ctx->status) > applied;
}

int data_error_track(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	AUTO_CLOSE int dir = -1;
	int r;

	if (!status->read_only || !context_mode(ctx)->has_linear_history ||
	    untrusted_dir_open(ctx->config->datadir, &dir))
		return 0;
	if (has_stopped_at_data_error(status)) {
		if (ctx->data_tainted || datadir_has_marker(dir, DATA_ERROR_MARKER_FILE))
			return 0;
		return record_error(ctx, dir);
	}
	if (!has_passed_recorded_error(ctx, dir))
		return 0;
	context_log(
		ctx, LOG_WARNING,
		"the applier has passed a data error, so the tables may differ from the primary's");
	r = context_suspect_data(ctx);
	return r ? r :
		   fault_set_errno(ctx->fault,
				   untrusted_dir_remove_entry(dir, DATA_ERROR_MARKER_FILE),
				   "cannot remove %s/" DATA_ERROR_MARKER_FILE,
				   ctx->config->datadir);
}
