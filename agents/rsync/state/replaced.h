/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The source's record of where and when files may have changed without a change of size or
 * modification time: by `cp -a`, unpacking an archive, or renaming a directory. A target that has
 * missed announcements fetches it, and compares the files that it covers by content.
 *
 * The source maintains it (rsync/source/source.c). The record is bounded: the oldest
 * paths are merged into one time for the whole directory, which only makes a target compare more.
 *
 * The file consists of NUL-terminated fields: "replaced 1" or, during a scan, "scanning 1"; the time
 * for the whole directory; then a time and a path for each entry. Times are seconds since the epoch.
 */
#pragma once

#include <stddef.h>

#include "rsync/config.h"
#include "rsync/state/changes.h"

#define REPLACED_LIST_PATH CONFIG_PRIVATE_DIR "/replaced"
#define REPLACED_PATHS_MAX 2048

struct replaced_files {
	long long top_dir_replaced_at; /* the time for the whole directory */
	struct changes paths;	       /* each covers everything below it */
	long long times[REPLACED_PATHS_MAX];
	bool scanning; /* the record is incomplete */
};

/* Returns the latest time at which the path may have been replaced, or 0. */
long long replaced_list_latest_time(const struct replaced_files *replaced, const char *path);
void replaced_list_add(struct replaced_files *replaced, const char *path, long long time);

/* Adds the content of a record. Returns 0, or -EBADMSG, also for an unknown version. */
int replaced_list_parse(struct replaced_files *replaced, const char *bytes, size_t length);

/* Adds the record below a directory. Returns 0, also if there is none, or -errno. */
int replaced_list_load(struct replaced_files *replaced, int top_fd);
bool replaced_list_save(const struct replaced_files *replaced, int top_fd); /* true on success */
