// SPDX-License-Identifier: BSD-3-Clause

#include <stdio.h>
#include <unistd.h>

#include "cluster/node_attribute.h"
#include "ocf/agent.h"
#include "ocf/fence.h"

#define REPORT_TIME_MS 1000

void fence_report(const struct fence *fence, const char *error)
{
	const struct deadline deadline = deadline_in(REPORT_TIME_MS);
	char value[FAULT_REASON_MAX];

	if (!fence->reported_node || !node_attribute_server())
		return;
	/* Only a change is logged. The process ID makes a repeated error a new value. */
	(void)snprintf(value, sizeof(value), "v1 %s[%d] %s: %s", fence->agent->name, (int)getpid(),
		       fence->reported_node, error);
	(void)node_attribute_set_private("fencing-error", value, &deadline);
}
