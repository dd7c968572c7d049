/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pull fetches or compares content from the source, with one or more rsync runs that do not block the
 * event loop.
 *
 * Only PULL_PATHS writes, and only to a staging directory (rsync/target/stage.h). The other kinds are dry
 * runs against the replicated directory.
 *
 * A pull by content first transfers the files that differ in size or time, and then compares the others by
 * checksum (rsync/target/checksum_portion.h).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "rsync/process/outcome.h"
#include "rsync/state/changes.h"
#include "rsync/target/pull_order.h"

struct fault;
struct pull;

struct pull_result {
	enum outcome outcome;
	uint64_t files;	  /* PULL_SCAN: paths in the source's directory */
	uint64_t created; /* number of those paths that are missing on this node */
	long long milliseconds;
	char reason[256]; /* the error, or "" */
};

struct pull_item {
	enum change_kind kind;
	const char *path;      /* "": the top directory */
	const char *linked_to; /* this and the next two fields are as in struct report */
	bool attributes_only, content_only;
};

struct pull_ops {
	/* Called for each path that rsync lists. May be NULL. */
	void (*seen)(const struct pull_item *item, void *data);

	/* Replaces seen() for PULL_MEASURE, with the bytes that would be transferred. */
	void (*measured)(const char *path, uint64_t size, void *data);

	/* Called for a file that exceeds pull_order.limit and may differ. */
	void (*skipped)(const char *path, void *data);

	/*
	 * Called when every listed file is staged and none remains to be compared. rsync takes
	 * another 20 ms to exit, which the installation need not wait for. Not every pull calls it.
	 * May be NULL.
	 */
	void (*delivered)(void *data);

	/* Called at the end, after the pull has been freed. */
	void (*done)(const struct pull_result *result, void *data);
};

/* Returns 0, or -errno with the fault set, in which case no callback runs. */
int pull_start(const struct setting *setting, const struct pull_order *order,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault);

/* Starts an idle rsync for a later pull with the same parameters and any list of paths. */
void pull_prewarm(const struct setting *setting, const struct pull_order *order);

/* Sends SIGTERM, on which rsync keeps its partial files. done() is still called. */
void pull_end(struct pull *pull);
void pull_kill(struct pull **pull); /* kills rsync immediately; done() is not called */
void pull_pause(const struct pull *pull, bool pause); /* suspends or resumes rsync */
