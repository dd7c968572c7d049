// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/fence_target.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>

#include "ocf/agent.h"
#include "ocf/fence.h"
#include "ocf/fence_map.h"
#include "ocf/params.h"

bool fence_target_uses_plug(const struct fence *fence)
{
	const struct fence_ops *ops = fence->agent->fence;

	return ops->uses_plug ? ops->uses_plug(fence) : ops->needs_plug;
}

/* Returns whether the device controls the same set of machines as the agent's own. */
static bool target_is_in_scope(const struct fence_map *map, const struct fence_device *device)
{
	for (size_t i = 0; i < map->device_count; i++)
		if (map->devices[i].own && map->devices[i].scope == device->scope)
			return true;
	return false;
}

/* Returns whether pcmk_host_argument selects the machine by another parameter, such as its URI. */
static bool target_is_selected(const struct fence *fence, const struct fence_device *device)
{
	const char *argument = fence_device_argument(device);

	return argument && strcmp(argument, "plug") != 0 && strcmp(argument, "port") != 0 &&
	       params_find(fence->agent, argument);
}

/* Returns whether fencing the claim's node would switch this plug's machine. */
static bool target_is_shared(struct fence *fence, const char *plug, const struct fence_claim *claim)
{
	const struct fence_ops *ops = fence->agent->fence;
	const char *separator = fence_config(fence)->plug_separator;
	AUTO_FREE char *plugs = strdup(claim->plug);
	char *rest = plugs, *other;

	if (!fence_target_uses_plug(fence))
		return !target_is_selected(fence, claim->device);
	while ((other = strsep(&rest, separator ? separator : ",")))
		if (*other &&
		    (!strcmp(plug, other) || (ops->same && ops->same(fence, plug, other))))
			return true;
	return false;
}

static int target_verify_exclusive(struct fence *fence, const char *node, const char *plug)
{
	for (size_t i = 0; i < fence->map->claim_count; i++) {
		const struct fence_claim *claim = &fence->map->claims[i];

		if (!claim->active || !strcasecmp(claim->node, node) ||
		    !target_is_in_scope(fence->map, claim->device) ||
		    !target_is_shared(fence, plug, claim))
			continue;
		if (!fence_target_uses_plug(fence))
			return fault_set(
				&fence->fault, FAULT_CONFIGURED, -EINVAL,
				"cannot fence %.50s: the device would power off the same machine for %.50s; name one node in pcmk_host_list, or use port_as_ip and pcmk_host_map",
				node, claim->node);
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: the device would power off the same machine (%.50s) for %.50s; correct plug or pcmk_host_map",
			node, plug, claim->node);
	}
	return 0;
}

/* The machine on which the agent runs must be that of the local node, and of no other. */
static int target_verify_local(struct fence *fence, const char *node, const char *plug, bool only)
{
	const struct fence_ops *ops = fence->agent->fence;
	struct utsname host;
	const char *local = uname(&host) ? NULL : fence_map_node(fence->map, host.nodename);
	const int is_local = local && ops->is_local ? ops->is_local(fence, plug) : -ENODATA;

	if (is_local > 0 && strcasecmp(node, local) != 0)
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is the machine of this node, %.50s; correct plug or pcmk_host_map",
			node, plug, local);
	if (!is_local && only && !strcasecmp(node, local))
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is not the machine on which that node runs; correct pcmk_host_map, or the device's project, zone or group",
			node, plug);
	return 0;
}

int fence_target_verify(struct fence *fence, const char *plug, bool only)
{
	const char *node = fence_map_node(fence->map, fence->node);
	int r;

	if (!node)
		node = fence->node;
	r = target_verify_exclusive(fence, node, plug);
	return r ? r : target_verify_local(fence, node, plug, only);
}
