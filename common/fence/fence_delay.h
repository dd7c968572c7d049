/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configured delays before a node is fenced, and the head start that results from them in a pair.
 *
 * Source: Pacemaker's daemons/fenced/fenced_commands.c (schedule_stonith_command, get_action_delay_base).
 */
#pragma once

struct fence_map;

/* Outlasts a slow power-off. The recipes use it, and `quorate check` advises it. */
#define FENCE_HEAD_START_ADVISED_MS 15000

/* The two differ with pcmk_delay_max, or if the node has devices with different delays. */
struct fence_delay {
	long long shortest_ms, longest_ms;
};

/* The flags say whether priority-fencing-delay and priority_delay protect the target. */
struct fence_delay fence_delay_of_target(const struct fence_map *map, const char *target,
					 bool has_cluster_priority, bool has_agent_priority);

/* Returns the longest delay of the target, whichever node is active. */
long long fence_delay_upper_bound_ms(const struct fence_map *map, const char *target);

/* Returns the head start of a node that waits for `own`; negative if its rival has one; 0 if neither is certain. */
long long fence_delay_lead_ms(struct fence_delay own, struct fence_delay rivals);
