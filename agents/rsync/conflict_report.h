/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What "quorate-rsync conflicts" prints about the other nodes, from the daemon's answer
 * (rsync/daemon/conflict_query.h). Only the list goes to standard output.
 */
#pragma once

#include <jansson.h>
#include <stdint.h>

#include "base/attr.h"
#include "cluster/node.h"

struct command_line;
struct local_daemon;
struct rsync_config;

/* The output of "conflicts --all". The caller sets the first four members, and zeroes the others. */
struct conflict_report {
	const struct command_line *line;
	const struct local_daemon *daemon;
	const struct rsync_config *config;
	bool local_is_source;
	struct node_list nodes;
	json_t *other_nodes;
	/* The first file of the list, for the commands that are printed after it. */
	json_t *first_node, *first_file;
};

/* Fetches the other nodes' conflicts. Returns an exit status, and prints its own errors. */
int conflict_report_query(struct conflict_report *report);

void conflict_report_add_local_file(struct conflict_report *report, uint64_t size,
				    const char *name);

/*
 * Prints the other nodes' files, the commands that resolve a conflict, and each node whose list is
 * missing or incomplete. `local_error` is NULL if this node's list is complete. Returns an exit status.
 */
int conflict_report_finish(struct conflict_report *report, const char *local_error);

void conflict_report_release(struct conflict_report *report);
#define AUTO_CONFLICT_REPORT CLEANUP(conflict_report_release)

/* Names the other nodes that are known to have conflicts, without waiting for them. */
void conflict_report_mention_other_nodes(const struct local_daemon *daemon);
