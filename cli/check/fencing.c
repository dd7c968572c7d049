// SPDX-License-Identifier: BSD-3-Clause
/* Checks that every node can be fenced. */

#include <string.h>
#include <strings.h>

#include "base/text.h"
#include "cli/check/rules.h"
#include "cli/fencing/devices.h"
#include "cli/fencing/probe.h"
#include "cluster/pacemaker.h"
#include "command/memory.h"
#include "fence/fence_map.h"

#define PROBES_TIMEOUT_MS 35000 /* for all devices; two silent ones fit */
#define POWER_OFF_ROOM_MS 15000 /* what a slow power-off needs after the delay */

/* Pacemaker sets have-watchdog when it starts, so a configuration that has never run lacks it. */
static void rule_watchdog_missing(const struct check_input *input, struct findings *findings)
{
	if (!uses_watchdog_fencing(&input->cib) ||
	    cib_parse_bool(cib_option(&input->cib, "have-watchdog"),
			   !xml_child(input->cib.status, "node_state")))
		return;
	findings_add(
		findings,
		"stonith-watchdog-timeout is set, but SBD is not running: a failed node is not reset by its watchdog");
	findings_add_fix(findings,
			 "systemctl enable sbd   # on every node, then restart the cluster");
}

static void rule_fence_device_missing(const struct check_input *input, struct findings *findings)
{
	if (cib_any_fence_device(&input->cib) || uses_watchdog_fencing(&input->cib))
		return;
	findings_add(
		findings,
		"no fence device is configured: a failed node cannot be fenced, and with fencing enabled Pacemaker starts no resources");
	findings_add_fix(
		findings,
		findings->use_crmsh ?
			"crm configure primitive FENCE-NAME stonith:AGENT params ip=ADDRESS username=USER password_file=FILE pcmk_host_list=NODE" :
			"pcs stonith create FENCE-NAME AGENT ip=ADDRESS username=USER password_file=FILE pcmk_host_list=NODE");
}

static void rule_fencing_off(const struct check_input *input, struct findings *findings)
{
	const xmlNode *pair = cib_fencing_nvpair(&input->cib, "enabled");

	if (cib_parse_bool(xml_get_attr(pair, "value"), true))
		return;
	findings_add(
		findings,
		"fencing is disabled: the resources of an unresponsive node are started elsewhere while they may still be running on it");
	findings_suggest_nvpair_value(findings, pair, "true");
}

static void rule_fence_device_failed(const struct resource_rule_context *check)
{
	const struct cib_primitive *device = check->resource;
	const struct cluster_state *state = &check->input->cluster_state;
	const xmlNode *failure =
		device->is_fence_device ? state_last_failure(state, device->id, NULL) : NULL;

	if (!failure || resource_is_serving(state_find_resource(state, device->id)))
		return;
	findings_add(check->findings, "fence device %s failed on %s: %s", device->id,
		     xml_attr_or_empty(failure, "node"), state_failure_reason(failure));
	findings_add_fix(check->findings, "crm_resource --cleanup --resource %s", device->id);
}

/* Returns the node on which the device runs if it may fence that node, and no other node verifies that. */
static const char *find_unverified_target(const struct resource_rule_context *check)
{
	const struct cluster_state *state = &check->input->cluster_state;

	STATE_EACH_INSTANCE(instance, state_find_resource(state, check->resource->id)) {
		AUTO_BUF struct buf ignored = BUF_INIT;

		if (instance->running &&
		    device_can_fence(check->cib, check->resource, instance->node) &&
		    assess_fencing(check->cib, state, instance->node, &ignored) ==
			    FENCING_UNVERIFIED)
			return instance->node;
	}
	return NULL;
}

/* Such a device verifies the target's fencing as soon as it runs. */
static bool has_device_that_avoids(const struct resource_rule_context *check, const char *target)
{
	CIB_EACH_PRIMITIVE(device, check->cib)
		if (device_can_fence(check->cib, device, target) &&
		    find_fence_device_ban(&check->input->cluster_state, device, target))
			return true;
	return false;
}

