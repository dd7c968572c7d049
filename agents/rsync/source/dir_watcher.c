// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/dir_watcher.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fanotify.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/untrusted_dir.h"
#include "rsync/source/fanotify_events.h"
#include "rsync/state/changes.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/slice.h"
#include "rsync/state/trusted_path.h"

#define DIR_WATCHER_READ_BYTES 16384 /* bytes read per step: at least 50 events */
/* Afterwards, only its close event or a full comparison finds the file. */
#define UNCLOSED_FILE_RECHECKS_MAX 120

/* Opens the watched directory. Returns false if its path now leads elsewhere. */
static bool dir_watcher_open_root(struct dir_watcher *watcher)
{
	struct stat st;

	return watcher->top_dir_fd >= 0 ||
	       (!trusted_path_open(watcher->directory, &watcher->top_dir_fd, NULL) &&
		!fstat(watcher->top_dir_fd, &st) && st.st_dev == watcher->root_stat.st_dev &&
		st.st_ino == watcher->root_stat.st_ino);
}

static void dir_watcher_on_overflow(struct dir_watcher *watcher, struct changes *changes)
{
	watcher->status.overflows++;
	watcher->status.scanning = true;
	watcher->top_dir_listed = false;
	changes_require_full_sync(changes);
	path_times_release(&watcher->top_level_entries.first_baseline_by_name);
	watcher->top_level_entries = (struct top_level_entries){.count = 0};
}

/* Like lstat(2) for a relative path, but follows no symbolic link at all. All zero after an error. */
static struct statx dir_watcher_stat(const struct dir_watcher *watcher, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	(void)entry_open(watcher->top_dir_fd, path, &e);
	return e.st;
}

static void unclosed_file_remove(struct dir_watcher *watcher, size_t index)
{
	struct unclosed_file *file = &watcher->unclosed_files[index];

	free(file->path);
	memmove(file, file + 1, (--watcher->status.unclosed_files - index) * sizeof(*file));
}

static void unclosed_file_forget(struct dir_watcher *watcher, const char *path)
{
	for (size_t i = watcher->status.unclosed_files; i--;)
		if (!strcmp(watcher->unclosed_files[i].path, path))
			unclosed_file_remove(watcher, i);
}

/* Reports the file if it exists and is closed. Returns whether it is still open. */
static bool unclosed_file_recheck(struct dir_watcher *watcher, const char *path,
				  struct changes *changes)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	if (entry_open(watcher->top_dir_fd, path, &e) || !entry_is_file(&e))
		return false;
	if (entry_is_open_for_writing(&e))
		return true;
	top_level_entry_add(watcher, path);
	changes_add(changes, CHANGE_FILE, path);
	return false;
}

static void unclosed_files_recheck_all(struct dir_watcher *watcher, struct changes *changes)
{
	watcher->recheck_due = false;
	for (size_t i = watcher->status.unclosed_files; i--;) {
		struct unclosed_file *file = &watcher->unclosed_files[i];

		/* The first time, the call that creates the file may not have opened it yet. */
		if (file->rechecks++ && (!unclosed_file_recheck(watcher, file->path, changes) ||
					 file->rechecks > UNCLOSED_FILE_RECHECKS_MAX))
			unclosed_file_remove(watcher, i);
	}
}

/*
 * Returns whether a new entry is reported later: a file, but not a link or a device. A hard link whose other
 * name is gone has content, but is not open. An empty file's creation may still be running.
 */
static bool dir_watcher_defer_if_unclosed(struct dir_watcher *watcher, const char *path,
					  struct changes *changes)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	char *copy;

	if (entry_open(watcher->top_dir_fd, path, &e) || !entry_is_file(&e) ||
	    e.st.stx_nlink != 1 || (e.st.stx_size && !entry_is_open_for_writing(&e)))
		return false;
	if (watcher->status.unclosed_files == DIR_WATCHER_UNCLOSED_FILES_MAX) {
		(void)unclosed_file_recheck(watcher, watcher->unclosed_files[0].path, changes);
		unclosed_file_remove(watcher, 0);
	}
	if ((copy = strdup(path)))
		watcher->unclosed_files[watcher->status.unclosed_files++] =
			(struct unclosed_file){.path = copy};
	return true;
}

