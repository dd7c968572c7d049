/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The trash keeps the files that replication has deleted or overwritten on this node. It depends on
 * neither receipts nor histories, so a mistake in those loses nothing.
 *
 * It is .quorate/trash/v1 or, with mode=snapshot, DIRECTORY.snapshots/.trash/v1, and has the layout
 * of the conflict store (rsync/state/conflicts.h). There is no index: the directories are the only
 * state. Files leave it when they are older than trash_age, when the disk is short of blocks or inodes, and when
 * the trash exceeds its size limit. The limits are the same in both roles, and an early removal is logged.
 *
 * There is one order: waste before other files, and the oldest first within each. Waste is an old version of a large
 * file, or churn (rsync/state/churn.h). A short disk leaves no time to measure the latter.
 *
 * Expiry keeps its state in the history (rsync/state/history.h).
 */
#pragma once

#include <stdint.h>
#include <time.h>

#include "daemon/loop.h"

struct conflict_set_id;
struct daemon_context;
struct fs_entry;
struct fault;
struct rsync_config;

#define TRASH_EVICTED_MESSAGE                                                                      \
	"files were discarded from the trash before trash_age: free disk space, or adjust trash_limit"

struct trash_usage {
	uint64_t disk_bytes;	  /* disk space */
	uint64_t shared_bytes;	  /* further space, of files that also have a name elsewhere */
	uint64_t accounted_bytes; /* counted against the size limit; small files are rounded up */
	uint64_t largest_pass_accounted_bytes;
};

/* The state of expiry. Zero is the initial value. */
struct trash {
	struct trash_usage usage; /* the last measurement, plus the files added since */
	time_t measured_at, evicted_at, noticed_at; /* 0: never */
	uint64_t free_bytes_target;		    /* free bytes that a transfer waits for */
	bool disk_is_tight;			    /* less than twice the reserve is free */
	struct blocking_job *sweep_job;
	struct loop_timer space_timer; /* expires before a fast writer could fill the disk */
};

void trash_release(struct trash *trash); /* call it before the loop is freed */

/* Returns whether the status must report TRASH_EVICTED_MESSAGE. */
bool trash_evicted_recently(const struct trash *trash);

/* Opens the trash. Returns 0, or -errno with the fault (may be NULL) set. */
int trash_open(const struct rsync_config *config, bool create, int *ret_store, struct fault *fault);

/*
 * Adds an entry that is about to be removed from the directory `top_fd`. *store is a descriptor that
 * the caller closes, initially -1. With `may_copy` and hard_links=yes, a file that has other names is
 * copied instead of linked. Returns 0 or -errno. It also returns 0 if the trash is turned off, or if
 * the disk is full although the trash is empty.
 */
int trash_back_up(const struct daemon_context *ctx, int *store, const struct conflict_set_id *set,
		  int top_fd, const struct fs_entry *entry, bool may_copy);

/* Returns the bytes that even an empty entry counts against the size limit. `fd` is on the trash's filesystem. */
uint64_t trash_min_cost(const struct rsync_config *config, int fd);
uint64_t trash_entry_cost(const struct fs_entry *entry, uint64_t min_cost);

/*
 * Returns whether the limits allow the trash to keep a new set of this cost together with the sets
 * `earlier`, if it discards everything else. `fd` is on its filesystem.
 */
bool trash_can_keep(const struct daemon_context *ctx, int fd, uint64_t cost,
		    const struct trash_usage *earlier);

void trash_usage_add_set(struct trash_usage *usage, uint64_t cost);

/* Records whether deletions wait for the administrator, so that a restart does not move them to the trash. */
void trash_set_deletions_held(const struct rsync_config *config, bool held);
bool trash_deletions_are_held(const struct rsync_config *config);

/*
 * Adds an entry to the estimated size of the trash, which the next sweep corrects. Call it when a file
 * in the trash may lose its last other name. `fd` is any descriptor on its filesystem.
 */
void trash_count_entry(const struct daemon_context *ctx, int fd, const struct fs_entry *entry);

/*
 * Discards the oldest files until `bytes` more fit on the disk, unless even an empty trash would not
 * be enough. What takes longer than a moment continues in the background. Returns whether it
 * discarded any.
 */
bool trash_make_room(const struct daemon_context *ctx, uint64_t bytes);

/* The same for the oldest quarter, after a transfer of unknown size has filled the disk. */
bool trash_evict_oldest_quarter(const struct daemon_context *ctx);

/*
 * Enforces the limits, in a thread. Call it every few seconds in any role; it is usually free. While
 * the disk could fill up sooner than that, it also calls itself.
 */
void trash_enforce_limits(const struct daemon_context *ctx);
