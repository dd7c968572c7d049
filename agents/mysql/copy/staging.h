/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * copy/: transfers full copies of a database between nodes and installs them.
 *
 * The staging directory, in which a full copy is assembled before it replaces the server's files.
 * BASE is the data directory or, if that is a mount point, DATADIR/.quorate/data.
 *
 * 	BASE.copy/data                        the copy
 * 	BASE.copy/wanted                      exists until this node resumes replication
 * 	BASE.before-TIME/                     the previous data; the next copy deletes it
 * 	BASE.before-TIME/quorate.keep         prevents that; see staging_keep_data()
 * 	LOGDIR/.quorate/RESOURCE.before-TIME/ the same for files outside the data directory
 * 	DATADIR/quorate.installing            the phase of an unfinished installation
 *
 * Administrators give their own copies such names too. So each of these directories holds an empty
 * file, quorate.created-v1.NAME with the directory's name, and no other directory is ever deleted. If
 * BASE.copy belongs to someone else, the staging directory is BASE.quorate-copy.
 *
 * A copy started before this node resumed replication may lack commits that the node has
 * acknowledged since. staging_invalidate() therefore removes `wanted` before replication starts.
 * staging_mark_complete() completes a copy by renaming `wanted` to data/quorate.copied, and that rename
 * fails if the file is gone.
 *
 * Unless noted otherwise, functions return 0, or -errno with the call's fault set.
 */
#pragma once

#include <limits.h>
#include <sys/stat.h>
#include <time.h>

#include "base/attr.h"

struct call;
struct fault;
struct mysql_config;
struct record;

/* key=value lines: from (the donor), position and lineage (binlog state). */
#define STAGING_COPY_INFO_FILE "quorate.copied"

/* The server's user owns these directories and can replace their entries, so root uses descriptors. */
struct staging {
	struct call *call;
	const struct mysql_config *config;
	int datadir_fd;
	int copy_parent_fd; /* the directory of BASE; -1 if missing */
	struct stat datadir_stat;
	bool datadir_is_mount_point;
	bool force_outside_datadir;	    /* even then, use DATADIR.copy as a temporary place */
	char datadir[PATH_MAX];		    /* without symbolic links */
	char dir_name_prefix[NAME_MAX + 1]; /* the last component of BASE */
	char copy_dir[PATH_MAX + 32];	    /* BASE.copy, or its substitute */
};

#define STAGING_INIT ((struct staging){.datadir_fd = -1, .copy_parent_fd = -1})
#define STAGING_OUTSIDE_DATADIR_INIT                                                               \
	((struct staging){.datadir_fd = -1, .copy_parent_fd = -1, .force_outside_datadir = true})
#define AUTO_STAGING_DIRS CLEANUP(staging_close)

int staging_open(struct staging *staging, struct call *call, const struct mysql_config *config);
void staging_close(struct staging *staging);

/* Moves the copy from a STAGING_OUTSIDE_DATADIR_INIT into the staging directory. */
int staging_move_from_outside_datadir(const struct staging *staging, const struct staging *outside);

/*
 * Checks that a copy can be installed, given the locations in the server's options. If they are the
 * obstacle, returns STAGING_NOT_INSTALLABLE, and the message describes them after its first colon.
 */
#define STAGING_NOT_INSTALLABLE (-EXDEV)
int staging_check_installable(const struct staging *staging);

int staging_check_space(const struct staging *staging, long long size);

/* Creates an empty staging directory for the server's user, removing an earlier attempt. */
int staging_create_dirs(struct staging *staging);

/* Opens BASE.copy and BASE.copy/data; the caller closes both. Returns 0 or -errno. */
int staging_open_copy_dirs(const struct staging *staging, int *ret_root, int *ret_data);

/* Syncs the copy to disk and marks it complete. Returns -ECANCELED after staging_invalidate(). */
int staging_mark_complete(const struct staging *staging, const struct record *copied);

void staging_discard_incomplete(const struct staging *staging);

/* Returns whether a complete copy waits for its installation, or that was interrupted. */
bool staging_has_complete_copy(const struct mysql_config *config);

/* Invalidates a running or completed copy; the next one starts from scratch. */
void staging_invalidate(const struct mysql_config *config);

#define STAGING_KEEP_CAUSE_MAX 80

/*
 * Marks the data directory as one that may hold the only good copy of some rows. The copy that replaces it raises an
 * alert with `cause`, and no later one deletes it. The marker has the keys version (1) and cause. NULL removes it.
 */
int staging_keep_data(const struct mysql_config *config, const char *cause, struct fault *fault);

/* Returns how many such directories were replaced since that time, and still exist. */
int staging_count_kept_data(const struct mysql_config *config, time_t since);

/*
 * Installs a complete copy, or resumes that; the server must be stopped. The previous files are moved
 * aside first, and nothing is deleted before the end. Returns 1, 0 if there is no copy that passes
 * staging_check_installable(), or -errno with the fault set.
 */
int staging_install(struct call *call, const struct mysql_config *config);
