// SPDX-License-Identifier: BSD-3-Clause

#include "cli/explain/explanation.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "cli/explain/diagnosis.h"
#include "command/memory.h"

/* Each verification runs the scheduler, and an entire cluster may be stopped. */
#define VERIFIED_FIXES_MAX 16

/* Returns an action that takes the last serving instance out of service, or NULL. */
static const xmlNode *find_pending_stop_or_demote(const struct diagnosis *diagnosis)
{
	const struct scheduler_result *schedule = diagnosis->schedule;
	const bool promotable = diagnosis->resource->promotable;
	const xmlNode *stop = NULL;

	if (schedule_find_start_or_promote(schedule, diagnosis->rsc_id, promotable))
		return NULL;
	STATE_EACH_INSTANCE(instance, diagnosis->resource) {
		size_t at = 0;

		if (promotable ? !instance->promoted : !instance->running)
			continue;
		do
			stop = xml_resource_index_next(&schedule->actions, diagnosis->rsc_id, &at);
		while (stop && strcmp(xml_attr_or(stop, "source", schedule_action_node(stop)),
				      instance->node) != 0);
		if (!stop || xml_attr_is_true(stop, "blocked"))
			return NULL;
	}
	return stop;
}

static void explain_active(const struct diagnosis *diagnosis, struct explanation *explanation)
{
	struct findings *stopping = &explanation->pending_stop_findings;
	const bool promotable = diagnosis->resource->promotable;
	const xmlNode *stop = find_pending_stop_or_demote(diagnosis);
	AUTO_BUF struct buf where = BUF_INIT;
	size_t count = 0;

	buf_addf(&where, "%s is %s on", diagnosis->rsc_id, promotable ? "promoted" : "running");
	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		if (promotable ? instance->promoted : instance->running)
			XML_EACH(node, instance->element, "node")
				buf_addf(&where, "%s %s%s", count++ ? "," : "",
					 xml_attr_or_empty(node, "name"),
					 instance->managed ? "" : " (unmanaged)");
	if (!stop) {
		buf_addf(&explanation->resource_status_text, "%s.\n", where.data);
		return;
	}
	stopping->current_rule = "stopping";
	stopping->current_resource = diagnosis->findings->current_resource;
	findings_add(stopping, "%s, but Pacemaker is about to %s it", where.data,
		     xml_attr_equals(stop, "action", "stop") ? "stop" : "demote");
	if (xml_get_attr(stop, "reason"))
		findings_append_text(stopping, " (%s)", xml_get_attr(stop, "reason"));
	findings_add_fix(stopping, "crm_resource --wait && quorate why %s", diagnosis->rsc_id);
}

/* The state of a clone as a whole says nothing about its individual instances. */
static void explain_instance_problems(struct diagnosis diagnosis, struct explanation *explanation)
{
	const bool serving = resource_is_serving(diagnosis.resource);
	const struct findings *earlier = diagnosis.findings;
	struct findings *findings = &explanation->instance_findings;

	diagnosis.is_about_promotion = false;
	diagnosis.start_or_promote_verb = "start";
	diagnosis.findings = findings;
	findings->current_resource = diagnosis.rsc_id;
	(void)diagnose_multiply_active(&diagnosis);
	if (serving)
		(void)diagnose_failed_or_unclean(&diagnosis);
	diagnose_stopped_instances(
		&diagnosis,
		serving || !earlier->count ? "" : earlier->items[earlier->count - 1].text.data,
		&explanation->resource_status_text);
	findings->current_resource = NULL;
}

static void explain_inactive_resource(struct diagnosis diagnosis, struct explanation *explanation)
{
	struct blocking_settings settings = {.count = 0};

	diagnosis.blockers = &settings;
	diagnose_first_cause(&diagnosis);
	if (!settings.count || diagnosis.cib->pacemaker_compat == CIB_TOOLS_UNAVAILABLE)
		return;
	if (explanation->verifiable_fix_count++ < VERIFIED_FIXES_MAX)
		simulate_suggested_fix(&diagnosis);
	else
		findings_add_fix(diagnosis.findings, "quorate why %s   # checks for further causes",
				 diagnosis.rsc_id);
}

