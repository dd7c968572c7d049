// SPDX-License-Identifier: BSD-3-Clause

#include "base/hash.h"

#include <stdlib.h>
#include <string.h>

uint64_t hash_update(uint64_t hash, const void *bytes, size_t length)
{
	for (const unsigned char *at = bytes; length--; at++)
		hash = (hash ^ *at) * 0x100000001b3ULL;
	return hash;
}

uint64_t hash_text(const char *text)
{
	return hash_update(HASH_SEED, text, strlen(text));
}

void hash_index_allocate(struct hash_index *lookup, size_t items)
{
	size_t capacity = HASH_INDEX_THRESHOLD - 1;

	hash_index_release(lookup);
	if (items < HASH_INDEX_THRESHOLD || items > UINT32_MAX / 2)
		return;
	while (capacity < items)
		capacity *= 2;
	lookup->chains_and_buckets = calloc(2 * capacity, sizeof(*lookup->chains_and_buckets));
	lookup->capacity = lookup->chains_and_buckets ? capacity : 0;
}

void hash_index_release(struct hash_index *lookup)
{
	free(lookup->chains_and_buckets);
	*lookup = HASH_INDEX_INIT;
}

static uint32_t *hash_index_bucket(const struct hash_index *lookup, uint64_t hash)
{
	return &lookup->chains_and_buckets[lookup->capacity +
					   ((hash ^ hash >> 32) & (lookup->capacity - 1))];
}

void hash_index_add(struct hash_index *lookup, uint64_t hash, size_t position)
{
	uint32_t *head;

	if (!lookup->capacity)
		return;
	head = hash_index_bucket(lookup, hash);
	lookup->chains_and_buckets[position] = *head;
	*head = (uint32_t)position + 1;
}

void hash_index_remove(struct hash_index *lookup, uint64_t hash, size_t position)
{
	uint32_t *at;

	if (!lookup->capacity)
		return;
	at = hash_index_bucket(lookup, hash);
	while (*at && *at != position + 1)
		at = &lookup->chains_and_buckets[*at - 1];
	if (*at)
		*at = lookup->chains_and_buckets[position];
}

void hash_index_remove_and_shift(struct hash_index *lookup, uint64_t hash, size_t position)
{
	if (!lookup->capacity)
		return;
	hash_index_remove(lookup, hash, position);
	memmove(&lookup->chains_and_buckets[position], &lookup->chains_and_buckets[position + 1],
		(lookup->capacity - position - 1) * sizeof(*lookup->chains_and_buckets));
	lookup->chains_and_buckets[lookup->capacity - 1] = 0;
	for (size_t i = 0; i < 2 * lookup->capacity; i++)
		lookup->chains_and_buckets[i] -= lookup->chains_and_buckets[i] > position + 1;
}

size_t hash_index_first(const struct hash_index *lookup, uint64_t hash)
{
	return lookup->capacity ? (size_t)*hash_index_bucket(lookup, hash) - 1 : 0;
}

size_t hash_index_next(const struct hash_index *lookup, size_t position)
{
	return lookup->capacity ? (size_t)lookup->chains_and_buckets[position] - 1 : position + 1;
}
