// SPDX-License-Identifier: BSD-3-Clause

#include "cib/schedule.h"

#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/text.h"
#include "cib/cib.h"
#include "cib/program.h"
#include "command/memory.h"

/* An action of the transition graph, by its number. */
struct transition_action {
	const xmlNode *element;
	size_t pending_inputs; /* inputs that have not run */
	size_t first_edge;     /* first edge to an action that waits for this one; 0: none */
	size_t sequence;       /* its place in the simulated order */
	const struct transition_action
		*last_input; /* the last role change that precedes it, or NULL */
};

struct transition_edge {
	size_t to_action, next_edge;
};

static size_t transition_action_id(const xmlNode *action)
{
	return strtoul(xml_attr_or(action, "id", "0"), NULL, 10);
}

static const xmlNode *action_of_synapse(const xmlNode *synapse)
{
	return xml_child(xml_child(synapse, "action_set"), NULL);
}

static const char *resource_of_action(const xmlNode *action)
{
	return xml_get_attr(xml_child(action, "primitive"), "id");
}

static bool changes_role(const xmlNode *action)
{
	return resource_of_action(action) &&
	       word_is_in(xml_attr_or_empty(action, "operation"),
			  "start stop promote demote migrate_to migrate_from");
}

/* Passes a role change on through pseudo-actions, probes and notifications, but not to its own resource. */
static void inherit_last_input(const struct transition_action *from, struct transition_action *to)
{
	const struct transition_action *input = changes_role(from->element) ? from :
									      from->last_input;
	const char *resource = changes_role(to->element) ? resource_of_action(to->element) : "";

	if (input && strcmp(resource_of_action(input->element), resource) != 0 &&
	    (!to->last_input || input->sequence > to->last_input->sequence))
		to->last_input = input;
}

/* Simulates running every action whose inputs have run, as the controller would. */
static void transition_simulate(struct transition_action *actions, size_t count,
				const struct transition_edge *edges)
{
	AUTO_FREE size_t *queue = xcalloc(count, sizeof(*queue));
	size_t queued = 0;

	for (size_t i = 0; i < count; i++)
		if (!actions[i].pending_inputs)
			queue[queued++] = i;
	for (size_t sequence = 0; queued; sequence++) {
		struct transition_action *done = &actions[queue[--queued]];

		done->sequence = sequence;
		for (size_t e = done->first_edge; e; e = edges[e].next_edge) {
			inherit_last_input(done, &actions[edges[e].to_action]);
			if (!--actions[edges[e].to_action].pending_inputs)
				queue[queued++] = edges[e].to_action;
		}
	}
}

/* Records whether a start or promotion never runs, or which other resource it waits for. */
static void schedule_record_wait(struct scheduler_result *schedule,
				 const struct transition_action *action)
{
	const char *resource = resource_of_action(action->element);

	if (!resource ||
	    !word_is_in(xml_attr_or_empty(action->element, "operation"), "start promote"))
		return;
	if (action->pending_inputs)
		ARRAY_PUSH(schedule->deadlocked_resources, schedule->deadlocked_count, resource);
	else if (action->last_input)
		ARRAY_PUSH(schedule->awaited_actions, schedule->awaited_count,
			   ((struct awaited_action){resource, action->last_input->element}));
}

static void schedule_analyze_graph(struct scheduler_result *schedule)
{
	const xmlNode *graph = xmlDocGetRootElement(schedule->transition_graph);
	AUTO_FREE struct transition_action *actions = NULL;
	AUTO_FREE struct transition_edge *edges = NULL;
	size_t count = 1, edge_count = xml_count_in_tree(graph, "trigger") + 1;

	XML_EACH(synapse, graph, "synapse")
		if (transition_action_id(action_of_synapse(synapse)) >= count)
			count = transition_action_id(action_of_synapse(synapse)) + 1;
	actions = xcalloc(count, sizeof(*actions));
	edges = xcalloc(edge_count, sizeof(*edges));
	XML_EACH(synapse, graph, "synapse") {
		const size_t to = transition_action_id(action_of_synapse(synapse));

		actions[to].element = action_of_synapse(synapse);
		XML_EACH(trigger, xml_child(synapse, "inputs"), "trigger") {
			const size_t from = transition_action_id(xml_child(trigger, NULL));

			if (from >= count)
				continue;
			edges[--edge_count] =
				(struct transition_edge){to, actions[from].first_edge};
			actions[from].first_edge = edge_count;
			actions[to].pending_inputs++;
		}
	}
	transition_simulate(actions, count, edges);
	for (size_t i = 0; i < count; i++)
		schedule_record_wait(schedule, &actions[i]);
}

