// SPDX-License-Identifier: BSD-3-Clause
/* Checks for settings that maintenance has left behind and that prevent failover. */

#include <string.h>

#include "base/text.h"
#include "cli/check/rules.h"
#include "command/json_members.h"

/* The rule is named after the option. */
static void rule_maintenance_or_stop_all(const struct check_input *input, struct findings *findings)
{
	const char *name = findings->current_rule;

	if (!cib_parse_bool(cib_option(&input->cib, name), false))
		return;
	findings_add(findings, "%s is enabled: %s", name,
		     !strcmp(name, "maintenance-mode") ?
			     "Pacemaker does not start, stop or monitor any resource" :
			     "Pacemaker keeps all resources stopped");
	findings_suggest_nvpair_value(findings, cib_option_nvpair(&input->cib, name), "false");
}

static bool node_mode_is_permanent(const struct cib *cib, const xmlNode *node, const char *mode)
{
	return cib_parse_bool(cib_own_instance_attr(cib, node, mode), false);
}

static void report_node_mode(const struct cib *cib, const char *node, const char *mode,
			     struct findings *findings)
{
	const xmlNode *entry = cib_node(cib, node);

	findings_add(findings, "node %s is in %s: resources cannot fail over to it", node, mode);
	/* The mode may be set both until the next reboot and permanently. */
	findings_suggest_deletion(findings, cib_node_attr_nvpair_if_true(cib, node, mode));
	if (node_mode_is_permanent(cib, entry, mode))
		findings_suggest_deletion(
			findings, cib_find_own_nvpair(cib, entry, "instance_attributes", mode));
}

/* crm_mon shows the mode only for nodes that have joined; the configuration covers the others. */
static void rule_standby_or_maintenance(const struct check_input *input, struct findings *findings)
{
	const char *mode = skip_prefix(findings->current_rule, "node-in-");
	const struct cib *cib = &input->cib;

	XML_EACH(node, cib_section(cib, "nodes"), "node")
		if (node_mode_is_permanent(cib, node, mode))
			report_node_mode(cib, xml_attr_or_empty(node, "uname"), mode, findings);
	XML_EACH(node, state_section(&input->cluster_state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");

		if (!xml_attr_is_true(node, mode) ||
		    node_mode_is_permanent(cib, cib_node(cib, name), mode))
			continue;
		if (!xml_attr_is_true(node, "standby_onfail") || strcmp(mode, "standby") != 0) {
			report_node_mode(cib, name, mode, findings);
			continue;
		}
		findings_add(findings, "node %s is in standby after a failure (on-fail=standby)",
			     name);
		findings_add_fix_of_kind(findings, FIX_CLEAR_FAILURE,
					 "crm_resource --cleanup --node %s", name);
	}
}

/* Reports each setting where it is made, not for every resource that inherits it. */
static void rule_resource_unmanaged(const struct check_input *input, struct findings *findings)
{
	const xmlNode *defaults = cib_section(&input->cib, "rsc_defaults");
	const xmlNode *by_default = defaults ? cib_unmanaged_nvpair(&input->cib, defaults) : NULL;

	if (by_default) {
		findings_add(findings,
			     "resources are unmanaged by default: Pacemaker does not recover them");
		findings_suggest_deletion(findings, by_default);
	}
	XML_EACH_IN_TREE(node, cib_section(&input->cib, "resources")) {
		const bool is_rsc = cib_element_is_resource(node) || xml_has_tag(node, "template");
		const xmlNode *pair = is_rsc ? cib_unmanaged_nvpair(&input->cib, node) : NULL;

		if (!pair || pair->parent->parent != node)
			continue;
		findings_add(findings, "%s is unmanaged: Pacemaker does not recover it",
			     cib_nvpair_owner_id(pair));
		findings_suggest_deletion(findings, pair);
	}
}

/* A constraint that crm_resource created with a lifetime contains a rule, and expires. */
static void rule_leftover_move_constraint(const struct check_input *input,
					  struct findings *findings)
{
	XML_EACH(location, cib_section(&input->cib, "constraints"), "rsc_location") {
		const char *id = xml_attr_or_empty(location, "id");
		const char *resource = xml_attr_or_empty(location, "rsc");
		const bool ban = starts_with(id, "cli-ban-");

		if ((!ban && !starts_with(id, "cli-prefer-")) || xml_child(location, "rule"))
			continue;
		findings_add(
			findings,
			ban ? "%s is banned from %s by an earlier move or ban" :
			      "%s is pinned to %s by an earlier move, and returns there after each failover",
			resource, xml_attr_or(location, "node", "a node"));
		findings_suggest_deletion(findings, location);
	}
}

static void rule_location_node_unknown(const struct check_input *input, struct findings *findings)
{
	const struct cib *cib = &input->cib;
	AUTO_JSON json_t *names = json_object();

	if (!xml_child(cib_section(cib, "nodes"), "node"))
		return;
	XML_EACH(node, cib_section(cib, "nodes"), "node")
		json_add_to_set(names, xml_get_attr(node, "uname"));
	XML_EACH(node, state_section(&input->cluster_state, "nodes"), "node")
		json_add_to_set(names, xml_get_attr(node, "name"));
	/* A remote node is defined by a resource, and a guest node by a resource's remote-node option. */
	CIB_EACH_PRIMITIVE(primitive, cib)
		json_add_to_set(names, resource_has_agent(primitive, "ocf:pacemaker:remote") ?
					       primitive->id :
					       cib_meta_attr(cib, primitive, "remote-node"));
	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const char *node = xml_get_attr(location, "node");

		if (!node || json_object_get(names, node))
			continue;
		findings_add(findings, "constraint %s names %s, which is not a node of the cluster",
			     xml_attr_or_empty(location, "id"), node);
		findings_suggest_deletion(findings, location);
	}
}

const struct check_rule leftover_setting_rules[] = {
	{"maintenance-mode", .check_cluster = rule_maintenance_or_stop_all},
	{"stop-all-resources", .check_cluster = rule_maintenance_or_stop_all},
	{"node-in-standby", .check_cluster = rule_standby_or_maintenance},
	{"node-in-maintenance", .check_cluster = rule_standby_or_maintenance},
	{"resource-unmanaged", .check_cluster = rule_resource_unmanaged},
	{"move-left-behind", .check_cluster = rule_leftover_move_constraint},
	{"node-unknown", .check_cluster = rule_location_node_unknown},
	{.name = NULL},
};
