/* SPDX-License-Identifier: BSD-3-Clause */
/* Lists the files in the database directories of a data directory. */
#pragma once

#include <limits.h>

#define DATABASE_FILE_PATH_SIZE (2 * (NAME_MAX + 1))

struct database_file {
	int database_fd;
	const char *name; /* in that directory */
	const char *path; /* "DATABASE/NAME" */
};

/*
 * Calls `visit` for each entry of the subdirectories of `datadir` that `is_database` accepts. Databases
 * may be symbolic links; following them is safe as long as `visit` passes on no contents. Returns the first
 * result of `visit` that is not 0, otherwise 0 or -errno.
 */
int database_files_for_each(int datadir, bool (*is_database)(const char *name),
			    int (*visit)(const struct database_file *file, void *data), void *data);
