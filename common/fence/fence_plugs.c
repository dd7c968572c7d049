// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_plugs.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/params.h"

const char *const power_state_names[] = {
	[FENCE_ON] = "on",
	[FENCE_OFF] = "off",
	[FENCE_IN_TRANSITION] = "neither on nor off",
	[FENCE_NOT_FOUND] = "absent",
	[FENCE_PAUSED] = "paused",
};

/*
 * Power-on requests whose effect has not been observed yet.
 *
 * A device may report "off" for a while after it has accepted a power-on. Each such request
 * therefore leaves a file in the run directory, named after the machine, and a later off action
 * does not trust a reported "off" state until that file is removed or expires. The file contains
 * the CLOCK_MONOTONIC time of the request, in nanoseconds.
 */

static bool power_on_sent_marker_path(struct fence *fence, const char *plug, char path[PATH_MAX])
{
	AUTO_BUF struct buf identity = BUF_INIT;

	if (fence->agent->fence_ops->append_machine_id)
		fence->agent->fence_ops->append_machine_id(fence, plug, &identity);
	return identity.length &&
	       snprintf(path, PATH_MAX, "%s/fence-%016" PRIx64 ".power-on", call_run_directory(),
			hash_text(identity.data)) < PATH_MAX;
}

void power_on_sent_marker_create(struct fence *fence, const char *plug)
{
	char path[PATH_MAX], text[24];
	int r;

	if (!power_on_sent_marker_path(fence, plug, path))
		return;
	(void)snprintf(text, sizeof(text), "%lld", clock_ns(CLOCK_MONOTONIC));
	r = file_ensure_directory(call_run_directory());
	if (!r)
		r = file_replace(path, text, strlen(text));
	if (r)
		log_line_no_stderr(&fence->log, LOG_WARNING,
				   "cannot record the pending power-on request in %s: %s", path,
				   strerror(-r));
}

void power_on_sent_marker_remove(struct fence *fence, const char *plug)
{
	char path[PATH_MAX];

	if (power_on_sent_marker_path(fence, plug, path))
		file_remove(path);
}

bool power_on_is_pending(struct fence *fence, const char *plug)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[PATH_MAX];
	long long sent, now;

	if (!power_on_sent_marker_path(fence, plug, path) || file_read(path, 64, &text))
		return false;
	now = clock_ns(CLOCK_MONOTONIC);
	return !num_parse(text.data, now - PENDING_POWER_ON_TIMEOUT_MS * NS_PER_MS, now, &sent);
}

bool plug_selects_machine(const struct fence *fence)
{
	const struct fence_ops *ops = fence->agent->fence_ops;

	return ops->selects_machine_by_plug ? ops->selects_machine_by_plug(fence) : ops->needs_plug;
}

static bool shares_our_plug_namespace(const struct fence_map *map, const struct fence_device *other)
{
	for (size_t i = 0; i < map->device_count; i++)
		if (map->devices[i].is_current_device &&
		    map->devices[i].plug_namespace_hash == other->plug_namespace_hash)
			return true;
	return false;
}

/* Returns whether pcmk_host_argument selects the machine by another parameter, such as its URI. */
static bool host_argument_selects_machine(const struct fence *fence,
					  const struct fence_device *device)
{
	const char *argument = fence_device_host_argument(device);

	return argument && strcmp(argument, "plug") != 0 && strcmp(argument, "port") != 0 &&
	       params_find(fence->agent, argument);
}

/* Returns whether fencing the mapping's node would switch this plug's machine. */
static bool mapping_uses_same_machine(struct fence *fence, const char *plug,
				      const struct plug_mapping *mapping)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *separators = fence_config(fence)->plug_separator ?: ",";
	AUTO_FREE char *plugs = strdup(mapping->plug);
	char *rest = plugs, *other;

	if (!plug_selects_machine(fence))
		return !host_argument_selects_machine(fence, mapping->device);
	while ((other = strsep(&rest, separators)))
		if (*other && (!strcmp(plug, other) ||
			       (ops->is_same_machine && ops->is_same_machine(fence, plug, other))))
			return true;
	return false;
}

static int verify_machine_not_shared(struct fence *fence, const char *node, const char *plug)
{
	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];

		if (!mapping->can_fence_node || !strcasecmp(mapping->node, node) ||
		    !shares_our_plug_namespace(fence->plug_map, mapping->device) ||
		    !mapping_uses_same_machine(fence, plug, mapping))
			continue;
		if (!plug_selects_machine(fence))
			return fault_set(
				&fence->fault, FAULT_CONFIGURED, -EINVAL,
				"cannot fence %.50s: the device would power off the same machine for %.50s; name one node in pcmk_host_list, or use port_as_ip and pcmk_host_map",
				node, mapping->node);
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: the device would power off the same machine (%.50s) for %.50s; correct plug or pcmk_host_map",
			node, plug, mapping->node);
	}
	return 0;
}

