// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks that colocated resources also start in order. A new ordering constraint is simulated before it
 * is suggested. Also checks that the addresses of dual-primary databases are protected.
 */

#include <string.h>

#include "base/text.h"
#include "cib/cib.h"
#include "cib/schedule.h"
#include "cli/check/rules.h"
#include "cli/check/writers.h"
#include "cli/cluster/state.h"
#include "cli/cluster/writers.h"
#include "command/memory.h"

enum order_simulation_result {
	ORDER_NOT_SIMULATED, /* the scheduler could not be run */
	ORDER_SAFE,
	ORDER_BLOCKS_START, /* with this constraint, fewer resources can start or be promoted */
};

struct proposed_order {
	const char *first, *then;
	const char *first_action, *then_action; /* "start" or "promote" */
	bool optional;
	const xmlNode *order_to_modify; /* an existing constraint, or NULL */
	enum order_simulation_result simulation_result;
};

#define SIMULATED_NODE_COUNT 3

/* These would keep a resource stopped, and so hide the effect of a new ordering constraint on it. */
static bool cold_start_omits_element(const xmlNode *element, const void *context)
{
	return xml_has_tag(element, "rsc_location") || xml_has_tag(element, "rsc_ticket") ||
	       (xml_has_tag(element->parent, "meta_attributes") &&
		word_is_in(xml_attr_or_empty(element, "name"),
			   "target-role is-managed maintenance"));
}

static void cold_start_print_node_states(const struct cib *cib, struct buf *text)
{
	buf_adds(text, "<status>");
	for (int n = 1; n <= SIMULATED_NODE_COUNT; n++) {
		buf_addf(
			text,
			"<node_state id='%d' uname='quorate.%d' in_ccm='true' crmd='online' join='member' expected='member'><transient_attributes id='%d'><instance_attributes id='status-%d'>",
			n, n, n, n);
		for (size_t i = 0; i < cib->primitive_count; i++) {
			if (!cib->primitives[i].promotable)
				continue;
			buf_addf(text, "<nvpair id='status-%d-%zu' value='1' name=\"master-", n, i);
			xml_escape(text, cib->primitives[i].id);
			buf_adds(text, "\"/>");
		}
		buf_adds(text, "</instance_attributes></transient_attributes></node_state>");
	}
	buf_adds(text, "</status>");
}

static void cold_start_print_rsc_order(const struct proposed_order *order, size_t number,
				       struct buf *text)
{
	buf_addf(
		text,
		"<rsc_order id='quorate.order.%zu' kind='%s' first-action='%s' then-action='%s' first=\"",
		number, order->optional ? "Optional" : "Mandatory", order->first_action,
		order->then_action);
	xml_escape(text, order->first);
	buf_adds(text, "\" then=\"");
	xml_escape(text, order->then);
	buf_adds(text, "\"/>");
}

/*
 * Prints a CIB for simulating a cold start: idle nodes, the configured resources and constraints,
 * and those new ordering constraints that are marked ORDER_SAFE.
 */
static void cold_start_print_cib(const struct cib *cib, const struct proposed_order *orders,
				 size_t count, struct buf *text)
{
	static const char *const sections[] = {"resources", "tags", "rsc_defaults", "op_defaults"};

	buf_adds(text,
		 "<cib admin_epoch='0' epoch='1' num_updates='0' have-quorum='1' validate-with=\"");
	xml_escape(text, xml_attr_or(cib->root, "validate-with", "none"));
	buf_adds(
		text,
		"\"><configuration><crm_config><cluster_property_set id='quorate.options'><nvpair id='quorate.fencing' name='stonith-enabled' value='false'/><nvpair id='quorate.probes' name='enable-startup-probes' value='false'/></cluster_property_set></crm_config><nodes>");
	for (int n = 1; n <= SIMULATED_NODE_COUNT; n++)
		buf_addf(text, "<node id='%d' uname='quorate.%d'/>", n, n);
	buf_adds(text, "</nodes>");
	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		xml_print(cib_section(cib, sections[i]), cold_start_omits_element, NULL, text);
	buf_adds(text, "<constraints>");
	XML_EACH(constraint, cib_section(cib, "constraints"), NULL)
		xml_print(constraint, cold_start_omits_element, NULL, text);
	for (size_t i = 0; i < count; i++)
		if (orders[i].simulation_result == ORDER_SAFE)
			cold_start_print_rsc_order(&orders[i], i, text);
	buf_adds(text, "</constraints></configuration>");
	cold_start_print_node_states(cib, text);
	buf_adds(text, "</cib>");
}

