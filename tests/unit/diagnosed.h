/* SPDX-License-Identifier: BSD-3-Clause */
/* Finds the problems in a test's evidence, and presents them as `quorate status` does. */
#pragma once

#include "cli/problems/find.h"
#include "cli/status/summary.h"

/* Returns a new reference. */
static inline json_t *summarize_evidence(const struct evidence *evidence)
{
	AUTO_PROBLEM_LIST struct problem_list problems = PROBLEM_LIST_INIT;
	CLEANUP(dependencies_release) struct dependencies links = DEPENDENCIES_INIT;
	struct evidence complete = *evidence;

	dependencies_read(evidence->cib, &links);
	complete.links = links;
	problems_find(&complete, &problems);
	return summary_make(&complete, &problems);
}
