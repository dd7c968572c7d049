/* SPDX-License-Identifier: BSD-3-Clause */
/* The files of a node's instances in the run directory, which are named AGENT-RESOURCE.SUFFIX. */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct fault;

/*
 * Visits the files whose names start with `prefix`, in alphabetical order; `rest` follows the prefix.
 * Returns the first result other than 0, else 0 (also without the directory) or -errno.
 */
int for_each_file_with_prefix(const char *directory, const char *prefix,
			      int (*visit)(const char *rest, void *data), void *data);

struct sibling_resource {
	char run_file_path[512];
	char name[128]; /* RESOURCE, for messages; may be truncated */
};

struct sibling_resources {
	struct sibling_resource *items; /* sorted by path */
	size_t count;
};

#define SIBLING_RESOURCES_INIT ((struct sibling_resources){.items = NULL})
#define AUTO_SIBLINGS CLEANUP(siblings_release)

/*
 * Lists the files that have the same directory, agent and suffix as the path `own`, except for that
 * file itself. Returns 0, also if the directory does not exist, or -errno. fault may be NULL.
 */
int siblings_list_by_agent(const char *own, struct sibling_resources *ret_list,
			   struct fault *fault);

void siblings_release(struct sibling_resources *siblings);
