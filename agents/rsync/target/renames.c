// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/renames.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "rsync/state/entry.h"

#define RENAMES_CANDIDATES 64 /* most deleted files examined per path suffix */
/* A deleted file of at least this size is tried as the origin of a new file of any name. */
#define RENAMES_ANY_NAME (1U << 20)

void renames_offer(struct renames *r, const char *root, const struct entry *file)
{
	const size_t length = strlen(file->path);
	size_t key = strlen(root) + 1;
	char *path;

	if (!entry_is_file(file))
		return;
	if (r->count == r->room) {
		struct rename_origin *items =
			reallocarray(r->items, 2 * r->room + 16, sizeof(*items));

		if (!items)
			return;
		r->items = items;
		r->room = 2 * r->room + 16;
	}
	if (key > length)
		key = file->st.stx_size >= RENAMES_ANY_NAME ? length : length - strlen(file->name);
	path = strdup(file->path);
	if (path)
		r->items[r->count++] = (struct rename_origin){path, root, path + key};
}

/*
 * Returns whether the part of `path` before its suffix `key` is in the same directory as the
 * deleted path `root`.
 */
static bool renames_is_in_place(const char *root, const char *path, const char *key)
{
	const char *slash = strrchr(root, '/');
	const size_t parent = slash ? (size_t)(slash + 1 - root) : 0;

	return !strncmp(root, path, parent) &&
	       strchrnul(path + parent, '/') == key - (*key && key != path);
}

static const struct rename_origin *renames_take_key(struct renames *r, const char *path,
						    const char *key, bool in_place)
{
	const uint64_t hash = hash_text(key);
	size_t examined = 0;

	for (size_t i = hash_index_first(&r->lookup, hash); i < r->count;
	     i = hash_index_next(&r->lookup, i)) {
		if (!r->items[i].key || strcmp(r->items[i].key, key) != 0)
			continue;
		if (examined++ == RENAMES_CANDIDATES)
			break;
		if (in_place && !renames_is_in_place(r->items[i].root, path, key))
			continue;
		hash_index_remove(&r->lookup, hash, i);
		r->items[i].key = NULL;
		return &r->items[i];
	}
	return NULL;
}

const struct rename_origin *renames_take(struct renames *r, const char *path, bool in_place)
{
	if (r->indexed != r->count) {
		hash_index_open(&r->lookup, r->count);
		for (size_t i = r->count; i--;)
			hash_index_add(&r->lookup, hash_text(r->items[i].key), i);
		r->indexed = r->count;
	}
	for (const char *key = path;; key += *key == '/') {
		const struct rename_origin *origin = renames_take_key(r, path, key, in_place);

		if (origin || !*key)
			return origin;
		key = strchrnul(key, '/');
	}
}

void renames_release(struct renames *r)
{
	for (size_t i = 0; i < r->count; i++)
		free(r->items[i].path);
	free(r->items);
	hash_index_release(&r->lookup);
	*r = (struct renames){.items = NULL};
}
