// SPDX-License-Identifier: BSD-3-Clause
/* Advice for two nodes that both keep quorum in a split, and so fence each other. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "fence/fence_input.h"
#include "cli/check/rules.h"
#include "cli/cluster/corosync_conf.h"
#include "command/memory.h"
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
			"crm cluster init qdevice --qnetd-hostname=THIRD-MACHINE   # needs ssh as root to both other machines; with the playbook, set quorate_quorum_device instead" :
			"pcs quorum device add model net host=THIRD-MACHINE algorithm=ffsplit   # needs pcsd on all three machines; with the playbook, set quorate_quorum_device instead");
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

static bool device_fences(const struct fence_map *map, const struct fence_device *device,
			  const char *node)
{
	for (size_t i = 0; i < map->mapping_count; i++)
		if (map->mappings[i].device == device && map->mappings[i].can_fence_node &&
		    !strcasecmp(map->mappings[i].node, node))
			return true;
	return false;
}

static void suggest_value(const struct fence_device *device, const char *name, const char *value,
			  struct findings *findings)
{
	findings_add_fix(findings,
			 "crm_resource --resource %s --set-parameter %s --parameter-value %s",
			 device->id.data, name, value);
}

/* Suggests the advised head start for a parameter that is shorter or unset. */
static void suggest_raising(const struct fence_device *device, const char *name, const char *unit,
			    struct findings *findings)
{
	char value[16];

	(void)snprintf(value, sizeof(value), "%d%s", FENCE_HEAD_START_ADVISED_MS / 1000, unit);
	if (fence_map_parse_delay_ms(fence_device_param(device, name)) <
	    FENCE_HEAD_START_ADVISED_MS)
		suggest_value(device, name, value, findings);
}

/* Suggests deleting the delays that do not depend on a priority, except the one named `kept`. */
static void suggest_deleting_fixed_delays(const struct fence_device *device, const char *kept,
					  struct findings *findings)
{
	static const char *const names[] = {"delay", "pcmk_delay_base", "pcmk_delay_max"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (strcmp(names[i], kept) != 0 && fence_device_param(device, names[i]))
			findings_add_fix(findings,
					 "crm_resource --resource %s --delete-parameter %s",
					 device->id.data, names[i]);
}

/* Leaves one delay on each device of the favoured node, and none for its rival. */
static void suggest_fixed_head_start(const struct fence_map *map, const char *favoured,
				     const char *rival, struct findings *findings)
{
	AUTO_BUF struct buf by_node = BUF_INIT;

	buf_addf(&by_node, "%s:%ds;%s:0s", favoured, FENCE_HEAD_START_ADVISED_MS / 1000, rival);
	for (size_t i = 0; i < map->device_count; i++) {
		const struct fence_device *device = &map->devices[i];
		const bool fences_rival = device_fences(map, device, rival);
		const bool uses_agent_delay = !fences_rival && fence_device_param(device, "delay");
		const char *name = uses_agent_delay ? "delay" : "pcmk_delay_base";

		if (!device_fences(map, device, favoured)) {
			if (fences_rival)
				suggest_deleting_fixed_delays(device, "", findings);
			continue;
		}
		suggest_deleting_fixed_delays(device, name, findings);
		if (fences_rival)
			suggest_value(device, name, buf_text_or_exit(&by_node), findings);
		else
			suggest_raising(device, name, uses_agent_delay ? "" : "s", findings);
	}
}

/* Returns whether a device has priority_delay. Unless `type` is NULL, only devices with that agent count. */
static bool uses_priority_delay(const struct fence_map *map, const char *type)
{
	for (size_t i = 0; i < map->device_count; i++)
		if ((!type || !strcmp(map->devices[i].type.data, type)) &&
		    fence_map_parse_delay_ms(
			    fence_device_param(&map->devices[i], "priority_delay")))
			return true;
	return false;
}

/* A fixed delay would offset the priority's. Stock agents lack priority_delay, and need the cluster option. */
static void suggest_priority_head_start(const struct fence_map *map, struct findings *findings)
{
	bool all_support_priority_delay = true;

	for (size_t i = 0; i < map->device_count; i++) {
		suggest_deleting_fixed_delays(&map->devices[i], "", findings);
		all_support_priority_delay &= uses_priority_delay(map, map->devices[i].type.data);
	}
	if (map->priority_delay_ms >= FENCE_HEAD_START_ADVISED_MS)
		return;
	if (!all_support_priority_delay) {
		findings_add_fix(
			findings,
			"crm_attribute --name priority-fencing-delay --update %ds   # the main resource also needs a priority",
			FENCE_HEAD_START_ADVISED_MS / 1000);
		return;
	}
	for (size_t i = 0; i < map->device_count; i++)
		suggest_raising(&map->devices[i], "priority_delay", "", findings);
}

/* Keeps the kind of head start that the cluster has, and the node that it favours. */
static void suggest_longer_head_start(const struct fence_map *map, const char *one,
				      const char *other, struct findings *findings)
{
	const long long one_ms = fence_delay_upper_bound_ms(map, one);
	const long long other_ms = fence_delay_upper_bound_ms(map, other);

	if (map->priority_delay_ms || uses_priority_delay(map, NULL) || (!one_ms && !other_ms))
		suggest_priority_head_start(map, findings);
	else if (one_ms >= other_ms)
		suggest_fixed_head_start(map, one, other, findings);
	else
		suggest_fixed_head_start(map, other, one, findings);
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
	suggest_longer_head_start(&map, one, other, findings);
}
