/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests whether this node can use a fence device. Pacemaker runs a device's monitor only on the node where it is
 * started, but any node may have to fence.
 */
#pragma once

struct buf;
struct deadline;
struct fence_map;
struct plug_mapping;

enum fence_probe_result {
	FENCE_PROBE_NO_ERROR,
	FENCE_PROBE_WARNING, /* succeeded, with a doubt */
	FENCE_PROBE_FAILED,  /* as it would under Pacemaker */
	FENCE_PROBE_INCONCLUSIVE, /* failed, but Pacemaker may allow more time, or have another environment */
};

/*
 * Runs the agent's monitor for one node's machine, in the environment of the local fencer. Its error, or else its
 * first warning, is appended. Nothing is tested unless the agent is one of Quorate's, the user is root, and the CIB contains all
 * parameters.
 */
enum fence_probe_result fence_probe_run(const struct fence_map *map,
					const struct plug_mapping *mapping,
					const struct deadline *deadline, struct buf *error);
