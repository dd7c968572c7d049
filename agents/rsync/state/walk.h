/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An iterator over everything below a directory, parents before their children. It yields one entry
 * per call, so that a caller can return to the event loop in between. Symbolic links are not
 * followed; mounts and excluded directories are yielded but not entered.
 */
#pragma once

#include <dirent.h>
#include <stdbool.h>

#include "base/buf.h"
#include "rsync/state/entry.h"

#define WALK_SLICE_MS 20 /* time for file operations between two turns of the event loop */

struct filter;

struct walk {
	struct entry entry; /* the current entry; valid until the next walk_next() */
	bool mounted, excluded;
	bool descend;	 /* enter the current entry; the caller may clear it */
	bool types_only; /* set after walk_start(): for a regular file, entry.st has only the type */
	int error;	 /* the first -errno; if set, part of the directory was skipped */

	int top;
	const struct filter *filter;
	DIR *directory;
	struct buf parent, path;
	struct buf waiting; /* paths of directories still to be read, each preceded by a NUL */
};

#define WALK_INIT ((struct walk){.parent = BUF_INIT, .path = BUF_INIT, .waiting = BUF_INIT})

/* Starts below the path, "" for the top. Borrows the descriptor and the filter, which may be NULL. */
void walk_start(struct walk *walk, int top, const char *path, const struct filter *filter);
/* Lists the types in one directory, whose descriptor it takes. The caller must clear `descend`. */
void walk_list(struct walk *walk, int directory, const char *path, const struct filter *filter);
bool walk_next(struct walk *walk);	      /* false at the end */
bool walk_next_replicated(struct walk *walk); /* skips mounts and excluded paths */
void walk_release(struct walk *walk);

#define AUTO_WALK CLEANUP(walk_release)
