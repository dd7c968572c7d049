/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The staging directory, in which a full copy is assembled before it replaces the data directory.
 *
 * 	DATADIR.copy/          exists while a copy is in progress
 * 	DATADIR.copy/data      replaces the data directory atomically (RENAME_EXCHANGE)
 * 	DATADIR.copy/wanted    exists until this node resumes replication
 * 	DATADIR.before-TIME/   the previous data; only the latest is kept
 *
 * A copy started before this node resumed replication may lack commits that the node has
 * acknowledged since. staging_forget() therefore removes `wanted` before replication starts.
 * staging_finish() completes a copy by renaming `wanted` to data/quorate.copied, and that rename
 * fails if the file is gone.
 */
#pragma once

#include <limits.h>
#include <stdbool.h>

#include "base/buf.h"

struct fault;
struct log;
struct mysql_config;
struct record;

/* key=value lines: from (the donor), position and lineage (binlog state). */
#define STAGING_COPIED "quorate.copied"
#define STAGING_PATH (PATH_MAX + 64)

struct staging {
	char datadir[PATH_MAX]; /* without symbolic links */
	char root[STAGING_PATH], data[STAGING_PATH], copied[STAGING_PATH];
};

/* Sets the paths. Returns 0, or -errno with the fault set. */
int staging_init(struct staging *staging, const struct mysql_config *config, struct fault *fault);

/*
 * Creates an empty staging directory with the data directory's owner and mode, removing the remains
 * of an earlier attempt. Returns 0, -EXDEV if the data directory is a mount point, -EINVAL if its
 * file system cannot exchange directories, or another -errno.
 */
int staging_begin(const struct staging *staging, struct fault *fault);

/* Returns the free space available to the server's user, in bytes. */
long long staging_room(const struct staging *staging);

/* Opens DATADIR.copy and DATADIR.copy/data; the caller closes both. Returns 0 or -errno. */
int staging_enter(const struct staging *staging, int *ret_root, int *ret_data);

/* Syncs the copy to disk and marks it complete. Returns -ECANCELED after staging_forget(). */
int staging_finish(const struct staging *staging, const struct record *copied, struct fault *fault);

bool staging_is_complete(const struct staging *staging);

/* Invalidates a running or completed copy; the next one starts from scratch. */
void staging_forget(const struct mysql_config *config);

/* Removes the staging directory, unless its copy is complete. */
void staging_discard(const struct staging *staging);

/*
 * Replaces the data directory with a complete copy; the server must be stopped. Returns 1 on
 * success, 0 if there is no such copy, or -errno with the fault set.
 */
int staging_put_in_place(const struct staging *staging, const struct log *log, struct fault *fault);
