/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a node knows of the trees is in this folder: of its own copy, of those of the other nodes,
 * and the rules for what belongs to a tree and what may be done to it.
 *
 * A set of changed paths, each once, with what was at the path when it was last looked at.
 *
 * Both sides have one: the source between two messages to the targets, a target between two pulls.
 * Beyond its limit the set forgets its paths and is full, which stands for "anything may have
 * changed". Paths are relative to the tree, without "." and ".." and empty pieces.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

/* The marks are the first byte of a path in a message (rsync/state/message.h). */
enum change_kind {
	CHANGE_GONE = '-',	/* nothing was there */
	CHANGE_FILE = '+',	/* anything but a directory */
	CHANGE_DIRECTORY = '/', /* the directory itself, not what is in it */
};

struct change {
	char *path;
	enum change_kind kind;
};

struct changes {
	struct change *items; /* owned, with their paths; in the order of their first mention */
	size_t count, room;
	uint32_t *slots; /* hash table of indices + 1 */
	size_t slot_count;
	size_t limit; /* paths */
	bool full;
};

#define CHANGES_UNLIMITED INT32_MAX
#define CHANGES_INIT(most) ((struct changes){.items = NULL, .limit = (most)})

/*
 * Whether a set may hold the path: relative, clean, shorter than PATH_MAX, not in the agent's own
 * directory.
 */
bool changes_accepts(const char *path);

/*
 * Adds the path, or replaces what the set has of it. A full set takes no path; a set becomes full
 * at its limit and when memory ends. A path that changes_accepts() refuses is dropped.
 */
void changes_add(struct changes *changes, enum change_kind kind, const char *path);
void changes_add_all(struct changes *changes, const struct changes *more);
void changes_fill(struct changes *changes); /* full, from now on */

/* NULL when the set does not hold the path. */
const struct change *changes_find(const struct changes *changes, const char *path);

/* Returns the topmost change at or above the path, or NULL. */
const struct change *changes_find_above(const struct changes *changes, const char *path);

/* Returns the topmost parent of the path that was deleted or is no longer a directory, or NULL. */
const struct change *changes_obsoletes(const struct changes *changes, const char *path);

bool changes_any(const struct changes *changes); /* full counts */
size_t changes_count_kind(const struct changes *changes, enum change_kind kind);

/* Empties the set; the limit stays. */
void changes_clear(struct changes *changes);

/* Moves the content of one set into another, which was empty or released. */
void changes_move(struct changes *to, struct changes *from);
void changes_release(struct changes *changes);

#define AUTO_CHANGES CLEANUP(changes_release)
