/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A staging directory in .quorate: the destination of every rsync that writes.
 *
 * Before a transfer it is seeded with hard links to the current versions of the requested files.
 * rsync uses a seed as the basis of its delta transfer and replaces the link if the content differs.
 * It never writes into a seed, but does update its attributes, which thereby take effect in place.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "rsync/config.h"

#define STAGE_OF_PASS "tmp"
#define STAGE_OF_LANE "stage"	/* in the directory of a lane (rsync/target/disk.h) */
#define STAGE_PARTIAL "partial" /* interrupted transfers, next to the stage */
/* rsync's temporary directory in the stage; no replicated path has this name */
#define STAGE_TEMPORARY CONFIG_OWN_DIRECTORY

struct entry;
struct fault;

struct stage_seed {
	uint64_t inode; /* 0: not seeded */
	uint64_t size;
	int64_t modified;
	bool received; /* the file had a receipt when it was linked */
};

/*
 * Opens and empties the staging directory of a large-file lane or, if `lane` is NULL, the one that
 * passes use. Returns 0, or -errno with the fault set.
 */
int stage_open(const char *directory, const char *lane, int *ret_stage, struct fault *fault);
int stage_clear(int stage); /* 0 or -errno */

/*
 * Hard-links the existing file `basis` to `path` in the staging directory. A failure only means
 * that the whole file is sent.
 */
struct stage_seed stage_seed(int stage, int top, int receipts, const struct entry *basis,
			     const char *path);

/*
 * Returns whether the staged entry is still the seed, and no program has written to it. Only rsync
 * may have changed its attributes.
 */
bool stage_is_intact(const struct stage_seed *seed, const struct entry *staged);