void top_level_entry_add(struct dir_watcher *watcher, const char *path)
{
	struct top_level_entries *e = &watcher->top_level_entries;

	if (strchr(path, '/') || e->overflowed || path_times_get(&e->first_baseline_by_name, path))
		return;
	path_times_set(&e->first_baseline_by_name, path, e->current_baseline_id + 1, 1);
	e->overflowed = !path_times_get(&e->first_baseline_by_name, path);
	e->count += !e->overflowed;
}

void top_level_entry_remove(struct dir_watcher *watcher, const char *path, bool directory)
{
	struct top_level_entries *e = &watcher->top_level_entries;
	const int64_t appeared =
		strchr(path, '/') ? 0 : path_times_get(&e->first_baseline_by_name, path);

	if (!appeared)
		return;
	path_times_drop(&e->first_baseline_by_name, path);
	e->count--;
	if (appeared > e->current_baseline_id)
		return;
	e->surviving_entry_count--;
	e->deleted_count_dirs_twice += directory ? 2 : 1;
}

/* inotify -------------------------------------------------------------------------------------- */

#define INOTIFY_MASK                                                                               \
	(IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_CLOSE_WRITE | IN_ATTRIB |        \
	 IN_ONLYDIR | IN_EXCL_UNLINK)
#define INOTIFY_MASK_ROOT (IN_DELETE_SELF | IN_MOVE_SELF)

/* A watched directory. It refers to others by their watch descriptors; 0 means none. */
struct watched_dir {
	char *name; /* owned; NULL after it was dropped */
	int wd, parent_wd, first_child_wd, next_sibling_wd, previous_sibling_wd;
	bool needs_listing;
	bool needs_unwatching;	     /* it was dropped, but the kernel may still watch it */
	bool add_entries_to_changes; /* when it is listed, its entries are reported as changes */
};