int schedule_simulate(const struct buf *cib, const struct deadline *deadline, struct fault *fault,
		      struct scheduler_result *ret_schedule)
{
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	AUTO_BUF struct buf output = BUF_INIT, graph = BUF_INIT;
	char cib_path[TEMP_FILE_PATH_MAX], graph_path[TEMP_FILE_PATH_MAX];
	AUTO_CLOSE int cib_file = temp_file_create(cib, fault, cib_path);
	AUTO_CLOSE int graph_file = temp_file_create(&graph, fault, graph_path);
	/* Without --save-output, crm_simulate writes a working copy into Pacemaker's directory. */
	const char *const argv[] = {"crm_simulate",    "--run",	     "--show-scores",
				    "--output-as=xml", "--xml-file", cib_path,
				    "--save-output",   cib_path,     "--save-graph",
				    graph_path,	       NULL};
	const xmlNode *root;
	int r;

	if (cib_file < 0 || graph_file < 0)
		return cib_file < 0 ? cib_file : graph_file;
	r = program_read_output(argv, deadline, fault, &output);
	if (r)
		return r;
	r = temp_file_read(graph_file, &graph);
	if (r)
		return fault_set_errno(fault, r, "cannot read the transition graph");
	r = xml_parse("the output of crm_simulate", output.data, output.length, fault,
		      &schedule.simulate_output);
	if (!r)
		r = xml_parse("the transition graph", graph.data, graph.length, fault,
			      &schedule.transition_graph);
	if (r)
		return r;
	root = xmlDocGetRootElement(schedule.simulate_output);
	xml_resource_index_build(xml_child(root, "actions"), "rsc_action", "resource",
				 &schedule.actions);
	xml_resource_index_build(xml_child(root, "allocations"), "node_weight", "id",
				 &schedule.scores);
	xml_resource_index_build(xml_child(root, "cluster_status"), "resource", "id",
				 &schedule.instances);
	schedule_analyze_graph(&schedule);
	*ret_schedule = schedule;
	schedule = SCHEDULE_INIT;
	return 0;
}

void schedule_release(struct scheduler_result *schedule)
{
	free(schedule->deadlocked_resources);
	free(schedule->awaited_actions);
	xml_resource_index_release(&schedule->actions);
	xml_resource_index_release(&schedule->scores);
	xml_resource_index_release(&schedule->instances);
	xml_release(&schedule->simulate_output);
	xml_release(&schedule->transition_graph);
	*schedule = SCHEDULE_INIT;
}

static bool action_activates(const xmlNode *action, bool promoted)
{
	const char *role = xml_attr_or(action, "next-role", xml_get_attr(action, "role"));

	return !xml_attr_is_true(action, "blocked") && !xml_attr_equals(action, "action", "stop") &&
	       (!promoted || role_is_promoted(role));
}

const xmlNode *schedule_find_start_or_promote(const struct scheduler_result *schedule,
					      const char *resource, bool promoted)
{
	const xmlNode *action;

	for (size_t at = 0; (action = xml_resource_index_next(&schedule->actions, resource, &at));)
		if (action_activates(action, promoted))
			break;
	return action;
}

