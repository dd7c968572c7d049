/* SPDX-License-Identifier: BSD-3-Clause */
/* Collects the evidence about a cluster with Pacemaker's and Corosync's tools and from the local daemons, and finds its problems. */
#pragma once

#include "cli/daemons.h"
#include "cli/explain/diagnosis.h"
#include "cli/explain/explanation.h"
#include "cli/problems/find.h"
#include "ocf/record.h"

#define POLLED_INSPECTION_TIMEOUT_MS 30000

struct inspection {
	/* Options, which the caller may set first. */
	const char *cib_file; /* read this instead of the running cluster */
	const char *tool;     /* see prefers_crm_shell() */
	bool is_thorough;     /* also explain running resources, and simulate the suggested fixes */
	const char *resource; /* be thorough only about this one, and assess no failover */

	struct evidence evidence; /* refers to the following members */
	struct problem_list problems;

	struct cib cib;
	struct cluster_snapshot snapshot;
	struct daemon_statuses
		daemons; /* the caller may add some, and local_node, before inspection_finish() */
	struct explanation explanation;
	struct record corosync_settings;
};

#define INSPECTION_INIT                                                                            \
	((struct inspection){.problems = PROBLEM_LIST_INIT,                                        \
			     .cib = CIB_INIT,                                                      \
			     .daemons = {.by_instance_id = json_object()},                         \
			     .explanation = EXPLANATION_INIT,                                      \
			     .corosync_settings = RECORD_INIT})

/*
 * Reads the CIB and the state. Returns 0, or -errno with the fault set; -ENOTCONN if Pacemaker is not running on
 * this node. The list then states that.
 */
int inspection_begin(struct inspection *inspection, const struct deadline *deadline,
		     struct fault *fault);

/* Collects the other evidence, and fills the list. Only a thorough inspection can fail, with -errno and the fault set. */
int inspection_finish(struct inspection *inspection, const struct deadline *deadline,
		      struct fault *fault);

/* Does both within that time. */
int inspection_run(struct inspection *inspection, long long timeout_ms, struct fault *fault);

void inspection_release(struct inspection *inspection);

#define AUTO_INSPECTION CLEANUP(inspection_release)
