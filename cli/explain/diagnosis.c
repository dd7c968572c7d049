// SPDX-License-Identifier: BSD-3-Clause

#include "cli/explain/diagnosis.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/fault.h"
#include "base/shell.h"
#include "cli/cluster/saved.h"
#include "cli/daemons.h"
#include "command/memory.h"

const char *history_node_name(const xmlNode *element)
{
	return xml_attr_or_empty(xml_find_self_or_ancestor(element, "node_state"), "uname");
}

long long operation_time(const xmlNode *operation)
{
	const long long seconds = strtoll(xml_attr_or_empty(operation, "last-rc-change"), NULL, 10);

	return seconds > 0 && seconds <= UINT32_MAX ? seconds : 0;
}

void append_operation_time(struct findings *findings, const char *phrase, const xmlNode *operation)
{
	const time_t seconds = (time_t)operation_time(operation);
	char text[32];
	struct tm tm;

	if (seconds && localtime_r(&seconds, &tm) && strftime(text, sizeof(text), "%F %T", &tm))
		findings_append_text(findings, " %s %s", phrase, text);
}

/* The controller records an operation with the status -1 when it begins, unless record-pending is false. */
static void collect_operations_in_progress(struct cluster_snapshot *snapshot)
{
	for (size_t i = 0; i < snapshot->op_histories.count; i++)
		XML_EACH(operation, snapshot->op_histories.elements[i], "lrm_rsc_op")
			if (xml_attr_equals(operation, "op-status", "-1") &&
			    state_node_is_online(&snapshot->state, history_node_name(operation)))
				ARRAY_PUSH(snapshot->operations_in_progress,
					   snapshot->operation_in_progress_count, operation);
}

int cluster_snapshot_read(struct cluster_snapshot *snapshot, struct fault *fault)
{
	const struct cib *cib = snapshot->cib;
	struct cluster_state *state = &snapshot->state;
	const bool tools = cib->pacemaker_compat != CIB_TOOLS_UNAVAILABLE;
	int r = 0;

	if (!state->root)
		r = tools ? state_read(cib, snapshot->deadline, fault, state) :
			    state_from_saved_cib(cib, fault, state);
	if (!r && tools && !snapshot->schedule.simulate_output) {
		AUTO_BUF struct buf text = BUF_INIT;

		xml_print(cib->root, NULL, NULL, &text);
		r = schedule_simulate(&text, snapshot->deadline, fault, &snapshot->schedule);
	}
	if (r)
		return r;
	snapshot->prerequisite_cache =
		xcalloc(state->resource_count + 1, sizeof(*snapshot->prerequisite_cache));
	snapshot->schedule_without_utilization =
		xcalloc(1, sizeof(*snapshot->schedule_without_utilization));
	xml_resource_index_build(state_section(state, "bans"), "ban", "resource", &snapshot->bans);
	xml_resource_index_build(state_section(state, "node_history"), "resource_history", "id",
				 &snapshot->resource_histories);
	xml_resource_index_build(cib->status, "lrm_resource", "id", &snapshot->op_histories);
	collect_operations_in_progress(snapshot);
	/* crm_mon does not mark a bundle as promotable, and state_from_saved_cib() marks nothing. */
	for (size_t i = 0; i < state->resource_count; i++) {
		const struct cib_primitive *rsc = cib_find_primitive(cib, state->resources[i].id);

		if (rsc && (!tools || xml_has_tag(rsc->element->parent, "bundle")))
			state->resources[i].promotable = rsc->promotable;
	}
	return 0;
}

void cluster_snapshot_release(struct cluster_snapshot *snapshot)
{
	state_release(&snapshot->state);
	schedule_release(&snapshot->schedule);
	dependencies_release(&snapshot->dependencies);
	xml_resource_index_release(&snapshot->bans);
	xml_resource_index_release(&snapshot->resource_histories);
	xml_resource_index_release(&snapshot->op_histories);
	if (snapshot->schedule_without_utilization)
		schedule_release(snapshot->schedule_without_utilization);
	free(snapshot->schedule_without_utilization);
	free(snapshot->prerequisite_cache);
	free(snapshot->operations_in_progress);
}

