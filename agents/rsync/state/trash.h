/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The trash keeps the files that replication has deleted or overwritten on this node. It depends on
 * neither receipts nor histories, so a mistake in those loses nothing.
 *
 * It is .quorate/trash/v1 or, with mode=snapshot, DIRECTORY.snapshots/.trash/v1, and has the layout
 * of the conflict store (rsync/state/conflicts.h). There is no index: the directories are the only
 * state. Files leave it for three reasons:
 *
 *  - They are older than trash_age.
 *  - The disk is short of blocks or inodes. The oldest go first.
 *  - The trash exceeds its size limit. Those with the most newer trash in their own directories go
 *    first, so that sessions and logs displace only each other.
 *
 * Expiry keeps its state in the history (rsync/state/history.h).
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

struct conflict_set_id;
struct daemon_context;
struct fs_entry;
struct fault;
struct rsync_config;

struct trash_usage {
	uint64_t disk_bytes;	  /* disk space */
	uint64_t accounted_bytes; /* counted against the size limit; small files are rounded up */
	uint64_t largest_pass_accounted_bytes;
};

/* The state of expiry. Zero is the initial value. */
struct trash {
	struct trash_usage usage;	/* the last measurement, plus the files added since */
	time_t measured_at, warned_at;	/* 0: never */
	uint64_t free_bytes_target;	/* free bytes that a transfer waits for */
	struct blocking_job *sweep_job; /* the owner abandons it at the end */
};

/* Opens the trash. Returns 0, or -errno with the fault (may be NULL) set. */
int trash_open(const struct rsync_config *config, bool create, int *ret_store, struct fault *fault);

/*
 * Adds an entry that is about to be removed from the directory `top_fd`. *store is a descriptor that
 * the caller closes, initially -1. Returns 0 or -errno. It also returns 0 if the trash is turned
 * off, or if the disk is full although the trash is empty.
 */
int trash_back_up(const struct daemon_context *ctx, int *store, const struct conflict_set_id *set,
		  int top_fd, const struct fs_entry *entry);

/*
 * Discards the oldest files until `bytes` more fit on the disk, unless even an empty trash would not
 * be enough. What takes longer than a moment continues in the background. Returns whether it
 * discarded any.
 */
bool trash_make_room(const struct daemon_context *ctx, uint64_t bytes);

/* The same for the oldest quarter, after a transfer of unknown size has filled the disk. */
bool trash_evict_oldest_quarter(const struct daemon_context *ctx);

/* Enforces the limits, in a thread. Call it every few seconds in any role; it is usually free. */
void trash_enforce_limits(const struct daemon_context *ctx);
