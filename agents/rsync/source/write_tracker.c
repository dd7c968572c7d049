// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/write_tracker.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/fanotify.h>
#include <unistd.h>

#include "base/attr.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/source/fanotify_events.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/slice.h"
#include "rsync/state/trusted_path.h"

#define WRITE_EVENTS (FAN_MODIFY | FAN_CLOSE_WRITE | FAN_ATTRIB)
#define TRACKED_EVENTS (WRITE_EVENTS | FAN_OPEN | FAN_CREATE)
#define TRACKED_FILES_MAX 1000000

struct write_tracker {
	const struct daemon_context *ctx;
	int top_fd;
	char *directory; /* resolved */
	pid_t own_pid;
	int notify_fd;	      /* -1 when it no longer collects */
	struct changes files; /* a full set means that it has lost track */
	struct loop_timer expiry_timer;
};

static void write_tracker_close_group(struct write_tracker *t)
{
	loop_timer_clear(&t->expiry_timer);
	if (t->notify_fd >= 0)
		loop_unwatch(t->ctx->loop, t->notify_fd);
	cleanup_close(&t->notify_fd);
	t->notify_fd = -1;
}

static void write_tracker_on_event(const struct fanotify_event *event, void *data)
{
	struct write_tracker *t = data;
	struct fs_entry e = {.name = event->name};
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_CLOSE int parent = -1;
	bool replicated, written;

	if (event->mask & FAN_Q_OVERFLOW)
		changes_require_full_sync(&t->files);
	if (t->files.needs_full_sync || event->pid == t->own_pid)
		return;
	e.parent_fd = parent = fanotify_event_open_parent(event, t->top_fd);
	/* The watcher reports the new name of a file that is no longer there. */
	if (parent < 0 || entry_stat(&e) || !entry_is_file(&e))
		return;
	replicated = fanotify_event_relative_path(event, parent, t->directory, &path) &&
		     !filter_excludes_path(t->ctx->filter, path.data, false);
	if (!replicated && e.st.stx_nlink == 1)
		return;
	written = event->mask & WRITE_EVENTS ||
		  (event->mask & FAN_OPEN && entry_is_open_for_writing(&e));
	if (written && e.st.stx_nlink > 1)
		changes_require_full_sync(&t->files);
	else if (replicated && (written || event->mask & FAN_CREATE))
		changes_add(&t->files, CHANGE_FILE, path.data);
}

/* Returns whether events are left after one slice. */
static bool write_tracker_read_events(struct write_tracker *t)
{
	bool more = t->notify_fd >= 0;

	for (struct slice slice = slice_start(); more && slice_take_step(&slice);)
		more = fanotify_events_read(t->notify_fd, write_tracker_on_event, t);
	if (!t->files.needs_full_sync)
		return more;
	write_tracker_close_group(t);
	return false;
}

static void write_tracker_on_readable(int fd, short events, void *data)
{
	(void)write_tracker_read_events(data);
}

static void write_tracker_expire(void *data)
{
	struct write_tracker *t = data;

	changes_require_full_sync(&t->files);
	write_tracker_close_group(t);
}

int write_tracker_start(const struct daemon_context *ctx, int top_fd,
			struct write_tracker **ret_tracker)
{
	CLEANUP(write_tracker_stop) struct write_tracker *t = malloc(sizeof(*t));
	int r;

	if (!t)
		return -ENOMEM;
	*t = (struct write_tracker){.ctx = ctx,
				    .top_fd = top_fd,
				    .directory = trusted_path_resolve(ctx->config->directory),
				    .own_pid = getpid(),
				    .notify_fd = -1,
				    .files = CHANGES_INIT(TRACKED_FILES_MAX)};
	loop_timer_init(&t->expiry_timer, ctx->loop, write_tracker_expire, t);
	if (!t->directory)
		return -ENOENT;
	t->notify_fd =
		fanotify_init(FAN_CLASS_NOTIF | FAN_REPORT_DFID_NAME | FAN_NONBLOCK | FAN_CLOEXEC,
			      O_RDONLY | O_CLOEXEC);
	if (t->notify_fd < 0 || fanotify_mark(t->notify_fd, FAN_MARK_ADD | FAN_MARK_FILESYSTEM,
					      TRACKED_EVENTS, top_fd, NULL) < 0)
		return -errno;
	r = loop_watch(ctx->loop, t->notify_fd, POLLIN, write_tracker_on_readable, t);
	if (r)
		return r;
	loop_timer_set(&t->expiry_timer, WRITE_TRACKER_LIFETIME_S * 1000LL);
	*ret_tracker = TAKE_PTR(t);
	return 0;
}

void write_tracker_add(struct write_tracker *t, const struct changes *changes)
{
	if (!t)
		return;
	if (changes->needs_full_sync)
		changes_require_full_sync(&t->files);
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind == CHANGE_FILE)
			changes_add(&t->files, CHANGE_FILE, changes->items[i].path);
}

bool write_tracker_drain(struct write_tracker *t)
{
	if (!t || t->notify_fd < 0)
		return false;
	/* Otherwise the queue of a busy filesystem might never be empty. */
	(void)fanotify_mark(t->notify_fd, FAN_MARK_REMOVE | FAN_MARK_FILESYSTEM, TRACKED_EVENTS,
			    t->top_fd, NULL);
	if (write_tracker_read_events(t))
		return true;
	write_tracker_close_group(t);
	return false;
}

const struct changes *write_tracker_files(const struct write_tracker *t)
{
	return t && !t->files.needs_full_sync ? &t->files : NULL;
}

void write_tracker_stop(struct write_tracker **tracker)
{
	struct write_tracker *t = TAKE_PTR(*tracker);

	if (!t)
		return;
	write_tracker_close_group(t);
	changes_clear(&t->files);
	free(t->directory);
	free(t);
}
