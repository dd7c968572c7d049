/* SPDX-License-Identifier: BSD-3-Clause */
/* Which fence devices apply to a node, and whether they work according to Pacemaker's last results. */
#pragma once

#include "cli/cluster/state.h"

bool uses_watchdog_fencing(const struct cib *cib);

/* Returns whether the primitive is a fence device that lists the node, or finds its targets itself. */
bool device_can_fence(const struct cib *cib, const struct cib_primitive *device, const char *node);

/* Returns the <ban> that keeps the node from using the device, or NULL. */
const xmlNode *find_fence_device_ban(const struct cluster_state *state,
				     const struct cib_primitive *device, const char *node);

/*
 * Returns whether the node needs fencing after its loss, but the other nodes have no working devices for
 * it. If so, appends the reason. No device is contacted.
 */
bool describe_fencing_obstacle(const struct cib *cib, const struct cluster_state *state,
			       const char *node, struct buf *reason);
