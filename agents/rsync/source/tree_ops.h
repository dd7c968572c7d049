/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The interface between rsync/source/tree.c and its inotify and fanotify backends.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "rsync/source/tree.h"
#include "rsync/state/path_times.h"

/*
 * Shows that all entries of the top directory were deleted since the baseline of tree_rest(), as by
 * a deployment between two checks. The order of events does not matter, since fanotify merges them.
 */
struct top_entries {
	struct path_times
		names; /* maps each name to 1 + the number of baselines before it appeared */
	int64_t baselines;
	size_t count, old; /* all names, and those of the last baseline that still exist */
	size_t deleted;	   /* names of that baseline that were deleted; a directory counts twice */
	bool too_many;	   /* `names` has overflowed */
};

struct tree {
	const struct tree_ops *ops;
	const struct filter *filter;
	struct buf directory; /* absolute, symbolic links resolved */
	struct stat identity;
	int top; /* the watched directory; -1 outside tree_step(), so that it can be unmounted */
	int fd;
	struct tree_facts facts;
	struct top_entries top_entries;
	void *kind; /* the backend's data; owned */
};

struct tree_ops {
	int (*open)(struct tree *tree, struct fault *fault);
	void (*close)(struct tree *tree); /* releases what `kind` refers to */

	/* Reads events. Returns 0, TREE_MORE or TREE_LOST. */
	int (*events)(struct tree *tree, struct changes *changes);

	/* Lists queued directories. Returns 0 or TREE_MORE. */
	int (*work)(struct tree *tree, struct changes *changes);
};

extern const struct tree_ops tree_inotify, tree_fanotify;

/* Like lstat(2) for a relative path, but follows no symbolic link at all. Returns 0 or -errno. */
int tree_stat(const struct tree *tree, const char *path, struct statx *ret_st);

/* Returns whether a close event will follow the creation, as for a file but not for a link or a device. */
bool tree_awaits_close(const struct tree *tree, const char *path);

/* Marks the changes as full after a queue overflow, and has the backend scan again. */
void tree_overflow(struct tree *tree, struct changes *changes);

/* These keep top_entries up to date. They ignore paths below the top directory. */
void tree_note_present(struct tree *tree, const char *path);
void tree_note_gone(struct tree *tree, const char *path, bool directory);

/*
 * Calls found(), unless it is NULL, for each entry of a directory that is not excluded. The path is relative, "" for the top.
 * Returns 0 or -errno.
 */
int tree_list(struct tree *tree, const char *path,
	      void (*found)(struct tree *tree, const char *path, bool directory, void *data),
	      void *data);
