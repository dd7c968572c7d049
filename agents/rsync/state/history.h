/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a target remembers between passes, so that the deletion guard counts only content that is
 * really lost, not every deletion, and deferred changes do not wait twice. None of it is needed to
 * protect data, and none of it survives the daemon.
 *
 * The daemon owns it and passes borrow it (rsync/state/daemon_context.h).
 */
#pragma once

#include <stddef.h>

#include "rsync/state/changes.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/path_times.h"
#include "rsync/state/trash.h"

#define DELETION_WINDOW_S 60 /* the deletion guard's time window */
/* time allowed for a deployment to refill the directory that it has emptied */
#define DEPLOYMENT_TIMEOUT_S 600

/* for this long, deletions above the limits must fit into the trash together */
#define TRASHED_DELETIONS_WINDOW_S 3600

/* The deletions above the limits that were approved because the trash can keep them. */
struct trashed_deletions {
	long long since;     /* the first one, in monotonic seconds */
	size_t paths_before; /* local paths before the first one; 0 if there are none */
	struct trash_usage usage;
};

struct pass_history {
	struct path_times path_arrival_times; /* in monotonic seconds */
	struct path_times
		symlink_or_delete_grace_starts; /* of links and deletions, in monotonic ns */
	/* since when the last pass's paths have failed, or waited for earlier files; in monotonic ns */
	struct path_times wait_starts;
	/* its CHANGE_DELETED entries wait for the administrator */
	struct changes held_deletion_paths;
	/* deletions that passed the deletion guard but were deferred */
	struct changes deferred_deletions;
	/* existing files not yet proven to be copies (rsync/target/pass.c) */
	struct changes content_unverified_files;
	struct changes path_sample; /* from the last full pass (rsync/state/path_sample.h) */
	/* number of local paths before deletions were held; 0 if none are held */
	size_t paths_when_deletions_held;
	long long deletions_held_since;	   /* in monotonic seconds */
	long long pre_upgrade_demotion_ns; /* copy of state_file.pre_upgrade_demotion_ns */
	bool deployment_done;		   /* the source was emptied and has new content */
	/* number of the source's paths that a local mount covers */
	size_t paths_hidden_by_mounts;
	uint64_t conflict_store_bytes; /* according to the last pass that measured it */
	bool conflict_store_measured;
	char newest_conflict_dir[CONFLICTS_PATH_MAX]; /* see conflicts_find_newest_set() */
	struct conflict_backup conflict_backup;
	struct trash trash;
	struct trashed_deletions trashed_deletions;
};

void history_release(struct pass_history *history);

/* Deleting a path within a minute of its arrival is not a loss: sessions, locks, temporary files. */
void history_record_path_arrival(struct pass_history *history, const char *path);
bool history_path_arrived_recently(const struct pass_history *history, const char *path);
size_t history_count_recent_arrivals(const struct pass_history *history);

/*
 * Called when a full pass would exceed the deletion limits. `before` is the number of local paths,
 * excluding those that arrived in the last minute, and `after` the number on the source. The first
 * value of `before` is used until `paths_when_deletions_held` is reset. Returns by how many paths the directory
 * shrinks, or SIZE_MAX if this cannot be a deployment because the deletions have waited too long or
 * the source has grown too much.
 */
size_t history_track_net_deletions(struct pass_history *history, size_t before, size_t after);

/* Counts the deletions of the last minute. max_delete limits their sum, across all passes. */
struct recent_deletions {
	size_t per_second[DELETION_WINDOW_S]; /* a ring buffer with one count per second */
	long long newest_second;	      /* the newest second that has a count */
};

#define RECENT_DELETIONS_INIT ((struct recent_deletions){.newest_second = 0})

/* Times are seconds of a monotonic clock. */
void recent_deletions_add(struct recent_deletions *recent, long long now, size_t count);
size_t recent_deletions_sum(const struct recent_deletions *recent, long long now);
