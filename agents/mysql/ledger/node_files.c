// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/node_files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/owned_dir.h"
#include "host/lockfile.h"

#define NODE_FILES_DIRECTORY "/var/lib/quorate"
#define NODE_FILES_LIMIT (1U << 20)

static const char *node_files_directory(void)
{
	const char *directory = getenv("QUORATE_STATEDIR");

	return directory && *directory ? directory : NODE_FILES_DIRECTORY;
}

static int node_files_path(const char *instance, const char *suffix, char path[PATH_MAX])
{
	const char *directory = node_files_directory();

	if (snprintf(path, PATH_MAX, "%s/mysql-%.*s.%s", directory, (int)strcspn(instance, ":"),
		     instance, suffix) >= PATH_MAX)
		return -ENAMETOOLONG;
	/* An instance that is started by hand is named after its data directory. */
	for (char *slash = path + strlen(directory) + 1; (slash = strchr(slash, '/'));)
		*slash = '_';
	return 0;
}

static int node_files_prepare(const char *instance, const char *suffix, char path[PATH_MAX])
{
	const int r = node_files_path(instance, suffix, path);

	return r ? r : file_directory(node_files_directory());
}

int node_files_read(const char *instance, const char *suffix, struct buf *text)
{
	char path[PATH_MAX];
	const int r = node_files_path(instance, suffix, path);

	return r ? r : file_read(path, NODE_FILES_LIMIT, text);
}

int node_files_write(const char *instance, const char *suffix, const struct buf *text, bool durable)
{
	AUTO_CLOSE int dir = -1;
	char path[PATH_MAX];
	int r = node_files_prepare(instance, suffix, path);

	if (!r)
		r = buf_error(text);
	if (r || !durable)
		return r ? r : file_replace(path, text->data, text->length);
	r = owned_dir_open(node_files_directory(), &dir);
	return r ? r : owned_dir_replace(dir, strrchr(path, '/') + 1, text->data, text->length);
}

int node_files_lock(const char *instance, const struct deadline *deadline, int *ret_fd)
{
	char path[PATH_MAX];
	const int r = node_files_prepare(instance, "lock", path);

	return r ? r : lockfile_take(path, deadline, ret_fd);
}
