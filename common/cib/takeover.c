// SPDX-License-Identifier: BSD-3-Clause

#include "cib/takeover.h"

#include <stdarg.h>

#include "base/text.h"
#include "cib/scenario.h"
#include "command/memory.h"
#include "ocf/readiness_report.h"

/* Returns NULL if the node may be available; the scheduler has the last word. */
static const char *describe_unavailable_node(const struct cib *cib, const char *node)
{
	const xmlNode *state = xml_find_child(cib->status, "node_state", "uname", node);

	if (!cib_node_is_online(state))
		return "offline";
	if (cib_node_attr_nvpair_if_true(cib, node, "maintenance"))
		return "in maintenance";
	if (cib_node_attr_nvpair_if_true(cib, node, "standby"))
		return "in standby";
	return NULL;
}

struct takeover_node *takeover_find_node(const struct takeover *takeover, const char *name)
{
	for (size_t i = 0; i < takeover->node_count; i++)
		if (!strcmp(takeover->nodes[i].name, name))
			return &takeover->nodes[i];
	return NULL;
}

static void takeover_add_node(struct takeover *takeover, const struct cib *cib, const char *name)
{
	const char *obstacle;

	if (!name || !strcmp(name, takeover->from) || takeover_find_node(takeover, name))
		return;
	ARRAY_PUSH(takeover->nodes, takeover->node_count, (struct takeover_node){.name = name});
	obstacle = describe_unavailable_node(cib, name);
	if (obstacle)
		takeover_exclude(takeover, name, "%s is %s", name, obstacle);
}

struct takeover takeover_make(const struct cib *cib, const struct cib_primitive *primitive,
			      const char *from)
{
	struct takeover takeover = {.primitive = primitive, .from = from};

	XML_EACH(node, cib_section(cib, "nodes"), "node")
		takeover_add_node(&takeover, cib, xml_get_attr(node, "uname"));
	/* A remote node need not be listed in the configuration. */
	XML_EACH(state, cib->status, "node_state")
		takeover_add_node(&takeover, cib, xml_get_attr(state, "uname"));
	return takeover;
}

void takeover_release(struct takeover *takeover)
{
	for (size_t i = 0; i < takeover->node_count; i++)
		free(takeover->nodes[i].obstacle);
	free(takeover->nodes);
	*takeover = (struct takeover){.nodes = NULL};
}

void takeover_exclude(struct takeover *takeover, const char *node, const char *format, ...)
{
	struct takeover_node *entry = takeover_find_node(takeover, node);
	va_list arguments;

	if (!entry || entry->verdict != TAKEOVER_UNDECIDED)
		return;
	entry->verdict = TAKEOVER_EXCLUDED;
	va_start(arguments, format);
	entry->obstacle = xvasprintf(format, arguments);
	va_end(arguments);
}

size_t takeover_count(const struct takeover *takeover, enum takeover_verdict verdict)
{
	size_t count = 0;

	for (size_t i = 0; i < takeover->node_count; i++)
		count += takeover->nodes[i].verdict == verdict;
	return count;
}

static bool failures_end_when_needed(const struct cib *cib, const struct cib_primitive *primitive,
				     const char *node)
{
	return cib_daemon_clears_failures(cib, primitive) &&
	       (cib_resource_node_attr(cib, node, primitive->id, UNREADY_ATTRIBUTE_SUFFIX) ||
		cib_node_has_given_way(cib, node, primitive->id));
}

static void prepare_scenario(struct scenario *scenario, const struct takeover *takeover)
{
	const struct cib_primitive *primitive = takeover->primitive;

	scenario_ban(scenario, primitive, takeover->from);
	for (size_t i = 0; i < takeover->node_count; i++) {
		const char *node = takeover->nodes[i].name;

		if (takeover->nodes[i].verdict != TAKEOVER_UNDECIDED)
			scenario_ban(scenario, primitive, node);
		else if (failures_end_when_needed(scenario->original, primitive, node))
			scenario_clear_failures(scenario, primitive->id, node);
	}
}

static bool leaves_with_group(const struct cib_primitive *primitive,
			      const struct takeover *takeovers, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (takeovers[i].primitive == primitive ||
		    (primitive->group && takeovers[i].primitive->group == primitive->group))
			return true;
	return false;
}

/* The caller has more recent evidence about the groups that leave. */
static void ban_unable_nodes(struct scenario *scenario, const struct takeover *takeovers,
			     size_t count)
{
	CIB_EACH_PRIMITIVE(primitive, scenario->original) {
		if (leaves_with_group(primitive, takeovers, count))
			continue;
		for (size_t i = 0; i < takeovers->node_count; i++) {
			const char *node = takeovers->nodes[i].name;
			const char *report = cib_resource_node_attr(
				scenario->original, node, primitive->id, UNREADY_ATTRIBUTE_SUFFIX);

			if (readiness_parse(report).level == READINESS_UNABLE)
				scenario_ban(scenario, primitive, node);
		}
	}
}

