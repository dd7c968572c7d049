// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_priority.h"

#include <strings.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/line.h"
#include "cluster/pacemaker.h"

#define QUERIES_TIMEOUT_MS 2000 /* a longer query would use up the head start */

enum fence_active_node fence_find_active_node(const char *local, const char *target,
					      const struct deadline *deadline)
{
	const struct deadline limit = deadline_capped(deadline, QUERIES_TIMEOUT_MS);
	AUTO_BUF struct buf resource = BUF_INIT;
	AUTO_BUF struct buf nodes = BUF_INIT;
	bool runs_locally;

	if (pacemaker_find_top_priority(&limit, &resource) != PACEMAKER_YES ||
	    pacemaker_locate(resource.data, &limit, &nodes) != PACEMAKER_YES)
		return FENCE_ACTIVE_UNKNOWN;
	runs_locally = word_list_matches(nodes.data, "\n", local, strncasecmp);
	if (runs_locally == word_list_matches(nodes.data, "\n", target, strncasecmp))
		return FENCE_ACTIVE_UNKNOWN;
	return runs_locally ? FENCE_ACTIVE_LOCAL : FENCE_ACTIVE_TARGET;
}
