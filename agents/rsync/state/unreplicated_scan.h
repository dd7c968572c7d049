/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the paths for which "in sync" does not mean equal, so that the status can name them: mounts,
 * subvolumes and sockets that are not excluded, and on the source a live SQLite database.
 *
 * The scan reads only directories, in slices, and pauses so that it takes a thousandth of the
 * time. A database in WAL mode is recognized by its -wal file. A rollback journal exists too briefly
 * for that, so the source also reports its changes.
 */
#pragma once

#include <stddef.h>

#include "base/deadline.h"
#include "daemon/loop.h"
#include "rsync/state/entry.h"

#define UNREPLICATED_MESSAGE_PREFIX "not replicated: " /* starts `paths_warning` */

struct unreplicated_scan {
	struct buf paths_warning;  /* a line that names the first omitted paths, or empty */
	struct buf sqlite_warning; /* a warning about a database, or empty */

	const struct daemon_context *ctx;
	bool is_source;
	struct loop_timer step_timer;
	struct deadline next_scan;
	int top_fd; /* -1 between two scans */
	struct dir_walk walk;
	struct buf paths_warning_draft;
	size_t unreplicated_count;
	long long elapsed_ns;		       /* spent in the scan */
	struct deadline sqlite_warning_expiry; /* until then, the database counts as live */
};

void unreplicated_scan_open(struct unreplicated_scan *scan, const struct daemon_context *ctx);
void unreplicated_scan_close(struct unreplicated_scan *scan); /* also accepts a zeroed struct */

/* Call it every few seconds. */
void unreplicated_scan_run_if_due(struct unreplicated_scan *scan);

/* Updates the results now, if that takes only a moment. */
void unreplicated_scan_run_if_small_dir(struct unreplicated_scan *scan);

/* The following functions do nothing if `scan` is NULL. */
void unreplicated_scan_set_role(struct unreplicated_scan *scan, bool source);
void unreplicated_scan_detect_database(struct unreplicated_scan *scan, const char *path);
