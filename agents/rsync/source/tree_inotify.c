// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "rsync/source/tree_ops.h"
#include "rsync/state/changes.h"
#include "rsync/state/filter.h"

#define INOTIFY_MASK                                                                               \
	(IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_CLOSE_WRITE | IN_ATTRIB |        \
	 IN_ONLYDIR | IN_EXCL_UNLINK)
#define INOTIFY_MASK_ROOT (IN_DELETE_SELF | IN_MOVE_SELF)
#define INOTIFY_READ 16384 /* bytes read per step: at least 50 events */
#define INOTIFY_WORK 256   /* directories listed per tree_step() */

/* A watched directory. It refers to others by their watch descriptors; 0 means none. */
struct watched {
	char *name; /* owned; NULL after it was dropped */
	int wd, parent, child, next, previous;
	bool queued;   /* waiting to be listed */
	bool reported; /* when it is listed, its entries are reported as changes */
};

struct inotify {
	struct watched *dirs; /* sorted by wd; the kernel assigns them in increasing order */
	size_t count, room;
	size_t listed; /* no directory before this index is queued */
};

static struct inotify *inotify_of(const struct tree *tree)
{
	return tree->kind;
}

/* Returns the index that the watch has, or would have. */
static size_t inotify_index(const struct inotify *n, int wd)
{
	size_t low = 0, high = n->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (n->dirs[middle].wd < wd)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns the directory or NULL. The pointer is valid until the next inotify_insert(). */
static struct watched *inotify_find(const struct inotify *n, int wd)
{
	const size_t at = inotify_index(n, wd);

	return at < n->count && n->dirs[at].wd == wd && n->dirs[at].name ? &n->dirs[at] : NULL;
}

/* Appends the directory's relative path and a slash; nothing for the top directory. */
static void inotify_path(const struct inotify *n, const struct watched *w, struct buf *path)
{
	if (!w || !w->parent)
		return;
	inotify_path(n, inotify_find(n, w->parent), path);
	buf_adds(path, w->name);
	buf_adds(path, "/");
}

/* Forgets a directory and everything below it, and removes their watches if `watched` is set. */
static void inotify_drop(struct tree *tree, struct watched *w, bool watched)
{
	struct inotify *n = inotify_of(tree);
	struct watched *other;

	while ((other = inotify_find(n, w->child)))
		inotify_drop(tree, other, watched);
	if ((other = inotify_find(n, w->previous)))
		other->next = w->next;
	else if ((other = inotify_find(n, w->parent)))
		other->child = w->next;
	if ((other = inotify_find(n, w->next)))
		other->previous = w->previous;
	if (watched)
		(void)inotify_rm_watch(tree->fd, w->wd);
	tree->facts.watches--;
	tree->facts.memory -= strlen(w->name) + 1;
	free(w->name);
	*w = (struct watched){.wd = w->wd};
}

/* Removes the dropped directories from the array, and resizes it to hold half as many again. */
static int inotify_resize(struct tree *tree)
{
	struct inotify *n = inotify_of(tree);
	const size_t room = tree->facts.watches * 3 / 2 + 64, count = n->count;
	struct watched *dirs;

	n->count = n->listed = 0;
	for (size_t i = 0; i < count; i++)
		if (n->dirs[i].name)
			n->dirs[n->count++] = n->dirs[i];
	dirs = reallocarray(n->dirs, room, sizeof(*dirs));
	if (!dirs)
		return -ENOMEM;
	n->dirs = dirs;
	tree->facts.memory += (room - n->room) * sizeof(*dirs);
	n->room = room;
	return 0;
}

static struct watched *inotify_insert(struct tree *tree, int parent, const char *name, int wd)
{
	struct inotify *n = inotify_of(tree);
	AUTO_FREE char *copy = strdup(name);
	struct watched *w, *above, *next;
	size_t at;

	if (!copy || (n->count == n->room && inotify_resize(tree)))
		return NULL;
	at = inotify_index(n, wd);
	w = &n->dirs[at];
	if (at == n->count || w->wd != wd)
		memmove(w + 1, w, (n->count++ - at) * sizeof(*w));
	*w = (struct watched){.name = TAKE(copy), .wd = wd, .parent = parent};
	if ((above = inotify_find(n, parent))) {
		w->next = above->child;
		above->child = wd;
	}
	if ((next = inotify_find(n, w->next)))
		next->previous = wd;
	tree->facts.watches++;
	tree->facts.memory += strlen(name) + 1;
	return w;
}

/*
 * Watches a directory and queues it for listing. If it has already vanished, an event follows. Any other
 * failure leaves it unwatched and sets facts.watch_error.
 */
static void inotify_watch(struct tree *tree, int parent, const char *path, bool reported)
{
	struct inotify *n = inotify_of(tree);
	const char *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path;
	AUTO_CLOSE int directory = -1;
	int r = owned_dir_enter(tree->top, *path ? path : ".", &directory), wd = -1;
	struct watched *w;
	char link[32];

	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", directory);
	if (!r)
		wd = inotify_add_watch(tree->fd, link,
				       *path ? INOTIFY_MASK : INOTIFY_MASK | INOTIFY_MASK_ROOT);
	if (wd < 0) {
		r = r ? r : -errno;
		if (r != -ENOENT && r != -ENOTDIR && r != -ELOOP)
			tree->facts.watch_error = -r;
		return;
	}
	w = inotify_find(n, wd);
	/* It is already watched under another name: it was moved, and that event is still to come. */
	if (w && w->parent && (w->parent != parent || strcmp(w->name, name) != 0)) {
		/* If its new parent is still recorded below it, that event lists both again. */
		for (const struct watched *above = inotify_find(n, parent); above;
		     above = inotify_find(n, above->parent))
			if (above == w)
				return;
		inotify_drop(tree, w, false);
		w = NULL;
	}
	if (!w && !(w = inotify_insert(tree, parent, name, wd))) {
		tree->facts.watch_error = ENOMEM;
		return;
	}
	w->reported = reported || (w->queued && w->reported);
	w->queued = true;
	if (w < n->dirs + n->listed)
		n->listed = (size_t)(w - n->dirs);
}

static void inotify_free(struct tree *tree)
{
	struct inotify *n = inotify_of(tree);

	for (size_t i = 0; i < n->count; i++)
		free(n->dirs[i].name);
	free(n->dirs);
	*n = (struct inotify){.dirs = NULL};
	tree->facts.watches = tree->facts.memory = 0;
}

/* Starts the scan by watching the top directory. Subdirectories follow step by step. */
static int inotify_begin(struct tree *tree)
{
	tree->facts.watch_error = 0;
	inotify_watch(tree, 0, "", false);
	return tree->facts.watch_error ? -tree->facts.watch_error :
	       tree->facts.watches     ? 0 :
					 -ENOENT;
}

static int inotify_open(struct tree *tree, struct fault *fault)
{
	int r;

	tree->kind = calloc(1, sizeof(struct inotify));
	if (!tree->kind)
		return -ENOMEM;
	tree->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	r = tree->fd < 0 ? -errno : inotify_begin(tree);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot watch %s: %s",
				 tree->directory.data, strerror(-r));
	return 0;
}

