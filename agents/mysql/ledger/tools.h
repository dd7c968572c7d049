/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs Pacemaker's command-line tools, and queries the cluster membership with them. */
#pragma once

#include <stdbool.h>

#include "host/spawn.h"
#include "mysql/node_names.h"

struct fault;

#define TOOL_ARGUMENTS 10

struct tool {
	const char *argv[TOOL_ARGUMENTS];
	const char *name; /* for messages; NULL: argv[0] */
	bool query;	  /* treat "no such object" as success, with empty output */
	struct buf output;
	struct spawn spawn;
	int result;
};

struct tools {
	struct tool list[NODE_NAMES_MAX];
	size_t count;
};

/*
 * Runs the tools concurrently. A tool that does not finish within 10 s is run again until the
 * deadline, so each must be idempotent. Returns 0, or -errno with the fault set.
 */
int tools_run(struct tools *tools, const struct deadline *deadline, struct fault *fault);
void tools_release(struct tools *tools);

#define AUTO_TOOLS CLEANUP(tools_release)

/*
 * Lists the members of this node's partition; in a cluster too large for the list, the nodes in
 * `preferred` come first. Returns 0, -EPERM without quorum, or another -errno, with the fault set.
 */
int tools_read_members(const struct node_names *preferred, const struct deadline *deadline,
		       struct fault *fault, struct node_names *ret_members);

/* Returns whether Pacemaker has fenced the node or has seen it shut down. */
bool tools_node_is_down(const char *node, const struct deadline *deadline);
