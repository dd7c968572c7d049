// SPDX-License-Identifier: BSD-3-Clause
/* Problems that the agents have reported: in the results of their actions, and in node attributes. */

#include "base/text.h"
#include "cli/explain/diagnosis.h"
#include "cli/fencing/devices.h"
#include "cli/problems/finders.h"
#include "cli/problems/remedies.h"
#include "command/json_members.h"
#include "ocf/degraded_code.h"
#include "ocf/exit.h"
#include "ocf/readiness_report.h"
#include "ocf/rejected_params.h"

/* The attribute contains a substitute for each apostrophe and non-ASCII byte; Pacemaker truncates the exit reason. */
static bool is_published_as_degraded(const struct cluster_state *state, const char *id,
				     const xmlNode *failure)
{
	const char *reason = state_failure_reason(failure);
	AUTO_BUF struct buf published = BUF_INIT;

	unescape_xml_entities(
		state_resource_node_attr(state, xml_attr_or_empty(failure, "node"), id, "-degraded") ?:
			"",
		&published);
	if (strlen(reason) > published.length)
		return false;
	for (size_t i = 0; reason[i]; i++)
		if (reason[i] != published.data[i] && !strchr("\"?", published.data[i]))
			return false;
	return true;
}

static long long number_in(const xmlNode *operation, const char *name)
{
	return strtoll(xml_attr_or_empty(operation, name), NULL, 10);
}

/*
 * Returns whether the <lrm_rsc_op> is a later result that replaces the degraded one. All runs of a recurring
 * monitor share a call-id. A monitor with another interval may check something else.
 */
static bool supersedes(const xmlNode *operation, const xmlNode *degraded)
{
	const long long calls = number_in(operation, "call-id") - number_in(degraded, "call-id");
	const long long code = number_in(operation, "rc-code");

	if (code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED)
		return false;
	if (!calls)
		return number_in(operation, "last-rc-change") >
		       number_in(degraded, "last-rc-change");
	return calls > 0 &&
	       (!number_in(operation, "interval") || !number_in(degraded, "interval") ||
		number_in(operation, "interval") == number_in(degraded, "interval"));
}

static bool degradation_has_ended(const struct cib *cib, const char *id, const xmlNode *failure)
{
	const xmlNode *history = cib_resource_history(cib, id, xml_attr_or_empty(failure, "node"));
	AUTO_BUF struct buf entry_id = BUF_INIT;
	const xmlNode *degraded;

	buf_addf(&entry_id, "%s_last_failure_0", id);
	degraded = xml_find_child(history, "lrm_rsc_op", "id", entry_id.data);
	XML_EACH(operation, degraded ? history : NULL, "lrm_rsc_op")
		if (supersedes(operation, degraded))
			return true;
	return false;
}

/* Adds a problem that the status lists under its failures. */
static struct problem *add_degradation(struct problem_list *list, enum problem_kind kind,
				       const char *id, const char *node, const char *reason)
{
	struct problem *problem = problem_add(list, kind, id, node,
					      kind == PROBLEM_CONFLICTS ?
						      "%s keeps files for review on %s: %s" :
						      "%s is degraded on %s: %s",
					      id, node, reason);

	problem_set_detail(problem, "%s", reason);
	problem_set_part(problem, "monitor");
	return problem;
}

/* Pacemaker lists a "degraded" result (exit code 190 or 191) until a cleanup. It is no failure, and is noted only while it lasts. */
static void add_degraded_result(const struct evidence *evidence, const char *id,
				const xmlNode *failure, struct problem_list *list)
{
	struct problem *problem;

	if (is_published_as_degraded(evidence->state, id, failure) ||
	    degradation_has_ended(evidence->cib, id, failure))
		return;
	problem = add_degradation(list, PROBLEM_DEGRADED, id, xml_attr_or_empty(failure, "node"),
				  state_failure_reason(failure));
	problem_set_part(problem, xml_attr_or_empty(failure, "task"));
	problem->severity = SEVERITY_NOTE;
	problem->why_array = WHY_NONE;
}

