// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/new_order.h"

#include <string.h>

#include "cli/cluster/schedule.h"
#include "cli/cluster/state.h"

#define NEW_ORDER_NODES 3

/*
 * Selects the settings to omit from the simulation: those that would keep a resource stopped and so
 * hide the effect of a new ordering constraint on it.
 */
static bool cold_start_omits(const xmlNode *element, const void *context)
{
	return xml_is(element, "rsc_location") || xml_is(element, "rsc_ticket") ||
	       (xml_is(element->parent, "meta_attributes") &&
		(xml_has(element, "name", "target-role") ||
		 xml_has(element, "name", "is-managed") ||
		 xml_has(element, "name", "maintenance")));
}

static void cold_start_print_status(const struct cib *cib, struct buf *text)
{
	buf_adds(text, "<status>");
	for (int n = 1; n <= NEW_ORDER_NODES; n++) {
		buf_addf(
			text,
			"<node_state id='%d' uname='quorate.%d' in_ccm='true' crmd='online' join='member' expected='member'><transient_attributes id='%d'><instance_attributes id='status-%d'>",
			n, n, n, n);
		for (size_t i = 0; i < cib->count; i++) {
			if (!cib->resources[i].promotable)
				continue;
			buf_addf(text, "<nvpair id='status-%d-%zu' value='1' name=\"master-", n, i);
			xml_escape(text, cib->resources[i].id);
			buf_adds(text, "\"/>");
		}
		buf_adds(text, "</instance_attributes></transient_attributes></node_state>");
	}
	buf_adds(text, "</status>");
}

static void cold_start_print_order(const struct new_order *order, size_t number, struct buf *text)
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
 * and those new ordering constraints that are marked NEW_ORDER_SAFE.
 */
static void cold_start_print(const struct cib *cib, const struct new_order *orders, size_t count,
			     struct buf *text)
{
	static const char *const sections[] = {"resources", "tags", "rsc_defaults", "op_defaults"};

	buf_adds(text,
		 "<cib admin_epoch='0' epoch='1' num_updates='0' have-quorum='1' validate-with=\"");
	xml_escape(text, xml_get_or(xmlDocGetRootElement(cib->document), "validate-with", "none"));
	buf_adds(
		text,
		"\"><configuration><crm_config><cluster_property_set id='quorate.options'><nvpair id='quorate.fencing' name='stonith-enabled' value='false'/><nvpair id='quorate.probes' name='enable-startup-probes' value='false'/></cluster_property_set></crm_config><nodes>");
	for (int n = 1; n <= NEW_ORDER_NODES; n++)
		buf_addf(text, "<node id='%d' uname='quorate.%d'/>", n, n);
	buf_adds(text, "</nodes>");
	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		xml_print(cib_section(cib, sections[i]), cold_start_omits, NULL, text);
	buf_adds(text, "<constraints>");
	XML_EACH(constraint, cib_section(cib, "constraints"), NULL)
		xml_print(constraint, cold_start_omits, NULL, text);
	for (size_t i = 0; i < count; i++)
		if (orders[i].verdict == NEW_ORDER_SAFE)
			cold_start_print_order(&orders[i], i, text);
	buf_adds(text, "</constraints></configuration>");
	cold_start_print_status(cib, text);
	buf_adds(text, "</cib>");
}

/* Returns the number of actions that cannot run, or -1 if the simulation fails. */
static long cold_start_blocked(const struct cib *cib, const struct new_order *orders, size_t count,
			       const struct deadline *deadline)
{
	AUTO_SCHEDULE struct schedule schedule = SCHEDULE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	long blocked = 0;

	cold_start_print(cib, orders, count, &text);
	if (schedule_run(&text, deadline, NULL, &schedule))
		return -1;
	for (size_t i = 0; i < schedule.actions.count; i++)
		blocked += state_flag(schedule.actions.elements[i], "blocked");
	return blocked + (long)schedule.stuck_count;
}

void new_orders_simulate(const struct cib *cib, struct new_order *orders, size_t count,
			 const struct deadline *deadline)
{
	long with_all, before, blocked;

	for (size_t i = 0; i < count; i++)
		orders[i].verdict = NEW_ORDER_SAFE;
	with_all = count ? cold_start_blocked(cib, orders, count, deadline) : 0;
	if (!with_all)
		return;
	blocked = before = with_all < 0 ? -1 : cold_start_blocked(cib, orders, 0, deadline);
	if (before >= 0 && with_all <= before)
		return;
	for (size_t i = 0; i < count; i++) {
		if (blocked >= 0)
			blocked = cold_start_blocked(cib, orders, i + 1, deadline);
		if (blocked < 0)
			orders[i].verdict = NEW_ORDER_UNTESTED;
		else if (blocked > before)
			orders[i].verdict = NEW_ORDER_BLOCKS;
	}
}
