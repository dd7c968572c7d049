// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_peer.h"

#include "base/deadline.h"
#include "cluster/pacemaker.h"

#define PEER_QUERY_TIMEOUT_MS 2000

/* Membership alone is no evidence: a failed node remains a member until Corosync's timeout. */
bool fence_peer_responds(const char *node, const struct deadline *deadline)
{
	const struct deadline limit = deadline_capped(deadline, PEER_QUERY_TIMEOUT_MS);

	return pacemaker_node_is_member(node, &limit) == PACEMAKER_YES &&
	       pacemaker_controller_responds(node, &limit) == PACEMAKER_YES;
}
