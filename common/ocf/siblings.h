/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The files of an agent's other resources in the run directory, which are named AGENT-RESOURCE.SUFFIX.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct fault;

struct sibling {
	char path[512];
	char name[128]; /* RESOURCE, for messages; may be truncated */
};

struct siblings {
	struct sibling *items; /* sorted by path */
	size_t count;
};

#define SIBLINGS_INIT ((struct siblings){.items = NULL})
#define AUTO_SIBLINGS CLEANUP(siblings_release)

/*
 * Lists the files that have the same directory, agent and suffix as the path `own`, except for that
 * file itself. Returns 0, also if the directory does not exist, or -errno. fault may be NULL.
 */
int siblings_list(const char *own, struct siblings *ret_siblings, struct fault *fault);

void siblings_release(struct siblings *siblings);
