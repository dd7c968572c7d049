/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The 64-bit FNV-1a hash, for indexes, short names, partitioning and change detection. Do not use it
 * on attacker-controlled input: collisions are easy to construct.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

#define HASH_SEED 0xcbf29ce484222325ULL

uint64_t hash_text(const char *text);

/* Hashes incrementally: pass HASH_SEED first, then the previous result. */
uint64_t hash_update(uint64_t hash, const void *bytes, size_t length);

/*
 * A hash index over an array: maps the hash of a key to array positions, for constant-time lookup.
 *
 * The caller owns the array and compares the keys, because different keys may share a hash:
 *
 *	for (i = hash_index_first(&list->index, hash); i < list->count; i = hash_index_next(&list->index, i))
 *		if (same(&list->items[i], key))
 *
 * An unallocated index (too few items to pay off, or out of memory) yields every position, so the
 * loop becomes a linear search.
 */

#define HASH_INDEX_THRESHOLD 17 /* fewer items are searched linearly */

struct hash_index {
	/*
	 * Owned array: `capacity` chain links, followed by `capacity` bucket heads. Each element is an
	 * array position plus 1, or 0 for none.
	 */
	uint32_t *chains_and_buckets;
	size_t capacity; /* capacity and number of buckets: a power of two, or 0 */
};

#define HASH_INDEX_INIT ((struct hash_index){.chains_and_buckets = NULL})

/* Replaces the index with an empty one that can hold at least this many items. */
void hash_index_allocate(struct hash_index *lookup, size_t items);
void hash_index_release(struct hash_index *lookup);

/*
 * Adds a position, which must be less than `capacity` if the index is allocated. Lookups return the
 * newest entry first; to get equal keys in array order, add them in reverse.
 */
void hash_index_add(struct hash_index *lookup, uint64_t hash, size_t position);
void hash_index_remove(struct hash_index *lookup, uint64_t hash, size_t position);

/* Removes a position and decrements all higher ones, to match a deletion from the array. */
void hash_index_remove_and_shift(struct hash_index *lookup, uint64_t hash, size_t position);

/* Return the first and the next candidate position for a hash; SIZE_MAX after the last one. */
size_t hash_index_first(const struct hash_index *lookup, uint64_t hash);
size_t hash_index_next(const struct hash_index *lookup, size_t position);

#define AUTO_HASH_INDEX CLEANUP(hash_index_release)
