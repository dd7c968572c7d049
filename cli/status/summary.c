// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/summary.h"

#include <string.h>

#include "base/buf.h"
#include "text/json.h"

static bool summary_nodes(const struct cluster_state *state, json_t *summary)
{
	static const struct {
		const char *attribute, *value, *condition;
		bool well;
	} conditions[] = {
		{"standby", "true", "standby", true},
		{"standby_onfail", "true", "on-fail=standby", false},
		{"maintenance", "true", "maintenance", true},
		{"health", "yellow", "health is yellow", true},
		{"health", "red", "health is red", false},
	};
	json_t *list = json_array();
	bool all_well = true;

	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *status = state_node_status(node);
		/* A guest node is offline if its resource is stopped, which that resource's line covers. */
		bool well = (state_flag(node, "online") || xml_get(node, "id_as_resource")) &&
			    !state_flag(node, "unclean") && !state_flag(node, "pending");
		json_t *texts = json_array();

		for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
			if (!xml_has(node, conditions[i].attribute, conditions[i].value) ||
			    !strcmp(conditions[i].condition, status))
				continue;
			well &= conditions[i].well;
			(void)json_array_append_new(texts, json_string(conditions[i].condition));
		}
		all_well &= well;
		(void)json_array_append_new(list,
					    json_pack("{s:s, s:s, s:o, s:b}", "name",
						      xml_get_or(node, "name", ""), "state", status,
						      "conditions", texts, "well", well));
	}
	(void)json_object_set_new(summary, "nodes", list);
	return all_well;
}

/* Builds one element of "failures". If `well` is true, it does not affect the exit status. */
static json_t *summary_failure(json_t *resource, const char *node, const char *task,
			       const char *reason, bool degraded, bool well)
{
	return json_pack("{s:o, s:s, s:s, s:o, s:b, s:b}", "resource", resource, "node", node,
			 "task", task, "reason", json_line(reason), "degraded", degraded, "well",
			 well);
}

/* Lists the node attributes RESOURCE-degraded, which are current problems. Returns true if none is set. */
static bool summary_degraded(const struct cluster_state *state, json_t *list)
{
	static const char suffix[] = "-degraded";
	bool well = true;

	XML_EACH(node, state_section(state, "node_attributes"), "node") {
		XML_EACH(attribute, node, "attribute") {
			const char *name = xml_get_or(attribute, "name", "");
			const char *reason = xml_get_or(attribute, "value", "");
			const size_t length = strlen(name);
			AUTO_BUF struct buf plain = BUF_INIT;

			if (!*reason || length < sizeof(suffix) ||
			    strcmp(name + length - (sizeof(suffix) - 1), suffix) != 0)
				continue;
			well = false;
			state_unescape(reason, &plain);
			(void)json_array_append_new(
				list,
				summary_failure(json_stringn(name, length - (sizeof(suffix) - 1)),
						xml_get_or(node, "name", ""), "monitor", plain.data,
						true, false));
		}
	}
	return well;
}

/*
 * Lists failed operations. A "degraded" result (exit code 190 or 191) stays listed until a cleanup,
 * so it does not count as a current problem.
 */
static bool summary_failures(const struct cluster_state *state, json_t *summary)
{
	json_t *list = json_array();
	bool well = true;

	XML_EACH(failure, state_section(state, "failures"), "failure") {
		const bool degraded = state_failure_is_degraded(failure);
		AUTO_BUF struct buf reason = BUF_INIT;

		well &= degraded;
		state_failure_reason(failure, &reason);
		(void)json_array_append_new(
			list, summary_failure(json_stringn(state_failure_key(failure),
							   state_failure_id_length(failure)),
					      xml_get_or(failure, "node", ""),
					      xml_get_or(failure, "task", ""), reason.data,
					      degraded, degraded));
	}
	well &= summary_degraded(state, list);
	(void)json_object_set_new(summary, "failures", list);
	return well;
}

json_t *summary_make(const struct status_input *input)
{
	const struct cluster_state *state = input->state;
	const xmlNode *update = xml_first(state_section(state, "summary"), "last_update");
	json_t *summary = json_pack("{s:b, s:s?, s:s}", "quorum", state->quorum, "dc", state->dc,
				    "time", xml_get_or(update, "time", ""));
	bool well = state->quorum;

	if (!summary)
		return NULL;
	well &= summary_nodes(state, summary);
	well &= summary_add_resources(input, summary);
	well &= summary_failures(state, summary);
	well &= summary_add_notices(input, summary);
	(void)json_object_set_new(summary, "well", json_boolean(well));
	return summary;
}
