// SPDX-License-Identifier: BSD-3-Clause
/* Problems in Pacemaker's state of the resources, and in their readiness for a failover. */

#include "base/text.h"
#include "cli/cluster/follows.h"
#include "cli/cluster/writers.h"
#include "cli/explain/diagnosis.h"
#include "cli/fencing/devices.h"
#include "cli/problems/finders.h"
#include "command/json_members.h"

/* Adds a condition of one instance. The words complete "RESOURCE is". */
static struct problem *add_condition(struct problem_list *list, enum problem_kind kind,
				     const struct instance_state *instance, const char *words,
				     const char *nodes)
{
	struct problem *problem = problem_add(list, kind, instance->id, instance->node ?: "",
					      "%s is %s%s", instance->id, words, nodes);

	problem_set_detail(problem, "%s%s", words, nodes);
	fixes_add(&problem->remedy, FIX_OTHER, "quorate why %s", instance->id);
	return problem;
}

static void add_unmanaged_instance(const struct evidence *evidence,
				   const struct instance_state *instance, struct problem_list *list)
{
	const struct resource_state *resource = state_find_resource(evidence->state, instance->id);
	const struct cib_primitive *primitive = cib_find_primitive(evidence->cib, resource->id);
	struct problem *problem =
		problem_add(list, PROBLEM_UNMANAGED, instance->id, instance->node ?: "",
			    "%s is unmanaged%s%s, so Pacemaker does not recover it", instance->id,
			    instance->node ? " on " : "", instance->node ?: "");

	problem_set_detail(problem, "%s",
			   xml_attr_is_true(instance->element, "maintenance") ? "maintenance" :
										"unmanaged");
	if (primitive)
		fixes_add_deletion(&problem->remedy,
				   cib_unmanaged_nvpair(evidence->cib, primitive->element));
}

static void find_withheld_address(const struct evidence *evidence,
				  const struct instance_state *instance, struct problem_list *list)
{
	const struct resource_state *resource = state_find_resource(evidence->state, instance->id);
	AUTO_BUF struct buf reason = BUF_INIT;
	struct problem *problem;

	if (!instance_is_withheld(evidence->state, instance, &reason))
		return;
	problem = problem_add(
		list, PROBLEM_WITHHELD, instance->id, instance->node,
		"%s is started on %s, but its address is withheld: %s. It comes up automatically once that primary has all commits of the other",
		instance->id, instance->node, reason.data);
	problem_set_detail(problem, "withheld on %s", instance->node);
	if (resource_serves_clients(evidence->state, resource))
		problem->severity = SEVERITY_ERROR;
	CIB_EACH_PRIMITIVE(database, evidence->cib)
		if (is_dual_primary_database(evidence->cib, database) &&
		    resource_follows(evidence->cib, &evidence->links, resource->id, database))
			fixes_add(&problem->remedy, FIX_OTHER, "quorate-mysql status %s",
				  database->id);
}

/* Appends the instance's nodes, and adds a problem for each that is not online. */
static void find_absent_hosts(const struct cluster_state *state,
			      const struct instance_state *instance, struct buf *nodes,
			      struct problem_list *list)
{
	XML_EACH(on, instance->element, "node") {
		const char *name = xml_attr_or_empty(on, "name");
		const char *status = state_node_status(state_find_node(state, name));

		buf_addf(nodes, "%s%s", nodes->length ? " " : "", name);
		if (!state_node_is_online(state, name))
			problem_set_detail(problem_add(list, PROBLEM_INSTANCE, instance->id, name,
						       "%s was active on %s, which is %s",
						       instance->id, name, status),
					   "%s is %s", name, status);
	}
	buf_adds(nodes, nodes->length ? "" : "no node");
}

static void find_instance_problems(const struct evidence *evidence,
				   const struct instance_state *instance, struct problem_list *list)
{
	const xmlNode *element = instance->element;
	AUTO_BUF struct buf nodes = BUF_INIT;

	find_absent_hosts(evidence->state, instance, &nodes, list);
	if (instance->failed)
		(void)add_condition(list, PROBLEM_INSTANCE, instance, "failed on ", nodes.data);
	if (xml_attr_is_true(element, "failure_ignored"))
		problem_set_detail(add_condition(list, PROBLEM_INSTANCE, instance,
						 "failing, which Pacemaker ignores, on ",
						 nodes.data),
				   "failure ignored on %s", nodes.data);
	if (xml_attr_is_true(element, "blocked"))
		(void)add_condition(list, PROBLEM_INSTANCE, instance, "blocked", "");
	else if (!instance->managed)
		add_unmanaged_instance(evidence, instance, list);
	find_withheld_address(evidence, instance, list);
	if (instance->orphaned && instance->node)
		(void)add_condition(list, PROBLEM_INSTANCE, instance, "orphaned on ", nodes.data);
	if (cib_parse_score(xml_get_attr(element, "nodes_running_on")) > 1)
		(void)add_condition(list, PROBLEM_MULTIPLE_ACTIVE, instance,
				    "active on more than one node", "");
	if (xml_get_attr(element, "locked_to"))
		(void)add_condition(list, PROBLEM_INSTANCE, instance, "locked to ",
				    xml_get_attr(element, "locked_to"));
}