/* Returns the number of actions that cannot run, or -1 if the simulation fails. */
static long cold_start_count_blocked_actions(const struct check_input *input,
					     const struct proposed_order *orders, size_t count)
{
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	long blocked = 0;

	cold_start_print_cib(&input->cib, orders, count, &text);
	if (schedule_simulate(&text, &input->tool_deadline, NULL, &schedule))
		return -1;
	for (size_t i = 0; i < schedule.actions.count; i++)
		blocked += xml_attr_is_true(schedule.actions.elements[i], "blocked");
	return blocked + (long)schedule.deadlocked_count;
}

/*
 * Sets the result of each proposed constraint. Those marked safe are also safe in combination. The
 * simulation starts all resources from scratch on idle nodes, because an ordering loop has no
 * effect on resources that are already running.
 */
static void simulate_proposed_orders(const struct check_input *input, struct proposed_order *orders,
				     size_t count)
{
	long with_all, before, blocked;

	for (size_t i = 0; i < count; i++)
		orders[i].simulation_result = ORDER_SAFE;
	with_all = count ? cold_start_count_blocked_actions(input, orders, count) : 0;
	if (!with_all)
		return;
	blocked = before = with_all < 0 ? -1 : cold_start_count_blocked_actions(input, orders, 0);
	if (before >= 0 && with_all <= before)
		return;
	for (size_t i = 0; i < count; i++) {
		if (blocked >= 0)
			blocked = cold_start_count_blocked_actions(input, orders, i + 1);
		if (blocked < 0)
			orders[i].simulation_result = ORDER_NOT_SIMULATED;
		else if (blocked > before)
			orders[i].simulation_result = ORDER_BLOCKS_START;
	}
}

/* The ordering constraints between top-level resources, which are numbered by cib_element_position(). */
struct order_graph {
	const struct cib *cib;
	struct order_vertex {
		size_t first_edge;	   /* 0 ends the list */
		size_t visited_generation; /* number of the last search that reached this vertex */
		size_t stack_next;	   /* the vertex below this one on that search's stack */
	} * vertices;
	struct order_edge {
		size_t to_vertex, next_edge;
	} * edges;
	size_t edge_count, search_generation;
};

static size_t order_vertex_index(const struct order_graph *graph, const char *id)
{
	return cib_element_position(graph->cib, cib_toplevel_rsc_id(graph->cib, id));
}

static void order_graph_add_edge(struct order_graph *graph, const char *first, const char *then)
{
	struct order_vertex *from = &graph->vertices[order_vertex_index(graph, first)];

	graph->edges[++graph->edge_count] =
		(struct order_edge){order_vertex_index(graph, then), from->first_edge};
	from->first_edge = graph->edge_count;
}

static bool order_graph_has_path(struct order_graph *graph, const char *first, const char *then)
{
	const size_t search = ++graph->search_generation;
	const size_t goal = order_vertex_index(graph, then);
	size_t top = order_vertex_index(graph, first);

	graph->vertices[top].visited_generation = search;
	graph->vertices[top].stack_next = SIZE_MAX;
	while (top != SIZE_MAX && graph->vertices[goal].visited_generation != search) {
		const struct order_vertex *from = &graph->vertices[top];

		top = from->stack_next;
		for (size_t e = from->first_edge; e; e = graph->edges[e].next_edge) {
			struct order_vertex *to = &graph->vertices[graph->edges[e].to_vertex];

			if (to->visited_generation == search)
				continue;
			to->visited_generation = search;
			to->stack_next = top;
			top = graph->edges[e].to_vertex;
		}
	}
	return graph->vertices[goal].visited_generation == search;
}

/* Two resources of one agent, such as two addresses, do not depend on each other. */
static bool have_same_agent_type(const struct cib *cib, const char *a, const char *b)
{
	const struct cib_primitive *one = cib_find_primitive(cib, a),
				   *other = cib_find_primitive(cib, b);

	return one && other && !strcmp(one->type, other->type);
}

