/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pull fetches or compares content from the source, with one or more rsync runs that do not block the
 * event loop. It writes only to a staging directory (rsync/target/install.h).
 *
 * A pull by content first handles the files that differ in size or time, and then compares the others by
 * checksum. It does so in chunks, because rsync checksums a whole list before it sends anything, and the
 * peer would time out.
 */
#pragma once

#include <stdint.h>

#include "rsync/state/rsync_output.h"

struct daemon_context;
struct fault;
struct pull;

/* The limit for a list of paths. rsync checks each received name against the whole list, in quadratic time. */
#define PULL_CHUNK_PATHS 1000
#define PULL_RECURSIVE_CHUNK_PATHS 5000 /* including the contents of the listed directories */

enum pull_kind {
	PULL_FETCH_PATHS,	/* transfers the listed paths */
	PULL_SCAN_DIFFERENCES,	/* dry run of the whole directory, with deletions */
	PULL_COMPARE_CHECKSUMS, /* dry run of the listed paths, by content */
	PULL_MEASURE_SIZES, /* dry run of the listed paths, which reports the sizes to transfer */
};

struct pull_options {
	enum pull_kind kind;
	const struct pass_options *pass_options; /* source, slot and prewarmed rsync; borrowed */
	const char *local_dir; /* absolute path of the directory, or of a new snapshot */
	int staging_fd;	       /* PULL_FETCH_PATHS: descriptor of the staging directory */
	bool list_replaced_on_source; /* PULL_FETCH_PATHS: also fetch the source's record of replaced files */
	const struct changes *paths; /* the list; borrowed until done() */
	/* PULL_FETCH_PATHS: the list consists of whole directory trees, of which rsync gets only the roots */
	bool recursive;
	uint64_t max_file_size; /* larger files are skipped; 0: no limit */
};

struct pull_result {
	enum sync_outcome outcome;
	uint64_t source_path_count;	/* PULL_SCAN_DIFFERENCES: paths in the source's directory */
	uint64_t locally_missing_count; /* of those paths */
	bool paths_skipped;		/* rsync has skipped paths that vanished or failed */
	char failure_reason[256];	/* the error, or "" */
};

/* Only done() is required. */
struct pull_ops {
	/* Called for each path that rsync lists, or skips because of pull_options.max_file_size. */
	void (*on_item)(const struct rsync_output_item *item, void *data);

	/*
	 * Called at the end of a pull whose outcome is OUTCOME_PARTIAL or OUTCOME_DISK_FULL, for
	 * each path that was neither listed nor found missing on the source, or whose checksum was
	 * not compared. All other paths are as after a successful pull, except that a listed one may
	 * not have been staged.
	 */
	void (*on_path_failed)(const struct change *change, void *data);

	/*
	 * Called when every listed file is staged and none remains to be compared. rsync takes
	 * another 20 ms to exit, which the installation need not wait for. Not every pull calls it.
	 */
	void (*on_files_staged)(void *data);

	/* Called at the end, after the pull has been freed. */
	void (*done)(const struct pull_result *result, void *data);
};

/* Returns 0, or -errno with the fault set, in which case no callback runs. */
int pull_start(const struct daemon_context *ctx, const struct pull_options *options,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault);

/*
 * Keeps an rsync in pass_options.prewarmed_pull that has logged in to the source and waits for its list. A later pull
 * with the same parameters takes it over, which saves a process start, a login and a fork on the source.
 * It holds the directory open on both nodes. End it with pull_kill().
 */
void pull_prewarm_rsync(const struct daemon_context *ctx, const struct pull_options *options);

/* Replaces the connection of a prewarmed rsync, which may be NULL, with a new one. */
void pull_reconnect_prewarmed(struct pull *idle);

/* Sends SIGTERM, on which rsync keeps its partial files. done() is still called. */
void pull_stop(struct pull *pull);
void pull_kill(struct pull **pull); /* kills rsync immediately; done() is not called */
void pull_pause(const struct pull *pull, bool pause); /* suspends or resumes rsync */
