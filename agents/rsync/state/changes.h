/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A set of changed paths, each with the kind of entry last seen there.
 *
 * The source collects such a set between two announcements, and a target between two passes. Beyond
 * its limit the set discards its paths and becomes full, which means that anything may have
 * changed. Paths are relative to the replicated directory, without ".", ".." or empty components.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/hash.h"

/* The values are the first byte of a path in a message (rsync/state/message.h). */
enum change_kind {
	CHANGE_DELETED = '-',	/* the path does not exist */
	CHANGE_FILE = '+',	/* anything but a directory */
	CHANGE_DIRECTORY = '/', /* the directory itself, not its contents */
};

struct change {
	char *path;
	enum change_kind kind;
	uint32_t hash; /* of the path, so that a growing set does not read the paths again */
};

struct changes {
	struct change *items; /* owned; in order of insertion */
	size_t count, capacity;
	struct hash_index path_index;
	struct path_block *newest_block; /* owned; stores the paths */
	size_t max_paths; /* maximum number of paths; 0: none, so a zeroed set is valid */
	bool needs_full_sync;
};

#define CHANGES_INIT(maximum) ((struct changes){.items = NULL, .max_paths = (maximum)})

/*
 * Returns whether a set may contain the path: relative, normalized, shorter than PATH_MAX, and not in
 * .quorate.
 */
bool changes_is_valid_path(const char *path);

/*
 * Adds the path, or updates its kind. The set becomes full at its limit or without memory, and then takes no
 * more paths. A path that changes_is_valid_path() refuses is dropped.
 */
void changes_add(struct changes *changes, enum change_kind kind, const char *path);
void changes_add_all(struct changes *changes, const struct changes *more);
void changes_require_full_sync(struct changes *changes); /* makes the set full */

const struct change *changes_find(const struct changes *changes, const char *path);
bool changes_has(const struct changes *changes, enum change_kind kind, const char *path);

/* Returns the topmost change at or above the path, or NULL. */
const struct change *changes_find_topmost_covering(const struct changes *changes, const char *path);

/* Returns the topmost parent of the path that was deleted or is no longer a directory, or NULL. */
const struct change *changes_find_removed_parent(const struct changes *changes, const char *path);

bool changes_has_any(const struct changes *changes); /* also true for a full set */
size_t changes_count_kind(const struct changes *changes, enum change_kind kind);

/* Empties the set; the limit stays. */
void changes_clear(struct changes *changes);

/* Replaces one set with another, which becomes empty. */
void changes_move(struct changes *to, struct changes *from);

#define AUTO_CHANGES CLEANUP(changes_clear)
