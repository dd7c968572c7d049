// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/siblings.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"

/* Adds `file` to the list if its name differs from `own_file` only in the resource name. */
static void siblings_add(struct siblings *siblings, const char *own, const char *own_file,
			 const char *file)
{
	const size_t prefix = strcspn(own_file, "-") + 1;
	const char *suffix = strrchr(own_file, '.'), *end = strrchr(file, '.');
	struct sibling *item = &siblings->items[siblings->count];

	if (!suffix || !end || strcmp(end, suffix) != 0 || strncmp(file, own_file, prefix) != 0 ||
	    !strcmp(file, own_file))
		return;
	(void)snprintf(item->path, sizeof(item->path), "%.*s%s", (int)(own_file - own), own, file);
	(void)snprintf(item->name, sizeof(item->name), "%.*s", (int)(end - (file + prefix)),
		       file + prefix);
	siblings->count++;
}

int siblings_list(const char *own, struct siblings *ret_siblings, struct fault *fault)
{
	const char *slash = strrchr(own, '/'), *own_file = slash ? slash + 1 : own;
	char directory[sizeof(ret_siblings->items->path)];
	struct dirent **entries = NULL;
	int count;

	*ret_siblings = SIBLINGS_INIT;
	(void)snprintf(directory, sizeof(directory), "%.*s.", (int)(own_file - own), own);
	count = scandir(directory, &entries, NULL, alphasort);
	if (count < 0 && errno == ENOENT)
		return 0;
	if (count < 0)
		return fault_set(fault, FAULT_GENERIC, -errno, "cannot list %s: %s", directory,
				 strerror(errno));
	ret_siblings->items = calloc((size_t)count + 1, sizeof(*ret_siblings->items));
	for (int i = 0; i < count; i++) {
		if (ret_siblings->items)
			siblings_add(ret_siblings, own, own_file, entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	return ret_siblings->items ? 0 : fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
}

void siblings_release(struct siblings *siblings)
{
	free(siblings->items);
	*siblings = SIBLINGS_INIT;
}
