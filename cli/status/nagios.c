// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/nagios.h"

#include <string.h>

#include "base/line.h"
#include "cli/problems/text.h"

/* NRPE 2 truncates the line, with its performance data, at 1023 bytes */
#define NAGIOS_TEXT_MAX 700

/* Appends text that can neither end the line nor start the performance data. */
static void nagios_append_sanitized(const char *text, struct buf *line)
{
	const size_t length = utf8_truncated_length(text, NAGIOS_TEXT_MAX);
	char clean[NAGIOS_TEXT_MAX + 1] = "";

	memcpy(clean, text, length);
	line_sanitize(clean);
	for (char *bar = clean; (bar = strchr(bar, '|'));)
		*bar = '/';
	buf_addf(line, "%s%s", clean, text[length] ? "..." : "");
}

enum nagios_state nagios_print_error(const char *reason, struct buf *line)
{
	AUTO_BUF struct buf text = BUF_INIT;

	nagios_append_sanitized(reason, &text);
	buf_addf(line, NAGIOS_UNKNOWN_OUTPUT("%s"), text.data);
	return NAGIOS_UNKNOWN;
}

struct nagios_counts {
	size_t nodes, online_nodes, serving, down, disabled, failures, impossible_failovers;
};

static struct nagios_counts nagios_count(const struct evidence *evidence,
					 const struct problem_list *problems)
{
	const struct cluster_state *state = evidence->state;
	struct nagios_counts counts = {.nodes = 0};

	XML_EACH(node, state_section(state, "nodes"), "node") {
		counts.nodes++;
		counts.online_nodes += !strcmp(state_node_status(node), "online");
	}
	for (size_t i = 0; i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];

		if (instance_is_fence_device(instance) ||
		    !instance_is_first_with_id(state, instance))
			continue;
		if (instances_are_disabled(evidence->cib, instance))
			counts.disabled++;
		else if (problem_find_outage(problems, instance->id))
			counts.down++;
		else
			counts.serving +=
				!problem_find(problems, PROBLEM_DAEMON_SILENT, instance->id, NULL);
	}
	PROBLEMS_EACH(problem, problems) {
		counts.failures += problem->place == PLACE_FAILURES &&
				   problem_is_unhealthy(problem);
		counts.impossible_failovers += problem->place == PLACE_FAILOVER;
	}
	return counts;
}

static void nagios_describe_causes(const struct problem_list *problems, struct buf *text)
{
	PROBLEMS_EACH(problem, problems) {
		if (!problem_is_stated(problem))
			continue;
		buf_addf(text, " %s", problem->text.data);
		buf_adds(text, problem_print_consequences(problems, problem, " (", "; ", text) ?
				       ")." :
				       ".");
	}
}

enum nagios_state nagios_print(const struct evidence *evidence, const struct problem_list *problems,
			       struct buf *line)
{
	static const char *const names[] = {"OK", "WARNING", "CRITICAL", "UNKNOWN"};
	static const enum nagios_state states[] = {
		[SEVERITY_NOTE] = NAGIOS_OK,	     [SEVERITY_WARNING] = NAGIOS_WARNING,
		[SEVERITY_REVIEW] = NAGIOS_WARNING,  [SEVERITY_ERROR] = NAGIOS_WARNING,
		[SEVERITY_UNKNOWN] = NAGIOS_UNKNOWN, [SEVERITY_CRITICAL] = NAGIOS_CRITICAL,
	};
	const enum nagios_state state = states[problem_list_worst_severity(problems)];
	AUTO_BUF struct buf text = BUF_INIT;
	struct nagios_counts counts;

	buf_adds(&text, problems->verdict.data);
	if (problem_find_in_range(problems, PROBLEM_UNREADABLE, PROBLEM_NO_DC, "", NULL)) {
		buf_addf(&text, " %s", problems->items[0]->text.data);
		return nagios_print_error(text.data, line);
	}
	counts = nagios_count(evidence, problems);
	nagios_describe_causes(problems, &text);
	if (state == NAGIOS_OK)
		buf_addf(&text, " Nodes online: %zu, resources serving: %zu, disabled: %zu%s",
			 counts.online_nodes, counts.serving, counts.disabled,
			 state_fencing_enabled(evidence->state) ? "" : ", fencing is off");
	buf_addf(line, "QUORATE %s - ", names[state]);
	nagios_append_sanitized(text.data, line);
	buf_addf(
		line,
		" | readable=1;;;0;1 nodes_online=%zu;;;0;%zu resources_serving=%zu;;;0 resources_down=%zu;;;0 resources_disabled=%zu;;;0 failures=%zu;;;0 failovers_impossible=%zu;;;0\n",
		counts.online_nodes, counts.nodes, counts.serving, counts.down, counts.disabled,
		counts.failures, counts.impossible_failovers);
	return state;
}