void rule_fencing_unverified(const struct resource_rule_context *check)
{
	const char *target = find_unverified_target(check), *id = check->resource->id;
	struct findings *findings = check->findings;

	if (!target || has_device_that_avoids(check, target))
		return;
	findings_add(
		findings,
		"fence device %s is monitored only on %s, so nothing verifies that another node can fence %s; give each node a device that avoids it",
		id, target, target);
	findings_add_fix(
		findings,
		findings->use_crmsh ?
			"crm configure primitive %s-%s stonith:%s params pcmk_host_list=%s PARAMETERS op monitor interval=60s" :
			"pcs stonith create %s-%s %s pcmk_host_list=%s PARAMETERS op monitor interval=60s",
		id, target, check->resource->type, target);
	if (findings->use_crmsh)
		findings_add_fix(findings, "crm configure location %s-%s-elsewhere %s-%s -inf: %s",
				 id, target, id, target, target);
	else
		findings_add_fix(findings, "pcs constraint location %s-%s avoids %s", id, target,
				 target);
}

static void rule_fence_device_disabled(const struct resource_rule_context *check)
{
	const struct cib_primitive *device = check->resource;
	const xmlNode *role = cib_meta_nvpair(check->cib, device->element, "target-role");

	if (!device->is_fence_device ||
	    strcasecmp(xml_attr_or_empty(role, "value"), "Stopped") != 0)
		return;
	findings_add(check->findings, "fence device %s is disabled and will not be used",
		     device->id);
	findings_suggest_deletion(check->findings, role);
}

static void rule_fence_device_banned(const struct resource_rule_context *check)
{
	const struct cib_primitive *device = check->resource;
	bool usable = !device->is_fence_device;
	const xmlNode *ban = NULL, *location;

	XML_EACH(node, state_section(&check->input->cluster_state, "nodes"), "node") {
		if (usable || !xml_attr_equals(node, "type", "member"))
			continue;
		ban = find_fence_device_ban(&check->input->cluster_state, device,
					    xml_attr_or_empty(node, "name"));
		usable = !ban;
	}
	if (!ban)
		return;
	findings_add(check->findings,
		     "fence device %s is banned from every node and cannot be used", device->id);
	location = xml_find_self_or_ancestor(cib_element(check->cib, xml_get_attr(ban, "id")),
					     "rsc_location");
	findings_suggest_deletion(check->findings, location);
}

static void rule_fence_level_invalid(const struct check_input *input, struct findings *findings)
{
	XML_EACH(level, cib_section(&input->cib, "fencing-topology"), "fencing-level") {
		AUTO_FREE char *devices = xstrdup(xml_attr_or_empty(level, "devices"));
		char *rest = devices, *id;

		while ((id = strsep(&rest, ", "))) {
			const struct cib_primitive *device = cib_find_primitive(&input->cib, id);

			if (!*id || (device ? device->is_fence_device : !strcmp(id, "watchdog")))
				continue;
			findings_add(
				findings,
				"fencing level %s names %s, which is not a fence device: that level always fails",
				xml_attr_or_empty(level, "id"), id);
			findings_add_fix(
				findings,
				"cibadmin --modify --xml-text '<fencing-level id=\"%s\" devices=\"DEVICE\"/>'",
				xml_attr_or_empty(level, "id"));
		}
	}
}

