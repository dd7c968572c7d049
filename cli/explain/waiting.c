// SPDX-License-Identifier: BSD-3-Clause
/* Names the actions that a scheduled start or promotion is waiting for. */

#include <string.h>

#include "cli/explain/diagnosis.h"

#define NAMED_OPERATIONS_MAX 3

static const char *operation_name(const xmlNode *operation)
{
	const char *name = xml_attr_or_empty(operation, "operation");

	if (!strcmp(name, "monitor") && xml_attr_equals(operation, "interval", "0"))
		return "probe";
	return name;
}

/* Pacemaker starts no new transition until every operation in progress has ended, related or not. */
static void append_operations_in_progress(const struct diagnosis *diagnosis)
{
	const struct cluster_snapshot *snapshot = diagnosis->snapshot;
	const size_t count = snapshot->operation_in_progress_count;

	for (size_t i = 0; i < count && i < NAMED_OPERATIONS_MAX; i++) {
		const xmlNode *operation = snapshot->operations_in_progress[i];

		findings_append_text(diagnosis->findings, "%s the %s action of %s on %s",
				     i ? "," : "; it is waiting for", operation_name(operation),
				     xml_attr_or_empty(operation->parent, "id"),
				     history_node_name(operation));
		append_operation_time(diagnosis->findings, "that began at", operation);
	}
	if (count > NAMED_OPERATIONS_MAX)
		findings_append_text(diagnosis->findings, ", and %zu more",
				     count - NAMED_OPERATIONS_MAX);
}

void append_awaited_actions(const struct diagnosis *diagnosis)
{
	const xmlNode *action;

	if (diagnosis->snapshot->operation_in_progress_count) {
		append_operations_in_progress(diagnosis);
		return;
	}
	action = schedule_find_awaited_action(diagnosis->schedule, diagnosis->rsc_id);
	if (action)
		findings_append_text(diagnosis->findings,
				     "; it is waiting for the %s action of %s on %s",
				     xml_attr_or_empty(action, "operation"),
				     xml_attr_or_empty(xml_child(action, "primitive"), "id"),
				     xml_attr_or_empty(action, "on_node"));
}
