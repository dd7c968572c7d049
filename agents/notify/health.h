/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derives keepalived's FAULT state and effective priority from the results of health checks.
 *
 * Source: track_script in keepalived.conf(5).
 */
#pragma once

struct track_script_entry {
	char attribute[256];
	int weight;
	bool reverse;
};

struct notify_health {
	bool in_fault_state;
	int priority;
};

/*
 * Parses the next entry of the `track` parameter. Returns 1, 0 at the end (or for NULL), or
 * -EINVAL.
 */
int notify_next_track_entry(const char **rest, struct track_script_entry *ret_tracker);

/*
 * Returns the node's priority according to `list`, the value of the `priority` parameter: 100 if it
 * does not cover the node, or -EINVAL if it is malformed.
 */
int notify_base_priority(const char *list, const char *node);

/*
 * Returns whether `list`, the value of the `nodes` parameter, includes the node. A NULL list
 * includes all nodes.
 */
bool notify_runs_on_node(const char *list, const char *node);

void notify_health_add_result(struct notify_health *health,
			      const struct track_script_entry *tracker, bool passing);

/* Returns the priority limited to 1..254, which is what keepalived reports. */
int notify_clamped_priority(const struct notify_health *health);
