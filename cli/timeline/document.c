// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/document.h"

#include "text/json.h"

/* The name of each kind of step, and the keys of its subject and detail. */
static const struct {
	const char *name, *subject, *detail;
} document_kinds[] = {
	[EVENT_NO_QUORUM] = {"quorum-lost", "node", NULL},
	[EVENT_UNCLEAN] = {"fencing-scheduled", "node", "reason"},
	[EVENT_FENCE_ERROR] = {"fence-device-failed", "node", "reason"},
	[EVENT_FENCE_FAILED] = {"fencing-failed", "node", "reason"},
	[EVENT_FENCED] = {"fenced", "node", "by"},
	[EVENT_START_FAILED] = {"start-failed", "resource", "node"},
	[EVENT_STARTED] = {"started", "resource", "node"},
	[EVENT_PROMOTE_FAILED] = {"promote-failed", "resource", "node"},
	[EVENT_PROMOTED] = {"promoted", "resource", "node"},
	[EVENT_ANSWERED] = {"answered", "resource", "node"},
};

static json_t *document_step(const struct event *step, long long start)
{
	const char *detail = document_kinds[step->kind].detail;
	AUTO_JSON json_t *json =
		json_pack("{s:I, s:s, s:o}", "after_ms", (json_int_t)(step->at - start), "event",
			  document_kinds[step->kind].name, document_kinds[step->kind].subject,
			  json_line(step->subject));

	if (detail && json_object_set_new(json, detail, json_line(step->detail)))
		return NULL;
	if (step->kind == EVENT_FENCE_ERROR &&
	    (json_object_set_new(json, "device", json_line(event_device(step))) ||
	     json_object_set_new(json, "by", json_line(step->source.node))))
		return NULL;
	return TAKE(json);
}

static json_t *document_failover(const struct failover *failover)
{
	AUTO_JSON json_t *steps = json_array();

	for (size_t i = 0; i < failover->count; i++)
		if (json_array_append_new(steps,
					  document_step(&failover->steps[i], failover->start.at)))
			return NULL;
	return json_pack("{s:o, s:I, s:b, s:b, s:b, s:s?, s:O}", "node",
			 json_line(failover->start.subject), "time_ms",
			 (json_int_t)failover->start.at, "lost", failover->lost, "unfenced",
			 failover->unfenced, "truncated", failover->truncated, "remark",
			 failover_remark(failover), "steps", steps);
}

json_t *document_build(const struct events *events, const struct failovers *failovers, size_t first)
{
	AUTO_JSON json_t *list = json_array();

	for (size_t i = first; i < failovers->count; i++)
		if (json_array_append_new(list, document_failover(&failovers->items[i])))
			return NULL;
	return json_pack("{s:I, s:I, s:I, s:I, s:O}", "from_ms",
			 (json_int_t)timestamp_instant(&events->first), "to_ms",
			 (json_int_t)timestamp_instant(&events->last), "planned_shutdowns",
			 (json_int_t)failovers->shutdowns, "earlier_failovers", (json_int_t)first,
			 "failovers", list);
}
