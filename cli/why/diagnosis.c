// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/diagnosis.h"

#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "cli/cluster/saved.h"
#include "cli/daemons.h"
#include "cli/memory.h"

int cluster_snapshot_read(struct cluster_snapshot *evidence, struct fault *fault)
{
	const struct cib *cib = evidence->cib;
	const bool tools = cib->tool_support != CIB_TOOLS_UNAVAILABLE;
	int r = tools ? state_read(cib, evidence->deadline, fault, &evidence->state) :
			state_from_saved_cib(cib, fault, &evidence->state);

	if (!r && tools && !evidence->schedule.simulate_output) {
		AUTO_BUF struct buf text = BUF_INIT;

		xml_print(cib->root, NULL, NULL, &text);
		r = schedule_simulate(&text, evidence->deadline, fault, &evidence->schedule);
	}
	if (r)
		return r;
	evidence->dependency_cache =
		xcalloc(evidence->state.resource_count + 1, sizeof(*evidence->dependency_cache));
	evidence->schedule_without_utilization =
		xcalloc(1, sizeof(*evidence->schedule_without_utilization));
	dependencies_read(cib, &evidence->dependencies);
	xml_index_build(state_section(&evidence->state, "bans"), "ban", "resource",
			&evidence->bans);
	xml_index_build(state_section(&evidence->state, "node_history"), "resource_history", "id",
			&evidence->fail_counts);
	xml_index_build(cib->status, "lrm_resource", "id", &evidence->op_histories);
	/* crm_mon does not mark a bundle as promotable, and state_from_saved_cib() marks nothing. */
	for (size_t i = 0; i < evidence->state.resource_count; i++) {
		const struct cib_resource *primitive =
			cib_find_primitive(cib, evidence->state.resources[i].id);

		if (primitive && (!tools || xml_has_tag(primitive->element->parent, "bundle")))
			evidence->state.resources[i].promotable = primitive->promotable;
	}
	return 0;
}

void cluster_snapshot_release(struct cluster_snapshot *evidence)
{
	state_release(&evidence->state);
	schedule_release(&evidence->schedule);
	dependencies_release(&evidence->dependencies);
	xml_index_release(&evidence->bans);
	xml_index_release(&evidence->fail_counts);
	xml_index_release(&evidence->op_histories);
	if (evidence->schedule_without_utilization)
		schedule_release(evidence->schedule_without_utilization);
	free(evidence->schedule_without_utilization);
	free(evidence->dependency_cache);
}

/*
 * crm_mon reports quorum only if there is a DC; the scheduler goes by the CIB's attribute, which a
 * configuration that has never run lacks.
 */
bool snapshot_lacks_quorum(const struct cluster_snapshot *evidence)
{
	return !cib_parse_bool(xml_get_attr(evidence->cib->root, "have-quorum"),
			       evidence->cib->tool_support == CIB_TOOLS_UNAVAILABLE) &&
	       !xml_attr_equals(evidence->state.cluster_options, "no-quorum-policy", "ignore");
}

void blocking_settings_add(struct blocking_settings *settings, const xmlNode *element)
{
	if (settings && element && settings->count < ARRAY_SIZE(settings->items))
		settings->items[settings->count++] = element;
}

struct diagnosis diagnosis_prepare(const struct cluster_snapshot *evidence,
				   const struct resource_state *resource, struct findings *findings)
{
	const struct cib_resource *primitive = cib_find_primitive(evidence->cib, resource->id);
	const xmlNode *bundle = xml_find_self_or_ancestor(resource->instances->element, "bundle");

	return (struct diagnosis){
		.snapshot = evidence,
		.cib = evidence->cib,
		.state = &evidence->state,
		.schedule = &evidence->schedule,
		.resource = resource,
		.rsc_id = resource->id,
		.rsc_element = primitive ? primitive->element :
					   cib_element(evidence->cib, xml_get_attr(bundle, "id")),
		.is_about_promotion = resource->running,
		.start_or_promote_verb = resource->running ? "be promoted" : "start",
		.findings = findings,
	};
}

void inactive_reason_release(struct inactive_reason *reason)
{
	buf_release(&reason->text);
	fixes_release(&reason->fixes);
}

void append_degraded_reasons(const struct diagnosis *diagnosis, struct buf *reasons)
{
	const size_t length = strlen(diagnosis->rsc_id);

	XML_EACH(node, state_section(diagnosis->state, "node_attributes"), "node") {
		XML_EACH(attribute, node, "attribute") {
			const char *name = xml_attr_or_empty(attribute, "name");
			const char *reason = xml_attr_or_empty(attribute, "value");

			if (!*reason || strncmp(name, diagnosis->rsc_id, length) != 0)
				continue;
			name += length;
			if (*name == ':') /* an instance of a globally unique clone */
				name += strspn(name, ":0123456789");
			if (strcmp(name, "-degraded") != 0)
				continue;
			buf_addf(reasons, "%s %s: ", reasons->length ? ";" : "",
				 xml_attr_or_empty(node, "name"));
			unescape_xml_entities(reason, reasons);
		}
	}
}

bool suggest_status_command(const struct diagnosis *diagnosis)
{
	const enum agent_with_daemon agent = daemon_agent_of(diagnosis->resource->instances->agent);

	if (agent != DAEMON_NONE)
		findings_add_fix(diagnosis->findings,
				 agent == DAEMON_IPVS ? "quorate-%s -r %s status" :
							"quorate-%s status %s",
				 daemon_agent_short_name(agent), diagnosis->rsc_id);
	return agent != DAEMON_NONE;
}
