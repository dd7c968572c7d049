// SPDX-License-Identifier: BSD-3-Clause
/*
 * Abnormal states that crm_mon shows outside its lists of nodes, resources and failed actions.
 */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "cli/fencing/fencing.h"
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
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	if (vasprintf(&text, format, arguments) < 0)
		text = NULL;
	va_end(arguments);
	notices->well &= well;
	(void)json_array_append_new(notices->list,
				    json_pack("{s:o, s:o, s:b}", "subject", json_line(subject),
					      "text", json_line(text), "well", well));
}

static void notices_of_cluster(const struct cluster_state *state, struct notices *notices)
{
	const xmlNode *summary = state_section(state, "summary");

	if (state->stale)
		notice(notices, "cluster", false, "%s", state->stale);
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

/* A failure stays in the history, so it counts as a current problem only while its target is unclean. */
static void notices_of_fencing(const struct status_input *input, struct notices *notices)
{
	const xmlNode *history = state_section(input->state, "fence_history");

	if (xml_get(history, "status"))
		notice(notices, "fencing", false, "cannot read the fencing history: %s",
		       xml_get(history, "status"));
	for (size_t i = 0; i < json_array_size(input->fencing); i++) {
		const json_t *failure = json_array_get(input->fencing, i);
		AUTO_BUF struct buf text = BUF_INIT;

		fencing_describe(failure, &text);
		notice(notices, json_string_value(json_object_get(failure, "node")),
		       !json_is_true(json_object_get(failure, "blocking")), "%s", text.data);
	}
	XML_EACH(event, history, "fence_event")
		if (xml_has(event, "status", "pending"))
			notice(notices, xml_get_or(event, "target", ""), false,
			       "fencing (%s) is pending", xml_get_or(event, "action", ""));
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

bool summary_add_notices(const struct status_input *input, json_t *summary)
{
	struct notices notices = {json_array(), true};

	notices_of_cluster(input->state, &notices);
	notices_of_fencing(input, &notices);
	notices_of_nodes(input->state, &notices);
	return !json_object_set_new(summary, "notices", notices.list) && notices.well;
}
