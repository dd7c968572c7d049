/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Collects the files that may have writes which the directory watcher does not report, between the
 * preparation of a switchover and its demotion. The demotion then checks only those, and not the whole directory.
 *
 * The watcher reports a file when it is closed. This reports it when it is opened for writing, or modified
 * in any way. It needs fanotify on the whole filesystem, since inotify cannot tell this process's opens from
 * others, and misses a write through a hard link outside the directory. That costs CPU time for each open(2) there,
 * so a tracker is short-lived.
 */
#pragma once

struct changes;
struct daemon_context;
struct write_tracker;

#define WRITE_TRACKER_LIFETIME_S 600 /* afterwards, it has lost track */

/* Borrows the descriptor of the replicated directory. Returns 0 or -errno. */
int write_tracker_start(const struct daemon_context *ctx, int top_fd,
			struct write_tracker **ret_tracker);

/* Adds the files of a set, such as those that were open before the start, or have a new name. Accepts NULL. */
void write_tracker_add(struct write_tracker *tracker, const struct changes *changes);

/* Stops collecting. Call it, also with NULL, until it returns false; each call is one slice. */
bool write_tracker_drain(struct write_tracker *tracker);

/*
 * Returns the files, or NULL if the tracker is NULL or has lost track: events were lost, it has expired, or a file
 * with several names was written, whose other names are unknown.
 */
const struct changes *write_tracker_files(const struct write_tracker *tracker);

void write_tracker_stop(struct write_tracker **tracker);
