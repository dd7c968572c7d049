// SPDX-License-Identifier: BSD-3-Clause
/*
 * Abnormal states that crm_mon shows outside its lists of nodes, resources and failed actions.
 */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "cli/status/summary.h"
#include "text/json.h"

struct notices {
	json_t *list;
	bool well;
};

static void notice(struct notices *notices, const char *subject, bool well, const char *format, ...)
	PRINTF_LIKE(4, 5);

static void notice(struct notices *notices, const char *subject, bool well, const char *format, ...)
{
	char text[512];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	notices->well &= well;
	(void)json_array_append_new(notices->list,
				    json_pack("{s:o, s:o, s:b}", "subject", json_line(subject),
					      "text", json_line(text), "well", well));
}

static void notices_of_cluster(const struct cluster_state *state, struct notices *notices)
{
	const xmlNode *summary = state_section(state, "summary");

	if (!state->dc)
		notice(notices, "cluster", false, "no DC has been elected");
	if (state_flag(xml_first(summary, "current_dc"), "mixed_version"))
		notice(notices, "cluster", true, "the nodes run different Pacemaker versions");
	if (state_flag(state->options, "maintenance-mode"))
		notice(notices, "cluster", false,
		       "maintenance-mode: resources are not monitored or recovered");
	if (state_flag(state->options, "stop-all-resources"))
		notice(notices, "cluster", false, "stop-all-resources is enabled");
	XML_EACH(ticket, state_section(state, "tickets"), "ticket")
		if (!xml_has(ticket, "status", "granted") || state_flag(ticket, "standby"))
			notice(notices, xml_get_or(ticket, "id", ""), true, "ticket is %s",
			       state_flag(ticket, "standby") ? "in standby" : "not granted");
	XML_EACH(ban, state_section(state, "bans"), "ban")
		if (!strncmp(xml_get_or(ban, "id", ""), "cli-ban-", strlen("cli-ban-")))
			notice(notices, xml_get_or(ban, "resource", ""), true, "banned from %s",
			       xml_get_or(ban, "node", ""));
}

/*
 * A failed fencing attempt stays in the history, so it does not count as a current problem. If it
 * still matters, its target is listed as unclean.
 */
static void notices_of_fencing(const struct cluster_state *state, struct notices *notices)
{
	const xmlNode *history = state_section(state, "fence_history");

	if (xml_get(history, "status"))
		notice(notices, "fencing", false, "cannot read the fencing history: %s",
		       xml_get(history, "status"));
	XML_EACH(event, history, "fence_event") {
		const char *target = xml_get_or(event, "target", "");
		const char *action = xml_get_or(event, "action", "");

		if (xml_has(event, "status", "pending"))
			notice(notices, target, false, "fencing (%s) is pending", action);
		else if (xml_has(event, "status", "failed"))
			notice(notices, target, true, "fencing (%s) failed at %s: %s", action,
			       xml_get_or(event, "completed", "an unknown time"),
			       xml_get_or(event, "exit-reason", "no reason given"));
	}
}

static void notices_of_nodes(const struct cluster_state *state, struct notices *notices)
{
	XML_EACH(node, state_section(state, "node_history"), "node")
		XML_EACH(history, node, "resource_history")
			if (cib_score(xml_get(history, "fail-count")) > 0)
				notice(notices, xml_get_or(history, "id", ""), true,
				       "fail count on %s is %s", xml_get_or(node, "name", ""),
				       xml_get(history, "fail-count"));
	/* crm_mon adds the expected value to the attributes of ping resources. */
	XML_EACH(node, state_section(state, "node_attributes"), "node")
		XML_EACH(attribute, node, "attribute")
			if (xml_get(attribute, "expected") &&
			    cib_score(xml_get(attribute, "value")) <
				    cib_score(xml_get(attribute, "expected")))
				notice(notices, xml_get_or(node, "name", ""), false,
				       "connectivity is degraded: %s is %s, expected %s",
				       xml_get_or(attribute, "name", ""),
				       xml_get_or(attribute, "value", ""),
				       xml_get(attribute, "expected"));
}

bool summary_add_notices(const struct cluster_state *state, json_t *summary)
{
	struct notices notices = {json_array(), true};

	notices_of_cluster(state, &notices);
	notices_of_fencing(state, &notices);
	notices_of_nodes(state, &notices);
	return !json_object_set_new(summary, "notices", notices.list) && notices.well;
}
