/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * With mode=snapshot, the configured directory is a symbolic link to one of several snapshots:
 *
 *	/srv/www -> www.snapshots/000000012.000000047	the current one
 *	/srv/www.snapshots/000000012.000000046		an older one; see the parameter keep
 *	/srv/www.snapshots/.old-v1/000000012.000000045	a retired one, linked from its former place
 *	/srv/www.snapshots/new				being prepared
 *
 * A new snapshot starts as a hard-linked copy of the current one. Files in it are replaced, never
 * rewritten; the attributes of an unchanged file are shared by all its links. One rename(2) of the
 * symbolic link switches to it, so programs see either all of the old content or all of the new.
 */
#pragma once

#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/entry.h"

struct fault;
struct filter;

/* Turns a missing or real directory into a link to a snapshot, which takes over any existing content. */
int snapshot_init_layout(const char *directory, struct fault *fault);

#define SNAPSHOT_UNFINISHED_NAME "new"

/* Appends the path DIRECTORY.snapshots/NAME. Returns 0 or -ENOMEM. */
int snapshot_path(const char *directory, const char *name, struct buf *path);

/* Gives the new snapshot its name and switches to it. Returns 0, or -errno with the fault set. */
int snapshot_switch(const char *directory, uint64_t generation, struct fault *fault);

/* Appends the path of the oldest snapshot if there are more than `keep` old ones. 0 or -errno. */
int snapshot_find_next_to_prune(const char *directory, long keep, struct buf *path);

/*
 * Checks that the previous snapshot, if there is one, still has its content: a program on the source that
 * overwrites a file also changes it in all snapshots that share it. Reads the whole snapshot. Returns 0,
 * or -errno with the fault set.
 */
int snapshot_check_rollback(const char *directory, const struct filter *filter,
			    struct fault *fault);

/*
 * Moves the old snapshots to a directory that only root can enter, once the link has not changed for this
 * long. Until then programs may still use a path that they have resolved; PHP caches one for 120 s.
 * Their modes stay intact, because a restore copies them.
 */
#define SNAPSHOT_RETIRE_DELAY_S 150
void snapshot_retire_old(const char *directory);

/*
 * Opens the directory that contains a snapshot, and removes the link to a retired one. Returns 0, or -errno
 * with the fault set.
 */
int snapshot_prepare_removal(const char *directory, const char *name, int *ret_parent,
			     struct fault *fault);

/* Switches back to the previous snapshot. Returns 0, -ENOENT, or -errno with the fault set. */
int snapshot_roll_back(const char *directory, struct fault *fault);

/* A walk through a snapshot, either to copy it or to save its local files. */
struct snapshot_walk {
	int snapshot_fd, next_snapshot_fd; /* the former is -1 if no walk is running */
	int receipts_fd; /* the snapshot's own, which differ if a deployment has replaced the directory */
	struct dir_walk walk;
	bool all_entries_linked; /* the copy has all entries, and its directories now get their attributes */
	struct installer *installer; /* of the current snapshot; receives the errors */
	bool deleting_snapshot;
	int64_t conflict_min_btime_ns; /* files created before this time are skipped; 0 skips none */
};

#define SNAPSHOT_WALK_INIT                                                                         \
	((struct snapshot_walk){.snapshot_fd = -1, .next_snapshot_fd = -1, .receipts_fd = -1})

/*
 * Copies one more entry of the current snapshot to SNAPSHOT_UNFINISHED_NAME, which must not exist before the first
 * call. Returns 1, 0 when the copy is complete, or -errno with the fault set.
 */
int snapshot_copy_step(struct snapshot_walk *walk, const char *directory, struct fault *fault);

/*
 * Saves the files that exist only in an old snapshot: programs keep writing to the current one while
 * its successor is being prepared, and later through directories that they hold open. Each snapshot
 * is searched when it stops being the current one, and again before it is pruned.
 */
void snapshot_conflict_scan_start(struct snapshot_walk *walk, struct installer *in,
				  const char *snapshot, bool pruning);
bool snapshot_conflict_scan_step(
	struct snapshot_walk *walk); /* handles one entry; false at the end */
void snapshot_walk_release(struct snapshot_walk *walk);
