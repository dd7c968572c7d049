/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The source's record of where and when files may have changed without a change of size or
 * modification time: by `cp -a`, unpacking an archive, or renaming a directory. A target that has
 * missed announcements fetches it, and compares the files that it covers by content.
 *
 * The source learns of such files from its events. For the time without events (before its start,
 * and during a queue overflow) it scans the directory for ctimes. The record is bounded: the oldest
 * paths are merged into one time for the whole directory, which only makes a target compare more.
 *
 * The file consists of NUL-terminated fields: "replaced 1" or, during a scan, "scanning 1"; the time
 * for the whole directory; then a time and a path for each entry. Times are seconds since the epoch.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/path_times.h"
#include "rsync/state/walk.h"

#define REPLACED_PATH CONFIG_OWN_DIRECTORY "/replaced"
#define REPLACED_MAX 2048 /* paths */

struct setting;

struct replaced {
	long long everything; /* the time for the whole directory */
	struct changes paths; /* each covers everything below it */
	long long times[REPLACED_MAX];
	bool scanning; /* the record is incomplete */
};

/* Returns the latest time at which the path may have been replaced, or 0. */
long long replaced_when(const struct replaced *replaced, const char *path);
void replaced_add(struct replaced *replaced, const char *path, long long time);

/* Adds the content of a record. Returns 0, or -EBADMSG, also for an unknown version. */
int replaced_parse(struct replaced *replaced, const char *bytes, size_t length);

/* Adds the record below a directory. Returns 0, also if there is none, or -errno. */
int replaced_load(struct replaced *replaced, int top);

/* Maintains the record on the source. */
struct replaced_log {
	const struct setting *setting;
	struct replaced record;
	bool unsaved;
	struct path_times directories; /* when directories have appeared */
	int top;		       /* open during a scan */
	struct walk walk;
	struct loop_timer step;
};

/* Starts with the saved record, marked as incomplete until replaced_log_note() has had it scanned. */
void replaced_log_open(struct replaced_log *log, const struct setting *setting);
void replaced_log_pause(struct replaced_log *log); /* events are missed until the next scan */
void replaced_log_close(struct replaced_log *log);

/* Records the paths that the watcher has reported. A full set starts a scan. */
void replaced_log_note(struct replaced_log *log, const struct changes *changes);

/* Writes the record if `unsaved` is set. Call it before each announcement. */
void replaced_log_save(struct replaced_log *log);
