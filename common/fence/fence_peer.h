/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Evidence from the cluster that a node is running, which contradicts a device that reports its machine as off.
 */
#pragma once

struct deadline;

/*
 * Returns whether the node's Pacemaker controller responds now. False proves nothing. It waits up to
 * two seconds for a node that has failed but is still a member, and not for any other node.
 */
bool fence_peer_responds(const char *node, const struct deadline *deadline);
