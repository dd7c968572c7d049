// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/find.h"

#include "cli/problems/finders.h"

void problems_find(const struct evidence *evidence, struct problem_list *list)
{
	find_cluster_problems(evidence, list);
	find_node_problems(evidence, list);
	find_resource_problems(evidence, list);
	find_agent_reports(evidence, list);
	find_daemon_reports(evidence, list);
	link_causes(evidence, list);
	PROBLEMS_EACH(problem, list)
		if (!problem->cause && !problem->remedy.count)
			fixes_add(&problem->remedy, FIX_OTHER, "quorate check");
	problem_list_sort(list);
	reach_verdict(evidence, list);
}
