/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A conflict is the only copy of a file, and by default it lies in the replicated directory, where
 * `git clean -fdx`, `rsync --delete` or a deployment can remove it. Each one therefore gets a second
 * hard link outside, from which it is put back when .quorate has been recreated.
 *
 * The links are in BASE/conflict-backup-v1/HASH/ID/SET/PATH. BASE is the state directory or, if that is
 * on another mount, .quorate in the highest parent on the directory's mount other than "/". HASH is
 * that of the directory's resolved path. ID identifies .quorate/.gitignore, which is written once:
 *
 *  - With the current ID, a file that is missing from the store was resolved by the administrator.
 *    Its link is removed after a grace period, which outlasts a removal of the whole of .quorate.
 *  - With another ID, .quorate was removed or replaced, and the files return to the store.
 *
 * The directories, including a parent's .quorate, are removed with the last link.
 * There is no backup if the directory is a mount point. None is needed with conflict_dir or mode=snapshot.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/deadline.h"

struct blocking_job;
struct daemon_context;
struct fs_entry;
struct rsync_config;

#define CONFLICT_BACKUP_GRACE_S 60

/* Zero is the initial value. */
struct conflict_backup {
	uint64_t store_hash; /* of the ID and the newest set, at the last update */
	bool in_use;	     /* the last update found conflicts or links */
	int last_error;
	struct deadline next_update;
	struct blocking_job *job; /* the owner abandons it at the end */
};

struct conflict_backup_result {
	unsigned long recovered; /* files that were put back */
	bool in_use;
	int error; /* the first -errno */
};

/* Updates the links and recovers conflicts. It reads the whole store. */
struct conflict_backup_result conflict_backup_update(const char *directory, int grace_s);

/* Runs conflict_backup_update() in a thread if it is due. Call it every few seconds in any role. */
void conflict_backup_update_if_due(const struct daemon_context *ctx);

/* Removes the link to an entry of the conflict store, and refreshes the entry's link count. */
void conflict_backup_forget(const struct rsync_config *config, struct fs_entry *saved);
