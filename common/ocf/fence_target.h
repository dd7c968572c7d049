/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Verifies that a plug is the machine of the node that it is meant to fence.
 *
 * monitor applies this to every node of the device, and a power action to its target before it
 * trusts the state or sends a request. Only a contradiction is an error: what cannot be determined
 * does not prevent fencing.
 */
#pragma once

#include <stdbool.h>

struct fence;

/* Returns whether the plug selects the machine, in the agent's configuration. */
bool fence_target_uses_plug(const struct fence *fence);

/*
 * Verifies one plug of fence->node, after its status has been read. `only` means that the node has
 * no other plug. Returns 0, or -EINVAL with the fault set.
 */
int fence_target_verify(struct fence *fence, const char *plug, bool only);