/*
 * crm_mon reports quorum only if there is a DC; the scheduler goes by the CIB's attribute, which a
 * configuration that has never run lacks.
 */
bool partition_lacks_quorum(const struct cib *cib, const struct cluster_state *state)
{
	return !cib_parse_bool(xml_get_attr(cib->root, "have-quorum"),
			       cib->pacemaker_compat == CIB_TOOLS_UNAVAILABLE) &&
	       !state_ignores_quorum(state);
}

void diagnosis_blame(const struct diagnosis *diagnosis, const char *resource, const char *node)
{
	struct finding *finding = &diagnosis->findings->items[diagnosis->findings->count - 1];

	finding->blamed_resource = resource;
	finding->blamed_node = node;
}

struct findings *diagnosis_begin_prevented(const struct diagnosis *diagnosis)
{
	struct findings *findings = diagnosis->findings;
	struct finding *added;

	findings_add(findings, "%s cannot %s", diagnosis->rsc_id, diagnosis->start_or_promote_verb);
	added = &findings->items[findings->count - 1];
	added->cause_offset = added->text.length;
	return findings;
}

void blocking_settings_add(struct blocking_settings *settings, const xmlNode *element)
{
	if (settings && element && settings->count < ARRAY_SIZE(settings->items))
		settings->items[settings->count++] = element;
}

struct diagnosis diagnosis_prepare(const struct cluster_snapshot *snapshot,
				   const struct resource_state *resource, struct findings *findings)
{
	const struct cib_primitive *primitive = cib_find_primitive(snapshot->cib, resource->id);
	const xmlNode *bundle =
		xml_find_self_or_ancestor(resource->first_instance->element, "bundle");

	return (struct diagnosis){
		.snapshot = snapshot,
		.cib = snapshot->cib,
		.state = &snapshot->state,
		.schedule = &snapshot->schedule,
		.resource = resource,
		.rsc_id = resource->id,
		.rsc_element = primitive ? primitive->element :
					   cib_element(snapshot->cib, xml_get_attr(bundle, "id")),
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

void append_published_reasons(const struct diagnosis *diagnosis, const char *suffix,
			      struct buf *reasons)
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
			if (strcmp(name, suffix) != 0)
				continue;
			buf_addf(reasons, "%s %s: ", reasons->length ? ";" : "",
				 xml_attr_or_empty(node, "name"));
			unescape_xml_entities(reason, reasons);
		}
	}
}

bool fixes_add_status_command(struct fixes *fixes, const struct resource_state *resource,
			      const char *node)
{
	const enum agent_with_daemon agent = daemon_of_instance(resource->first_instance);
	AUTO_BUF struct buf command = BUF_INIT;

	if (agent == DAEMON_NONE)
		return false;
	shell_format(&command,
		     agent == DAEMON_IPVS ? "quorate-%s -r %s status" : "quorate-%s status %s",
		     daemon_agent_short_name(agent), resource->id);
	if (*node)
		shell_format(&command, "   # on %s", node);
	fixes_add_quoted(fixes, FIX_OTHER, buf_text_or_exit(&command));
	return true;
}

/* The client stops with Corosync, and only a reboot starts it again. */
void fixes_add_node_start(struct fixes *fixes, const struct record *corosync_settings,
			  const char *node)
{
	fixes_add(fixes, FIX_RETURN_TO_SERVICE,
		  corosync_settings && record_get(corosync_settings, "quorum.device.model") ?
			  "systemctl start pacemaker corosync-qdevice   # on %s, once it is up" :
			  "systemctl start pacemaker   # on %s, once it is up",
		  node);
}

void fixes_add_cleanup(struct fixes *fixes, const char *option, const char *resource)
{
	fixes_add(fixes, FIX_CLEAR_FAILURE,
		  "crm_resource --%s --resource %s   # after fixing the cause", option, resource);
}
