// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fanotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "rsync/source/tree_ops.h"
#include "rsync/state/changes.h"
#include "rsync/state/filter.h"

#define FANOTIFY_MASK                                                                              \
	(FAN_CREATE | FAN_DELETE | FAN_MOVED_FROM | FAN_MOVED_TO | FAN_CLOSE_WRITE | FAN_ATTRIB |  \
	 FAN_ONDIR)
/* maximum event size in bytes: a name takes up to 255, a file handle 128 */
#define FANOTIFY_EVENT 1024
#define FANOTIFY_READ 16384
#define FANOTIFY_WORK 256 /* directories listed per tree_step() */

/* Returns the directories that were moved in and must be listed, each after a NUL. */
static struct buf *fanotify_waiting(const struct tree *tree)
{
	return tree->kind;
}

static int fanotify_open(struct tree *tree, struct fault *fault)
{
	struct buf *waiting = tree->kind = malloc(sizeof(*waiting));
	int r = 0;

	if (!waiting)
		return -ENOMEM;
	*waiting = BUF_INIT;
	tree->fd = fanotify_init(FAN_CLASS_NOTIF | FAN_REPORT_DFID_NAME | FAN_NONBLOCK |
					 FAN_CLOEXEC | FAN_UNLIMITED_QUEUE,
				 O_RDONLY | O_CLOEXEC);
	if (tree->fd < 0 || fanotify_mark(tree->fd, FAN_MARK_ADD | FAN_MARK_FILESYSTEM,
					  FANOTIFY_MASK, tree->top, NULL) < 0)
		r = -errno;
	if (r == -EPERM)
		return fault_set(fault, FAULT_PERM, r, "fanotify needs CAP_SYS_ADMIN");
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "fanotify: cannot watch the filesystem of %s: %s",
				 tree->directory.data, strerror(-r));
	return 0;
}

static void fanotify_close(struct tree *tree)
{
	buf_release(fanotify_waiting(tree));
}

static void fanotify_wait(struct buf *waiting, const char *path, struct changes *changes)
{
	buf_add(waiting, "", 1);
	buf_adds(waiting, path);
	if (!buf_error(waiting))
		return;
	buf_release(waiting);
	changes_fill(changes);
}

/*
 * Builds the event's relative path. Returns false if it is outside the watched
 * directory, or if its parent directory was deleted (that deletion has its own event).
 */
static bool fanotify_path(struct tree *tree, const struct fanotify_event_info_fid *info,
			  struct buf *relative)
{
	const struct file_handle *handle = (const struct file_handle *)info->handle;
	const char *name = (const char *)handle->f_handle + handle->handle_bytes;
	AUTO_CLOSE int fd = open_by_handle_at(tree->top, (struct file_handle *)(uintptr_t)handle,
					      O_PATH | O_CLOEXEC);
	char link[64], path[PATH_MAX];
	const size_t length = tree->directory.length;
	ssize_t n;

	if (fd < 0)
		return false;
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	n = readlink(link, path, sizeof(path) - 1);
	if (n < 0)
		return false;
	path[n] = '\0';
	if (strncmp(path, tree->directory.data, length) || (path[length] && path[length] != '/'))
		return false;
	buf_adds(relative, path[length] ? path + length + 1 : "");
	/* An event on a directory itself, such as a mode change, has the name ".". */
	if (strcmp(name, ".") != 0)
		buf_addf(relative, "%s%s", relative->length ? "/" : "", name);
	return relative->length && !buf_error(relative);
}

static void fanotify_report(struct tree *tree, uint64_t mask, const char *path,
			    struct changes *changes)
{
	const bool directory = mask & FAN_ONDIR;
	struct statx st;

	if (filter_hides(tree->filter, path, directory))
		return;
	if (mask & (FAN_DELETE | FAN_MOVED_FROM))
		tree_note_gone(tree, path, directory);
	/* The kernel merges the events of one name, so only the current state counts. */
	if (tree_stat(tree, path, &st)) {
		changes_add(changes, CHANGE_GONE, path);
		return;
	}
	tree_note_present(tree, path);
	/* A new file is reported when it is closed. */
	if (!(mask & FANOTIFY_MASK & ~(uint64_t)(FAN_CREATE | FAN_ONDIR)) &&
	    tree_awaits_close(tree, path))
		return;
	changes_add(changes, S_ISDIR(st.stx_mode) ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	if (S_ISDIR(st.stx_mode) && mask & FAN_MOVED_TO)
		fanotify_wait(fanotify_waiting(tree), path, changes);
}

static void fanotify_event(struct tree *tree, const struct fanotify_event_metadata *event,
			   struct changes *changes)
{
	const struct fanotify_event_info_fid *info =
		(const struct fanotify_event_info_fid *)(event + 1);
	AUTO_BUF struct buf path = BUF_INIT;

	if (event->mask & FAN_Q_OVERFLOW)
		tree_overflow(tree, changes);
	else if (event->event_len > sizeof(*event) &&
		 info->hdr.info_type == FAN_EVENT_INFO_TYPE_DFID_NAME &&
		 fanotify_path(tree, info, &path))
		fanotify_report(tree, event->mask, path.data, changes);
}

static int fanotify_events(struct tree *tree, struct changes *changes)
{
	char bytes[FANOTIFY_READ];
	/* A copy, since the kernel does not align the events in its buffer. */
	char event[FANOTIFY_EVENT] __attribute__((aligned(__alignof__(uint64_t))));
	uint32_t length;
	ssize_t n;

	n = read(tree->fd, bytes, sizeof(bytes));
	for (ssize_t at = 0; n - at >= (ssize_t)FAN_EVENT_METADATA_LEN; at += length) {
		memcpy(&length, bytes + at, sizeof(length));
		if (length < FAN_EVENT_METADATA_LEN || length > n - at || length > sizeof(event)) {
			changes_fill(changes);
			break;
		}
		memcpy(event, bytes + at, length);
		fanotify_event(tree, (const struct fanotify_event_metadata *)event, changes);
	}
	return n > (ssize_t)(sizeof(bytes) / 2) ? TREE_MORE : 0;
}

static void fanotify_found(struct tree *tree, const char *path, bool directory, void *data)
{
	struct changes *changes = data;

	changes_add(changes, directory ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	if (directory)
		fanotify_wait(fanotify_waiting(tree), path, changes);
}

static int fanotify_work(struct tree *tree, struct changes *changes)
{
	struct buf *waiting = fanotify_waiting(tree);

	if (tree->facts.scanning)
		(void)tree_list(tree, "", NULL, NULL);
	for (size_t i = 0; i < FANOTIFY_WORK && waiting->length; i++) {
		char *last = memrchr(waiting->data, '\0', waiting->length);
		AUTO_FREE char *path = strdup(last + 1);

		waiting->length = (size_t)(last - waiting->data);
		if (!path || tree_list(tree, path, fanotify_found, changes) == -ENOMEM)
			changes_fill(changes);
	}
	return waiting->length ? TREE_MORE : 0;
}

const struct tree_ops tree_fanotify = {
	.open = fanotify_open,
	.close = fanotify_close,
	.events = fanotify_events,
	.work = fanotify_work,
};
