// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_monitor.h"

#include <errno.h>
#include <strings.h>

#include "base/buf.h"
#include "fence/fence_map.h"
#include "fence/fence_plugs.h"
#include "ocf/agent.h"

#define ENDPOINT_REQUESTS_MAX 6 /* limits the monitor of one endpoint, in units of shell_timeout */

/* The action with which Pacemaker would fence a machine. */
enum fencing_action {
	FENCED_BY_NOTHING, /* the device lists the machine, but is never used for it */
	FENCED_BY_OFF,
	FENCED_BY_REBOOT,
	FENCED_BY_UNKNOWN_ACTION,
};

/* Returns -errno with the fault set if the device shows that it would refuse that action. */
static int verify_action_is_possible(struct fence *fence, const char *plug,
				     enum fencing_action action)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const bool may_cycle = fence_config(fence)->method == FENCE_METHOD_CYCLE &&
			       ops->check_power_cycle && action != FENCED_BY_OFF;
	int r;

	if (action == FENCED_BY_NOTHING || !ops->check_power_off)
		return 0;
	if (!may_cycle)
		return ops->check_power_off(fence, plug);
	r = ops->check_power_cycle(fence, plug);
	if (!r || action == FENCED_BY_REBOOT || ops->check_power_off(fence, plug))
		return r;
	fence_warn(fence, "off would work, but not reboot: %s", fence->fault.reason);
	fence->fault = FAULT_INIT;
	return 0;
}

/* Verifies that the machines exist, and that the action can fence them. */
static int verify_plugs(struct fence_run *run, const char *text, enum fencing_action action)
{
	enum fence_power_state state;
	int r = parse_plug_list(run, text);

	for (size_t i = 0; !r && i < run->plug_count; i++) {
		r = plug_read_state(run, &run->plugs[i], &state);
		if (!r)
			r = verify_action_is_possible(run->fence, run->plugs[i].name, action);
	}
	return r ? r : verify_off_is_plausible(run);
}

static enum fencing_action action_for_mapping(const struct fence_map *map,
					      const struct plug_mapping *mapping)
{
	if (!mapping->can_fence_node)
		return FENCED_BY_NOTHING;
	return fence_mapping_reboots(map, mapping) ? FENCED_BY_REBOOT : FENCED_BY_OFF;
}

/*
 * Looks up and verifies the machine of one node. Without a static list, Pacemaker uses a device
 * whose plug selects the machine only for the nodes that it can find.
 */
static int verify_plug_mapping(struct fence_run *run, const struct plug_mapping *mapping)
{
	struct fence *fence = run->fence;
	const bool selects = plug_selects_machine(fence);
	const bool optional = !mapping->is_statically_listed && selects &&
			      !fence_config(fence)->plug;
	int r;

	if (selects && !*mapping->plug)
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.60s: Pacemaker would pass no plug; remove pcmk_host_argument",
			mapping->node);
	if (optional && !run->ops->list_plugs)
		return 0;
	fence->target_node = mapping->can_fence_node ? mapping->node : NULL;
	r = verify_plugs(run, mapping->plug, action_for_mapping(fence->plug_map, mapping));
	fence->target_node = NULL;
	if (!r || !optional || !run->plugs[0].machine_missing)
		return r;
	fence->fault = FAULT_INIT;
	return 0;
}

static bool mapping_is_monitored(const struct plug_mapping *mapping)
{
	return mapping->device->is_current_device &&
	       (mapping->is_statically_listed || mapping->can_fence_node);
}

static bool monitors_several_endpoints(const struct fence *fence)
{
	size_t count = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++)
		count += mapping_is_monitored(&fence->plug_map->mappings[i]);
	return count > 1 && fence->agent->fence_ops->has_endpoint_per_plug &&
	       plug_selects_machine(fence);
}

/* Verifies a mapping, but gives up on an endpoint that stays silent for so long, to leave time for the others. */
static int verify_endpoint(struct fence_run *run, const struct plug_mapping *mapping,
			   long long silence_ms)
{
	struct fence *fence = run->fence;
	const struct deadline outer = fence->deadline;
	int r;

	if (fence_config(fence)->shell_timeout && silence_ms) {
		fence->endpoint_deadline = deadline_capped(
			&outer, ENDPOINT_REQUESTS_MAX * fence_config(fence)->shell_timeout);
		fence->deadline = deadline_capped(&outer, silence_ms);
	}
	r = verify_plug_mapping(run, mapping);
	fence->endpoint_deadline = (struct deadline){.at_ns = 0};
	fence->deadline = outer;
	if (r && fence->fault.kind != FAULT_CONFIGURED)
		fault_prepend(&fence->fault, "%.60s: ", mapping->plug);
	return r;
}