/*
 * Restarts the scan after a queue overflow, since new directories may lack a watch. The descriptor is kept
 * because the event loop polls it.
 */
static void inotify_restart(struct tree *tree, struct changes *changes)
{
	struct inotify *n = inotify_of(tree);

	tree_overflow(tree, changes);
	for (size_t i = 0; i < n->count; i++)
		if (n->dirs[i].name)
			(void)inotify_rm_watch(tree->fd, n->dirs[i].wd);
	inotify_free(tree);
	(void)inotify_begin(tree);
}

/*
 * Checks whether a name that was moved away exists again. After RENAME_EXCHANGE, inotify reports
 * one of the two names as moved away although the other file has already taken it.
 */
static void inotify_check_vacated(struct tree *tree, int parent, const char *path,
				  struct changes *changes)
{
	struct statx st;

	if (tree_stat(tree, path, &st) || filter_excludes(tree->filter, path, S_ISDIR(st.stx_mode)))
		return;
	changes_add(changes, S_ISDIR(st.stx_mode) ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	tree_note_present(tree, path);
	if (S_ISDIR(st.stx_mode))
		inotify_watch(tree, parent, path, true);
}

static void inotify_entry_event(struct tree *tree, const struct inotify_event *event,
				const struct watched *parent, struct changes *changes)
{
	const bool directory = event->mask & IN_ISDIR;
	const bool gone = event->mask & (IN_DELETE | IN_MOVED_FROM);
	const struct inotify *n = inotify_of(tree);
	AUTO_BUF struct buf path = BUF_INIT;

	inotify_path(n, parent, &path);
	buf_adds(&path, event->name);
	if (filter_excludes(tree->filter, path.data, directory) ||
	    (event->mask & IN_CREATE && tree_awaits_close(tree, path.data)))
		return;
	if (gone)
		tree_note_gone(tree, path.data, directory);
	else
		tree_note_present(tree, path.data);
	changes_add(changes,
		    gone      ? CHANGE_GONE :
		    directory ? CHANGE_DIRECTORY :
				CHANGE_FILE,
		    path.data);
	if (directory && event->mask & (IN_CREATE | IN_MOVED_TO))
		inotify_watch(tree, event->wd, path.data, true);
	if (!(event->mask & IN_MOVED_FROM))
		return;
	/* A directory that was moved away would keep its watch under the old name. */
	for (struct watched *w = inotify_find(n, parent->child); directory && w;
	     w = inotify_find(n, w->next))
		if (!strcmp(w->name, event->name)) {
			inotify_drop(tree, w, true);
			break;
		}
	inotify_check_vacated(tree, event->wd, path.data, changes);
}

static int inotify_event(struct tree *tree, const struct inotify_event *event,
			 struct changes *changes)
{
	struct watched *w = inotify_find(inotify_of(tree), event->wd);

