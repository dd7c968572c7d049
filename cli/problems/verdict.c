// SPDX-License-Identifier: BSD-3-Clause
/* Whether the site is serving, and what this node cannot see. A service is an enabled resource other than a fence device. */

#include <string.h>

#include "cli/daemons.h"
#include "cli/problems/finders.h"

struct service_counts {
	size_t total, down, unmanaged;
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
	struct service_counts counts = {.total = 0};

	for (size_t i = 0; i < evidence->state->resource_count; i++) {
		const struct resource_state *resource = &evidence->state->resources[i];

		if (instance_is_fence_device(resource->first_instance) ||
		    instances_are_disabled(evidence->cib, resource->first_instance))
			continue;
		counts.total++;
		counts.down += problem_find_outage(list, resource->id) != NULL;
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
#define CANNOT_DETERMINE "Cannot determine whether the site is serving"

static void judge_services(const struct evidence *evidence, struct problem_list *list)
{
	const struct service_counts services = count_services(evidence, list);

	if (services.down == services.total)
		SET_VERDICT(list, SITE_NOT_SERVING, "The site is not serving");
	else if (services.down)
		SET_VERDICT(
			list, SITE_PARTLY_SERVING,
			"The site is serving only in part, if at all: %zu of %zu services %s down",
			services.down, services.total, services.down == 1 ? "is" : "are");
	else if (problem_find(list, PROBLEM_CERTIFICATE_EXPIRED, "", NULL))
		SET_VERDICT(list, SITE_PARTLY_SERVING,
			    "The site is serving only in part: HTTPS clients reject it");
	else if (services.failing_check)
		SET_VERDICT(list, SITE_UNKNOWN, CANNOT_DETERMINE ": %s fails on every node",
			    services.failing_check);
	else if (services.doubtful)
		SET_VERDICT(list, SITE_UNKNOWN, CANNOT_DETERMINE ": the state of %s is unknown",
			    services.doubtful);
	else if (services.unmanaged)
		SET_VERDICT(list, SITE_SERVING,
			    "The site is serving, as far as Pacemaker last saw");
	else
		SET_VERDICT(list, SITE_SERVING, "The site is serving");
}

/* Only the local daemons are queried. */
static void note_unqueried_daemon(const struct evidence *evidence,
				  const struct resource_state *resource, struct problem_list *list)
{
	const char *node = NULL;

	STATE_EACH_INSTANCE(instance, resource) {
		if (json_object_get(evidence->daemon_statuses, instance->id))
			return;
		if (instance->running && daemon_of_instance(instance) != DAEMON_NONE)
			node = instance->node;
	}
	if (node)
		buf_addf(&list->not_examined,
			 "Not examined: the daemon of %s; run this command on %s to query it.\n",
			 resource->id, node);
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
	buf_adds(&list->verdict, evidence->is_saved ? " (in the saved CIB)." : ".");
	for (size_t i = 0; evidence->daemon_statuses && i < state->resource_count; i++)
		note_unqueried_daemon(evidence, &state->resources[i], list);
}