static void rule_node_without_fencing(const struct check_input *input, struct findings *findings)
{
	const struct cib *cib = &input->cib;
	const struct cib_primitive *example = cib_any_fence_device(cib);

	XML_EACH(node, cib_section(cib, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "uname");
		/* A guest node is fenced by restarting the resource that contains it. */
		bool covered = !example || uses_watchdog_fencing(cib) ||
			       (xml_attr_equals(node, "type", "remote") &&
				!cib_find_primitive(cib, name)) ||
			       xml_get_attr(state_find_node(&input->cluster_state, name),
					    "id_as_resource");

		for (size_t i = 0; !covered && i < cib->primitive_count; i++)
			covered = device_can_fence(cib, &cib->primitives[i], name);
		if (covered)
			continue;
		findings_add(
			findings,
			"no fence device lists %s in pcmk_host_list or pcmk_host_map: the node cannot be fenced",
			name);
		findings_add_fix(
			findings,
			findings->use_crmsh ?
				"crm configure primitive fence-%s stonith:%s params pcmk_host_list=%s PARAMETERS" :
				"pcs stonith create fence-%s %s pcmk_host_list=%s PARAMETERS",
			name, example->type, name);
	}
}

int read_fence_host_maps(const struct cib *cib, struct fence_map *map, struct fault *fault)
{
	AUTO_BUF struct buf xml = BUF_INIT;
	int r;

	if (!cib_any_fence_device(cib))
		return 0;
	xml_print(cib->configuration, NULL, NULL, &xml);
	r = fence_map_parse_cib(map, buf_text_or_exit(&xml), fault);
	if (r == -ENOMEM)
		memory_exhausted();
	return r;
}

/* Also reports an unreadable map on behalf of the other rules that need it. */
static void rule_fence_host_map_invalid(const struct check_input *input, struct findings *findings)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	struct fault fault = FAULT_INIT;

	if (read_fence_host_maps(&input->cib, &map, &fault)) {
		findings_add(findings,
			     "cannot verify which machines the fence devices power off: %s",
			     fault.reason);
		findings_add_fix(findings, "quorate check   # after installing Expat");
	}
	for (size_t i = 0; i < map.device_count; i++) {
		const struct fence_device *device = &map.devices[i];

		if (!device->host_map_error.kind)
			continue;
		findings_add(findings, "fence device %s: %s", device->id.data,
			     device->host_map_error.reason);
		findings_add_fix(
			findings,
			"crm_resource --resource %s --set-parameter pcmk_host_map --parameter-value MAP",
			device->id.data);
	}
}

/* Other rules report a device that is stopped without a failure. Parameters with rules or references are not evaluated. */
static bool local_node_would_use(const struct check_input *input,
				 const struct plug_mapping *mapping)
{
	const struct cluster_state *state = &input->cluster_state;
	const struct cib_primitive *device =
		cib_find_primitive(&input->cib, mapping->device->id.data);

	if (!device || !mapping->can_fence_node || !strcasecmp(mapping->node, input->local_node) ||
	    !mapping->is_statically_listed)
		return false;
	XML_EACH(set, device->element, "instance_attributes") {
		if (xml_child(set, "rule") || xml_get_attr(set, "id-ref"))
			return false;
		XML_EACH(pair, set, "nvpair")
			if (xml_get_attr(pair, "id-ref"))
				return false;
	}
	return (resource_is_serving(state_find_resource(state, device->id)) ||
		state_last_failure(state, device->id, NULL)) &&
	       !find_fence_device_ban(state, device, input->local_node);
}

static void probe_and_report(const char *local_node, const struct fence_map *map,
			     const struct plug_mapping *mapping, const struct deadline *deadline,
			     struct findings *findings)
{
	AUTO_BUF struct buf error = BUF_INIT;
	const enum fence_probe_result result = fence_probe_run(map, mapping, deadline, &error);
	const bool is_proven = result == FENCE_PROBE_FAILED;
	const char *rule = findings->current_rule;
	struct findings *report = is_proven ? findings : findings->advice;

	if (result == FENCE_PROBE_NO_ERROR || !report)
		return;
	if (result == FENCE_PROBE_WARNING) {
		report->current_rule = "fence-device-warning";
		findings_add(report, "fence device %s: %s", mapping->device->id.data, error.data);
		findings_add_fix(report, "quorate check   # on %s, after the correction",
				 local_node);
		return;
	}
	report->current_rule = rule;
	findings_add(report, "%s %s fence %s with the device %s: %s", local_node,
		     is_proven ? "cannot" : "may be unable to", mapping->node,
		     mapping->device->id.data, error.data);
	findings_add_fix(
		report,
		"quorate check   # on %s, after correcting the route, the credentials or the device",
		local_node);
}

