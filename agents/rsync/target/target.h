/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The target role: pulls the content of the source that the daemon follows.
 *
 * A target pulls the paths in the source's messages, one pass at a time. It compares the whole
 * directory at first, and then once per interval. A gap in the sequence numbers, a message that
 * anything may have changed, or three consecutive failures also cause a full pass.
 *
 * Large files and fresh files are fetched beside these passes (large_files.h and fresh_files.h).
 *
 * A pass that fails as a whole is retried after 1, 2, 4 ... 30 s, and no other one starts meanwhile.
 * Single paths that fail are retried with the same delays, while all other changes continue. A target
 * is in sync if no path is pending or failing, and a full pass of this generation has succeeded.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct daemon_context;
struct fault;
struct sync_message;
struct sync_target;

struct followed_source {
	uint64_t generation;
	uint64_t sequence; /* sequence number of its last change message, from its state message */
	struct inet address;
	int port;
	/* A new source announces a full comparison after its scan, so an earlier one would be repeated. */
	bool is_scanning;
};

struct target_status {
	bool pass_running;
	/* a full pass of this generation has succeeded, and its files have arrived; some may lag again */
	bool copy_complete;
	bool in_sync;
	bool deletions_held;   /* deletions wait for the administrator */
	bool dir_check_failed; /* the checks of rsync/state/guard.h have rejected the directory */
	bool failing; /* the last pass failed, and not because files had vanished meanwhile */
	bool failing_completely; /* passes fail as a whole, or many paths do not fit on the disk */
	/* the copy has caught up, except for paths that keep failing and a few large files */
	bool only_single_paths_left;
	bool outnumbers_source;	   /* see struct pass_result */
	uint64_t applied_sequence; /* sequence number of the last fully applied change message */
	uint64_t
		received_sequence; /* of the last one whose files have arrived; its deletions may wait */
	size_t pending_paths;	   /* a due full pass or the first one counts as one */
	long long lag_s;	   /* age of the oldest change that it may lack; 0: in sync */
	bool compared; /* a comparison with the followed source has been applied, except for a few paths */
	long long backlog_s; /* like the lag, but without the trouble of single paths */
	/* progress of the running pass: paths listed so far, and their total */
	size_t paths_done, paths_total;
	char error[256]; /* the current error, or "" */
};

struct target_ops {
	/*
	 * Called after a pass or a change in the large files, so that the state file is written. If `completed` is
	 * set, the copy has reached the source's generation, so the generation file is written too. That needs
	 * `copy_complete` or, for a first copy, that only a few blocked paths are left.
	 */
	void (*on_status)(const struct target_status *status, bool completed, void *data);

	/* Called when `received_sequence` advances during a pass. */
	void (*on_files_received)(void *data);
};

/* Returns 0, or -errno with the fault set. The target pulls nothing until it follows a source. */
int target_start(const struct daemon_context *ctx, const struct target_ops *ops, void *data,
		 struct sync_target **ret_target, struct fault *fault);
void target_stop(struct sync_target **target); /* kills a running pass */

/*
 * The local state with which target_follow() starts following a source. `local_generation` is the generation
 * in the state file. `copy_complete` means that the copy is complete up to `sequence`, so only later
 * changes are due. With `may_have_unique_files`, the next full pass saves the files that it overwrites or
 * deletes.
 */
struct target_local_state {
	uint64_t local_generation, sequence;
	bool copy_complete, may_have_unique_files;
	/* when the copy was last in sync, in seconds since the epoch; 0: never */
	long long last_in_sync_at_s;
};

/* Follows a source, or none if `source` is NULL. Stops a pass from another source. */
void target_follow(struct sync_target *target, const struct followed_source *source,
		   const struct target_local_state *local);

/* Queues the changes that the followed source has announced. */
void target_on_source_changes(struct sync_target *target, const struct sync_message *changes);

/*
 * Receives the sequence number from the source's state message. If it is ahead of the target's, a
 * change message was missed and a full pass follows.
 */
void target_on_source_sequence(struct sync_target *target, uint64_t sequence);

/*
 * Runs a full pass now. done() gets 0, or -errno with the fault set: -EAGAIN without a source,
 * -EDQUOT if deletions are held, or -EIO. `force` lifts the deletion limits. done() may be
 * called before this returns. No other request may be pending.
 */
void target_start_manual_sync(struct sync_target *target, bool force,
			      void (*done)(int result, const struct fault *fault, void *data),
			      void *data);

/* Applies the configuration after the daemon has reread it. */
void target_reload(struct sync_target *target);
struct target_status target_get_status(const struct sync_target *target); /* all zero for NULL */
