/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The conflict store: the parameter conflict_dir, or else DIRECTORY.snapshots/.conflicts with mode=snapshot
 * and .quorate/conflicts with mode=live.
 *
 * It contains directories ("sets") named DATE-TIME[.N]-GENERATION (UTC), in which saved files keep
 * their paths. Only the administrator removes a conflict. The trash (rsync/state/trash.h) has the same
 * layout, and uses the functions that take a descriptor.
 */
#pragma once

#include <stdint.h>
#include <time.h>

#include "base/attr.h"

struct buf;
struct dirent;
struct fs_entry;
struct dir_walk;
struct fault;
struct rsync_config;

/* Earlier releases kept the content that a deployment had replaced in a set with this suffix. */
#define CONFLICTS_LEGACY_SET_SUFFIX "-replaced"
/* counted per file, so that a size limit also bounds the number of inodes */
#define CONFLICTS_MIN_ACCOUNTED_BYTES 4096
#define CONFLICTS_PATH_MAX 512

struct conflict_set_id {
	time_t created_at;
	uint64_t generation;
};

struct conflict_set_list {
	struct dirent **items; /* owned, oldest first */
	int count;	       /* -errno if the store cannot be read */
};

/* Returns whether the store is .quorate/conflicts, which rsync/state/conflict_backup.h protects. */
bool conflicts_are_inside(const struct rsync_config *config);

/* Opens the store; `create` does not apply to .quorate/conflicts. Returns 0, or -errno with the fault set. */
int conflicts_open(const struct rsync_config *config, bool create, int *ret_fd,
		   struct fault *fault);

/*
 * Saves an entry without overwriting an earlier one; a directory is saved without its contents. On
 * the same filesystem and without `copy` this makes a hard link, so that later writes through an
 * open descriptor are saved too. Returns 1 if it was saved, 0 if the set contains this inode
 * already, or -errno.
 */
int conflicts_save(int store, const struct conflict_set_id *set, int top_fd,
		   const struct fs_entry *entry, bool copy);

/* Removes a saved file or an empty directory, and the parents that become empty. Returns their number, or -errno. */
int conflicts_remove(int store, const struct fs_entry *saved);

struct conflict_set_list conflicts_list_sets(int store); /* includes legacy sets */
void conflicts_release_sets(struct conflict_set_list *sets);
#define AUTO_CONFLICT_SET_LIST CLEANUP(conflicts_release_sets)

time_t conflict_set_creation_time(const char *name);
bool conflict_set_is_legacy(const char *name);

/* Returns the bytes that count against conflict_limit. */
uint64_t conflicts_entry_used_bytes(const struct fs_entry *entry);

/* Adds those of the next entry in a walk of the store. Returns false at its end. */
bool conflicts_measure_step(struct dir_walk *walk, uint64_t *bytes);

void conflicts_store_path(const struct rsync_config *config, struct buf *path); /* appends it */

/* Finds the absolute path of the newest set that contains a file, or "" if there is none. */
void conflicts_find_newest_set(const struct rsync_config *config, char path[CONFLICTS_PATH_MAX]);
