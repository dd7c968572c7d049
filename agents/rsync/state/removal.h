/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Empties a private directory in steps (rsync/state/slice.h). It follows no symbolic link and enters no
 * mount. Entries that cannot be removed stay, and are not reported.
 */
#pragma once

#include "rsync/state/entry.h"

struct removal {
	bool running; /* a zeroed struct is valid */
	int top_fd;
	struct dir_walk walk;
	struct buf directories; /* paths of those that were entered, each preceded by a NUL */
};

/* Starts emptying the directory at `path` below `top_fd`, if there is one. Ends an earlier removal. */
void removal_start(struct removal *removal, int top_fd, const char *path);

/* Handles one entry. Returns false if none was left. */
bool removal_step(struct removal *removal);

/* Empties a directory for one slice. Returns false if that was not enough. */
bool removal_run_one_slice(int top_fd, const char *path);

void removal_release(struct removal *removal);