static void explain_resource(const struct diagnosis *diagnosis, struct explanation *explanation)
{
	diagnosis->findings->current_resource = diagnosis->rsc_id;
	if (resource_is_serving(diagnosis->resource)) {
		explain_active(diagnosis, explanation);
		diagnose_move(*diagnosis, &explanation->move_notes);
	} else {
		explain_inactive_resource(*diagnosis, explanation);
	}
	explain_instance_problems(*diagnosis, explanation);
}

/* Adds the findings of the inactive resources that the existing findings blame, and of those that these blame. */
static void explain_blamed_resources(const struct cluster_snapshot *snapshot, bool *is_explained,
				     struct explanation *explanation)
{
	struct findings *findings = &explanation->findings;

	for (size_t i = 0; i < findings->count; i++) {
		const struct resource_state *blamed = state_find_resource(
			&snapshot->state, findings->items[i].blamed_resource ?: "");

		if (!blamed || resource_is_serving(blamed) ||
		    is_explained[blamed - snapshot->state.resources])
			continue;
		is_explained[blamed - snapshot->state.resources] = true;
		findings->current_resource = blamed->id;
		explain_inactive_resource(diagnosis_prepare(snapshot, blamed, findings),
					  explanation);
	}
}

/* crm_mon lists no instance of a resource that the scheduler ignores as invalid. */
static size_t explain_invalid_resources(const struct cluster_snapshot *snapshot, const char *name,
					struct findings *findings)
{
	size_t count = 0;

	CIB_EACH_PRIMITIVE(resource, snapshot->cib) {
		if (state_find_resource(&snapshot->state, resource->id) ||
		    (name && !resource_or_ancestor_has_id(resource->element, name)))
			continue;
		count++;
		findings->current_resource = resource->id;
		findings->current_rule = "no-instance";
		findings_add(findings, "%s is not running: Pacemaker has created no instance of it",
			     resource->id);
		findings_add_fix(findings, "quorate check");
	}
	return count;
}

bool name_selects_resource(const struct cluster_snapshot *snapshot, const char *name,
			   const char *id)
{
	const struct resource_state *resource;
	const xmlNode *element;

	if (!name)
		return true;
	resource = state_find_resource(&snapshot->state, id);
	element = resource ? diagnosis_prepare(snapshot, resource, NULL).rsc_element :
			     cib_element(snapshot->cib, id);
	return element && (is_instance_of(name, resource ? resource->id : id) ||
			   resource_or_ancestor_has_id(element, name));
}

int explain_resources(const struct cluster_snapshot *snapshot, const char *name,
		      struct fault *fault, struct explanation *explanation)
{
	const struct cluster_state *state = &snapshot->state;
	AUTO_FREE bool *is_explained = xcalloc(state->resource_count, sizeof(*is_explained));
	size_t count = 0;

	for (size_t i = 0; i < state->resource_count; i++) {
		const struct diagnosis diagnosis =
			diagnosis_prepare(snapshot, &state->resources[i], &explanation->findings);

		if (!diagnosis.rsc_element ||
		    !name_selects_resource(snapshot, name, diagnosis.rsc_id))
			continue;
		count++;
		is_explained[i] = true;
		explain_resource(&diagnosis, explanation);
	}
	explain_blamed_resources(snapshot, is_explained, explanation);
	count += explain_invalid_resources(snapshot, name, &explanation->findings);
	if (name && !count)
		return fault_set(fault, FAULT_ARGS, -ENOENT, "no such resource: %s", name);
	return buf_error(&explanation->resource_status_text) ? fault_no_memory(fault) : 0;
}

void explain_inactive_resources(const struct cluster_snapshot *snapshot,
				struct explanation *explanation)
{
	for (size_t i = 0; i < snapshot->state.resource_count; i++) {
		const struct diagnosis diagnosis = diagnosis_prepare(
			snapshot, &snapshot->state.resources[i], &explanation->findings);

		if (!diagnosis.rsc_element)
			continue;
		diagnosis.findings->current_resource = diagnosis.rsc_id;
		if (!resource_is_serving(diagnosis.resource))
			diagnose_first_cause(&diagnosis);
		explain_instance_problems(diagnosis, explanation);
	}
}

void explanation_release(struct explanation *explanation)
{
	findings_release(&explanation->findings);
	findings_release(&explanation->pending_stop_findings);
	findings_release(&explanation->instance_findings);
	findings_release(&explanation->move_notes);
	buf_release(&explanation->resource_status_text);
}