bool schedule_serves_before(const struct scheduler_result *schedule, const char *resource,
			    const char *node, bool promoted)
{
	const xmlNode *instance;

	for (size_t at = 0;
	     (instance = xml_resource_index_next(&schedule->instances, resource, &at));)
		if (xml_find_child(instance, "node", "name", node) &&
		    !xml_attr_is_true(instance, "failed") &&
		    (!promoted || role_is_promoted(xml_get_attr(instance, "role"))))
			return true;
	return false;
}

bool schedule_serves_after(const struct scheduler_result *schedule, const char *resource,
			   const char *node, bool promoted)
{
	bool is_affected = false;
	const xmlNode *action;

	for (size_t at = 0;
	     (action = xml_resource_index_next(&schedule->actions, resource, &at));) {
		const bool ends_here = !strcmp(schedule_action_node(action), node);

		if (ends_here && action_activates(action, promoted))
			return !schedule_is_deadlocked(schedule, resource);
		is_affected |= ends_here || xml_attr_equals(action, "source", node);
	}
	return !is_affected && schedule_serves_before(schedule, resource, node, promoted);
}

bool schedule_serves_anywhere_after(const struct scheduler_result *schedule, const struct cib *cib,
				    const struct cib_primitive *primitive)
{
	XML_EACH(state, cib->status, "node_state")
		if (schedule_serves_after(schedule, primitive->id,
					  xml_attr_or_empty(state, "uname"), primitive->promotable))
			return true;
	return false;
}

bool schedule_serves_more(const struct scheduler_result *schedule,
			  const struct scheduler_result *other, const struct cib *cib)
{
	CIB_EACH_PRIMITIVE(primitive, cib)
		if (schedule_serves_anywhere_after(schedule, cib, primitive) &&
		    !schedule_serves_anywhere_after(other, cib, primitive))
			return true;
	return false;
}

bool schedule_interrupts_any(const struct scheduler_result *schedule, bool ignores_restarts)
{
	for (size_t i = 0; i < schedule->actions.count; i++) {
		const xmlNode *action = schedule->actions.elements[i];
		const char *name = xml_attr_or_empty(action, "action");

		/* The scheduler names a role only for a promotable instance. */
		if (ignores_restarts && !strcmp(name, "restart") && !xml_get_attr(action, "role"))
			continue;
		if (!word_is_in(name, "start promote reload"))
			return true;
	}
	return false;
}

const xmlNode *schedule_find_blocked_action(const struct scheduler_result *schedule,
					    const char *resource)
{
	const xmlNode *action;

	for (size_t at = 0; (action = xml_resource_index_next(&schedule->actions, resource, &at));)
		if (xml_attr_is_true(action, "blocked"))
			break;
	return action;
}

const char *schedule_action_node(const xmlNode *action)
{
	return xml_attr_or(action, "dest",
			   xml_attr_or(action, "node", xml_attr_or_empty(action, "source")));
}

bool schedule_is_deadlocked(const struct scheduler_result *schedule, const char *resource)
{
	for (size_t i = 0; i < schedule->deadlocked_count; i++)
		if (is_instance_of(schedule->deadlocked_resources[i], resource))
			return true;
	return false;
}

const xmlNode *schedule_find_awaited_action(const struct scheduler_result *schedule,
					    const char *resource)
{
	for (size_t i = 0; i < schedule->awaited_count; i++)
		if (is_instance_of(schedule->awaited_actions[i].resource, resource))
			return schedule->awaited_actions[i].action;
	return NULL;
}

long schedule_node_score(const struct scheduler_result *schedule, const char *resource,
			 const char *node)
{
	long best = -CIB_INFINITY;
	const xmlNode *weight;

	for (size_t at = 0; (weight = xml_resource_index_next(&schedule->scores, resource, &at));) {
		const char *stage = xml_attr_or_empty(weight, "function");

		/* Groups and clones also print their members' scores before colocations apply. */
		if (xml_attr_equals(weight, "node", node) &&
		    (strstr(stage, "primitive") || strstr(stage, "native")) &&
		    cib_parse_score(xml_get_attr(weight, "score")) > best)
			best = cib_parse_score(xml_get_attr(weight, "score"));
	}
	return best;
}
