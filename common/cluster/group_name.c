// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/peers.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

#define CPG_NAME_RESOURCE_PART_MAX 100 /* resource names up to this length are not abbreviated */

void cpg_group_name(const char *agent, const char *resource, char name[CPG_GROUP_NAME_MAX])
{
	if (strlen(resource) <= CPG_NAME_RESOURCE_PART_MAX)
		(void)snprintf(name, CPG_GROUP_NAME_MAX, "%.10s/%.*s", agent,
			       CPG_NAME_RESOURCE_PART_MAX, resource);
	else
		(void)snprintf(name, CPG_GROUP_NAME_MAX, "%.10s/%.80s-%016" PRIx64, agent, resource,
			       hash_text(resource));
}
