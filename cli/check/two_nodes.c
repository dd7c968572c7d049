// SPDX-License-Identifier: BSD-3-Clause
/* Advice for two nodes that both keep quorum in a split, and so fence each other. */

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "fence/fence_input.h"
#include "cli/check/rules.h"
#include "cli/cluster/corosync_conf.h"
#include "fence/fence_delay.h"
#include "fence/fence_map.h"

static bool both_nodes_keep_quorum(const struct check_input *input)
{
	const struct record *corosync = &input->corosync_settings;

	return corosync_node_count(corosync) == 2 &&
	       corosync_get_number(corosync, "quorum.two_node", 0) &&
	       !record_get(corosync, "quorum.device.model");
}

void rule_quorum_device_missing(const struct check_input *input, struct findings *findings)
{
	if (!both_nodes_keep_quorum(input))
		return;
	findings_add(
		findings,
		"this two-node cluster has no quorum device: if the nodes lose contact, each tries to fence the other, and only timing decides which one survives");
	findings_add_fix(
		findings,
		findings->use_crmsh ?
			"crm cluster init qdevice --qnetd-hostname=THIRD-MACHINE" :
			"pcs quorum device add model net host=THIRD-MACHINE algorithm=ffsplit");
}

/* Returns the n-th node that does not run Pacemaker Remote, or NULL. */
static const char *find_cluster_node(const struct fence_map *map, size_t n)
{
	FOR_EACH_PACKED_STRING(node, map->nodes.data, map->nodes.length, 1)
		if (!fence_map_node_is_remote(map, node) && !n--)
			return node;
	return NULL;
}

static long long head_start_ms(const struct fence_map *map, const char *active, const char *standby)
{
	return llabs(fence_delay_lead_ms(fence_delay_of_target(map, standby, false, false),
					 fence_delay_of_target(map, active, true, true)));
}

/* A delay for one particular node could cancel out a priority, so there is no command for that case. */
static void suggest_longer_head_start(const struct fence_map *map, struct findings *findings)
{
	bool has_priority_delay = false;
	char seconds[16];

	(void)snprintf(seconds, sizeof(seconds), "%d", FENCE_HEAD_START_ADVISED_MS / 1000);
	for (size_t i = 0; i < map->device_count; i++) {
		const struct fence_device *device = &map->devices[i];
		const char *delay = fence_device_param(device, "priority_delay");

		has_priority_delay = has_priority_delay || delay;
		if (fence_device_param(device, "delay") ||
		    fence_device_param(device, "pcmk_delay_base") ||
		    fence_device_param(device, "pcmk_delay_max"))
			return;
	}
	if (!has_priority_delay) {
		findings_add_fix(
			findings,
			"crm_attribute --name priority-fencing-delay --update %ss   # the main resource also needs a priority",
			seconds);
		return;
	}
	for (size_t i = 0; i < map->device_count; i++)
		if (fence_device_param(&map->devices[i], "priority_delay"))
			findings_add_fix(
				findings,
				"crm_resource --resource %s --set-parameter priority_delay --parameter-value %s",
				map->devices[i].id.data, seconds);
}

void rule_head_start_short(const struct check_input *input, struct findings *findings)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	const char *one, *other;
	long long shortest_ms;

	if (!both_nodes_keep_quorum(input) || read_fence_host_maps(&input->cib, &map, NULL) ||
	    !map.device_count)
		return;
	one = find_cluster_node(&map, 0);
	other = find_cluster_node(&map, 1);
	if (!one || !other)
		return;
	shortest_ms = MIN(head_start_ms(&map, one, other), head_start_ms(&map, other, one));
	if (shortest_ms >= FENCE_HEAD_START_ADVISED_MS)
		return;
	if (shortest_ms)
		findings_add(findings, "the head start in a split is only %g s",
			     (double)shortest_ms / 1000);
	else
		findings_add(findings, "no node is certain to have a head start in a split");
	findings_append_text(
		findings,
		": both nodes are powered off if the first power-off takes longer. Give one node %d s",
		FENCE_HEAD_START_ADVISED_MS / 1000);
	suggest_longer_head_start(&map, findings);
}
