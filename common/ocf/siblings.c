// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/siblings.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"

int for_each_file_with_prefix(const char *directory, const char *prefix,
			      int (*visit)(const char *rest, void *data), void *data)
{
	struct dirent **entries = NULL;
	const int count = scandir(directory, &entries, NULL, alphasort);
	int r = count < 0 && errno != ENOENT ? -errno : 0;

	for (int i = 0; i < count; i++) {
		if (!r && !strncmp(entries[i]->d_name, prefix, strlen(prefix)))
			r = visit(entries[i]->d_name + strlen(prefix), data);
		free(entries[i]);
	}
	free(entries);
	return r;
}

struct same_agent_scan {
	const char *own_run_file_path;
	const char *own_name_and_extension; /* RESOURCE.SUFFIX within own_run_file_path */
	struct sibling_resources *siblings;
};

static int add_if_same_extension(const char *rest, void *data)
{
	struct same_agent_scan *scan = data;
	const char *suffix = strrchr(scan->own_name_and_extension, '.'), *end = strrchr(rest, '.');
	struct sibling_resource *item;

	if (!suffix || !end || strcmp(end, suffix) != 0 ||
	    !strcmp(rest, scan->own_name_and_extension))
		return 0;
	item = ARRAY_APPEND(scan->siblings->items, scan->siblings->count);
	if (!item)
		return -ENOMEM;
	(void)snprintf(item->run_file_path, sizeof(item->run_file_path), "%.*s%s",
		       (int)(scan->own_name_and_extension - scan->own_run_file_path),
		       scan->own_run_file_path, rest);
	(void)snprintf(item->name, sizeof(item->name), "%.*s", (int)(end - rest), rest);
	return 0;
}

int siblings_list_by_agent(const char *own, struct sibling_resources *ret_list, struct fault *fault)
{
	const char *slash = strrchr(own, '/'), *file = slash ? slash + 1 : own;
	const char *dash = strchr(file, '-');
	struct same_agent_scan scan = {own, dash ? dash + 1 : strchr(file, '\0'), ret_list};
	char directory[sizeof(ret_list->items->run_file_path)], prefix[sizeof(directory)];

	*ret_list = SIBLING_RESOURCES_INIT;
	(void)snprintf(directory, sizeof(directory), "%.*s.", (int)(file - own), own);
	(void)snprintf(prefix, sizeof(prefix), "%.*s", (int)(scan.own_name_and_extension - file),
		       file);
	return fault_set_errno(
		fault, for_each_file_with_prefix(directory, prefix, add_if_same_extension, &scan),
		"cannot list %s", directory);
}

void siblings_release(struct sibling_resources *siblings)
{
	free(siblings->items);
	*siblings = SIBLING_RESOURCES_INIT;
}