const char *fence_local_node(const struct fence *fence)
{
	struct utsname host;

	return uname(&host) ? NULL : fence_map_find_node(fence->plug_map, host.nodename);
}

/* The machine on which the agent runs must be that of the local node, and of no other. */
static int verify_local_machine(struct fence *fence, const char *node, const char *plug,
				bool only_plug)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *local = fence_local_node(fence);
	const int is_local = local && ops->is_local_machine ? ops->is_local_machine(fence, plug) :
							      -ENODATA;

	if (is_local > 0 && strcasecmp(node, local) != 0)
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is the machine of this node, %.50s; correct plug or pcmk_host_map",
			node, plug, local);
	if (!is_local && only_plug && !strcasecmp(node, local))
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is not the machine on which that node runs; correct pcmk_host_map, or the device's project, zone or group",
			node, plug);
	return 0;
}

/*
 * Verifies that a plug, whose status has been read, is the machine of fence->target_node. `only_plug`
 * means that the node has no other plug. Returns 0, or -EINVAL with the fault set.
 *
 * monitor applies this to every node of the device, and a power action to its target before it
 * trusts the state or sends a request. Only a contradiction is an error: what cannot be determined
 * does not prevent fencing.
 */
static int verify_target_identity(struct fence *fence, const char *plug, bool only_plug)
{
	const char *node = fence_map_find_node(fence->plug_map, fence->target_node) ?:
				   fence->target_node;
	const int r = verify_machine_not_shared(fence, node, plug);

	return r ? r : verify_local_machine(fence, node, plug, only_plug);
}

int parse_plug_list(struct fence_run *run, const char *text)
{
	const char *separators = fence_config(run->fence)->plug_separator ?: ",";

	run->plug_count = 0;
	while (text && *text) {
		const char *name = text + strspn(text, " \t");
		const char *end = text + strcspn(text, separators);
		struct plug_progress *plug = &run->plugs[run->plug_count];

		text = end + (*end != '\0');
		while (end > name && strchr(" \t", end[-1]))
			end--;
		if (end <= name)
			continue;
		if (run->plug_count == PLUGS_MAX || end - name >= PLUG_NAME_MAX)
			return fault_set(
				&run->fence->fault, FAULT_ARGS, -EINVAL,
				"plug lists too many machines, or one of its names is too long");
		*plug = (struct plug_progress){.identity_verified = false};
		(void)snprintf(plug->name, PLUG_NAME_MAX, "%.*s", (int)(end - name), name);
		run->plug_count++;
	}
	if (run->plug_count)
		return 0;
	if (run->ops->needs_plug)
		return fault_set(&run->fence->fault, FAULT_ARGS, -EINVAL,
				 "plug must be given: the name or ID of the machine to fence");
	run->plugs[0] = (struct plug_progress){.identity_verified = false};
	run->plug_count = 1;
	return 0;
}

int plug_not_found_error(struct fence_run *run, const struct plug_progress *plug)
{
	return fault_set(&run->fence->fault, FAULT_GENERIC, -ENOENT,
			 "cannot find a machine with the name or ID '%.60s'", plug->name);
}

int plug_read_state(struct fence_run *run, struct plug_progress *plug,
		    enum fence_power_state *ret_state)
{
	struct fence *fence = run->fence;
	const long long started_at = clock_ns(CLOCK_MONOTONIC);
	int r = run->ops->read_power(fence, plug->name, ret_state);

	run->status_latency_ms = (clock_ns(CLOCK_MONOTONIC) - started_at) / NS_PER_MS;
	if (!r && fence->target_node && !plug->identity_verified)
		r = verify_target_identity(fence, plug->name, run->plug_count == 1);
	if (r)
		return r;
	plug->identity_verified = true;
	plug->last_state = *ret_state;
	fence_trace(fence, "%s is %s", *plug->name ? plug->name : "the machine",
		    power_state_names[*ret_state]);
	if (*ret_state == FENCE_ON)
		power_on_sent_marker_remove(fence, plug->name);
	plug->machine_missing = *ret_state == FENCE_NOT_FOUND;
	plug->seen_running |= *ret_state == FENCE_ON;
	if (!plug->machine_missing)
		return 0;
	if (!fence_config(fence)->missing_as_off || !strcmp(fence->action, "monitor"))
		return plug_not_found_error(run, plug);
	*ret_state = FENCE_OFF;
	return run->ops->confirm_plug_absent ? run->ops->confirm_plug_absent(fence, plug->name) : 0;
}

int verify_off_is_plausible(const struct fence_run *run)
{
	struct fence *fence = run->fence;

	for (const struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++)
		if (p->seen_running || (p->last_state != FENCE_OFF && !p->machine_missing))
			return 0;
	if (!fence->target_node || !fence_peer_responds(fence->target_node, &fence->deadline))
		return 0;
	return fault_set(
		&fence->fault, FAULT_CONFIGURED, -EINVAL,
		"cannot fence %.50s: it is running, but the device reports its machine as off; correct pcmk_host_map, plug or ip",
		fence->target_node);
}