static bool is_blocked_on(const struct cluster_state *state, const char *id, const char *node)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(state, id))
		if (xml_attr_is_true(instance->element, "blocked") &&
		    !strcmp(instance->node ?: "", node))
			return true;
	return false;
}

static void add_failure(const struct cluster_state *state, const char *id, const xmlNode *failure,
			struct problem_list *list)
{
	const char *node = xml_attr_or_empty(failure, "node"),
		   *task = xml_attr_or_empty(failure, "task"),
		   *reason = state_failure_reason(failure);
	const bool has_recovered = state_is_running_on(state, id, node);
	struct problem *problem =
		problem_add(list, has_recovered ? PROBLEM_FAILED_EARLIER : PROBLEM_FAILED, id, node,
			    "%s failed on %s%s (%s: %s)", id, node,
			    has_recovered ? ", and runs there again" : "", task, reason);
	AUTO_FREE char *resource = xstrdup(id);

	if (is_blocked_on(state, id, node))
		buf_adds(&problem->text, "; recovery is blocked until the failure is cleaned up");
	else if (number_in(failure, "exitcode") == OCF_ERR_CONFIGURED && !has_recovered)
		buf_adds(&problem->text, "; its configuration is invalid, so no node may start it");
	problem_set_detail(problem, "%s", reason);
	problem_set_part(problem, task);
	resource[strcspn(resource, ":")] = '\0';
	fixes_add_cleanup(&problem->remedy, "cleanup", resource);
}

static void find_failed_actions(const struct evidence *evidence, struct problem_list *list)
{
	XML_EACH(failure, state_section(evidence->state, "failures"), "failure") {
		AUTO_FREE char *id = failed_resource_id(failure);

		if (state_failure_is_degraded(failure))
			add_degraded_result(evidence, id, failure, list);
		else
			add_failure(evidence->state, id, failure, list);
	}
}

static struct problem *add_degraded_attribute(const struct cluster_state *state, const char *id,
					      const char *node, const char *reason,
					      struct problem_list *list)
{
	/* The text changes before the code does. */
	const bool has_conflicts = state_degraded_with_code(state, node, id, DEGRADED_CONFLICTS) &&
				   starts_with(reason, DEGRADED_CONFLICTS_PHRASE);
	struct problem *problem = add_degradation(
		list, has_conflicts ? PROBLEM_CONFLICTS : PROBLEM_DEGRADED, id, node, reason);

	if (!state_find_resource(state, id) ||
	    state_degraded_with_code(state, node, id, DEGRADED_WITHHELD))
		problem->why_array = WHY_NONE;
	return problem;
}

static struct problem *add_unready_attribute(const char *id, const char *node, const char *report,
					     struct problem_list *list)
{
	const struct readiness readiness = readiness_parse(report);
	struct problem *problem = problem_add(list, PROBLEM_UNREADY, id, node,
					      "%s is not ready on %s: %s", id, node,
					      readiness.reason);

	problem_set_detail(problem, "%s", readiness.reason);
	return problem;
}

static const char *rejection_consequence(const struct cib_primitive *primitive, bool is_invalid)
{
	if (!is_invalid)
		return "a restart there would fail, and so would a failover to a node with the same problem";
	if (primitive->promotable)
		return "a running instance can be promoted, but a stopped one cannot start";
	return primitive->clone ? "a stopped instance cannot start" :
				  "no node can start it, so a restart or failover would stop it";
}

static void add_rejected_parameters(const struct cib_primitive *primitive, const char *nodes,
				    const char *report, struct problem_list *list)
{
	const char *invalid = skip_prefix(report, REJECTED_INVALID_PREFIX);
	const char *escaped = invalid ?: skip_prefix(report, REJECTED_UNUSABLE_PREFIX);
	AUTO_BUF struct buf reason = BUF_INIT, detail = BUF_INIT;
	struct problem *problem;

	buf_addf(&detail, "runs with its previous parameters on%s: %s; until that is corrected, %s",
		 nodes, unescape_xml_entities(escaped ?: report, &reason),
		 rejection_consequence(primitive, invalid));
	problem = problem_add(list, PROBLEM_REJECTED_PARAMETERS, primitive->id, "", "%s %s",
			      primitive->id, detail.data);
	problem_set_detail(problem, "%s", detail.data);
	fixes_add(&problem->remedy, FIX_OTHER,
		  "crm_resource --resource %s --set-parameter NAME --parameter-value VALUE",
		  primitive->id);
}