/* A login from the node on which a device runs says nothing about this node's route and credentials. */
static void rule_fence_device_unusable(const struct check_input *input, struct findings *findings)
{
	const struct deadline limit = deadline_capped(&input->tool_deadline, PROBES_TIMEOUT_MS);
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;

	if (!*input->local_node || !state_fencing_enabled(&input->cluster_state))
		return;
	(void)read_fence_host_maps(&input->cib, &map, NULL);
	for (size_t i = 0; i < map.mapping_count && !deadline_passed(&limit); i++) {
		if (local_node_would_use(input, &map.mappings[i]))
			probe_and_report(input->local_node, &map, &map.mappings[i], &limit,
					 findings);
	}
}

/* Returns whether the device is the BMC of one machine, whose agent ignores the plug. */
static bool is_single_host_bmc(const struct fence_device *device)
{
	static const char agents[] =
		"fence_quorate_redfish fence_redfish fence_ipmilan fence_ipmilanplus fence_idrac "
		"fence_imm fence_ilo fence_ilo2 fence_ilo3 fence_ilo4 fence_ilo5";
	const char *argument = fence_device_host_argument(device);

	return word_is_in(device->type.data, agents) &&
	       !cib_parse_bool(fence_device_param(device, "port_as_ip"), false) &&
	       (fence_device_param(device, "ip") || fence_device_param(device, "ipaddr")) &&
	       (!argument || !strcmp(argument, "port") || !strcmp(argument, "plug"));
}

/* Returns an earlier mapping for another node that switches the same machine, or NULL. */
static const struct plug_mapping *find_plug_conflict(const struct fence_map *map,
						     const struct plug_mapping *mapping)
{
	const bool fixed = is_single_host_bmc(mapping->device);

	for (const struct plug_mapping *other = map->mappings; other < mapping; other++)
		if (other->can_fence_node &&
		    other->device->plug_namespace_hash == mapping->device->plug_namespace_hash &&
		    strcasecmp(other->node, mapping->node) != 0 &&
		    (fixed || lists_overlap(other->plug, mapping->plug, ",", ",")))
			return other;
	return NULL;
}

static void rule_nodes_share_fence_plug(const struct check_input *input, struct findings *findings)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	const char *reported = "";

	(void)read_fence_host_maps(&input->cib, &map, NULL);
	for (size_t i = 0; i < map.mapping_count; i++) {
		const struct plug_mapping *mapping = &map.mappings[i];
		const struct fence_device *device = mapping->device;
		const struct plug_mapping *other =
			mapping->can_fence_node && strcmp(device->id.data, reported) != 0 ?
				find_plug_conflict(&map, mapping) :
				NULL;

		if (!other)
			continue;
		reported = device->id.data;
		findings_add(findings, "fence device %s powers off the same machine for %s as ",
			     device->id.data, mapping->node);
		if (other->device != device)
			findings_append_text(findings, "%s does ", other->device->id.data);
		findings_append_text(
			findings, "for %s: one of them would count as fenced while it is running",
			other->node);
		findings_append_text(
			findings,
			is_single_host_bmc(device) ?
				"; give each BMC its own device and pcmk_host_list, or replace ip with port_as_ip" :
				"; correct plug or pcmk_host_map");
		findings_add_fix(findings,
				 findings->use_crmsh ? "crm configure edit %s" :
						       "pcs stonith update %s PARAMETERS",
				 device->id.data);
	}
}

/* Returns whether Pacemaker requests that action, off or else reboot, from the device for some node. */
static bool receives_action(const struct fence_map *map, const struct fence_device *device,
			    bool is_off)
{
	for (size_t i = 0; i < map->mapping_count; i++) {
		const struct plug_mapping *mapping = &map->mappings[i];

		if (mapping->device == device && mapping->can_fence_node &&
		    (map->fences_by_power_off || mapping->shares_level) == is_off)
			return true;
	}
	return false;
}

