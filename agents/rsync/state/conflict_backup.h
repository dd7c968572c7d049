/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A conflict is the only copy of a file, and by default it is in the replicated directory, where a deployment can
 * remove it. Each one therefore has a second hard link outside, so that losing either place loses nothing.
 *
 * The links are in BASE/conflict-backup-v1/HASH/ID/SET/PATH. BASE is the state directory or, if that is on another
 * mount, .quorate in the highest parent on the directory's mount other than "/"; a mount point has none. HASH is that
 * of the directory's resolved path. ID identifies .quorate/.gitignore, which is created together with the store:
 *
 *  - With the current ID, a file that is missing from the store was resolved by the administrator. Its link is
 *    removed after a grace period, which outlasts a removal of the whole store.
 *  - With another ID, the store was removed or replaced, and the files return to it.
 *
 * Release 0.4.0 kept the only name in its "home" BASE/conflicts-v1/HASH, with the hash of the configured path, and made
 * .quorate/conflicts a symbolic link. Those files return like those of another ID.
 *
 * The functions that return int return 0 or -errno.
 */
#pragma once

#include <stdint.h>

#include "base/deadline.h"

struct blocking_job;
struct daemon_context;
struct fs_entry;

#define CONFLICT_BACKUP_GRACE_S 60

/* Zero is the initial value. */
struct conflict_backup {
	uint64_t fingerprint; /* of the ID and the newest set, at the last update */
	int last_error;
	struct deadline next_update;
	struct blocking_job *job; /* the owner abandons it at the end */
};

/* Recovers conflicts and updates the links, and counts the recovered ones. It reads the whole store. */
int conflict_backup_update(const char *directory, int grace_s, unsigned long *recovered);

/* Runs conflict_backup_update() in a thread if it is due. Call it every few seconds in any role. */
void conflict_backup_update_if_due(const struct daemon_context *ctx);

/* Leaves every conflict in .quorate/conflicts and nowhere else, so that the store can be renamed. */
void conflict_backup_dissolve(const char *directory);

/* Removes the second link to an entry of the store, and refreshes the entry's link count. */
void conflict_backup_forget(const char *directory, struct fs_entry *saved);

int conflict_backup_open_home(const char *directory, int *ret_fd);