/* The scheduler's explanation replaces the text and the remedy, if there is one. */
static void add_inactive_resource(const struct instance_state *first, bool is_running,
				  struct problem_list *list)
{
	struct problem *problem = problem_add(
		list, instance_is_fence_device(first) ? PROBLEM_DEVICE_STOPPED : PROBLEM_DOWN,
		first->id, "", "%s is not %s", first->id, is_running ? "promoted" : "running");

	if (is_running)
		problem_set_detail(problem, "not promoted");
	fixes_add(&problem->remedy, FIX_OTHER, "quorate why %s", first->id);
}

/* Examines the instances that share this one's id. Only a globally unique clone has several such sets. */
static void find_problems_of_instances(const struct evidence *evidence,
				       const struct instance_state *first,
				       struct problem_list *list)
{
	const struct resource_state *resource = state_find_resource(evidence->state, first->id);
	const bool is_promotable = resource_is_promotable(evidence->cib, resource);
	const bool is_serving = is_promotable ? resource->promoted : resource->running;
	bool is_running = false;

	STATE_EACH_INSTANCE(instance, resource) {
		if (strcmp(instance->id, first->id) != 0 || (instance->orphaned && !instance->node))
			continue;
		find_instance_problems(evidence, instance, list);
		is_running |= instance->running;
	}
	if (is_promotable && resource_is_multiply_active(evidence->state, evidence->cib, resource))
		(void)add_condition(list, PROBLEM_MULTIPLE_ACTIVE, first,
				    "promoted on more nodes than promoted-max allows", "");
	if ((is_running && is_serving) || instances_are_disabled(evidence->cib, first))
		return;
	if (!is_serving &&
	    !problem_find_in_range(list, PROBLEM_DOWN, PROBLEM_DEVICE_STOPPED, first->id, NULL))
		add_inactive_resource(first, is_running, list);
	else
		(void)add_condition(list, PROBLEM_INSTANCE, first,
				    is_running ? "not promoted" : "not running", "");
}

static void find_pending_starts(const struct cluster_state *state, struct problem_list *list)
{
	for (size_t i = 0; i < state->pending_start_count; i++) {
		const struct pending_start *start = &state->pending_starts[i];
		struct problem *problem = problem_add(list, PROBLEM_START_PENDING,
						      start->resource->id, start->node,
						      "%s has not started on %s yet",
						      start->resource->id, start->node);

		problem_set_detail(problem, "not started on %s yet", start->node);
		fixes_add(&problem->remedy, FIX_OTHER,
			  "quorate check   # on %s, if the start keeps failing", start->node);
	}
}

static void find_move_bans(const struct evidence *evidence, struct problem_list *list)
{
	XML_EACH(ban, state_section(evidence->state, "bans"), "ban") {
		const char *id = xml_attr_or_empty(ban, "resource"),
			   *node = xml_attr_or_empty(ban, "node");
		struct problem *problem;

		if (!starts_with(xml_attr_or_empty(ban, "id"), "cli-ban-"))
			continue;
		problem = problem_add(list, PROBLEM_BANNED, id, node,
				      "%s was banned from %s by a move or ban command", id, node);
		problem_set_detail(problem, "banned from %s", node);
		fixes_add_deletion(&problem->remedy,
				   xml_find_self_or_ancestor(cib_element(evidence->cib,
									 xml_get_attr(ban, "id")),
							     "rsc_location"));
	}
}

static void find_impossible_failovers(const json_t *services, struct problem_list *list)
{
	JSON_EACH(service, services) {
		const char *id = json_string_or_empty(service, "resource"),
			   *reason = json_string_or_empty(service, "reason");
		const bool is_unknown = json_is_null(json_object_get(service, "possible"));
		struct problem *problem;

		if (json_get_bool(service, "healthy"))
			continue;
		problem = problem_add(
			list, is_unknown ? PROBLEM_FAILOVER_UNKNOWN : PROBLEM_NO_FAILOVER, id, "",
			is_unknown ? "cannot determine whether %s could fail over: %s" :
				     "no node could take over %s: %s",
			id, reason);
		problem_set_detail(problem, "%s", reason);
	}
}

void find_resource_problems(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;
	bool has_service = false;

	for (size_t i = 0; i < state->instance_count; i++) {
		has_service |= !instance_is_fence_device(&state->instances[i]);
		if (instance_is_first_with_id(state, &state->instances[i]))
			find_problems_of_instances(evidence, &state->instances[i], list);
	}
	if (!has_service)
		(void)problem_add(list, PROBLEM_NO_SERVICE, "", "", "no service is configured");
	find_pending_starts(state, list);
	find_move_bans(evidence, list);
	find_impossible_failovers(evidence->failover, list);
}
