// SPDX-License-Identifier: BSD-3-Clause
/*
 * Keeps ctx->doubt and its markers consistent. It reaches the disk only through state/doubt_markers.h.
 *
 * quorate.data-error has the keys version (1) and applied, the number of transactions that were replicated
 * before the failed one.
 */

#include "mysql/context.h"

#include <errno.h>
#include <string.h>

#include "mysql/state/doubt_markers.h"

#define MARKER_FORMAT_VERSION "1"
#define MARKER_APPLIED "applied"

static const char *const marker_files[DOUBT_KIND_COUNT] = {
	[DOUBT_TAINTED] = TAINTED_MARKER_FILE, [DOUBT_UNPROVEN] = UNPROVEN_MARKER_FILE};

void doubt_load_kind(struct context *ctx, enum doubt_kind kind)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = doubt_marker_read(ctx->config->datadir, marker_files[kind], &text);

	if (r) /* an unreadable marker counts like an empty one */
		buf_clear(&text);
	ctx->doubt.causes[kind] = r == -ENOENT ? CAUSE_NONE : doubt_parse_marker(kind, &text);
}

void doubt_load(struct context *ctx)
{
	doubt_load_kind(ctx, DOUBT_TAINTED);
	doubt_load_kind(ctx, DOUBT_UNPROVEN);
}

static int write_marker(struct context *ctx, const char *file, const struct buf *text)
{
	return fault_set_errno(ctx->fault, doubt_marker_write(ctx->config->datadir, file, text),
			       "cannot write %s/%s", ctx->config->datadir, file);
}

static int store_cause(struct context *ctx, enum doubt_cause cause, const char *lines)
{
	AUTO_BUF struct buf text = BUF_INIT;

	ctx->doubt.causes[doubt_kind_of(cause)] = cause;
	doubt_print_marker(cause, lines, &text);
	return write_marker(ctx, marker_files[doubt_kind_of(cause)], &text);
}

int doubt_raise(struct context *ctx, enum doubt_cause cause, const char *detail)
{
	const enum doubt_kind kind = doubt_kind_of(cause);
	AUTO_BUF struct buf line = BUF_INIT;
	int r;

	if (doubt_is_suspicion(cause)) /* another process may have found something worse */
		doubt_load_kind(ctx, kind);
	if (!doubt_replaces(cause, ctx->doubt.causes[kind]))
		return 0;
	if (detail)
		buf_addf(&line, "%s\n", detail);
	r = store_cause(ctx, cause, line.data);
	context_log(ctx, LOG_WARNING, "%s%s%s", doubt_message(&ctx->doubt, kind, ADVISE_NOTHING),
		    detail ? ": " : "", detail ?: "");
	return r;
}

int doubt_begin_step(struct context *ctx, enum doubt_cause cause, const struct record *notes)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (notes && record_format_kv(notes, &text))
		return fault_no_memory(ctx->fault);
	return store_cause(ctx, cause, text.data);
}

static int read_record(const struct context *ctx, const char *file, struct record *record)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = doubt_marker_read(ctx->config->datadir, file, &text);

	if (r)
		return r;
	return !record_parse_kv(record, text.data, text.length) &&
			       record_has_file_format(record, MARKER_FORMAT_VERSION) ?
		       0 :
		       -EINVAL;
}

bool doubt_load_notes(const struct context *ctx, struct record *notes)
{
	return doubt_prevents_vote(&ctx->doubt) && !read_record(ctx, TAINTED_MARKER_FILE, notes);
}

static int remove_marker(struct context *ctx, const char *file)
{
	return fault_set_errno(ctx->fault, doubt_marker_remove(ctx->config->datadir, file),
			       "cannot remove %s/%s", ctx->config->datadir, file);
}

int doubt_settle(struct context *ctx, enum doubt_kind kind)
{
	const int r = remove_marker(ctx, marker_files[kind]);

	if (!r)
		doubt_load(ctx);
	return r;
}

void doubt_print_promotion_alert(const struct context *ctx, struct buf *alert)
{
	AUTO_BUF struct buf marker = BUF_INIT;
	const char *tables = NULL;

	if (!doubt_marker_read(ctx->config->datadir, UNPROVEN_MARKER_FILE, &marker))
		tables = strstr(marker.data, WRITTEN_TABLES_DETAIL ": ");
	if (!tables) {
		buf_adds(
			alert,
			"this node was promoted after an unclean stop that may have lost changes, because no node had proven data: check its tables");
		return;
	}
	tables += strlen(WRITTEN_TABLES_DETAIL ": ");
	buf_addf(alert, WRITTEN_TABLES_ALERT "%.*s", (int)strcspn(tables, "\n"), tables);
}

/* The record of a data error ------------------------------------------------------------------- */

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

bool doubt_has_new_data_error(const struct context *ctx)
{
	AUTO_RECORD struct record marker = RECORD_INIT;

	return has_stopped_at_data_error(&ctx->status) && !doubt_prevents_vote(&ctx->doubt) &&
	       read_record(ctx, DATA_ERROR_MARKER_FILE, &marker) == -ENOENT;
}

int doubt_record_data_error(struct context *ctx, const struct server_status *stopped)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(&text, RECORD_VERSION_KEY "=" MARKER_FORMAT_VERSION "\n" MARKER_APPLIED "=%lld\n",
		 replicated_count(has_stopped_at_data_error(stopped) ? stopped : &ctx->status));
	return write_marker(ctx, DATA_ERROR_MARKER_FILE, &text);
}

/* An unreadable record counts as passed. */
static bool has_passed_recorded_error(const struct context *ctx)
{
	AUTO_RECORD struct record marker = RECORD_INIT;
	const int r = read_record(ctx, DATA_ERROR_MARKER_FILE, &marker);
	long long applied = 0;

	if (r)
		return r != -ENOENT;
	return record_get_number(&marker, MARKER_APPLIED, 0, LLONG_MAX, &applied) ||
	       replicated_count(&ctx->status) > applied;
}

int doubt_detect_passed_data_error(struct context *ctx)
{
	if (has_stopped_at_data_error(&ctx->status) || !has_passed_recorded_error(ctx))
		return 0;
	return doubt_raise(ctx, CAUSE_PASSED_DATA_ERROR, NULL) ?:
		       remove_marker(ctx, DATA_ERROR_MARKER_FILE);
}
