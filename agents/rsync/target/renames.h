/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Guesses which deleted file a new path was renamed from: the one whose path below a deleted
 * directory is the longest suffix of the new path. The guess only seeds the transfer, and rsync
 * verifies it by checksum, so a wrong one costs time but cannot deliver wrong content.
 */
#pragma once

#include <stddef.h>
#include <stdbool.h>

#include "base/hash_index.h"

struct entry;

struct rename_origin {
	char *path; /* owned */
	/* borrowed: the deleted file, or the deleted directory that contained it */
	const char *root;
	const char *key;
};

struct renames {
	struct rename_origin *items;
	size_t count, room;
	size_t indexed;
	struct hash_index lookup;
};

/*
 * Registers a deleted file as a possible origin of a rename. Register all files before the first
 * renames_take().
 */
void renames_offer(struct renames *renames, const char *root, const struct entry *file);

/*
 * Returns the likely origin of a new file, each origin at most once, or NULL. With `in_place`, only
 * renames within the same parent directory match. Callers try that first for all files.
 */
const struct rename_origin *renames_take(struct renames *renames, const char *path, bool in_place);
void renames_release(struct renames *renames);
