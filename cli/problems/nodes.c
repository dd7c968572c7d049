// SPDX-License-Identifier: BSD-3-Clause
/* Problems of the nodes, and of their fencing. */

#include "cli/explain/diagnosis.h"
#include "cli/fencing/fencing.h"
#include "cli/problems/finders.h"
#include "command/json_members.h"

static void add_unclean_node(const struct evidence *evidence, const xmlNode *node,
			     struct problem_list *list)
{
	const char *name = xml_attr_or_empty(node, "name");
	AUTO_FINDINGS struct findings advice = FINDINGS_INIT;
	struct problem *problem;

	findings_add(&advice, "%s %s, and resources cannot be recovered until it is fenced", name,
		     xml_attr_is_true(node, "online") ? "is unclean" : "was lost");
	append_fencing_advice(evidence->cib, evidence->state, evidence->fencing_failures, name,
			      &advice);
	problem = problem_add(list, PROBLEM_NODE_UNCLEAN, "", name, "%s", advice.items->text.data);
	/* A remedy may be pasted as a whole, and must then not declare a running node to be off. */
	for (size_t i = 0; i < advice.items->fixes.count; i++) {
		const struct fix *fix = &advice.items->fixes.items[i];

		if (fix->kind == FIX_CONFIRM_FENCED)
			fixes_add(&problem->remedy, FIX_OTHER,
				  "# or, only if %s is certainly off: stonith_admin --confirm %s",
				  name, name);
		else
			fixes_add_quoted(&problem->remedy, fix->kind, fix->command);
	}
	if (!xml_attr_equals(node, "type", "member") &&
	    !fencing_find_failure(evidence->fencing_failures, name, false))
		problem->why_array = WHY_NONE;
}

/* Fencing erases a node's operation history. A node that has one has rejoined since the event. */
static bool is_offline_since_fencing(const struct evidence *evidence, const char *name)
{
	const xmlNode *node_state =
		xml_find_child(evidence->cib->status, "node_state", "uname", name);

	if (xml_count_in_tree(node_state, "lrm_resource"))
		return false;
	XML_EACH(event, state_section(evidence->state, "fence_history"), "fence_event")
		if (xml_attr_equals(event, "target", name) && fence_event_is_power_off(event))
			return true;
	return false;
}

static void add_offline_node(const struct evidence *evidence, const xmlNode *node,
			     struct problem_list *list)
{
	const char *name = xml_attr_or_empty(node, "name");
	struct problem *problem;

	if (xml_attr_is_true(node, "expected_up"))
		problem = problem_add(list, PROBLEM_NODE_LOST, "", name, "%s was lost", name);
	else if (is_offline_since_fencing(evidence, name))
		problem = problem_add(list, PROBLEM_NODE_FENCED, "", name,
				      "%s was fenced and is offline", name);
	else
		problem = problem_add(list, PROBLEM_NODE_OFFLINE, "", name, "%s is offline", name);
	if (xml_attr_equals(node, "type", "member"))
		fixes_add_node_start(&problem->remedy, evidence->corosync_settings, name);
	else
		fixes_add(&problem->remedy, FIX_OTHER, "quorate why %s", name);
}

static void add_planned_state(const struct evidence *evidence, const char *name,
			      enum problem_kind kind, const char *attribute,
			      struct problem_list *list)
{
	fixes_add_deletion(
		&problem_add(list, kind, "", name, "%s is in %s", name, attribute)->remedy,
		cib_node_attr_nvpair_if_true(evidence->cib, name, attribute));
}

static void find_node_state(const struct evidence *evidence, const xmlNode *node,
			    struct problem_list *list)
{
	const char *name = xml_attr_or_empty(node, "name"), *status = state_node_status(node);

	if (!strcmp(status, "unclean"))
		add_unclean_node(evidence, node, list);
	else if (!strcmp(status, "pending"))
		fixes_add(&problem_add(
				   list, PROBLEM_NODE_JOINING, "", name,
				   "%s runs Corosync, but its Pacemaker has not joined the cluster",
				   name)
				   ->remedy,
			  FIX_RETURN_TO_SERVICE, "systemctl start pacemaker   # on %s", name);
	/* A guest node is offline if its resource is stopped, which is that resource's problem. */
	else if (!strcmp(status, "offline") && !xml_get_attr(node, "id_as_resource"))
		add_offline_node(evidence, node, list);
	else if (!strcmp(status, "shutdown"))
		fixes_add_node_start(&problem_add(list, PROBLEM_NODE_SHUTDOWN, "", name,
						  "%s is shutting down", name)
					      ->remedy,
				     evidence->corosync_settings, name);
	else if (!strcmp(status, "maintenance"))
		add_planned_state(evidence, name, PROBLEM_NODE_MAINTENANCE, status, list);
	else if (!strcmp(status, "standby") && !xml_attr_is_true(node, "standby_onfail"))
		add_planned_state(evidence, name, PROBLEM_NODE_STANDBY, status, list);
}

