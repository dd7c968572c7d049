// SPDX-License-Identifier: BSD-3-Clause
/* Whether the site is serving. A service is a resource other than a fence device. */

#include <string.h>

#include "cli/problems/finders.h"

struct tally {
	size_t total, down;
};

static void tally_add(struct tally *tally, bool counts, bool is_down)
{
	tally->total += counts;
	tally->down += counts && is_down;
}

static bool all_are_down(struct tally tally)
{
	return tally.total && tally.down == tally.total;
}

struct service_counts {
	struct tally all, addresses, web_servers;
	size_t disabled, unmanaged;
	const char *doubtful;	   /* a service whose state is unknown, or NULL */
	const char *failing_check; /* a track resource that fails wherever it runs, or NULL */
};

static bool check_fails_everywhere(const struct problem_list *list,
				   const struct resource_state *resource)
{
	if (!resource->running || strcmp(resource->first_instance->agent, "ocf:quorate:track") != 0)
		return false;
	STATE_EACH_INSTANCE(instance, resource)
		if (instance->running &&
		    !problem_find(list, PROBLEM_DEGRADED, resource->id, instance->node))
			return false;
	return true;
}

static struct service_counts count_services(const struct evidence *evidence,
					    const struct problem_list *list)
{
	struct service_counts counts = {.unmanaged = 0};

	for (size_t i = 0; i < evidence->state->resource_count; i++) {
		const struct resource_state *resource = &evidence->state->resources[i];
		const char *agent = resource->first_instance->agent;
		const bool is_disabled =
			instances_are_disabled(evidence->cib, resource->first_instance);
		const bool is_down = (is_disabled && !resource->running) ||
				     problem_find_outage(list, resource->id);

		if (instance_is_fence_device(resource->first_instance) ||
		    (is_disabled && resource->first_instance->orphaned))
			continue;
		counts.disabled += is_disabled && !resource->running;
		tally_add(&counts.all, !is_disabled, is_down);
		tally_add(&counts.addresses, agent_manages_address(agent), is_down);
		tally_add(&counts.web_servers, agent_runs_web_server(agent), is_down);
		counts.unmanaged += problem_find(list, PROBLEM_UNMANAGED, resource->id, NULL) !=
				    NULL;
		if (problem_find(list, PROBLEM_DAEMON_SILENT, resource->id, NULL))
			counts.doubtful = resource->id;
		if (check_fails_everywhere(list, resource))
			counts.failing_check = resource->id;
	}
	return counts;
}

#define SET_VERDICT(list, state, ...)                                                              \
	((list)->site_state = (state), buf_addf(&(list)->verdict, __VA_ARGS__))

static void judge_services(const struct evidence *evidence, struct problem_list *list)
{
	const struct service_counts services = count_services(evidence, list);

	if (services.all.down == services.all.total || all_are_down(services.addresses) ||
	    all_are_down(services.web_servers))
		SET_VERDICT(list, SITE_NOT_SERVING, "The site is not serving%s",
			    services.disabled && !services.all.down ? ", because it is disabled" :
								      "");
	else if (services.all.down)
		SET_VERDICT(
			list, SITE_PARTLY_SERVING,
			"The site is serving only in part, if at all: %zu of %zu enabled services %s down",
			services.all.down, services.all.total,
			services.all.down == 1 ? "is" : "are");
	else if (problem_find(list, PROBLEM_CERTIFICATE_EXPIRED, "", NULL))
		SET_VERDICT(list, SITE_PARTLY_SERVING,
			    "The site is serving only in part: HTTPS clients reject it");
	else if (services.failing_check)
		SET_VERDICT(list, SITE_UNKNOWN, CANNOT_DETERMINE ": %s fails on every node",
			    services.failing_check);
	else if (services.doubtful)
		SET_VERDICT(list, SITE_UNKNOWN, CANNOT_DETERMINE ": the state of %s is unknown",
			    services.doubtful);
	else if (services.disabled)
		SET_VERDICT(list, SITE_SERVING, "The site is serving, except for what is disabled");
	else if (services.unmanaged)
		SET_VERDICT(list, SITE_SERVING,
			    "The site is serving, as far as Pacemaker last saw");
	else
		SET_VERDICT(list, SITE_SERVING, "The site is serving");
}

static bool has_stopped_a_service(const struct problem_list *list, const struct problem *cause)
{
	PROBLEMS_EACH(problem, list)
		if (problem->kind == PROBLEM_DOWN && problem_root(problem) == cause)
			return true;
	return false;
}

/* An unfenced node may be serving out of sight, and a database does not continue without it. */
static void qualify_for_lost_node(const struct evidence *evidence, struct problem_list *list)
{
	const struct problem *lost = problem_find(list, PROBLEM_NODE_UNCLEAN, "", NULL);

	if (!lost || list->site_state == SITE_UNKNOWN ||
	    xml_attr_is_true(state_find_node(evidence->state, lost->node), "online"))
		return;
	if (list->site_state == SITE_SERVING)
		buf_addf(&list->verdict, ", but writes may wait until %s is fenced", lost->node);
	else if (has_stopped_a_service(list, lost))
		buf_addf(&list->verdict, ", unless %s is still running", lost->node);
}

void reach_verdict(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;

	if (problem_find_in_range(list, PROBLEM_STALE_STATE, PROBLEM_NO_DC, "", NULL))
		SET_VERDICT(list, SITE_UNKNOWN, CANNOT_DETERMINE);
	else if (problem_find(list, PROBLEM_NO_QUORUM, "", NULL) && !state_ignores_quorum(state))
		SET_VERDICT(list, SITE_UNKNOWN,
			    CANNOT_DETERMINE "; run this command on another node");
	else
		judge_services(evidence, list);
	qualify_for_lost_node(evidence, list);
	buf_adds(&list->verdict, evidence->is_saved ? " (in the saved CIB)." : ".");
}
