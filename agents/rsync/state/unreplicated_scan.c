// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/unreplicated_scan.h"

#include <string.h>
#include <sys/param.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/line.h"
#include "base/log.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/slice.h"
#include "rsync/state/trusted_path.h"

#define SCAN_INTERVAL_MAX_MS 3600000
#define UNREPLICATED_LISTED_MAX 20    /* further omitted paths are only counted */
#define SQLITE_WARNING_TTL_MS 7200000 /* how long a database stays live after a write */

static bool is_sqlite_database(const struct daemon_context *ctx, const char *path)
{
	static const char magic[] = "SQLite format 3";
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	AUTO_CLOSE int top_fd = -1, file = -1;
	char header[sizeof(magic)];

	return !filter_excludes_path(ctx->filter, path, false) &&
	       !trusted_path_open(ctx->config->directory, &top_fd, NULL) &&
	       !entry_open(top_fd, path, &e) && !entry_open_file(&e, &file) &&
	       read(file, header, sizeof(header)) == sizeof(header) &&
	       !memcmp(header, magic, sizeof(magic));
}

/* Also logs the warning if it is new. */
static void replace_warning(const struct unreplicated_scan *s, struct buf *result, struct buf *text)
{
	if (text->length)
		line_sanitize(text->data);
	if (text->length && strcmp(text->data, result->data) != 0)
		log_line(s->ctx->log, LOG_WARNING, "%s", text->data);
	buf_clear(result);
	buf_adds(result, text->data);
}

void unreplicated_scan_detect_database(struct unreplicated_scan *s, const char *path)
{
	const char *suffix = s && s->is_source ? strrchr(path, '-') : NULL;
	const bool journal = suffix && (!strcmp(suffix, "-wal") || !strcmp(suffix, "-journal"));
	AUTO_FREE char *database = journal ? strndup(path, (size_t)(suffix - path)) : NULL;
	AUTO_BUF struct buf text = BUF_INIT;

	if (!database || (s->sqlite_warning.length && !strstr(s->sqlite_warning.data, database)) ||
	    !is_sqlite_database(s->ctx, database))
		return;
	s->sqlite_warning_expiry = deadline_in(SQLITE_WARNING_TTL_MS);
	buf_addf(&text, "%s is a live SQLite database, whose copies can be corrupt: exclude it",
		 database);
	replace_warning(s, &s->sqlite_warning, &text);
}

/* Returns why the walk's current entry is not replicated, or NULL if it is. */
static const char *unreplicated_reason(const struct unreplicated_scan *s)
{
	const struct fs_entry *e = &s->walk.entry;
	struct stat parent;

	if (!s->walk.is_mount)
		return S_ISSOCK(e->st.stx_mode) ? "socket" : NULL;
	if (!(e->st.stx_attributes & STATX_ATTR_MOUNT_ROOT))
		return "subvolume";
	/* The source's rsync enters a bind mount of the same filesystem. */
	if (s->is_source && !fstat(e->parent_fd, &parent) &&
	    parent.st_dev == makedev(e->st.stx_dev_major, e->st.stx_dev_minor))
		return NULL;
	return "mount";
}

static void unreplicated_scan_reset(struct unreplicated_scan *s)
{
	walk_release(&s->walk);
	cleanup_close(&s->top_fd);
	s->top_fd = -1;
	buf_clear(&s->paths_warning_draft);
	s->unreplicated_count = 0;
}

/* Only the time limits a slice here: most entries need no system call, and "sync" awaits no second slice. */
static void unreplicated_scan_step(void *data)
{
	struct unreplicated_scan *s = data;
	const struct deadline slice = deadline_in(SLICE_TIME_MS);
	const long long started = clock_ns(CLOCK_MONOTONIC);
	bool more = true;

	if (s->top_fd < 0 && !trusted_path_open(s->ctx->config->directory, &s->top_fd, NULL)) {
		s->elapsed_ns = 0;
		walk_start(&s->walk, s->top_fd, "", s->ctx->filter);
		s->walk.skip_file_stat = true;
	}
	while (!deadline_passed(&slice)) {
		const char *reason;

		if (walk_is_seeking(&s->walk))
			continue;
		more = walk_next(&s->walk);
		if (!more)
			break;
		reason = s->walk.excluded ? NULL : unreplicated_reason(s);
		unreplicated_scan_detect_database(s, s->walk.entry.path);
		if (reason && s->unreplicated_count++ < UNREPLICATED_LISTED_MAX)
			buf_addf(&s->paths_warning_draft, "%s%s (%s)",
				 s->paths_warning_draft.length ? ", " : UNREPLICATED_MESSAGE_PREFIX,
				 s->walk.entry.path, reason);
	}
	s->elapsed_ns += clock_ns(CLOCK_MONOTONIC) - started;
	if (more) {
		loop_timer_set(&s->step_timer, SLICE_TIME_MS);
		return;
	}
	if (s->unreplicated_count > UNREPLICATED_LISTED_MAX)
		buf_addf(&s->paths_warning_draft, " and %zu more",
			 s->unreplicated_count - UNREPLICATED_LISTED_MAX);
	replace_warning(s, &s->paths_warning, &s->paths_warning_draft);
	if (deadline_passed(&s->sqlite_warning_expiry))
		buf_clear(&s->sqlite_warning);
	unreplicated_scan_reset(s);
	/* Nanoseconds to milliseconds, times a thousand. */
	s->next_scan = deadline_in(MIN(s->elapsed_ns / 1000, SCAN_INTERVAL_MAX_MS));
}

void unreplicated_scan_run_if_due(struct unreplicated_scan *s)
{
	if (s->top_fd < 0 && deadline_passed(&s->next_scan))
		unreplicated_scan_step(s);
}

void unreplicated_scan_run_if_small_dir(struct unreplicated_scan *s)
{
	if (s->top_fd < 0 && s->elapsed_ns < SLICE_TIME_MS * NS_PER_MS)
		unreplicated_scan_step(s);
}

void unreplicated_scan_set_role(struct unreplicated_scan *s, bool source)
{
	if (!s)
		return;
	s->is_source = source;
	buf_clear(&s->sqlite_warning);
	unreplicated_scan_reset(s);
	loop_timer_clear(&s->step_timer);
	s->next_scan = deadline_in(0);
}

void unreplicated_scan_open(struct unreplicated_scan *s, const struct daemon_context *ctx)
{
	*s = (struct unreplicated_scan){.paths_warning = BUF_INIT,
					.sqlite_warning = BUF_INIT,
					.ctx = ctx,
					.top_fd = -1,
					.paths_warning_draft = BUF_INIT};
	loop_timer_init(&s->step_timer, ctx->loop, unreplicated_scan_step, s);
}

void unreplicated_scan_close(struct unreplicated_scan *s)
{
	if (!TAKE_PTR(s->ctx))
		return;
	loop_timer_clear(&s->step_timer);
	unreplicated_scan_reset(s);
	buf_release(&s->paths_warning_draft);
	buf_release(&s->paths_warning);
	buf_release(&s->sqlite_warning);
}