	if (event->mask & IN_Q_OVERFLOW)
		inotify_restart(tree, changes);
	else if (w && !w->parent && event->mask & (IN_UNMOUNT | INOTIFY_MASK_ROOT | IN_IGNORED))
		return TREE_LOST;
	else if (w && event->mask & IN_IGNORED)
		inotify_drop(tree, w, false);
	else if (w && event->len)
		inotify_entry_event(tree, event, w, changes);
	return 0;
}

static int inotify_events(struct tree *tree, struct changes *changes)
{
	char bytes[INOTIFY_READ] __attribute__((aligned(__alignof__(struct inotify_event))));
	ssize_t n = read(tree->fd, bytes, sizeof(bytes));
	const size_t overflows = tree->facts.overflows;
	int r = 0;

	for (ssize_t at = 0; !r && at < n;) {
		const struct inotify_event *event = (const struct inotify_event *)(bytes + at);

		at += (ssize_t)(sizeof(*event) + event->len);
		r = inotify_event(tree, event, changes);
		/* Events after an overflow refer to watches that have been removed. */
		if (tree->facts.overflows != overflows)
			break;
	}
	return !r && n > (ssize_t)(sizeof(bytes) / 2) ? TREE_MORE : r;
}

struct inotify_listing {
	int parent;
	bool reported;
	struct changes *changes;
};

static void inotify_found(struct tree *tree, const char *path, bool directory, void *data)
{
	const struct inotify_listing *listing = data;

	if (listing->reported)
		changes_add(listing->changes, directory ? CHANGE_DIRECTORY : CHANGE_FILE, path);
	if (directory)
		inotify_watch(tree, listing->parent, path, listing->reported);
}

static int inotify_work(struct tree *tree, struct changes *changes)
{
	struct inotify *n = inotify_of(tree);

	for (size_t done = 0; done < INOTIFY_WORK && n->listed < n->count;) {
		struct watched *w = &n->dirs[n->listed++];
		struct inotify_listing listing = {w->wd, w->reported, changes};
		AUTO_BUF struct buf path = BUF_INIT;
		int r;

		if (!w->queued)
			continue;
		w->queued = false;
		done++;
		inotify_path(n, inotify_find(n, w->parent), &path);
		buf_adds(&path, w->name);
		r = buf_error(&path) ? -ENOMEM :
				       tree_list(tree, path.data, inotify_found, &listing);
		if (r == -ENOMEM)
			tree->facts.watch_error = ENOMEM;
		if (r == -EXDEV && w->parent) /* another filesystem, which is not replicated */
			inotify_drop(tree, w, true);
	}
	return n->listed < n->count ? TREE_MORE : 0;
}

const struct tree_ops tree_inotify = {
	.open = inotify_open,
	.close = inotify_free,
	.events = inotify_events,
	.work = inotify_work,
};
