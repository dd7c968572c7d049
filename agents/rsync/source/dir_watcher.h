/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Watches the replicated directory, and adds each changed path to a set of changes.
 *
 * With inotify, each directory gets a watch before it is listed, so that no change is missed. The contents
 * of a new or moved directory are added to the changes. With fanotify (CAP_SYS_ADMIN), one mark covers the
 * filesystem, and no scan is needed. Mounts below the directory and excluded paths are ignored.
 *
 * A queue overflow, or too many paths, marks the set as full, which means that anything may have
 * changed. Sources: inotify(7), fanotify(7).
 */
#pragma once

#include <stddef.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/hash.h"
#include "rsync/state/entry.h"
#include "rsync/state/path_times.h"

struct changes;
struct fault;

struct dir_watcher_status {
	size_t watches;	       /* directories watched */
	size_t memory_bytes;   /* approximate, for the watches */
	size_t overflows;      /* overflows of the kernel's event queue; each restarts the scan */
	size_t unclosed_files; /* new files that dir_watcher_request_recheck() is for */
	bool scanning;	       /* not everything is watched yet */
	bool content_replaced; /* all top-level entries were deleted since dir_watcher_set_baseline() */
	int watch_error;       /* errno of a failed watch, which leaves a part unwatched; or 0 */
};

/*
 * Shows that all entries of the top directory were deleted since the baseline of dir_watcher_set_baseline(), as by
 * a deployment between two checks. The order of events does not matter, since fanotify merges them.
 */
struct top_level_entries {
	/* maps each name to 1 + the number of baselines before it appeared */
	struct path_times first_baseline_by_name;
	int64_t current_baseline_id;
	size_t count, surviving_entry_count; /* of all names, and of the last baseline's */
	size_t deleted_count_dirs_twice; /* names of that baseline that were deleted; a directory counts twice */
	bool overflowed;		 /* `first_baseline_by_name` has overflowed */
};

/* The directory that is being listed, over several steps if it is large. */
struct dir_listing {
	struct dir_walk walk; /* walk.dir_stream is NULL if there is none */
	int wd;		      /* its inotify watch */
	bool reports_entries;
};

#define DIR_WATCHER_RECHECK_INTERVAL_MS 500
#define DIR_WATCHER_UNCLOSED_FILES_MAX 128

/* A new file that has not been reported yet, because it may still be open. */
struct unclosed_file {
	char *path; /* owned */
	unsigned rechecks;
};

struct dir_watcher {
	bool uses_fanotify;
	const struct filter *filter;
	char *directory; /* absolute, symbolic links resolved */
	struct stat root_stat;
	int top_dir_fd; /* the watched directory; -1 outside dir_watcher_step(), so that it can be unmounted */
	int notify_fd; /* call dir_watcher_step() when it is readable */
	struct dir_watcher_status status;
	struct top_level_entries top_level_entries;
	struct dir_listing listing;
	/* oldest first; status.unclosed_files is their number */
	struct unclosed_file unclosed_files[DIR_WATCHER_UNCLOSED_FILES_MAX];
	bool recheck_due;

	/* inotify: sorted by wd; the kernel assigns them in increasing order */
	struct watched_dir *dirs;
	size_t dir_count, dir_capacity;
	struct hash_index dirs_by_name; /* by parent and name */
	size_t next_dir_to_list;	/* no directory before this index is queued */

	bool top_dir_listed;	 /* fanotify: in the current scan */
	struct buf pending_dirs; /* fanotify: moved-in directories to list, each after a NUL */
};

/*
 * Starts watching the directory; the filter is borrowed. Returns 0, or -errno with the fault set (FAULT_PERM
 * if fanotify is not permitted). A Btrfs subvolume is always watched with inotify.
 */
int dir_watcher_open(const char *directory, const struct filter *filter, bool fanotify,
		     struct dir_watcher **ret_watcher, struct fault *fault);
void dir_watcher_close(struct dir_watcher **watcher);

enum dir_watcher_outcome {
	DIR_WATCHER_MORE_WORK = 1, /* call again after the loop's other work */
	DIR_WATCHER_ROOT_LOST = 2, /* the directory was unmounted, moved or removed: close it */
};

/*
 * Processes 16 KiB of events, and one slice of listing. Returns 0 if there is nothing to do until `notify_fd`
 * is readable, or one of the values above. After a scan the set is marked as full, since changes may have
 * been missed.
 */
int dir_watcher_step(struct dir_watcher *watcher, struct changes *changes);

/*
 * A new file is reported when it is closed. One that got its name from link(2), as after O_TMPFILE, causes no
 * such event. Call this every DIR_WATCHER_RECHECK_INTERVAL_MS while there are unclosed files: the next step
 * then reports those that are no longer open.
 */
void dir_watcher_request_recheck(struct dir_watcher *watcher);

/*
 * Call when no changes are pending. Makes the current top-level entries the baseline for
 * dir_watcher_status.content_replaced.
 */
void dir_watcher_set_baseline(struct dir_watcher *watcher);

struct dir_watcher_status dir_watcher_get_status(const struct dir_watcher *watcher);

/* For the backends: these keep top_level_entries up to date. They ignore paths below the top directory. */
void top_level_entry_add(struct dir_watcher *watcher, const char *path);
void top_level_entry_remove(struct dir_watcher *watcher, const char *path, bool directory);

/*
 * Starts listing one directory ("" for the top), which queues its subdirectories. With `report`, its
 * entries are added to the changes. `wd` is its inotify watch. Returns 0 or -errno.
 */
int dir_watcher_start_listing(struct dir_watcher *watcher, const char *path, int wd, bool report);
