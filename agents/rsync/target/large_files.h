/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Transfers each large file with a pass of its own, in parallel with the other passes, so that small changes never
 * wait for it.
 *
 * A pass skips files above large_files_size_threshold() and queues them here. Their sizes are queried on the
 * source, and the smallest goes first. Files above LARGE_FILES_HUGE_THRESHOLD use a second transfer slot,
 * so that they do not delay the others. A file that does not fit on the disk is reported
 * before its transfer starts, and retried when there is space. An outstanding file holds back the
 * copy's position and later deletions (rsync/target/cutover.c).
 *
 * A pass that creates hard links skips nothing (transfer_file_size_limit()).
 * mode=snapshot does not use this, since a snapshot appears only when it is complete. All functions except
 * large_files_add() and large_files_pass_since_ns() accept NULL, which has no files and no limit.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct daemon_context;
struct large_files;
struct pass_options;

/* largest file, in bytes, that a pass transfers itself */
#define LARGE_FILES_THRESHOLD (16ULL << 20)
#define LARGE_FILES_HUGE_THRESHOLD (1ULL << 30)
#define LARGE_FILES_QUEUED_MAX 1000 /* after an overflow, a full pass finds the rest */

struct large_files_status {
	size_t pending_count; /* outstanding files */
	/*
	 * Those that a full pass has found, or that do not exist here, and that have not arrived since. The
	 * others merely lag, like a log that grows during each transfer.
	 */
	size_t missing_count;
	size_t arriving_count; /* missing files that are not blocked */
	size_t blocked_count; /* outstanding files that do not fit, or keep failing although the source responds */
	uint64_t applied_sequence;   /* if there are any: the last fully applied change message */
	bool failing;		     /* a file cannot be transferred; see `progress_or_error` */
	char progress_or_error[160]; /* or "" */
};

/*
 * Returns 0 or -ENOMEM. changed() is called from the event loop when a file has arrived or failed.
 * `overflowed` is set if the queue was too long and is now empty, so that a full pass must find the
 * remaining files.
 */
int large_files_open(const struct daemon_context *ctx, void (*changed)(bool overflowed, void *data),
		     void *data, struct large_files **ret_queue);
void large_files_close(struct large_files **queue);
void large_files_clear(struct large_files *queue); /* also kills running transfers */

/*
 * Call when a pass starts. Transfers use its source from now on. Files that it adds hold
 * back the reported sequence number at `sequence` until they have arrived. With bwlimit, transfers
 * are suspended after a second, until it ends.
 */
void large_files_before_pass(struct large_files *queue, const struct pass_options *options,
			     uint64_t sequence);

/* `compared`: it was a full pass, so the source lacks the queued files that it did not add again. */
void large_files_after_pass(struct large_files *queue, bool compared);

/* Returns the largest size that a pass transfers itself. It is lower with bwlimit or a nearly full disk. */
uint64_t large_files_size_threshold(const struct large_files *queue);

enum large_files_queue_cause {
	LARGE_FILES_CAUSE_DIFFERS,    /* it differs from the source in size or time */
	LARGE_FILES_CAUSE_MAY_DIFFER, /* it was announced, and may differ only in content */
	LARGE_FILES_CAUSE_VERIFY, /* a routine checksum comparison; the file does not count as outstanding */
};
/* `origin` is copied; see pass_large_file_options.renamed_from. */
void large_files_add(struct large_files *queue, const char *path,
		     enum large_files_queue_cause cause, const char *origin);

/* Removes a path that no longer is a large file on the source. */
void large_files_cancel_path(struct large_files *queue, const char *path);

size_t large_files_pending_count(const struct large_files *queue);

struct pending_large_file {
	const char *path;
	long long since_ns; /* the monotonic time at which the pass that queued it started */
	bool blocked;
};

/* Iterates over the outstanding files, from *index = 0. Returns false at the end. */
bool large_files_next_pending(const struct large_files *queue, size_t *index,
			      struct pending_large_file *ret_file);

/* Returns the `since_ns` of the files that the running pass will queue. */
long long large_files_pass_since_ns(const struct large_files *queue);

/* Progress is measured from the size of the unfinished file on disk. */
struct large_files_status large_files_get_status(const struct large_files *queue);
