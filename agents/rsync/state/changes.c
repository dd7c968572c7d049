// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/changes.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "rsync/config.h"
#include "rsync/state/entry.h"

#define PATH_BLOCK_BYTES_MIN 256
#define PATH_BLOCK_BYTES_MAX ((size_t)256 * 1024)

/* Paths are stored in blocks, since freeing a million of them one by one would stall the event loop. */
struct path_block {
	struct path_block *previous;
	size_t used, size;
	char bytes[];
};

static char *changes_store_path(struct changes *changes, const char *path)
{
	struct path_block *block = changes->newest_block;
	const size_t length = strlen(path) + 1;

	if (!block || block->size - block->used < length) {
		const size_t doubled = block ? 2 * block->size : PATH_BLOCK_BYTES_MIN;
		const size_t size = MAX(length, MIN(doubled, PATH_BLOCK_BYTES_MAX));

		block = malloc(sizeof(*block) + size);
		if (!block)
			return NULL;
		*block = (struct path_block){.previous = changes->newest_block, .size = size};
		changes->newest_block = block;
	}
	block->used += length;
	return memcpy(block->bytes + block->used - length, path, length);
}

static uint32_t changes_hash_path(const char *path)
{
	const uint64_t hash = hash_text(path);

	return (uint32_t)(hash ^ hash >> 32);
}

static struct change *changes_find_hashed(const struct changes *changes, const char *path,
					  uint32_t hash)
{
	const struct hash_index *lookup = &changes->path_index;

	for (size_t i = hash_index_first(lookup, hash); i < changes->count;
	     i = hash_index_next(lookup, i))
		if (changes->items[i].hash == hash && !strcmp(changes->items[i].path, path))
			return &changes->items[i];
	return NULL;
}

bool changes_is_valid_path(const char *path)
{
	const char *piece = path;

	if (strnlen(path, PATH_MAX) == PATH_MAX || path_is_within(path, CONFIG_PRIVATE_DIR))
		return false;
	for (;;) {
		size_t length = strcspn(piece, "/");

		if (!length || length > NAME_MAX || (length == 1 && *piece == '.') ||
		    (length == 2 && !strncmp(piece, "..", 2)))
			return false;
		if (!piece[length])
			return true;
		piece += length + 1;
	}
}

/* Makes room for that many paths in all. */
static bool changes_reserve(struct changes *changes, size_t count)
{
	size_t capacity = HASH_INDEX_THRESHOLD - 1;
	struct change *items;

	if (count <= changes->capacity)
		return true;
	while (capacity < count)
		capacity *= 2;
	items = reallocarray(changes->items, capacity, sizeof(*items));
	if (!items)
		return false;
	changes->items = items;
	changes->capacity = capacity;
	hash_index_allocate(&changes->path_index, capacity);
	for (size_t i = 0; i < changes->count; i++)
		hash_index_add(&changes->path_index, items[i].hash, i);
	return true;
}

/* Adds a valid path that the set does not contain. */
static void changes_append(struct changes *changes, enum change_kind kind, const char *path,
			   uint32_t hash)
{
	char *copy;

	if (changes->needs_full_sync)
		return;
	if ((changes->max_paths && changes->count >= changes->max_paths) ||
	    !changes_reserve(changes, changes->count + 1) ||
	    !(copy = changes_store_path(changes, path))) {
		changes_require_full_sync(changes);
		return;
	}
	hash_index_add(&changes->path_index, hash, changes->count);
	changes->items[changes->count++] =
		(struct change){.path = copy, .kind = kind, .hash = hash};
}

void changes_add(struct changes *changes, enum change_kind kind, const char *path)
{
	const uint32_t hash = changes_hash_path(path);
	struct change *found = changes_find_hashed(changes, path, hash);

	if (found)
		found->kind = kind;
	else if (changes_is_valid_path(path))
		changes_append(changes, kind, path, hash);
}

void changes_add_all(struct changes *changes, const struct changes *more)
{
	const bool disjoint = !changes->count;

	if (more->needs_full_sync)
		changes_require_full_sync(changes);
	if (!changes->max_paths && !changes->needs_full_sync)
		(void)changes_reserve(changes, more->count);
	for (size_t i = 0; i < more->count && !changes->needs_full_sync; i++) {
		const struct change *c = &more->items[i];
		struct change *found = disjoint ? NULL :
						  changes_find_hashed(changes, c->path, c->hash);

		if (found)
			found->kind = c->kind;
		else
			changes_append(changes, c->kind, c->path, c->hash);
	}
}

void changes_require_full_sync(struct changes *changes)
{
	changes_clear(changes);
	changes->needs_full_sync = true;
}

const struct change *changes_find(const struct changes *changes, const char *path)
{
	return changes->count ? changes_find_hashed(changes, path, changes_hash_path(path)) : NULL;
}

bool changes_has(const struct changes *changes, enum change_kind kind, const char *path)
{
	const struct change *change = changes_find(changes, path);

	return change && change->kind == kind;
}

static const struct change *changes_find_changed_parent(const struct changes *changes,
							const char *path, bool directories)
{
	char part[PATH_MAX];

	for (size_t i = 0; changes->count && i < sizeof(part) && path[i]; i++) {
		const struct change *found;

		part[i] = '\0';
		found = path[i] == '/' ? changes_find(changes, part) : NULL;
		if (found && (directories || found->kind != CHANGE_DIRECTORY))
			return found;
		part[i] = path[i];
	}
	return NULL;
}

const struct change *changes_find_topmost_covering(const struct changes *changes, const char *path)
{
	const struct change *parent = changes_find_changed_parent(changes, path, true);

	return parent ? parent : changes_find(changes, path);
}

const struct change *changes_find_removed_parent(const struct changes *changes, const char *path)
{
	return changes_find_changed_parent(changes, path, false);
}

bool changes_has_any(const struct changes *changes)
{
	return changes->needs_full_sync || changes->count;
}

size_t changes_count_kind(const struct changes *changes, enum change_kind kind)
{
	size_t count = 0;

	for (size_t i = 0; i < changes->count; i++)
		count += changes->items[i].kind == kind;
	return count;
}

void changes_move(struct changes *to, struct changes *from)
{
	changes_clear(to);
	*to = *from;
	*from = CHANGES_INIT(to->max_paths);
}

void changes_clear(struct changes *changes)
{
	while (changes->newest_block) {
		struct path_block *block = changes->newest_block;

		changes->newest_block = block->previous;
		free(block);
	}
	free(changes->items);
	hash_index_release(&changes->path_index);
	*changes = CHANGES_INIT(changes->max_paths);
}
