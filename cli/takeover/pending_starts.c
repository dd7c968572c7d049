// SPDX-License-Identifier: BSD-3-Clause

#include "cli/takeover/pending_starts.h"

#include <string.h>

#include "cib/scenario.h"
#include "cib/schedule.h"
#include "cli/cluster/follows.h"
#include "command/memory.h"

/* An instance of a promotable clone needs no such care: it has no promotion score before its start. */
static bool lacks_instance(const struct cluster_state *state, const struct cib_primitive *primitive)
{
	if (!primitive->clone || primitive->promotable)
		return false;
	STATE_EACH_INSTANCE(instance, state_find_resource(state, primitive->id))
		if (!instance->running)
			return true;
	return false;
}

static void add_pending_starts(const struct scheduler_result *schedule, const char *id,
			       struct cluster_state *state)
{
	XML_EACH(element, state_section(state, "nodes"), "node") {
		const char *node = xml_attr_or_empty(element, "name");

		if (!state_is_running_on(state, id, node) &&
		    schedule_serves_after(schedule, id, node, false))
			ARRAY_PUSH(state->pending_starts, state->pending_start_count,
				   ((struct pending_start){state_find_resource(state, id), node}));
	}
}

/* The state may be newer than the CIB, and show a cleanup that the scheduler must also see. */
static void repeat_cleanups(const struct cluster_state *state, const char *id,
			    struct scenario *scenario)
{
	XML_EACH(element, state_section(state, "nodes"), "node") {
		const char *node = xml_attr_or_empty(element, "name");

		if (!state_is_running_on(state, id, node) && !state_last_failure(state, id, node))
			scenario_clear_failures(scenario, id, node);
	}
}

int pending_starts_detect(const struct cib *cib, const struct deadline *deadline,
			  struct fault *fault, struct cluster_state *state)
{
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	AUTO_SCENARIO struct scenario scenario = {.document = NULL};
	int r;

	CIB_EACH_PRIMITIVE(primitive, cib) {
		if (!lacks_instance(state, primitive))
			continue;
		if (!scenario.document)
			scenario = scenario_make(cib);
		repeat_cleanups(state, primitive->id, &scenario);
	}
	if (!scenario.document)
		return 0;
	r = scenario_simulate(&scenario, deadline, fault, &schedule);
	if (r)
		return r;
	CIB_EACH_PRIMITIVE(primitive, cib)
		if (lacks_instance(state, primitive))
			add_pending_starts(&schedule, primitive->id, state);
	return 0;
}

bool describe_pending_prerequisite(const struct cib *cib, const struct cluster_state *state,
				   const struct dependencies *links, const char *id,
				   const char *node, struct buf *reason)
{
	for (size_t i = 0; i < state->pending_start_count; i++) {
		const struct pending_start *start = &state->pending_starts[i];
		const char *clone = start->resource->id;

		if (!strcmp(start->node, node) &&
		    resource_follows(cib, links, id, cib_find_primitive(cib, clone))) {
			buf_addf(reason, "%s has not started on %s yet", clone, node);
			return true;
		}
	}
	return false;
}
