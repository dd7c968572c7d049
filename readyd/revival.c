// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/revival.h"

#include <sys/param.h>

#include "base/deadline.h"
#include "base/line.h"
#include "command/memory.h"

#define REVIVAL_DELAY_MS 10000
#define REVIVAL_DELAY_FACTOR 4
#define REVIVAL_DELAY_MAX_MS 600000

struct revival {
	char node[REPORT_NAME_MAX];
	long long silent_since_ms, attempted_ms;
	unsigned int attempt_count;
};

static struct revival *revival_of(struct watch *watch, const char *node)
{
	struct revival *revival;

	for (size_t i = 0; i < watch->revival_count; i++)
		if (!strcmp(watch->revivals[i].node, node))
			return &watch->revivals[i];
	revival = exit_if_alloc_failed(ARRAY_APPEND(watch->revivals, watch->revival_count));
	(void)STR_CONCAT(revival->node, node);
	return revival;
}

/* A node of an earlier release never gets a daemon, so the attempts become rare. A local problem needs one now. */
static long long revival_due_ms(const struct watch *watch, const struct revival *revival)
{
	long long delay_ms = REVIVAL_DELAY_MS;

	for (unsigned int i = 0; i < revival->attempt_count && delay_ms < REVIVAL_DELAY_MAX_MS; i++)
		delay_ms = MIN(delay_ms * REVIVAL_DELAY_FACTOR, REVIVAL_DELAY_MAX_MS);
	WATCH_EACH_RESOURCE(resource, watch)
		if (revival->attempted_ms < resource->suspect_since_ms)
			return 0;
	return MAX(revival->silent_since_ms, revival->attempted_ms) + delay_ms;
}

/*
 * A refresh also clears the failures, which may attract the resource to a node that is still faulty. After the longest
 * hold that risk is accepted, because no other node could clear them once this one is lost.
 */
static bool may_refresh(const struct instance_facts *facts, bool is_overdue)
{
	return facts->is_stopped &&
	       (!facts->has_fail_count || facts->cleanup_effect == CLEANUP_IS_SAFE ||
		(facts->failures.has_failed && is_overdue));
}

static void revive_daemon(struct watch *watch, size_t node, struct revival *revival)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC), due_ms = revival_due_ms(watch, revival);
	const long long patience_ms = revival->silent_since_ms + HOLD_MAX_MS - now_ms;

	if (due_ms > now_ms) {
		watch_schedule_update(watch, due_ms - now_ms);
		return;
	}
	WATCH_EACH_RESOURCE(resource, watch) {
		const struct survey_resource *facts = resource->facts;

		if (!facts->agent || !facts->is_managed ||
		    !may_refresh(&facts->instances[node], patience_ms <= 0))
			continue;
		log_line(&watch->log, LOG_NOTICE,
			 "%s: probing %s again, because its readiness daemon does not report",
			 facts->id, revival->node);
		command_queue_add(&watch->commands, revival->node,
				  pacemaker_cmd_refresh(facts->id, facts->is_clone, revival->node));
		revival->attempted_ms = now_ms;
		revival->attempt_count++;
		return;
	}
	if (patience_ms > 0)
		watch_schedule_update(watch, patience_ms);
}

void revival_update(struct watch *watch)
{
	if (!watch->exchange || exchange_is_stalled(watch->exchange))
		return;
	for (size_t i = 0; i < watch->survey.node_count; i++) {
		const struct survey_node *node = &watch->survey.nodes[i];
		struct revival *revival = revival_of(watch, node->name);
		long long silent_since_ms;

		(void)exchange_report_of(watch->exchange, node->name, &silent_since_ms);
		if (!silent_since_ms || !watch_is_other_member(watch, i) || node->is_remote ||
		    node->is_in_maintenance) {
			revival->silent_since_ms = revival->attempted_ms = 0;
			revival->attempt_count = 0;
			continue;
		}
		revival->silent_since_ms = revival->silent_since_ms ?: clock_ms(CLOCK_MONOTONIC);
		revive_daemon(watch, i, revival);
	}
}
