// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/remedies.h"

#include "base/shell.h"
#include "cli/explain/diagnosis.h"
#include "cli/legacy_phrases.h"
#include "command/memory.h"

static void add_applier_start(const struct evidence *evidence, const char *id,
			      struct problem *report)
{
	const struct cib_primitive *database = cib_find_primitive(evidence->cib, id);
	const char *socket = database ? cib_parameter(evidence->cib, database, "socket") : NULL;
	AUTO_BUF struct buf command = BUF_INIT;

	buf_adds(&command, evidence->sql_client ?: "mysql");
	if (socket)
		shell_format(&command, " --socket %s", socket);
	shell_format(&command, " -e 'START REPLICA SQL_THREAD'   # on %s", report->node);
	fixes_add_quoted(&report->remedy, FIX_RETURN_TO_SERVICE, buf_text_or_exit(&command));
}

void remedy_add_for_report(const struct evidence *evidence, struct problem *report)
{
	const struct resource_state *resource =
		state_find_resource(evidence->state, report->resource);
	struct fixes *remedy = &report->remedy;

	if (!resource)
		return;
	if (report->kind == PROBLEM_CONFLICTS) {
		fixes_add(remedy, FIX_OTHER, "quorate-rsync conflicts --all %s", resource->id);
		fixes_add(remedy, FIX_OTHER,
			  "# then restore or delete each file with the commands that it prints");
		return;
	}
	switch (report->kind == PROBLEM_DEGRADED ? legacy_requested_action(report->detail.data) :
						   REQUESTS_NOTHING) {
	case REQUESTS_APPLIER_START:
		add_applier_start(evidence, resource->id, report);
		break;
	case REQUESTS_CONFIRMATION:
		fixes_add(remedy, FIX_OTHER,
			  "quorate-rsync allow %s   # on %s, only if the change is intended",
			  resource->id, report->node);
		break;
	case REQUESTS_NOTHING:
		if (!fixes_add_status_command(remedy, resource, report->node))
			fixes_add(
				remedy, FIX_OTHER,
				"# correct the cause; the cluster then recovers without a command");
	}
}
