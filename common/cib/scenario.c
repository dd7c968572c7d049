// SPDX-License-Identifier: BSD-3-Clause

#include "cib/scenario.h"

#include <string.h>

#include "base/text.h"
#include "command/memory.h"

/* Pacemaker gives 1 to a node from which a colocated resource is banned, so this must be higher. */
#define RESTORED_PROMOTION_SCORE "100"

struct scenario scenario_make(const struct cib *cib)
{
	return (struct scenario){.original = cib,
				 .document = exit_if_alloc_failed(xmlCopyDoc(cib->document, 1))};
}

struct scenario scenario_in_place(const struct cib *cib)
{
	return (struct scenario){.original = cib, .document = cib->document};
}

void scenario_release(struct scenario *scenario)
{
	xml_release(&scenario->document);
}

static const xmlNode *scenario_root(const struct scenario *scenario)
{
	return xmlDocGetRootElement(scenario->document);
}

static const xmlNode *scenario_node_state(const struct scenario *scenario, const char *node)
{
	return xml_find_child(xml_child(scenario_root(scenario), "status"), "node_state", "uname",
			      node);
}

static const xmlNode *add_element(struct scenario *scenario, const xmlNode *parent, const char *tag)
{
	AUTO_BUF struct buf id = BUF_INIT;

	buf_addf(&id, "quorate.scenario.%zu", ++scenario->added_count);
	cib_make_id_unique(scenario->original, &id);
	return xml_add_child(parent, tag, "id", buf_text_or_exit(&id));
}

static const xmlNode *find_or_add_element(struct scenario *scenario, const xmlNode *parent,
					  const char *tag)
{
	return xml_child(parent, tag) ?: add_element(scenario, parent, tag);
}

void scenario_ban(struct scenario *scenario, const struct cib_primitive *primitive,
		  const char *node)
{
	const xmlNode *configuration = xml_child(scenario_root(scenario), "configuration");
	const xmlNode *ban =
		add_element(scenario, xml_child(configuration, "constraints"), "rsc_location");
	const bool is_instance = primitive->clone ||
				 xml_find_self_or_ancestor(primitive->element, "bundle");

	xml_set_attr(ban, "rsc",
		     is_instance ? cib_toplevel_rsc_id(scenario->original, primitive->id) :
				   primitive->id);
	xml_set_attr(ban, "node", node);
	xml_set_attr(ban, "score", "-INFINITY");
	if (primitive->promotable)
		xml_set_attr(ban, "role", cib_promoted_role_name(scenario->original));
}

void scenario_set_node_attr(struct scenario *scenario, const char *node, const char *name,
			    const char *value)
{
	const xmlNode *attributes = find_or_add_element(
		scenario, scenario_node_state(scenario, node), "transient_attributes");
	const xmlNode *set = find_or_add_element(scenario, attributes, "instance_attributes");
	const xmlNode *pair = xml_find_child(set, "nvpair", "name", name) ?:
				      add_element(scenario, set, "nvpair");

	xml_set_attr(pair, "name", name);
	xml_set_attr(pair, "value", value);
}

void scenario_delete_node_attr(struct scenario *scenario, const char *node, const char *name)
{
	XML_EACH(set, xml_child(scenario_node_state(scenario, node), "transient_attributes"), NULL)
		xml_remove(xml_find_child(set, "nvpair", "name", name));
}

/* The attribute is named fail-count-RESOURCE[:INSTANCE][#OPERATION_INTERVAL]. */
static bool is_fail_count_of(const xmlNode *pair, const char *primitive)
{
	const char *resource = skip_prefix(xml_attr_or_empty(pair, "name"), "fail-count-");
	const char *suffix = resource ? skip_prefix(resource, primitive) : NULL;

	return suffix && (!*suffix || *suffix == ':' || *suffix == '#');
}

/* A cleanup can remove the fail count before the history. */
static bool has_failed_start(const xmlNode *history)
{
	XML_EACH(operation, history, "lrm_rsc_op")
		if (xml_attr_equals(operation, "operation", "start") &&
		    strstr(xml_attr_or_empty(operation, "id"), "_last_failure_"))
			return true;
	return false;
}

void scenario_clear_failures(struct scenario *scenario, const char *primitive, const char *node)
{
	const xmlNode *state = scenario_node_state(scenario, node);
	const xmlNode *histories = xml_child(xml_child(state, "lrm"), "lrm_resources");
	const xmlNode *history = xml_find_child(histories, "lrm_resource", "id", primitive);
	bool has_failed = has_failed_start(history);

	XML_EACH_IN_TREE(pair, xml_child(state, "transient_attributes"))
		if (is_fail_count_of(pair, primitive)) {
			xml_set_attr(pair, "value", "0");
			has_failed = true;
		}
	if (has_failed)
		xml_remove(history);
}

static void end_administrative_states(const struct scenario *scenario)
{
	const xmlNode *configuration = xml_child(scenario_root(scenario), "configuration");

	XML_EACH_IN_TREE(pair, xml_child(configuration, "nodes"))
		if (word_is_in(xml_attr_or_empty(pair, "name"), "standby maintenance"))
			xml_set_attr(pair, "value", "off");
	XML_EACH_IN_TREE(element, xml_child(configuration, "constraints"))
		if (starts_with(xml_attr_or_empty(element, "id"), "cli-ban-") &&
		    xml_get_attr(element, "score"))
			xml_set_attr(element, "score", "0");
}

static void copy_node_attrs(struct scenario *scenario, const char *model_node, const char *node)
{
	const xmlNode *model =
		xml_find_child(scenario->original->status, "node_state", "uname", model_node);

	XML_EACH_IN_TREE(pair, xml_child(model, "transient_attributes")) {
		const char *name = xml_get_attr(pair, "name");

		if (!name || starts_with(name, "fail-count-") ||
		    word_is_in(name, "standby maintenance shutdown terminate"))
			continue;
		scenario_set_node_attr(scenario, node, name,
				       starts_with(name, "master-") ?
					       RESTORED_PROMOTION_SCORE :
					       xml_attr_or_empty(pair, "value"));
	}
}

static void restore_node(struct scenario *scenario, const xmlNode *node, const char *model_node)
{
	const char *name = xml_attr_or_empty(node, "uname");
	const xmlNode *state;

	xml_remove(scenario_node_state(scenario, name));
	state = xml_add_child(xml_child(scenario_root(scenario), "status"), "node_state", "id",
			      xml_get_attr(node, "id"));
	xml_set_attr(state, "uname", name);
	xml_set_attr(state, "in_ccm", "true");
	xml_set_attr(state, "crmd", "online");
	xml_set_attr(state, "join", "member");
	xml_set_attr(state, "expected", "member");
	copy_node_attrs(scenario, model_node, name);
}

void scenario_restore_nodes(struct scenario *scenario, const char *model_node)
{
	end_administrative_states(scenario);
	/* A remote node is online if its connection runs, which the scheduler arranges. */
	XML_EACH(node, cib_section(scenario->original, "nodes"), "node")
		if (!xml_attr_equals(node, "uname", model_node) &&
		    !xml_attr_equals(node, "type", "remote"))
			restore_node(scenario, node, model_node);
}

int scenario_simulate(const struct scenario *scenario, const struct deadline *deadline,
		      struct fault *fault, struct scheduler_result *ret_schedule)
{
	AUTO_BUF struct buf text = BUF_INIT;

	xml_print(scenario_root(scenario), NULL, NULL, &text);
	return schedule_simulate(&text, deadline, fault, ret_schedule);
}