/*
 * Verifies the nodes of a device that has an endpoint for each. A faulty endpoint affects only its own node, so
 * the monitor succeeds if another one works and the fault has been published.
 */
static int monitor_endpoints(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct fence_config *c = fence_config(fence);
	AUTO_BUF struct buf unfenceable = BUF_INIT;
	struct fault first_fault = FAULT_INIT;
	bool any_works = false;
	int first_error = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];
		int r;

		if (!mapping_is_monitored(mapping))
			continue;
		r = verify_endpoint(run, mapping,
				    first_error ? c->login_timeout : c->shell_timeout);
		any_works = any_works || (!r && run->plug_count);
		if (r && (fence->fault.kind == FAULT_CONFIGURED || r == -EINTR))
			return r;
		if (r)
			buf_addf(&unfenceable, "%s%s", first_error ? " " : "", mapping->node);
		if (r && !first_error) {
			first_error = r;
			first_fault = fence->fault;
		}
		fence->fault = FAULT_INIT;
	}
	fence->fault = first_fault;
	if (first_error)
		fault_prepend(&fence->fault, "cannot fence %.60s: ", unfenceable.data);
	if (fence_publish_unfenceable(fence, unfenceable.data, first_fault.reason) && any_works)
		return 0;
	return first_error;
}

/* Returns 1 for the local node, 0 for another, or -ENODATA if neither the host name nor the device shows that. */
static int mapping_is_local(struct fence *fence, const struct plug_mapping *mapping)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *local = fence_local_node(fence);

	if (local)
		return !strcasecmp(local, mapping->node);
	return ops->is_local_machine ? ops->is_local_machine(fence, mapping->plug) : -ENODATA;
}

/*
 * Verifies the nodes of a device that has one endpoint, and sets *ret_queried if it has sent a request.
 *
 * Credentials may be limited to the machines that this node would fence. If they work for one node, a denial is
 * therefore tolerated for a node that the device never fences, and for one that may be the local node.
 */
static int monitor_mappings(struct fence_run *run, bool *ret_queried)
{
	struct fence *fence = run->fence;
	struct fault denial = FAULT_INIT;
	size_t working = 0, presumably_local = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];
		int r;

		if (!mapping_is_monitored(mapping))
			continue;
		r = verify_plug_mapping(run, mapping);
		*ret_queried = *ret_queried || run->plug_count;
		if (r && r != -EACCES)
			return r;
		if (mapping->can_fence_node) {
			const int is_local = mapping_is_local(fence, mapping);

			if (r && !is_local)
				return r;
			presumably_local += r || is_local > 0;
			working += !r && run->plug_count && !run->plugs[0].machine_missing;
		}
		if (r) {
			denial = fence->fault;
			fence->fault = FAULT_INIT;
		}
	}
	if (!denial.kind)
		return 0;
	if (!working || presumably_local > 1) {
		fence->fault = denial;
		return -EACCES;
	}
	fence_warn(fence, "%s; that is harmless only if this node never fences that machine",
		   denial.reason);
	return 0;
}

int fence_monitor(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct fence_map *map = fence->plug_map;
	bool queried = false;
	int r = 0;

	for (size_t i = 0; map && i < map->device_count; i++)
		if (map->devices[i].is_current_device && map->devices[i].host_map_error.kind) {
			fence->fault = map->devices[i].host_map_error;
			return -EINVAL;
		}
	if (map && monitors_several_endpoints(fence))
		return monitor_endpoints(run);
	if (map)
		r = monitor_mappings(run, &queried);
	/* The device may have had more nodes in its last monitor. */
	if (map && run->ops->has_endpoint_per_plug)
		(void)fence_publish_unfenceable(fence, "", "");
	if (r || queried)
		return r;
	if (!fence_config(fence)->plug)
		return run->ops->check_access(fence);
	/* Under Pacemaker, the CIB was unreadable or does not show this device. */
	return verify_plugs(run, fence_config(fence)->plug,
			    fence->is_run_by_pacemaker ? FENCED_BY_UNKNOWN_ACTION :
							 FENCED_BY_REBOOT);
}
