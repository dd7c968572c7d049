/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses the hooks parameter: "PATTERN => COMMAND; PATTERN => COMMAND".
 *
 * A command ends at a ';' or a line feed. Write "\;" for a semicolon inside a command.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"

struct fault;

struct hook {
	char *pattern; /* see rsync/state/filter.h */
	char *command;
	bool due; /* a changed path has matched */
};

struct hook_list {
	struct hook *items; /* owned, with their strings */
	size_t count;
};

#define HOOK_LIST_INIT ((struct hook_list){.items = NULL})

/* Parses the text (may be NULL) into an empty list. Returns 0, -EINVAL with the fault set, or -ENOMEM. */
int hook_list_read(const char *text, struct hook_list *list, struct fault *fault);
void hook_list_release(struct hook_list *list);

#define AUTO_HOOK_LIST CLEANUP(hook_list_release)
