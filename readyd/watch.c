// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/watch.h"

#include <string.h>

#include "base/deadline.h"

void watch_schedule_update(struct watch *watch, long long delay_ms)
{
	const struct deadline due = deadline_in(delay_ms);

	if (!watch->update_timer.is_armed || due.at_ns < watch->update_timer.due_ns)
		loop_timer_set(&watch->update_timer, delay_ms);
}

struct watched_resource *watch_find(const struct watch *watch, const char *id)
{
	WATCH_EACH_RESOURCE(resource, watch)
		if (!strcmp(resource->facts->id, id))
			return resource;
	return NULL;
}

const struct instance_facts *local_facts(const struct watched_resource *resource)
{
	return &resource->facts->instances[resource->watch->survey.local];
}

const struct resource_report *current_report_of(const struct watched_resource *resource,
						size_t node)
{
	const struct watch *watch = resource->watch;
	long long silent_since_ms;
	const struct node_report *report = exchange_report_of(
		watch->exchange, watch->survey.nodes[node].name, &silent_since_ms);

	return report && !silent_since_ms ? node_report_find(report, resource->facts->id) : NULL;
}

void watch_notice_change(struct watched_resource *resource)
{
	resource->watch->changed_ms = resource->changed_ms = clock_ms(CLOCK_MONOTONIC);
	surveyor_notice_activity(resource->watch->surveyor);
}

bool watch_departure_is_revocable(const struct watched_resource *resource)
{
	return resource->departure == DEPARTURE_AWAITS_STOP ||
	       resource->departure == DEPARTURE_AWAITS_RESTART;
}

bool watch_is_other_member(const struct watch *watch, size_t node)
{
	const struct survey_node *facts = &watch->survey.nodes[node];

	return node != watch->survey.local && facts->is_online &&
	       !exchange_node_has_left(watch->exchange, facts->name);
}

bool watch_misses_daemon(const struct watch *watch)
{
	for (size_t i = 0; i < watch->survey.node_count; i++) {
		long long silent_since_ms;

		(void)exchange_report_of(watch->exchange, watch->survey.nodes[i].name,
					 &silent_since_ms);
		if (silent_since_ms && watch_is_other_member(watch, i))
			return true;
	}
	return false;
}
