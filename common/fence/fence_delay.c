// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_delay.h"

#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "fence/fence_map.h"

/* pcmk_delay_base is a duration, or a map such as "n1:10s;n2:0s". */
static long long base_delay_ms(const struct fence_device *device, const char *target)
{
	const char *text = fence_device_param(device, "pcmk_delay_base");
	AUTO_FREE char *copy = text && strchr(text, ':') ? strdup(text) : NULL;

	for (char *rest = copy, *entry; (entry = strsep(&rest, "; \t"));)
		if (!strcasecmp(strsep(&entry, ":"), target))
			return fence_map_parse_delay_ms(entry);
	return fence_map_parse_delay_ms(text);
}

/* Pacemaker waits for a random time between pcmk_delay_base and pcmk_delay_max, which also limits the former. */
static struct fence_delay device_delay(const struct fence_device *device, const char *target,
				       bool has_agent_priority)
{
	const long long base = base_delay_ms(device, target);
	const long long limit =
		fence_map_parse_delay_ms(fence_device_param(device, "pcmk_delay_max")) ?: base;
	long long in_agent = fence_map_parse_delay_ms(fence_device_param(device, "delay"));

	if (has_agent_priority)
		in_agent += fence_map_parse_delay_ms(fence_device_param(device, "priority_delay"));
	return (struct fence_delay){.shortest_ms = MIN(base, limit) + in_agent,
				    .longest_ms = limit + in_agent};
}

struct fence_delay fence_delay_of_target(const struct fence_map *map, const char *target,
					 bool has_cluster_priority, bool has_agent_priority)
{
	struct fence_delay all = {.shortest_ms = 0};
	bool is_first = true;

	for (size_t i = 0; i < map->mapping_count; i++) {
		const struct plug_mapping *mapping = &map->mappings[i];
		struct fence_delay one;

		if (!mapping->can_fence_node || strcasecmp(mapping->node, target) != 0)
			continue;
		one = device_delay(mapping->device, target, has_agent_priority);
		all.shortest_ms = is_first ? one.shortest_ms :
					     MIN(all.shortest_ms, one.shortest_ms);
		all.longest_ms = MAX(all.longest_ms, one.longest_ms);
		is_first = false;
	}
	if (has_cluster_priority) {
		all.shortest_ms += map->priority_delay_ms;
		all.longest_ms += map->priority_delay_ms;
	}
	return all;
}

long long fence_delay_upper_bound_ms(const struct fence_map *map, const char *target)
{
	return fence_delay_of_target(map, target, true, true).longest_ms;
}

long long fence_delay_lead_ms(struct fence_delay own, struct fence_delay rivals)
{
	if (rivals.shortest_ms > own.longest_ms)
		return rivals.shortest_ms - own.longest_ms;
	return MIN(rivals.longest_ms - own.shortest_ms, 0);
}
