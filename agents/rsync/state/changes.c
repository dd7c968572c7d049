// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/changes.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "rsync/config.h"
#include "rsync/state/entry.h"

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

static bool changes_grow(struct changes *changes)
{
	const size_t capacity = changes->capacity ? changes->capacity * 2 :
						    HASH_INDEX_THRESHOLD - 1;
	struct change *items = reallocarray(changes->items, capacity, sizeof(*items));

	if (!items)
		return false;
	changes->items = items;
	changes->capacity = capacity;
	hash_index_allocate(&changes->path_index, capacity);
	for (size_t i = 0; i < changes->count; i++)
		hash_index_add(&changes->path_index, hash_text(items[i].path), i);
	return true;
}

void changes_add(struct changes *changes, enum change_kind kind, const char *path)
{
	const struct change *found = changes_find(changes, path);
	AUTO_FREE char *copy = NULL;

	if (found)
		changes->items[found - changes->items].kind = kind;
	if (found || changes->needs_full_sync || !changes_is_valid_path(path))
		return;
	copy = strdup(path);
	if (!copy || (changes->max_paths && changes->count >= changes->max_paths) ||
	    (changes->count == changes->capacity && !changes_grow(changes))) {
		changes_require_full_sync(changes);
		return;
	}
	hash_index_add(&changes->path_index, hash_text(path), changes->count);
	changes->items[changes->count++] = (struct change){.path = TAKE_PTR(copy), .kind = kind};
}

void changes_add_all(struct changes *changes, const struct changes *more)
{
	if (more->needs_full_sync)
		changes_require_full_sync(changes);
	for (size_t i = 0; i < more->count; i++)
		changes_add(changes, more->items[i].kind, more->items[i].path);
}

void changes_require_full_sync(struct changes *changes)
{
	changes_clear(changes);
	changes->needs_full_sync = true;
}

const struct change *changes_find(const struct changes *changes, const char *path)
{
	const struct hash_index *lookup = &changes->path_index;

	for (size_t i = lookup->capacity ? hash_index_first(lookup, hash_text(path)) : 0;
	     i < changes->count; i = hash_index_next(lookup, i))
		if (!strcmp(changes->items[i].path, path))
			return &changes->items[i];
	return NULL;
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
	for (size_t i = 0; i < changes->count; i++)
		free(changes->items[i].path);
	free(changes->items);
	hash_index_release(&changes->path_index);
	*changes = CHANGES_INIT(changes->max_paths);
}
