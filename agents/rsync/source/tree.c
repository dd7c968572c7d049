// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "rsync/source/tree_ops.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/trusted_path.h"

static void tree_leave(struct tree *tree)
{
	const int top = TAKE_FD(tree->top);

	attr_close(&top);
}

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
			      .top_entries = TOP_ENTRIES_INIT,
			      .path = BUF_INIT,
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
	tree_leave(tree);
	if (!r)
		*ret_tree = TAKE(tree);
	return r;
}

void tree_close(struct tree **tree)
{
	struct tree *t = *tree;

	if (!t)
		return;
	if (t->ops)
		t->ops->close(t);
	tree_leave(t);
	if (t->fd >= 0)
		(void)close(t->fd);
	top_entries_release(&t->top_entries);
	buf_release(&t->directory);
	buf_release(&t->path);
	free(t);
	*tree = NULL;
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
	tree_leave(tree);
	return r;
}

void tree_describe(const struct tree *tree, struct tree_facts *ret_facts)
{
	*ret_facts = tree->facts;
	ret_facts->replaced = top_entries_replaced(&tree->top_entries);
}

void tree_rest(struct tree *tree)
{
	top_entries_rest(&tree->top_entries);
}

static void tree_close_directory(DIR **directory)
{
	if (*directory)
		(void)closedir(*directory);
}

static bool tree_is_directory(DIR *directory, const struct dirent *entry)
{
	struct stat st;

	if (entry->d_type != DT_UNKNOWN)
		return entry->d_type == DT_DIR;
	return !fstatat(dirfd(directory), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) &&
	       S_ISDIR(st.st_mode);
}

int tree_stat(const struct tree *tree, const char *path, struct statx *ret_st)
{
	AUTO_ENTRY struct entry e = ENTRY_INIT;
	const int r = entry_open(tree->top, path, &e);

	*ret_st = e.st;
	return e.st.stx_mode ? 0 : r;
}

static int tree_open_directory(struct tree *tree, const char *path, DIR **ret_directory)
{
	AUTO_CLOSE int fd = -1;
	const int r = tree_enter(tree) ? owned_dir_enter(tree->top, *path ? path : ".", &fd) :
					 -ENOENT;

	if (r)
		return r;
	*ret_directory = fdopendir(fd);
	if (!*ret_directory)
		return -ENOMEM;
	(void)TAKE_FD(fd);
	return 0;
}

int tree_list(struct tree *tree, const char *path,
	      void (*found)(struct tree *tree, const char *path, bool directory, void *data),
	      void *data)
{
	CLEANUP(tree_close_directory) DIR *directory = NULL;
	AUTO_BUF struct buf entry_path = BUF_INIT;
	struct stat st;
	int r = tree_open_directory(tree, path, &directory);

	if (r)
		return r;
	/* Another filesystem may have been mounted there, and is not replicated. */
	if (fstat(dirfd(directory), &st) < 0 || st.st_dev != tree->identity.st_dev)
		return -EXDEV;
	for (const struct dirent *e; (e = readdir(directory));) {
		bool is_directory;

		if (!strcmp(e->d_name, ".") || !strcmp(e->d_name, ".."))
			continue;
		buf_clear(&entry_path);
		buf_addf(&entry_path, "%s%s%s", path, *path ? "/" : "", e->d_name);
		if (buf_error(&entry_path))
			return -ENOMEM;
		is_directory = tree_is_directory(directory, e);
		if (!filter_excludes(tree->filter, entry_path.data, is_directory))
			found(tree, entry_path.data, is_directory, data);
	}
	return 0;
}
