// SPDX-License-Identifier: BSD-3-Clause

#include "cli/takeover/scenario.h"

#include "cli/memory.h"
#include "cli/text.h"

struct scenario scenario_make(const struct cib *cib)
{
	return (struct scenario){.original = cib,
				 .document = exit_if_alloc_failed(xmlCopyDoc(cib->document, 1))};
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

/* The attribute is named fail-count-RESOURCE[:INSTANCE][#OPERATION_INTERVAL]. */
static bool is_fail_count_of(const xmlNode *pair, const char *primitive)
{
	const char *resource = skip_prefix(xml_attr_or_empty(pair, "name"), "fail-count-");
	const char *suffix = resource ? skip_prefix(resource, primitive) : NULL;

	return suffix && (!*suffix || *suffix == ':' || *suffix == '#');
}

void scenario_clear_failures(struct scenario *scenario, const char *primitive, const char *node)
{
	const xmlNode *state = scenario_node_state(scenario, node);
	const xmlNode *histories = xml_child(xml_child(state, "lrm"), "lrm_resources");
	bool has_failed = false;

	XML_EACH_IN_TREE(pair, xml_child(state, "transient_attributes"))
		if (is_fail_count_of(pair, primitive)) {
			xml_set_attr(pair, "value", "0");
			has_failed = true;
		}
	if (has_failed)
		xml_remove(xml_find_child(histories, "lrm_resource", "id", primitive));
}

int scenario_simulate(const struct scenario *scenario, const struct deadline *deadline,
		      struct fault *fault, struct scheduler_result *ret_schedule)
{
	AUTO_BUF struct buf text = BUF_INIT;

	xml_print(scenario_root(scenario), NULL, NULL, &text);
	return schedule_simulate(&text, deadline, fault, ret_schedule);
}