/*
 * Returns an existing ordering constraint that waits only for the start of wanted->first, not for
 * its promotion. Returns NULL if there is none, or if another constraint already waits for the
 * promotion.
 */
static const xmlNode *find_start_only_order(const struct check_input *input,
					    const struct proposed_order *wanted)
{
	const struct cib *cib = &input->cib;
	const xmlNode *early = NULL;

	for (size_t i = 0; i < input->resource_dependencies.count; i++) {
		const struct dependency *link = &input->resource_dependencies.items[i];
		const xmlNode *order = link->constraint_or_group;

		if (!xml_has_tag(order, "rsc_order") ||
		    strcmp(cib_toplevel_rsc_id(cib, link->prerequisite), wanted->first) != 0 ||
		    strcmp(cib_toplevel_rsc_id(cib, link->dependent), wanted->then) != 0)
			continue;
		if (link->prerequisite_promoted)
			return NULL;
		if (xml_get_attr(order, "first") &&
		    !strcmp(xml_attr_or(order, "first-action", "start"), "start"))
			early = order;
	}
	return early;
}

/*
 * A mandatory order would turn a mere preference into a dependency. With two primaries, it would restart
 * the dependent whenever the other node is promoted.
 */
static bool order_must_be_optional(const struct cib *cib, const struct dependency *colocation)
{
	if (!colocation->mandatory)
		return true;
	CIB_EACH_PRIMITIVE(database, cib)
		if (colocation->prerequisite_promoted && is_dual_primary_database(cib, database) &&
		    resource_or_ancestor_has_id(database->element, colocation->prerequisite))
			return true;
	return false;
}

/* A clone runs on the other nodes as well, so its preference for one node is no dependency. */
static bool colocation_needs_order(const struct cib *cib, const struct dependency *link)
{
	const xmlNode *dependent = cib_element(cib, link->dependent);

	if (!xml_has_tag(link->constraint_or_group, "rsc_colocation") || link->score <= 0)
		return false;
	return link->mandatory || link->dependent_promoted || !xml_has_tag(dependent, "clone");
}

/*
 * Finds the colocations that lack an ordering constraint, and returns their number. Each suggested
 * constraint is added to the graph, so that later suggestions cannot contradict it.
 */
static size_t find_missing_orders(const struct check_input *input, struct order_graph *graph,
				  struct proposed_order *orders)
{
	const struct dependencies *links = &input->resource_dependencies;
	size_t count = 0;

	for (size_t i = 0; i < links->count; i++)
		if (xml_has_tag(links->items[i].constraint_or_group, "rsc_order"))
			order_graph_add_edge(graph, links->items[i].prerequisite,
					     links->items[i].dependent);
	for (size_t i = 0; i < links->count; i++) {
		const struct dependency *link = &links->items[i];
		struct proposed_order order = {
			.first = cib_toplevel_rsc_id(&input->cib, link->prerequisite),
			.then = cib_toplevel_rsc_id(&input->cib, link->dependent),
			.first_action = link->prerequisite_promoted ? "promote" : "start",
			.then_action = link->dependent_promoted ? "promote" : "start",
		};

		if (!colocation_needs_order(&input->cib, link))
			continue;
		order.optional = order_must_be_optional(&input->cib, link);
		/* A clone starts on every node long before one instance is promoted. */
		if (link->prerequisite_promoted && !link->dependent_promoted)
			order.order_to_modify = find_start_only_order(input, &order);
		if (order.order_to_modify && link->mandatory) {
			orders[count++] = order;
		} else if (!have_same_agent_type(&input->cib, order.first, order.then) &&
			   !order_graph_has_path(graph, order.first, order.then) &&
			   !order_graph_has_path(graph, order.then, order.first)) {
			order_graph_add_edge(graph, order.first, order.then);
			orders[count++] = order;
		}
	}
	return count;
}

static void suggest_order_constraint(const struct cib *cib, const struct proposed_order *order,
				     struct findings *findings)
{
	AUTO_BUF struct buf id = BUF_INIT;

