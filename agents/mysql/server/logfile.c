// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/logfile.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/owned_dir.h"

#define LOGFILE_INDEX_LIMIT (1U << 20)

static int logfile_read_index(const struct logfile_set *set, struct buf *text, struct fault *fault)
{
	AUTO_CLOSE int fd = -1;
	int r = owned_file_open(set->index, set->user, &fd);

	if (!r)
		r = file_read_open(fd, LOGFILE_INDEX_LIMIT, text);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot read log index %s: %s", set->index,
			     strerror(-r)) :
		   0;
}

int logfile_list_read(struct logfile_list *list, const struct logfile_set *set, struct fault *fault)
{
	int r;

	list->text = BUF_INIT;
	r = logfile_read_index(set, &list->text, fault);
	if (r || !list->text.length)
		return r;
	list->names = calloc(list->text.length, sizeof(*list->names));
	if (!list->names)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	for (char *rest = list->text.data, *line; (line = strsep(&rest, "\n"));)
		if (*line)
			list->names[list->count++] = line;
	return 0;
}

void logfile_list_release(struct logfile_list *list)
{
	free(list->names);
	buf_release(&list->text);
}

size_t logfile_list_find(const struct logfile_list *list, const char *name)
{
	size_t i = 0;

	while (i < list->count && strcmp(basename(list->names[i]), basename(name)) != 0)
		i++;
	return i;
}

char *logfile_path(const struct logfile_set *set, const char *name)
{
	const char *slash = strrchr(set->index, '/');
	char *path = NULL;

	if (asprintf(&path, "%.*s%s", *name == '/' || !slash ? 0 : (int)(slash + 1 - set->index),
		     set->index, name) < 0)
		path = NULL;
	return path;
}

int logfile_open(const struct logfile_set *set, const char *name, int *ret_fd)
{
	AUTO_FREE char *path = logfile_path(set, name);

	return path ? owned_file_open(path, set->user, ret_fd) : -ENOMEM;
}
