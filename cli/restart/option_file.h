/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The replacement of a server's option file, which can be rolled back.
 *
 * PATH.previous holds the last content with which the server worked, from before the server stops until the
 * outcome is known, so a later run can still roll back. An empty content and a missing file are equivalent.
 */
#pragma once

#include <sys/stat.h>

#include "base/buf.h"

struct fault;

struct option_file {
	struct buf path, backup_path;
	struct buf installed, wanted, previous; /* contents */
	struct stat attributes;			/* the owner and mode for new files */
	bool has_backup;
};

#define OPTION_FILE_INIT                                                                           \
	((struct option_file){BUF_INIT, BUF_INIT, BUF_INIT, BUF_INIT, BUF_INIT,                    \
			      .has_backup = false})

/* The functions that return an int return 0, or -errno with the fault set. */

/* Reads the file, its backup and its replacement `source`. Changes nothing. */
int option_file_read(struct option_file *file, const char *path, const char *source,
		     struct fault *fault);

/* Returns whether the file had the wanted content when it was read. */
bool option_file_is_current(const struct option_file *file);

/* Saves the installed content. An existing backup is kept, unless the server works with the installed file. */
int option_file_back_up(struct option_file *file, bool server_works, struct fault *fault);

/* Replaces the file atomically and durably, with `wanted` or `previous`. */
int option_file_install(const struct option_file *file, const struct buf *content,
			struct fault *fault);

int option_file_remove_backup(const struct option_file *file, struct fault *fault);

void option_file_release(struct option_file *file);
