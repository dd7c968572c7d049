/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * With mode=snapshot, the configured directory is a symbolic link to one of several snapshots:
 *
 *	/srv/www -> www.snapshots/000000012.000000047	the current one
 *	/srv/www.snapshots/000000012.000000046		an older one; see the parameter keep
 *	/srv/www.snapshots/new				being prepared
 *
 * A new snapshot starts as a hard-linked copy of the current one. Files in it are replaced, never
 * rewritten; the attributes of an unchanged file are shared by all its links. One rename(2) of the
 * symbolic link switches to it, so programs see either all of the old content or all of the new.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/walk.h"

struct argv;
struct fault;
struct install;

/* Turns the directory into a link to a first snapshot, which takes over any existing content. */
int snapshot_prepare(const char *directory, struct fault *fault);

#define SNAPSHOT_NEW "new"

/* Appends the path DIRECTORY.snapshots/NAME. Returns 0 or -ENOMEM. */
int snapshot_path(const char *directory, const char *name, struct buf *path);

/*
 * Opens the directories in which the commands of this file run (child_plan.places). For the copy
 * command it creates the new snapshot, so run the clear command first. Returns 0, or -errno with the
 * fault set. The caller closes the descriptors in either case.
 */
int snapshot_open_places(const char *directory, bool copies, int places[2], struct fault *fault);
void snapshot_copy_argv(struct argv *argv);  /* cp -al of the current snapshot */
void snapshot_clear_argv(struct argv *argv); /* rm -rf of the new snapshot */

/* Gives the new snapshot its name and switches to it. Returns 0, or -errno with the fault set. */
int snapshot_flip(const char *directory, uint64_t generation, struct fault *fault);

/*
 * Builds the rm -rf command for the oldest snapshots, so that `keep` old ones remain. The argv is
 * empty if there are none.
 */
#define SNAPSHOT_PRUNE_FIRST 4 /* index of the first snapshot in that command */
int snapshot_prune_argv(const char *directory, long keep, struct argv *argv);

/* Switches back to the previous snapshot. Returns 0, -ENOENT, or -errno with the fault set. */
int snapshot_roll_back(const char *directory, struct fault *fault);

/*
 * Saves the files that exist only in an old snapshot: programs keep writing to the current one while
 * its successor is being prepared, and later through directories that they hold open. Each snapshot
 * is searched when it stops being the current one, and again before it is pruned.
 */
struct snapshot_rescue {
	struct install *install; /* the installer of the current snapshot; receives the errors */
	int top, next; /* the old snapshot, -1 if no search is running, and its successor */
	bool pruning;
	int64_t created_since; /* files created before this time (ns) are skipped; 0 skips none */
	struct walk walk;
};

#define SNAPSHOT_RESCUE_INIT ((struct snapshot_rescue){.top = -1, .next = -1, .walk = WALK_INIT})

void snapshot_rescue_start(struct snapshot_rescue *rescue, struct install *install,
			   const char *snapshot, bool pruning);
bool snapshot_rescue_step(
	struct snapshot_rescue *rescue); /* handles one entry; false when finished */
void snapshot_rescue_release(struct snapshot_rescue *rescue);
