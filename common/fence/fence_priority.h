/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the active node of a pair: the one that runs the resource with the highest `priority`. The CIB keeps
 * a lost node's resources until it is fenced, so both sides of a split see the same node as active.
 */
#pragma once

struct deadline;

enum fence_active_node {
	FENCE_ACTIVE_UNKNOWN, /* neither node or both, or the CIB cannot be read */
	FENCE_ACTIVE_LOCAL,
	FENCE_ACTIVE_TARGET,
};

enum fence_active_node fence_find_active_node(const char *local, const char *target,
					      const struct deadline *deadline);
