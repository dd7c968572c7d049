/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * mode=snapshot: the parameter directory is a symbolic link to one of the snapshots beside it.
 *
 *	/srv/www -> www.snapshots/000000012.000000047	directory: the current one
 *	/srv/www.snapshots/000000012.000000046		kept, by the parameter keep
 *	/srv/www.snapshots/new				being made
 *
 * A new snapshot begins as a copy of the current one by hard links. rsync works on that: it
 * replaces files and never writes into them (the attributes of an unchanged file are those of all
 * its links). The flip to it is one rename(2) of the symbolic link: programs see all of the old
 * content or all of the new.
 */
#pragma once

#include <stdint.h>

#include "base/buf.h"

struct argv;
struct fault;
struct rsync_config;

/* Makes directory a link to a first snapshot, which is empty or the directory that was there. */
int snapshot_prepare(const char *directory, struct fault *fault);

int snapshot_store_path(const char *directory, struct buf *path); /* DIRECTORY.snapshots */

/*
 * DIRECTORY.snapshots/new; snapshot_clear_argv() removes first what a killed pass has left there.
 */
int snapshot_new_path(const char *directory, struct buf *path);
void snapshot_copy_argv(const char *directory, struct argv *argv);  /* cp -al of the current one */
void snapshot_clear_argv(const char *directory, struct argv *argv); /* rm -rf of the new one */

/* Names the new one and flips to it. 0 or -errno with the fault set. */
int snapshot_flip(const char *directory, uint64_t generation, struct fault *fault);

/* rm -rf of those beyond keep, oldest first; an empty argv when there is none to remove. */
#define SNAPSHOT_PRUNE_FIRST 4 /* index of the first snapshot in that command */
int snapshot_prune_argv(const char *directory, long keep, struct argv *argv);

/* Flips back to the snapshot before the current one. 0, -ENOENT, or -errno with the fault set. */
int snapshot_roll_back(const char *directory, struct fault *fault);
