// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/hold.h"

#include "base/deadline.h"
#include "cib/program.h"
#include "cib/scenario.h"
#include "cluster/pacemaker.h"

#define CLEANUP_TIMEOUT_MS 20000

const struct cib_primitive *hold_imitate_end(const struct move *move)
{
	const struct cib *cib = &move->before->cib;
	struct scenario in_place = scenario_in_place(cib);

	CIB_EACH_PRIMITIVE(primitive, cib) {
		/* A stopped instance of a clone has no promotion score, so its move cannot be predicted. */
		if (primitive->clone || !move_includes_primitive(move, primitive) ||
		    !cib_daemon_clears_failures(cib, primitive) ||
		    !cib_node_has_given_way(cib, move->to, primitive->id))
			continue;
		scenario_clear_failures(&in_place, primitive->id, move->to);
		return primitive;
	}
	return NULL;
}

void hold_end(const struct move *move, const struct cib_primitive *held)
{
	const struct deadline deadline = deadline_in(CLEANUP_TIMEOUT_MS);

	(void)program_read_output(pacemaker_cmd_clear_failures(held->id, false, move->to).argv,
				  &deadline, NULL, NULL);
}