/* The nodes that report the same reason share a problem. */
static void find_rejected_parameters(const struct cluster_state *state,
				     const struct cib_primitive *primitive,
				     struct problem_list *list)
{
	AUTO_JSON json_t *nodes_by_report = json_object();

	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		AUTO_BUF struct buf names = BUF_INIT;
		const char *report = state_resource_node_attr(state, name, primitive->id,
							      REJECTED_ATTRIBUTE_SUFFIX);

		if (!report)
			continue;
		buf_addf(&names, "%s %s", json_string_or_empty(nodes_by_report, report), name);
		json_put(nodes_by_report, report, json_sanitized_string(names.data));
	}
	for (void *at = json_object_iter(nodes_by_report); at;
	     at = json_object_iter_next(nodes_by_report, at))
		add_rejected_parameters(primitive, json_string_value(json_object_iter_value(at)),
					json_object_iter_key(at), list);
}

static void find_published_problem(const struct evidence *evidence, const char *node,
				   const xmlNode *attribute, struct problem_list *list)
{
	AUTO_FREE char *id = xstrdup(xml_attr_or_empty(attribute, "name"));
	const char *suffix = strrchr(xml_attr_or_empty(attribute, "name"), '-');
	AUTO_BUF struct buf reason = BUF_INIT;

	unescape_xml_entities(xml_attr_or_empty(attribute, "value"), &reason);
	if (!suffix || !reason.length || strlen(suffix) == strlen(id))
		return;
	id[strlen(id) - strlen(suffix)] = '\0';
	if (!strcmp(suffix, "-degraded"))
		remedy_add_for_report(evidence, add_degraded_attribute(evidence->state, id, node,
								       reason.data, list));
	else if (!strcmp(suffix, UNREADY_ATTRIBUTE_SUFFIX) &&
		 state_find_resource(evidence->state, id))
		remedy_add_for_report(evidence, add_unready_attribute(id, node, reason.data, list));
}

/* Finds the fence devices that work for only some of their nodes. */
static void find_unfenceable_nodes(const struct cluster_state *state, struct problem_list *list)
{
	for (size_t i = 0; i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];
		AUTO_BUF struct buf text = BUF_INIT;

		if (describe_unfenceable_nodes(fence_device_report(state, instance), NULL, &text))
			fixes_add(&add_degradation(list, PROBLEM_DEGRADED, instance->id,
						   instance->node, text.data)
					   ->remedy,
				  FIX_OTHER, "quorate check   # on %s", instance->node);
	}
}

static void find_held_back_resources(const struct cib *cib, const xmlNode *histories,
				     struct problem_list *list)
{
	const char *node = xml_attr_or_empty(histories, "name");

	XML_EACH(history, histories, "resource_history") {
		const char *id = xml_attr_or_empty(history, "id");

		if (cib_node_has_given_way(cib, node, id))
			problem_set_detail(
				problem_add(list, PROBLEM_GIVEN_WAY, id, node,
					    "%s has left %s, which could not serve it", id, node),
				"%s has given way, and is held back until it has been ready for a while",
				node);
	}
}

void find_agent_reports(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;

	find_failed_actions(evidence, list);
	XML_EACH(node, state_section(state, "node_attributes"), "node")
		XML_EACH(attribute, node, "attribute")
			find_published_problem(evidence, xml_attr_or_empty(node, "name"), attribute,
					       list);
	find_unfenceable_nodes(state, list);
	CIB_EACH_PRIMITIVE(primitive, evidence->cib)
		find_rejected_parameters(state, primitive, list);
	XML_EACH(node, state_section(state, "node_history"), "node")
		find_held_back_resources(evidence->cib, node, list);
}