	if (!findings->use_crmsh) {
		findings_add_fix(findings,
				 order->optional ?
					 "pcs constraint order %s %s then %s %s kind=Optional" :
					 "pcs constraint order %s %s then %s %s",
				 order->first_action, order->first, order->then_action,
				 order->then);
		return;
	}
	buf_addf(&id, "%s-before-%s", order->first, order->then);
	cib_make_id_unique(cib, &id);
	findings_add_fix(
		findings,
		"cibadmin --create --scope constraints --xml-text '<rsc_order id=\"%s\" kind=\"%s\" first=\"%s\" first-action=\"%s\" then=\"%s\" then-action=\"%s\"/>'",
		id.data, order->optional ? "Optional" : "Mandatory", order->first,
		order->first_action, order->then, order->then_action);
}

static void report_missing_order(const struct cib *cib, const struct proposed_order *order,
				 struct findings *findings)
{
	findings->current_rule = order->order_to_modify ? "order-before-promotion" :
							  "colocation-without-order";
	if (order->order_to_modify)
		findings_add(
			findings,
			"%s is colocated with the promoted instance of %s, but is ordered only after its start: it may start before the promotion",
			order->then, order->first);
	else
		findings_add(
			findings,
			"%s is colocated with %s, but no ordering constraint starts it after %s",
			order->then, order->first, order->first);
	if (order->simulation_result == ORDER_NOT_SIMULATED)
		findings_append_text(
			findings,
			" (the fix could not be simulated; test it with crm_simulate first)");
	if (order->order_to_modify)
		findings_add_fix(
			findings,
			order->optional && !xml_get_attr(order->order_to_modify, "score") ?
				"cibadmin --modify --scope constraints --xml-text '<rsc_order id=\"%s\" kind=\"Optional\" first-action=\"promote\" then-action=\"start\"/>'" :
				"cibadmin --modify --scope constraints --xml-text '<rsc_order id=\"%s\" first-action=\"promote\" then-action=\"start\"/>'",
			xml_attr_or_empty(order->order_to_modify, "id"));
	else
		suggest_order_constraint(cib, order, findings);
}

static void rule_colocation_without_order(const struct check_input *input,
					  struct findings *findings)
{
	const size_t capacity = input->resource_dependencies.count + 1;
	AUTO_FREE struct proposed_order *orders = xcalloc(capacity, sizeof(*orders));
	AUTO_FREE struct order_edge *edges = xcalloc(capacity, sizeof(*edges));
	AUTO_FREE struct order_vertex *vertices =
		xcalloc(input->cib.id_element_count + 1, sizeof(*vertices));
	struct order_graph graph = {.cib = &input->cib, .vertices = vertices, .edges = edges};
	const size_t count = find_missing_orders(input, &graph, orders);

	simulate_proposed_orders(input, orders, count);
	/* An order that would block resources contradicts one that Pacemaker applies implicitly. */
	for (size_t i = 0; i < count; i++)
		if (orders[i].simulation_result != ORDER_BLOCKS_START)
			report_missing_order(&input->cib, &orders[i], findings);
}

static const xmlNode *enclosing_clone(const struct cib *cib, const char *id)
{
	const xmlNode *top = cib_element(cib, cib_toplevel_rsc_id(cib, id));

	return xml_has_tag(top, "clone") || xml_has_tag(top, "master") ? top : NULL;
}

static void rule_clone_not_interleaved(const struct check_input *input, struct findings *findings)
{
	const struct cib *cib = &input->cib;

	XML_EACH(order, cib_section(cib, "constraints"), "rsc_order") {
		const xmlNode *first = enclosing_clone(cib, xml_get_attr(order, "first"));
		const xmlNode *then = enclosing_clone(cib, xml_get_attr(order, "then"));

		if (!first || !then || first == then ||
		    cib_parse_bool(xml_get_attr(cib_meta_nvpair(cib, then, "interleave"), "value"),
				   false))
			continue;
		findings_add(
			findings,
			"%s is ordered after %s but is not interleaved: when a node rejoins, it restarts on the other nodes",
			xml_get_attr(then, "id"), xml_get_attr(first, "id"));
		findings_suggest_meta(findings, then, "interleave", "true");
	}
}

static void rule_address_unprotected(const struct check_input *input, struct findings *findings)
{
	report_unprotected_addresses(&input->cib, &input->resource_dependencies, findings);
}

const struct check_rule constraint_rules[] = {
	{"address-unprotected", .check_cluster = rule_address_unprotected},
	{"colocation-without-order", .check_cluster = rule_colocation_without_order},
	{"clone-not-interleaved", .check_cluster = rule_clone_not_interleaved},
	{.name = NULL},
};