static bool schedule_hands_over(const struct scheduler_result *schedule,
				const struct cib_primitive *primitive, const char *node)
{
	/* The other instances of a clone without roles take nothing over. */
	if (primitive->clone && !primitive->promotable &&
	    schedule_serves_before(schedule, primitive->id, node, false))
		return false;
	return schedule_serves_after(schedule, primitive->id, node, primitive->promotable);
}

/* Returns whether the transition moves one of the resources, but leaves behind another that would serve. */
static bool strands_service(const struct takeover_plan *plan,
			    const struct scheduler_result *schedule,
			    const struct takeover *takeovers, size_t count)
{
	bool moves_any = false;

	for (size_t i = 0; plan->baseline && i < count; i++)
		moves_any |=
			schedule_serves_anywhere_after(schedule, plan->cib, takeovers[i].primitive);
	return moves_any && schedule_serves_more(plan->baseline, schedule, plan->cib);
}

static void reject_undecided_nodes(struct takeover *takeover)
{
	for (size_t i = 0; i < takeover->node_count; i++)
		if (takeover->nodes[i].verdict == TAKEOVER_UNDECIDED)
			takeover->nodes[i].verdict = TAKEOVER_NOT_PLACED;
}

/* Accepts the node that the scheduler chose, and bans it so that the next simulation reveals another. */
static void record_placement(struct scenario *scenario, const struct scheduler_result *schedule,
			     struct takeover *takeover)
{
	bool is_placed = false;

	for (size_t i = 0; i < takeover->node_count; i++) {
		struct takeover_node *node = &takeover->nodes[i];

		if (node->verdict != TAKEOVER_UNDECIDED ||
		    !schedule_hands_over(schedule, takeover->primitive, node->name))
			continue;
		node->verdict = TAKEOVER_POSSIBLE;
		scenario_ban(scenario, takeover->primitive, node->name);
		is_placed = true;
	}
	if (!is_placed)
		reject_undecided_nodes(takeover);
}

static bool any_node_is_undecided(const struct takeover *takeovers, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (takeover_count(&takeovers[i], TAKEOVER_UNDECIDED))
			return true;
	return false;
}

static struct scenario scenario_of_plan(const struct takeover_plan *plan, const char *from)
{
	struct scenario scenario = scenario_make(plan->cib);

	/* Unlike a failure of the node, this does not make the result depend on its fencing. */
	if (plan->node_is_lost)
		scenario_set_node_attr(&scenario, from, "standby", "on");
	return scenario;
}

/* Leaves the remaining nodes undecided if a move would strand a service. */
static int decide_together(const struct takeover_plan *plan, struct takeover *takeovers,
			   size_t count, struct fault *fault)
{
	AUTO_SCENARIO struct scenario scenario = {.document = NULL};

	if (!plan->simulations_max || !any_node_is_undecided(takeovers, count))
		return 0;
	scenario = scenario_of_plan(plan, takeovers->from);
	for (size_t i = 0; i < count; i++)
		prepare_scenario(&scenario, &takeovers[i]);
	if (plan->heeds_readiness)
		ban_unable_nodes(&scenario, takeovers, count);
	for (size_t left = plan->simulations_max; left && any_node_is_undecided(takeovers, count);
	     left--) {
		AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
		const int r = scenario_simulate(&scenario, plan->deadline, fault, &schedule);

		if (r)
			return r;
		if (strands_service(plan, &schedule, takeovers, count))
			break;
		for (size_t i = 0; i < count; i++)
			record_placement(&scenario, &schedule, &takeovers[i]);
	}
	return 0;
}

int takeover_decide(const struct takeover_plan *plan, struct takeover *takeovers, size_t count,
		    struct fault *fault)
{
	int r = decide_together(plan, takeovers, count, fault);

	/* A resource whose dependents cannot follow must not keep the others from leaving. */
	for (size_t i = 0; !r && plan->baseline && i < count; i++) {
		if (count > 1)
			r = decide_together(plan, &takeovers[i], 1, fault);
		if (!r)
			reject_undecided_nodes(&takeovers[i]);
	}
	return r;
}

int takeover_decide_intention(const struct takeover_plan *plan, struct takeover *takeovers,
			      size_t count, struct fault *fault)
{
	AUTO_SCENARIO struct scenario scenario = scenario_of_plan(plan, takeovers->from);
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	int r;

	scenario_restore_nodes(&scenario, takeovers->from);
	r = scenario_simulate(&scenario, plan->deadline, fault, &schedule);
	for (struct takeover *one = takeovers; !r && one < takeovers + count; one++)
		for (size_t i = 0; i < one->node_count; i++)
			one->is_intended |=
				schedule_hands_over(&schedule, one->primitive, one->nodes[i].name);
	return r;
}
