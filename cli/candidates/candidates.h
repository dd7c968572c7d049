/* SPDX-License-Identifier: BSD-3-Clause */
/* The nodes to which an agent could leave its resource. This does not evaluate their readiness. */
#pragma once

#include "cli/cluster/cib.h"

struct deadline;

struct candidates_query {
	const struct cib_primitive *primitive;
	const char *local_node;
	const char *const *skipped_nodes;
	size_t skipped_count;
};

/*
 * Appends "NODE INTERVAL_MS" for each node to which Pacemaker could move the resource if the local node
 * refused it. The interval is that of the monitor that reports readiness there, or 0 if there is none.
 * CANDIDATE_STOPS_OTHERS follows if the move would leave another resource stopped or unpromoted.
 * Returns 0, or -errno with the fault set.
 */
int candidates_print(const struct cib *cib, const struct candidates_query *query,
		     const struct deadline *deadline, struct fault *fault, struct buf *text);