/* Returns the index that the watch has, or would have. */
static size_t inotify_index_of_wd(const struct dir_watcher *watcher, int wd)
{
	size_t low = 0, high = watcher->dir_count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (watcher->dirs[middle].wd < wd)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns the directory or NULL. The pointer is valid until the next inotify_insert_dir(). */
static struct watched_dir *inotify_find_dir(const struct dir_watcher *watcher, int wd)
{
	const size_t at = inotify_index_of_wd(watcher, wd);

	return at < watcher->dir_count && watcher->dirs[at].wd == wd && watcher->dirs[at].name ?
		       &watcher->dirs[at] :
		       NULL;
}

static uint64_t inotify_hash_name(int parent, const char *name)
{
	return hash_update(hash_text(name), &parent, sizeof(parent));
}

static struct watched_dir *inotify_find_child(const struct dir_watcher *watcher, int parent,
					      const char *name)
{
	const struct hash_index *index = &watcher->dirs_by_name;

	for (size_t i = hash_index_first(index, inotify_hash_name(parent, name));
	     i < watcher->dir_count; i = hash_index_next(index, i)) {
		struct watched_dir *w = &watcher->dirs[i];

		if (w->name && w->parent_wd == parent && !strcmp(w->name, name))
			return w;
	}
	return NULL;
}

static void inotify_index_dir(struct dir_watcher *watcher, size_t at)
{
	const struct watched_dir *w = &watcher->dirs[at];

	if (w->name)
		hash_index_add(&watcher->dirs_by_name, inotify_hash_name(w->parent_wd, w->name),
			       at);
}

static void inotify_rebuild_index(struct dir_watcher *watcher)
{
	hash_index_allocate(&watcher->dirs_by_name, watcher->dir_capacity);
	for (size_t i = 0; i < watcher->dir_count; i++)
		inotify_index_dir(watcher, i);
}

static void inotify_queue_dir(struct dir_watcher *watcher, const struct watched_dir *w)
{
	if (w < watcher->dirs + watcher->next_dir_to_list)
		watcher->next_dir_to_list = (size_t)(w - watcher->dirs);
}

/* Appends the directory's relative path and a slash; nothing for the top directory. */
static void inotify_append_path(const struct dir_watcher *watcher, const struct watched_dir *w,
				struct buf *path)
{
	if (!w || !w->parent_wd)
		return;
	inotify_append_path(watcher, inotify_find_dir(watcher, w->parent_wd), path);
	buf_adds(path, w->name);
	buf_adds(path, "/");
}

/*
 * Forgets a directory and everything below it. Their watches are removed in later steps, unless they
 * have been found under a new name by then.
 */
static void inotify_drop_subtree(struct dir_watcher *watcher, struct watched_dir *w)
{
	struct watched_dir *other;

	while ((other = inotify_find_dir(watcher, w->first_child_wd)))
		inotify_drop_subtree(watcher, other);
	if ((other = inotify_find_dir(watcher, w->previous_sibling_wd)))
		other->next_sibling_wd = w->next_sibling_wd;
	else if ((other = inotify_find_dir(watcher, w->parent_wd)))
		other->first_child_wd = w->next_sibling_wd;
	if ((other = inotify_find_dir(watcher, w->next_sibling_wd)))
		other->previous_sibling_wd = w->previous_sibling_wd;
	if (watcher->listing.wd == w->wd)
		walk_release(&watcher->listing.walk);
	hash_index_remove(&watcher->dirs_by_name, inotify_hash_name(w->parent_wd, w->name),
			  (size_t)(w - watcher->dirs));
	watcher->status.watches--;
	watcher->status.memory_bytes -= strlen(w->name) + 1;
	free(w->name);
	*w = (struct watched_dir){.wd = w->wd, .needs_unwatching = true};
	inotify_queue_dir(watcher, w);
}

/* Removes the unwatched directories from the array, and resizes it to hold half as many again. */
static int inotify_resize_dirs(struct dir_watcher *watcher)
{
	const size_t count = watcher->dir_count;
	struct watched_dir *dirs;
	size_t capacity;

	watcher->dir_count = watcher->next_dir_to_list = 0;
	for (size_t i = 0; i < count; i++)
		if (watcher->dirs[i].name || watcher->dirs[i].needs_unwatching)
			watcher->dirs[watcher->dir_count++] = watcher->dirs[i];
	capacity = watcher->dir_count * 3 / 2 + 64;
	dirs = reallocarray(watcher->dirs, capacity, sizeof(*dirs));
	if (dirs) {
		watcher->dirs = dirs;
		watcher->status.memory_bytes += (capacity - watcher->dir_capacity) * sizeof(*dirs);
		watcher->dir_capacity = capacity;
	}
	inotify_rebuild_index(watcher);
	return dirs ? 0 : -ENOMEM;
}

static struct watched_dir *inotify_insert_dir(struct dir_watcher *watcher, int parent,
					      const char *name, int wd)
{
	AUTO_FREE char *copy = strdup(name);
	struct watched_dir *w, *above, *next;
	bool shifts;
	size_t at;

	if (!copy || (watcher->dir_count == watcher->dir_capacity && inotify_resize_dirs(watcher)))
		return NULL;
	at = inotify_index_of_wd(watcher, wd);
	w = &watcher->dirs[at];
	shifts = at < watcher->dir_count &&
		 w->wd != wd; /* only after the descriptors have wrapped around */
	if (at == watcher->dir_count || shifts)
		memmove(w + 1, w, (watcher->dir_count++ - at) * sizeof(*w));
	*w = (struct watched_dir){.name = TAKE_PTR(copy), .wd = wd, .parent_wd = parent};
	if (shifts)
		inotify_rebuild_index(watcher);
	else
		inotify_index_dir(watcher, at);
	if ((above = inotify_find_dir(watcher, parent))) {
		w->next_sibling_wd = above->first_child_wd;
		above->first_child_wd = wd;
	}
	if ((next = inotify_find_dir(watcher, w->next_sibling_wd)))
		next->previous_sibling_wd = wd;
	watcher->status.watches++;
	watcher->status.memory_bytes += strlen(name) + 1;
	return w;
}

/* The directory is not listed either, so only a comparison finds its entries. */
static void inotify_on_watch_failed(struct dir_watcher *watcher, int error, struct changes *report)
{
	watcher->status.watch_error = error;
	if (report)
		changes_require_full_sync(report);
}

/*
 * Watches a directory and queues it for listing. If it has already vanished, an event follows. Any other
 * failure leaves it unwatched and sets status.watch_error. `report` is NULL unless its entries are changes.
 */
static void inotify_watch(struct dir_watcher *watcher, int parent, const char *path,
			  struct changes *report)
{
	const char *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path;
	AUTO_CLOSE int directory = -1;
	int r = untrusted_dir_open_subdir(watcher->top_dir_fd, *path ? path : ".", &directory);
	int wd = -1;
	struct watched_dir *w;
	char link[32];

	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", directory);
	if (!r)
		wd = inotify_add_watch(watcher->notify_fd, link,
				       *path ? INOTIFY_MASK : INOTIFY_MASK | INOTIFY_MASK_ROOT);
	if (wd < 0) {
		r = r ? r : -errno;
		if (r != -ENOENT && r != -ENOTDIR && r != -ELOOP)
			inotify_on_watch_failed(watcher, -r, report);
		return;
	}
	w = inotify_find_dir(watcher, wd);
	/* It is already watched under another name: it was moved, and that event is still to come. */
	if (w && w->parent_wd && (w->parent_wd != parent || strcmp(w->name, name) != 0)) {
		/* If its new parent is still recorded below it, that event lists both again. */
		for (const struct watched_dir *above = inotify_find_dir(watcher, parent); above;
		     above = inotify_find_dir(watcher, above->parent_wd))
			if (above == w)
				return;
		inotify_drop_subtree(watcher, w);
		w = NULL;
	}
	if (!w && !(w = inotify_insert_dir(watcher, parent, name, wd))) {
		inotify_on_watch_failed(watcher, ENOMEM, report);
		return;
	}
	w->add_entries_to_changes = report || (w->needs_listing && w->add_entries_to_changes);
	w->needs_listing = true;
	inotify_queue_dir(watcher, w);
}

static void inotify_free_dirs(struct dir_watcher *watcher)
{
	for (size_t i = 0; i < watcher->dir_count; i++)
		free(watcher->dirs[i].name);
	free(watcher->dirs);
	hash_index_release(&watcher->dirs_by_name);
}

/*
 * Starts the scan by watching the top directory. Subdirectories follow step by step. A lack of watches is no
 * error, here as for a subdirectory: the full comparisons still replicate the directory.
 */
static int inotify_start_scan(struct dir_watcher *watcher)
{
	watcher->status.watch_error = 0;
	inotify_watch(watcher, 0, "", NULL);
	if (watcher->status.watch_error == ENOSPC)
		return 0;
	if (watcher->status.watch_error)
		return -watcher->status.watch_error;
	return watcher->status.watches ? 0 : -ENOENT;
}

static int inotify_open(struct dir_watcher *watcher, struct fault *fault)
{
	int r;

	watcher->notify_fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (watcher->notify_fd < 0 && errno == EMFILE)
		return fault_set(fault, FAULT_GENERIC, -EMFILE,
				 "cannot watch %.100s: raise fs.inotify.max_user_instances",
				 watcher->directory);
	r = watcher->notify_fd < 0 ? -errno : inotify_start_scan(watcher);
	return fault_set_errno(fault, r, "cannot watch %s", watcher->directory);
}

/*
 * Restarts the scan after a queue overflow, since new directories may lack a watch. The descriptor is kept
 * because the event loop polls it.
 */
static void inotify_restart(struct dir_watcher *watcher, struct changes *changes)
{
	dir_watcher_on_overflow(watcher, changes);
	for (size_t i = 0; i < watcher->dir_count; i++)
		if (watcher->dirs[i].name)
			inotify_drop_subtree(watcher, &watcher->dirs[i]);
	(void)inotify_start_scan(watcher);
}

/*
 * Checks whether a name that was moved away exists again. After RENAME_EXCHANGE, inotify reports
 * one of the two names as moved away although the other file has already taken it.
 */
static void inotify_recheck_moved_name(struct dir_watcher *watcher, int parent, const char *path,
				       struct changes *changes)
{
	const mode_t mode = dir_watcher_stat(watcher, path).stx_mode;

	if (!mode || filter_excludes_leaf(watcher->filter, path, S_ISDIR(mode)))
		return;
	changes_add(changes, S_ISDIR(mode) ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	top_level_entry_add(watcher, path);
	if (S_ISDIR(mode))
		inotify_watch(watcher, parent, path, changes);
}

static void inotify_on_entry_event(struct dir_watcher *watcher, const struct inotify_event *event,
				   const struct watched_dir *parent, struct changes *changes)
{
	const bool directory = event->mask & IN_ISDIR;
	const bool gone = event->mask & (IN_DELETE | IN_MOVED_FROM);
	AUTO_BUF struct buf path = BUF_INIT;
	struct watched_dir *moved;

	inotify_append_path(watcher, parent, &path);
	buf_adds(&path, event->name);
	if (filter_excludes_leaf(watcher->filter, path.data, directory) ||
	    (event->mask & IN_CREATE && dir_watcher_defer_if_unclosed(watcher, path.data, changes)))
		return;
	if (event->mask & IN_CLOSE_WRITE)
		unclosed_file_forget(watcher, path.data);
	if (gone) {
		top_level_entry_remove(watcher, path.data, directory);
		changes_add(changes, CHANGE_DELETED, path.data);
	} else {
		top_level_entry_add(watcher, path.data);
		changes_add(changes, directory ? CHANGE_DIRECTORY : CHANGE_FILE, path.data);
	}
	if (directory && event->mask & (IN_CREATE | IN_MOVED_TO))
		inotify_watch(watcher, event->wd, path.data, changes);
	if (!(event->mask & IN_MOVED_FROM))
		return;
	/* A directory that was moved away would keep its watch under the old name. */
	moved = directory ? inotify_find_child(watcher, event->wd, event->name) : NULL;
	if (moved)
		inotify_drop_subtree(watcher, moved);
	inotify_recheck_moved_name(watcher, event->wd, path.data, changes);
}

static int inotify_read_events(struct dir_watcher *watcher, struct changes *changes)
{
	alignas(struct inotify_event) char bytes[DIR_WATCHER_READ_BYTES];
	ssize_t n = read(watcher->notify_fd, bytes, sizeof(bytes));

	for (ssize_t at = 0; at < n;) {
		const struct inotify_event *event = (const struct inotify_event *)(bytes + at);
		struct watched_dir *w = inotify_find_dir(watcher, event->wd);

		at += (ssize_t)(sizeof(*event) + event->len);
		if (event->mask & IN_Q_OVERFLOW) {
			inotify_restart(watcher, changes);
			break; /* later events refer to directories that have been dropped */
		}
		if (w && !w->parent_wd &&
		    event->mask & (IN_UNMOUNT | INOTIFY_MASK_ROOT | IN_IGNORED))
			return DIR_WATCHER_ROOT_LOST;
		if (w && event->mask & IN_IGNORED)
			inotify_drop_subtree(watcher, w);
		else if (w && event->len)
			inotify_on_entry_event(watcher, event, w, changes);
	}
	return n > (ssize_t)(sizeof(bytes) / 2) ? DIR_WATCHER_MORE_WORK : 0;
}

/* Unwatches the next queued directory, or starts listing it. Returns false if none is queued. */
static bool inotify_take_queued_dir(struct dir_watcher *watcher)
{
	AUTO_BUF struct buf path = BUF_INIT;
	struct watched_dir *w;
	int r;

	do {
		if (watcher->next_dir_to_list == watcher->dir_count)
			return false;
		w = &watcher->dirs[watcher->next_dir_to_list++];
	} while (!w->needs_listing && !w->needs_unwatching);
	if (w->needs_unwatching) {
		(void)inotify_rm_watch(watcher->notify_fd, w->wd);
		w->needs_unwatching = false;
		return true;
	}
	w->needs_listing = false;
	inotify_append_path(watcher, inotify_find_dir(watcher, w->parent_wd), &path);
	buf_adds(&path, w->name);
	r = buf_error(&path) ?
		    -ENOMEM :
		    dir_watcher_start_listing(watcher, path.data, w->wd, w->add_entries_to_changes);
	if (r == -ENOMEM)
		watcher->status.watch_error = ENOMEM;
	if (r == -EXDEV && w->parent_wd) /* another filesystem, which is not replicated */
		inotify_drop_subtree(watcher, w);
	return true;
}

/* fanotify ------------------------------------------------------------------------------------- */

#define FANOTIFY_MASK                                                                              \
	(FAN_CREATE | FAN_DELETE | FAN_MOVED_FROM | FAN_MOVED_TO | FAN_CLOSE_WRITE | FAN_ATTRIB |  \
	 FAN_ONDIR)

struct fanotify_reader {
	struct dir_watcher *watcher;
	struct changes *changes;
};

static int fanotify_open(struct dir_watcher *watcher, struct fault *fault)
{
	watcher->notify_fd = fanotify_init(FAN_CLASS_NOTIF | FAN_REPORT_DFID_NAME | FAN_NONBLOCK |
						   FAN_CLOEXEC | FAN_UNLIMITED_QUEUE,
					   O_RDONLY | O_CLOEXEC);
	if (watcher->notify_fd >= 0 &&
	    !fanotify_mark(watcher->notify_fd, FAN_MARK_ADD | FAN_MARK_FILESYSTEM, FANOTIFY_MASK,
			   watcher->top_dir_fd, NULL))
		return 0;
	if (errno == EPERM)
		return fault_set(fault, FAULT_PERM, -EPERM, "fanotify needs CAP_SYS_ADMIN");
	/* fanotify refuses a Btrfs subvolume, so the promotion would fail on every node. */
	if (errno == EXDEV) {
		(void)close(TAKE_FD(watcher->notify_fd));
		watcher->uses_fanotify = false;
		return inotify_open(watcher, fault);
	}
	return fault_set_errno(fault, -errno, "fanotify: cannot watch the filesystem of %s",
			       watcher->directory);
}

static void fanotify_queue_directory(struct buf *pending, const char *path, struct changes *changes)
{
	buf_add(pending, "", 1);
	buf_adds(pending, path);
	if (!buf_error(pending))
		return;
	buf_release(pending);
	changes_require_full_sync(changes);
}

static void fanotify_report_change(struct dir_watcher *watcher, uint64_t mask, const char *path,
				   struct changes *changes)
{
	const bool directory = mask & FAN_ONDIR;
	mode_t mode;

	if (filter_excludes_path(watcher->filter, path, directory))
		return;
	if (mask & (FAN_DELETE | FAN_MOVED_FROM))
		top_level_entry_remove(watcher, path, directory);
	/* The kernel merges the events of one name, so only the current state counts. */
	mode = dir_watcher_stat(watcher, path).stx_mode;
	if (!mode) {
		changes_add(changes, CHANGE_DELETED, path);
		return;
	}
	top_level_entry_add(watcher, path);
	/* A new file is reported when it is closed. */
	if (!(mask & FANOTIFY_MASK & ~(uint64_t)(FAN_CREATE | FAN_ONDIR)) &&
	    dir_watcher_defer_if_unclosed(watcher, path, changes))
		return;
	if (mask & FAN_CLOSE_WRITE)
		unclosed_file_forget(watcher, path);
	changes_add(changes, S_ISDIR(mode) ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	if (S_ISDIR(mode) && mask & FAN_MOVED_TO)
		fanotify_queue_directory(&watcher->pending_dirs, path, changes);
}

/* If the parent directory was deleted, that has its own event. */
static void fanotify_handle_event(const struct fanotify_event *event, void *data)
{
	const struct fanotify_reader *reader = data;
	struct dir_watcher *watcher = reader->watcher;
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_CLOSE int parent = -1;

	if (event->mask & FAN_Q_OVERFLOW) {
		dir_watcher_on_overflow(watcher, reader->changes);
		return;
	}
	parent = fanotify_event_open_parent(event, watcher->top_dir_fd);
	if (parent >= 0 && fanotify_event_relative_path(event, parent, watcher->directory, &path))
		fanotify_report_change(watcher, event->mask, path.data, reader->changes);
}

static int fanotify_read_events(struct dir_watcher *watcher, struct changes *changes)
{
	struct fanotify_reader reader = {watcher, changes};

	return fanotify_events_read(watcher->notify_fd, fanotify_handle_event, &reader) ?
		       DIR_WATCHER_MORE_WORK :
		       0;
}

/* Starts listing the next queued directory. Returns false if none is queued. */
static bool fanotify_take_queued_dir(struct dir_watcher *watcher, struct changes *changes)
{
	struct buf *pending = &watcher->pending_dirs;
	const char *last;

	if (!watcher->top_dir_listed) {
		watcher->top_dir_listed = true;
		(void)dir_watcher_start_listing(watcher, "", 0, false);
		return true;
	}
	if (!pending->length)
		return false;
	last = memrchr(pending->data, '\0', pending->length);
	if (dir_watcher_start_listing(watcher, last + 1, 0, true) == -ENOMEM)
		changes_require_full_sync(changes);
	pending->length = (size_t)(last - pending->data);
	return true;
}

/* Listing -------------------------------------------------------------------------------------- */

static void dir_watcher_list_next_entry(struct dir_watcher *watcher, struct changes *changes)
{
	struct dir_listing *listing = &watcher->listing;
	const struct fs_entry *e = &listing->walk.entry;

	if (!walk_next(&listing->walk)) {
		if (listing->walk.error == -ENOMEM && watcher->uses_fanotify)
			changes_require_full_sync(changes);
		else if (listing->walk.error == -ENOMEM)
			watcher->status.watch_error = ENOMEM;
		walk_release(&listing->walk);
		return;
	}
	listing->walk.descend = false;
	if (listing->walk.excluded)
		return;
	top_level_entry_add(watcher, e->path);
	if (listing->reports_entries)
		changes_add(changes, entry_is_directory(e) ? CHANGE_DIRECTORY : CHANGE_FILE,
			    e->path);
	if (entry_is_directory(e) && !watcher->uses_fanotify)
		inotify_watch(watcher, listing->wd, e->path,
			      listing->reports_entries ? changes : NULL);
	else if (entry_is_directory(e) && listing->reports_entries)
		fanotify_queue_directory(&watcher->pending_dirs, e->path, changes);
}

static int dir_watcher_scan_queued_dirs(struct dir_watcher *watcher, struct changes *changes)
{
	for (struct slice slice = slice_start(); slice_take_step(&slice);)
		if (watcher->listing.walk.dir_stream)
			dir_watcher_list_next_entry(watcher, changes);
		else if (watcher->uses_fanotify ? !fanotify_take_queued_dir(watcher, changes) :
						  !inotify_take_queued_dir(watcher))
			return 0;
	return DIR_WATCHER_MORE_WORK;
}

/* Entry points --------------------------------------------------------------------------------- */

int dir_watcher_start_listing(struct dir_watcher *watcher, const char *path, int wd, bool report)
{
	struct dir_listing *listing = &watcher->listing;
	AUTO_CLOSE int directory = -1;
	struct stat st;
	int r = -ENOENT;

	if (dir_watcher_open_root(watcher))
		r = untrusted_dir_open_subdir(watcher->top_dir_fd, *path ? path : ".", &directory);
	if (r)
		return r;
	/* Another filesystem is not replicated, but a bind mount of the same one is. */
	if (fstat(directory, &st) < 0 || st.st_dev != watcher->root_stat.st_dev)
		return -EXDEV;
	walk_start_single_dir(&listing->walk, TAKE_FD(directory), path, watcher->filter);
	/* readdir() buffers names, and top_level_entries must not get one whose deletion was just handled. */
	listing->walk.skip_file_stat = *path != '\0';
	listing->wd = wd;
	listing->reports_entries = report;
	return listing->walk.error;
}

int dir_watcher_open(const char *directory, const struct filter *filter, bool fanotify,
		     struct dir_watcher **ret_watcher, struct fault *fault)
{
	CLEANUP(dir_watcher_close) struct dir_watcher *watcher = calloc(1, sizeof(*watcher));
	int r;

	if (!watcher)
		return -ENOMEM;
	*watcher = (struct dir_watcher){.uses_fanotify = fanotify,
					.pending_dirs = BUF_INIT,
					.listing.walk = DIR_WALK_INIT,
					.filter = filter,
					.directory = trusted_path_resolve(directory),
					.status.scanning = true,
					.top_dir_fd = -1,
					.notify_fd = -1};
	r = trusted_path_open(directory, &watcher->top_dir_fd, fault);
	if (r)
		return r;
	if (!watcher->directory || fstat(watcher->top_dir_fd, &watcher->root_stat) < 0)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "cannot resolve %s", directory);
	r = fanotify ? fanotify_open(watcher, fault) : inotify_open(watcher, fault);
	(void)close(TAKE_FD(watcher->top_dir_fd));
	if (!r)
		*ret_watcher = TAKE_PTR(watcher);
	return r;
}

void dir_watcher_close(struct dir_watcher **watcher)
{
	struct dir_watcher *w = TAKE_PTR(*watcher);

	if (!w)
		return;
	inotify_free_dirs(w);
	for (size_t i = 0; i < w->status.unclosed_files; i++)
		free(w->unclosed_files[i].path);
	walk_release(&w->listing.walk);
	buf_release(&w->pending_dirs);
	cleanup_close(&w->top_dir_fd);
	cleanup_close(&w->notify_fd);
	path_times_release(&w->top_level_entries.first_baseline_by_name);
	free(w->directory);
	free(w);
}

int dir_watcher_step(struct dir_watcher *watcher, struct changes *changes)
{
	int r = DIR_WATCHER_ROOT_LOST;

	/* Events have priority, because a queue overflow costs a full comparison. */
	if (dir_watcher_open_root(watcher))
		r = watcher->uses_fanotify ? fanotify_read_events(watcher, changes) :
					     inotify_read_events(watcher, changes);
	if (r != DIR_WATCHER_ROOT_LOST && watcher->recheck_due)
		unclosed_files_recheck_all(watcher, changes);
	if (!r)
		r = dir_watcher_scan_queued_dirs(watcher, changes);
	if (!r && watcher->status.scanning) { /* changes made before the scan caused no event */
		changes_require_full_sync(changes);
		dir_watcher_set_baseline(watcher);
		watcher->status.scanning = false;
	}
	cleanup_close(&watcher->top_dir_fd);
	watcher->top_dir_fd = -1;
	return r;
}

void dir_watcher_request_recheck(struct dir_watcher *watcher)
{
	watcher->recheck_due = true;
}

struct dir_watcher_status dir_watcher_get_status(const struct dir_watcher *watcher)
{
	const struct top_level_entries *e = &watcher->top_level_entries;
	struct dir_watcher_status status = watcher->status;

	status.memory_bytes += 2 * watcher->dirs_by_name.capacity * sizeof(uint32_t);
	/* A single file does not count, because editors replace files that way. */
	status.content_replaced = !e->overflowed && !e->surviving_entry_count &&
				  e->deleted_count_dirs_twice > 1;
	return status;
}

void dir_watcher_set_baseline(struct dir_watcher *watcher)
{
	watcher->top_level_entries.current_baseline_id++;
	watcher->top_level_entries.surviving_entry_count = watcher->top_level_entries.count;
	watcher->top_level_entries.deleted_count_dirs_twice = 0;
}
