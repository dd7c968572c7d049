// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/find.h"

#include <errno.h>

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

void problems_find_unreadable(int error, const char *reason, struct problem_list *list)
{
	const bool is_stopped = error == -ENOTCONN;
	struct problem *problem = problem_add(
		list, PROBLEM_UNREADABLE, "", "", "%s",
		is_stopped ?
			"Pacemaker is not running on this node, or is still starting; another node may see more" :
			reason);

	if (is_stopped)
		fixes_add(&problem->remedy, FIX_RETURN_TO_SERVICE, "systemctl start pacemaker");
	problem_list_sort(list);
	list->site_state = SITE_UNKNOWN;
	buf_adds(&list->verdict, CANNOT_DETERMINE ".");
}
