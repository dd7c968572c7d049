/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pass synchronizes a target with its source. A batch handles the announced
 * paths. A full pass first compares both directories and handles the differences.
 *
 * Both then apply those paths (rsync/target/transfer.c). With mode=snapshot this happens in a
 * hard-linked copy, which then becomes the current snapshot.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"
#include "rsync/state/rsync_output.h"

struct daemon_context;
struct fault;
struct sync_pass;
struct pull;

/* A batch of one large file. */
struct pass_large_file_options {
	const char *renamed_from; /* the deleted file that it was probably renamed from, or NULL */
	uint64_t file_size;
	bool compare_checksum; /* compare by checksum if size and time are equal */
	bool change_unannounced; /* no change was announced; see install_mark_conflict_if_ambiguous() */
};

struct pass_options {
	bool full_pass;
	bool ignore_delete_limits; /* the administrator has allowed deletions over the limit, once */
	/* links and deletions may wait for further announcements (rsync/target/cutover.c) */
	bool may_defer_links_and_deletes;
	/* give differing hard-linked files new inodes, because an earlier repair did not last */
	bool break_hard_links;
	bool allow_partial_snapshot; /* single paths have failed before, so they no longer hold back a snapshot */
	bool disk_was_full; /* the previous pass ran out of disk space */
	/* totals of pass_result.deletions_toward_limit and .old_app_release_deletions over the last minute */
	size_t recent_deletions_toward_limit, recent_old_app_release_deletions;
	bool may_have_unique_files; /* this node may have the only copy of files that it once received */
	bool was_in_sync_before;    /* at any time, even if the copy has lost its position since */
	uint64_t source_generation; /* names the conflicts and the snapshot */
	uint64_t local_generation;  /* from the state file, for guard_check_target_dir() */
	uint64_t last_source_path_count; /* paths counted by the last full pass; 0: unknown */
	struct inet source_node_addr;
	int port;
	const struct changes *announced_paths;	/* borrowed until the pass ends */
	const struct changes *mid_pass_changes; /* announced while the pass runs; may be NULL */
	/* required with `mid_pass_changes`; true if paths that it does not list may have changed too */
	const bool *mid_pass_changes_missed;
	/* paths that earlier passes could not replicate; may be NULL */
	const struct changes *failed_paths;
	/* changes after this time may have been missed, and need not show in size or time; 0: none */
	long long changes_missed_since_s;
	/* the same for the next pass, which this one sets to 0 if it covers those changes too; may be NULL */
	long long *next_changes_missed_since_s;
	/*
	 * A batch in a slot (see installer_open()) runs in parallel with the regular passes, and ends before the
	 * links and deletions. It fetches either one large file or fresh files (rsync/target/fresh_files.h).
	 */
	const char *slot;
	struct pass_large_file_options large_file_options;
	bool adds_only;			 /* fresh files: existing paths are left alone */
	uint64_t fresh_file_size_max;	 /* 0 in any other pass; larger files are deferred */
	struct pull **prewarmed_pull;	 /* see pull_prewarm_rsync(); may be NULL */
	struct large_files *large_files; /* takes over large files; NULL: the pass transfers them */
	unsigned checksum_sample_round;	 /* a counter that selects the checksum sample */
};

struct pass_result {
	enum sync_outcome outcome; /* the first failure of the pass, or OUTCOME_DONE */
	bool was_full_pass;	   /* it was a full pass, or became one */
	bool trash_evicted;	   /* the disk was full, and the trash has given way */
	size_t transferred_count, deleted_count;
	size_t deletions_toward_limit,
		old_app_release_deletions; /* these count against the limits */
	size_t repaired_path_count; /* entries replaced although they had not changed recently on the source */
	const struct changes *deferred_paths; /* paths deferred to a later pass; may be NULL */
	/*
	 * The paths that have failed, if the pass has applied all others. NULL if it has failed as a
	 * whole, or has held back its snapshot.
	 */
	const struct changes *failed_paths;
	bool comparison_incomplete; /* an error concerns paths that only a full pass can find again */
	bool symlink_or_delete_waiting; /* a deferred path only waits for its grace period to end */
	size_t deletions_awaiting_files; /* deferred paths that only wait for earlier files */
	bool release_link_waits; /* a link to a directory is deferred until files in its new one arrive */
	size_t withheld_deletions; /* over a limit, also conflict_limit; wait for the administrator */
	uint64_t source_path_count; /* 0 if unknown */
	bool found_differences;	    /* a full pass found something to do */
	bool outnumbers_source; /* a first copy is held, and this directory has more paths than the source */
	size_t checksum_mismatches;	/* files that differ only in content */
	char failure_reason[256];	/* or "" */
	char deletion_hold_reason[256]; /* or "" */
};

/*
 * Starts a pass. Returns 0, or -errno with the fault set (-ESTALE or -ENOENT if the checks of
 * rsync/state/guard.h reject the directory); done() is then not called.
 */
int pass_start(const struct daemon_context *ctx, const struct pass_options *options,
	       void (*done)(const struct pass_result *result, void *data), void *data,
	       struct sync_pass **ret_pass, struct fault *fault);

/* Starts a prewarmed rsync for the next batch from this source. */
void pass_prewarm_rsync(const struct daemon_context *ctx, const struct pass_options *options);

void pass_pause(const struct sync_pass *pass, bool pause); /* suspends or resumes its rsync */
void pass_stop(struct sync_pass *pass); /* stops it soon; done() is called with OUTCOME_CANCELLED */
void pass_kill(struct sync_pass **pass); /* stops it immediately; done() is not called */

/* Returns the progress: paths listed so far, and their total (0: unknown). */
void pass_progress(const struct sync_pass *pass, size_t *ret_done, size_t *ret_total);
