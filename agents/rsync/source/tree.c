// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/tree.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "rsync/source/tree_ops.h"
#include "rsync/state/changes.h"
#include "rsync/state/trusted_path.h"
#include "rsync/state/walk.h"

/* Opens the watched directory. Returns false if its path now leads elsewhere. */
static bool tree_enter(struct tree *tree)
{
	struct stat st;

	return tree->top >= 0 || (!trusted_path_open(tree->directory.data, &tree->top, NULL) &&
				  !fstat(tree->top, &st) && st.st_dev == tree->identity.st_dev &&
				  st.st_ino == tree->identity.st_ino);
}

int tree_open(const char *directory, const struct filter *filter, bool fanotify,
	      struct tree **ret_tree, struct fault *fault)
{
	AUTO_TREE struct tree *tree = calloc(1, sizeof(*tree));
	AUTO_FREE char *real = trusted_path_resolve(directory);
	int r;

	if (!tree)
		return -ENOMEM;
	*tree = (struct tree){.ops = fanotify ? &tree_fanotify : &tree_inotify,
			      .filter = filter,
			      .directory = BUF_INIT,
			      .facts.scanning = true,
			      .top = -1,
			      .fd = -1};
	r = trusted_path_open(directory, &tree->top, fault);
	if (r)
		return r;
	if (!real || fstat(tree->top, &tree->identity) < 0)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "cannot resolve %s", directory);
	buf_adds(&tree->directory, real);
	r = buf_error(&tree->directory);
	if (!r)
		r = tree->ops->open(tree, fault);
	attr_close(&tree->top);
	tree->top = -1;
	if (!r)
		*ret_tree = TAKE(tree);
	return r;
}

void tree_close(struct tree **tree)
{
	struct tree *t = TAKE(*tree);

	if (!t)
		return;
	if (t->kind)
		t->ops->close(t);
	free(t->kind);
	attr_close(&t->top);
	attr_close(&t->fd);
	path_times_release(&t->top_entries.names);
	buf_release(&t->directory);
	free(t);
}

int tree_fd(const struct tree *tree)
{
	return tree->fd;
}

int tree_step(struct tree *tree, struct changes *changes)
{
	/* Events have priority, because a queue overflow costs a full comparison. */
	int r = tree_enter(tree) ? tree->ops->events(tree, changes) : TREE_LOST;

	if (!r)
		r = tree->ops->work(tree, changes);
	if (!r && tree->facts.scanning) { /* changes made before the scan caused no event */
		changes_fill(changes);
		tree_rest(tree);
		tree->facts.scanning = false;
	}
	attr_close(&tree->top);
	tree->top = -1;
	return r;
}

void tree_describe(const struct tree *tree, struct tree_facts *ret_facts)
{
	const struct top_entries *e = &tree->top_entries;

	*ret_facts = tree->facts;
	/* A single file does not count, because editors replace files that way. */
	ret_facts->replaced = !e->too_many && !e->old && e->deleted > 1;
}

void tree_rest(struct tree *tree)
{
	tree->top_entries.baselines++;
	tree->top_entries.old = tree->top_entries.count;
	tree->top_entries.deleted = 0;
}

void tree_overflow(struct tree *tree, struct changes *changes)
{
	tree->facts.overflows++;
	tree->facts.scanning = true;
	changes_fill(changes);
	path_times_release(&tree->top_entries.names);
	tree->top_entries = (struct top_entries){.count = 0};
}

int tree_stat(const struct tree *tree, const char *path, struct statx *ret_st)
{
	AUTO_ENTRY struct entry e = ENTRY_INIT;
	const int r = entry_open(tree->top, path, &e);

	*ret_st = e.st;
	return e.st.stx_mode ? 0 : r;
}

bool tree_awaits_close(const struct tree *tree, const char *path)
{
	struct statx st;

	return !tree_stat(tree, path, &st) && S_ISREG(st.stx_mode) && st.stx_nlink == 1;
}

void tree_note_present(struct tree *tree, const char *path)
{
	struct top_entries *e = &tree->top_entries;

	if (strchr(path, '/') || e->too_many || path_times_get(&e->names, path))
		return;
	path_times_set(&e->names, path, e->baselines + 1, 1);
	e->too_many = !path_times_get(&e->names, path);
	e->count += !e->too_many;
}

void tree_note_gone(struct tree *tree, const char *path, bool directory)
{
	struct top_entries *e = &tree->top_entries;
	const int64_t appeared = strchr(path, '/') ? 0 : path_times_get(&e->names, path);

	if (!appeared)
		return;
	path_times_drop(&e->names, path);
	e->count--;
	if (appeared > e->baselines)
		return;
	e->old--;
	e->deleted += directory ? 2 : 1;
}

int tree_list(struct tree *tree, const char *path,
	      void (*found)(struct tree *tree, const char *path, bool directory, void *data),
	      void *data)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	AUTO_CLOSE int directory = -1;
	const int r = tree_enter(tree) ?
			      owned_dir_enter(tree->top, *path ? path : ".", &directory) :
			      -ENOENT;
	struct stat st;

	if (r)
		return r;
	/* Another filesystem is not replicated, but a bind mount of the same one is. */
	if (fstat(directory, &st) < 0 || st.st_dev != tree->identity.st_dev)
		return -EXDEV;
	for (walk_list(&walk, TAKE_FD(directory), path, tree->filter); walk_next(&walk);
	     walk.descend = false)
		if (!walk.excluded) {
			tree_note_present(tree, walk.entry.path);
			if (found)
				found(tree, walk.entry.path, entry_is_directory(&walk.entry), data);
		}
	return walk.error;
}