/* Pacemaker extends the timeout by its own delays, but does not know the agent's. */
static void report_delay_near_timeout(const struct cib *cib, const struct fence_device *device,
				      const char *timeout_name, struct findings *findings)
{
	const long long delay_ms =
		fence_map_parse_delay_ms(fence_device_param(device, "delay")) +
		fence_map_parse_delay_ms(fence_device_param(device, "priority_delay"));
	const char *timeout = fence_device_param(device, timeout_name) ?:
				      cib_fencing_option(cib, "timeout");
	const long long timeout_ms = fence_map_parse_delay_ms(timeout) ?:
					     PACEMAKER_FENCING_TIMEOUT_S * 1000LL;

	if (!delay_ms || timeout_ms - delay_ms >= POWER_OFF_ROOM_MS)
		return;
	findings_add(
		findings,
		"fence device %s waits up to %g s for delay and priority_delay, and its timeout is %g s: a node that hangs %s",
		device->id.data, (double)delay_ms / 1000, (double)timeout_ms / 1000,
		delay_ms >= timeout_ms ? "cannot be fenced after that wait" :
					 "may not be fenced in time");
	findings_add_fix(findings,
			 "crm_resource --resource %s --set-parameter %s --parameter-value %lld",
			 device->id.data, timeout_name,
			 delay_ms / 1000 + PACEMAKER_FENCING_TIMEOUT_S);
}

/* This is only advice, because another device may fence the node, and a template may set the timeout. */
void rule_fence_timeout_short(const struct check_input *input, struct findings *findings)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;

	(void)read_fence_host_maps(&input->cib, &map, NULL);
	for (size_t i = 0; i < map.device_count; i++) {
		const struct fence_device *device = &map.devices[i];

		if (receives_action(&map, device, false))
			report_delay_near_timeout(&input->cib, device, "pcmk_reboot_timeout",
						  findings);
		if (receives_action(&map, device, true))
			report_delay_near_timeout(&input->cib, device, "pcmk_off_timeout",
						  findings);
	}
}

static void rule_stop_failure_ignored(const struct resource_rule_context *check)
{
	const struct cib_primitive *resource = check->resource;

	CIB_EACH_OPERATION(op, check->cib, resource) {
		if (!xml_attr_equals(op, "name", "stop") ||
		    !xml_attr_equals(op, "on-fail", "ignore"))
			continue;
		findings_add(
			check->findings,
			"%s ignores stop failures: it may be started elsewhere while it is still running",
			resource->id);
		findings_add_fix(
			check->findings,
			"cibadmin --modify --scope resources --xml-text '<op id=\"%s\" on-fail=\"fence\"/>'",
			xml_attr_or_empty(op, "id"));
	}
}

const struct check_rule fencing_rules[] = {
	{"fence-device-missing", .check_cluster = rule_fence_device_missing},
	{"fencing-off", .check_cluster = rule_fencing_off},
	{"fence-device-failed", .check_resource = rule_fence_device_failed},
	{"fence-device-unusable", .check_cluster = rule_fence_device_unusable},
	{"fence-device-disabled", .check_resource = rule_fence_device_disabled},
	{"fence-device-banned", .check_resource = rule_fence_device_banned},
	{"fence-level-invalid", .check_cluster = rule_fence_level_invalid},
	{"watchdog-missing", .check_cluster = rule_watchdog_missing},
	{"node-without-fencing", .check_cluster = rule_node_without_fencing},
	{"stop-failure-ignored", .check_resource = rule_stop_failure_ignored},
	{"fence-host-map-invalid", .check_cluster = rule_fence_host_map_invalid},
	{"fence-machine-shared", .check_cluster = rule_nodes_share_fence_plug},
	{.name = NULL},
};