static void find_node_health(const xmlNode *node, struct problem_list *list)
{
	const char *name = xml_attr_or_empty(node, "name");

	if (xml_attr_is_true(node, "standby_onfail"))
		fixes_add(&problem_add(list, PROBLEM_NODE_UNHEALTHY, "", name,
				       "%s is in standby after a failure (on-fail=standby)", name)
				   ->remedy,
			  FIX_CLEAR_FAILURE, "crm_resource --cleanup --node %s", name);
	if (xml_attr_equals(node, "health", "red"))
		fixes_add(&problem_add(list, PROBLEM_NODE_UNHEALTHY, "", name,
				       "the health of %s is red", name)
				   ->remedy,
			  FIX_OTHER,
			  "cibadmin --query --xpath '//nvpair[starts-with(@name, \"#health\")]'");
}

/* crm_mon adds the expected value to the attributes of ping resources. */
static void find_degraded_connectivity(const xmlNode *attributes, struct problem_list *list)
{
	const char *node = xml_attr_or_empty(attributes, "name");

	XML_EACH(attribute, attributes, "attribute") {
		const char *name = xml_attr_or_empty(attribute, "name"),
			   *value = xml_attr_or_empty(attribute, "value"),
			   *expected = xml_get_attr(attribute, "expected");
		struct problem *problem;

		if (!expected || cib_parse_score(value) >= cib_parse_score(expected))
			continue;
		problem = problem_add(list, PROBLEM_CONNECTIVITY, "", node,
				      "%s does not reach all of its ping hosts", node);
		problem_set_detail(problem, "connectivity is degraded: %s is %s, expected %s", name,
				   value, expected);
		fixes_add(&problem->remedy, FIX_OTHER, "attrd_updater --query --all --name %s",
			  name);
	}
}

static void add_fencing_problem(struct problem_list *list, enum problem_kind kind, const char *node,
				const char *detail)
{
	struct problem *problem =
		problem_add(list, kind, "", node, "%s%s%s", node, *node ? ": " : "", detail);

	problem_set_detail(problem, "%s", detail);
	fixes_add(&problem->remedy, FIX_OTHER, "stonith_admin --history %s --verbose",
		  *node ? node : "*");
	/* A failure stays in the history, so it is a current problem only while its target is unclean. */
	if (kind == PROBLEM_FENCING_FAILED && !problem_find(list, PROBLEM_NODE_UNCLEAN, "", node))
		problem->severity = SEVERITY_NOTE;
}

static void find_fencing_problems(const struct evidence *evidence, struct problem_list *list)
{
	const xmlNode *history = state_section(evidence->state, "fence_history");
	AUTO_BUF struct buf text = BUF_INIT;

	if (xml_get_attr(history, "status")) {
		buf_addf(&text, "cannot read the fencing history: %s",
			 xml_get_attr(history, "status"));
		add_fencing_problem(list, PROBLEM_FENCING_HISTORY, "", text.data);
	}
	JSON_EACH(failure, evidence->fencing_failures) {
		buf_clear(&text);
		add_fencing_problem(list, PROBLEM_FENCING_FAILED,
				    json_string_or_empty(failure, "node"),
				    fencing_describe_failure(failure, &text));
	}
	XML_EACH(event, history, "fence_event") {
		if (!xml_attr_equals(event, "status", "pending"))
			continue;
		buf_clear(&text);
		buf_addf(&text, "fencing (%s) is pending", xml_attr_or_empty(event, "action"));
		add_fencing_problem(list, PROBLEM_FENCING_IN_PROGRESS,
				    xml_attr_or_empty(event, "target"), text.data);
	}
}

void find_node_problems(const struct evidence *evidence, struct problem_list *list)
{
	XML_EACH(node, state_section(evidence->state, "nodes"), "node") {
		find_node_state(evidence, node, list);
		find_node_health(node, list);
	}
	XML_EACH(node, state_section(evidence->state, "node_attributes"), "node")
		find_degraded_connectivity(node, list);
	find_fencing_problems(evidence, list);
}
