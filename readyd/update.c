// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/update.h"

#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/line.h"
#include "command/memory.h"
#include "readyd/evidence.h"
#include "readyd/leftovers.h"
#include "readyd/requests.h"
#include "readyd/revival.h"
#include "readyd/steps.h"

#define ATTRIBUTES_SETTLE_MS                                                                       \
	20000		     /* after a split, until the monitors have published its effects */
#define NETWORK_SETTLE_MS 20 /* one change usually causes several events */
#define NETWORK_CHECK_SPACING_MS 200 /* limits the checks during a stream of events */
#define STALL_MIN_MS 2000
#define PEER_CHANGE_DELAY_MS 500
#define SLOW_DEPARTURE_MS 1000	     /* after which a survey checks the placement again */
#define HOLD_POLL_INTERVAL_MS 1000   /* no event announces that a stock resource needs this node */
#define URGENT_POLL_INTERVAL_MS 5000 /* while a decision waits for a change in Pacemaker */
#define POLL_INTERVAL_MS 60000	     /* while it merely has a fail count */

static long long poll_interval_ms(const struct watched_resource *resource)
{
	if (resource->needs_cleanup_effect && instance_is_idle(local_facts(resource)))
		return HOLD_POLL_INTERVAL_MS;
	if (resource->needs_placement || resource->needs_cleanup_effect ||
	    resource->departure != DEPARTURE_NONE || resource->facts->is_stranded ||
	    (local_facts(resource)->failures.has_given_way &&
	     resource->readiness.level != READINESS_UNABLE) ||
	    (resource->readiness.level == READINESS_ISOLATED &&
	     watch_misses_daemon(resource->watch)))
		return URGENT_POLL_INTERVAL_MS;
	return local_facts(resource)->has_fail_count ? POLL_INTERVAL_MS : 0;
}

static void update(void *data)
{
	struct watch *watch = data;
	long long interval_ms = 0;

	evidence_collect(watch);
	WATCH_EACH_RESOURCE(resource, watch)
		steps_decide(resource);
	/* The failures are queued first, because clients are waiting for them. */
	WATCH_EACH_RESOURCE(resource, watch) {
		const long long own_ms = poll_interval_ms(resource);

		steps_publish(resource);
		if (own_ms)
			interval_ms = interval_ms ? MIN(interval_ms, own_ms) : own_ms;
	}
	evidence_send(watch);
	revival_update(watch);
	leftovers_update(watch);
	requests_answer(watch);
	surveyor_keep_polling(watch->surveyor, interval_ms);
}

static void update_soon(void *data)
{
	watch_schedule_update(data, 0);
}

static void free_resource(struct watched_resource *resource)
{
	if (resource->facts->agent)
		agent_check_release(&resource->check);
	free(resource);
}

static void add_resource(struct watch *watch, const struct survey_resource *facts)
{
	struct watched_resource *resource = xcalloc(1, sizeof(*resource));

	resource->watch = watch;
	resource->facts = facts;
	resource->check = (struct agent_check){.slots = &watch->check_slots,
					       .resource = facts,
					       .on_findings = update_soon,
					       .data = watch};
	(void)STR_CONCAT(resource->report.id, facts->id);
	if (facts->agent)
		agent_check_start(&resource->check, watch->loop);
	ARRAY_PUSH(watch->resources, watch->resource_count, resource);
}

/* Points the resources at their new facts, and drops those that are gone or have another agent now. */
static void keep_resources(struct watch *watch, const struct survey *survey)
{
	size_t kept = 0;

	WATCH_EACH_RESOURCE(resource, watch) {
		const struct survey_resource *facts = survey_find(survey, resource->facts->id);

		if (!facts || strcmp(facts->agent ?: "", resource->facts->agent ?: "") != 0) {
			leftovers_withdraw(resource, !facts);
			free_resource(resource);
			continue;
		}
		if (facts->environment.hash != resource->facts->environment.hash)
			agent_check_request(&resource->check, 0);
		resource->check.resource = resource->facts = facts;
		watch->resources[kept++] = resource;
	}
	watch->resource_count = kept;
}

static void on_survey(struct survey *survey, long long started_ms, void *data)
{
	struct watch *watch = data;

	keep_resources(watch, survey);
	survey_release(&watch->survey);
	watch->survey = *survey;
	watch->survey_ms = started_ms;
	*survey = (struct survey){.nodes = NULL};
	for (size_t i = 0; i < watch->survey.resource_count; i++)
		if (!watch_find(watch, watch->survey.resources[i].id))
			add_resource(watch, &watch->survey.resources[i]);
	update_soon(watch);
}

static bool departure_is_slow(const struct watched_resource *resource)
{
	return watch_departure_is_revocable(resource) &&
	       clock_ms(CLOCK_MONOTONIC) - resource->departure_ms >= SLOW_DEPARTURE_MS;
}

static void prepare_survey(struct survey_request *request, void *data)
{
	const struct watch *watch = data;

	request->local_node = xstrdup(watch->node);
	request->omits_own_agents = !watch->network;
	request->covers_other_nodes = watch_misses_daemon(watch);
	WATCH_EACH_RESOURCE(resource, watch) {
		const char *id = resource->facts->id;

		request->needs_schedule |= resource->departure != DEPARTURE_NONE;
		if (resource->needs_placement || resource->is_starting ||
		    departure_is_slow(resource))
			ARRAY_PUSH(request->leaving, request->leaving_count, xstrdup(id));
		if (resource->needs_cleanup_effect)
			ARRAY_PUSH(request->recovered, request->recovered_count, xstrdup(id));
	}
}

static void on_command_finished(const char *id, void *data)
{
	struct watch *watch = data;
	struct watched_resource *resource = watch_find(watch, id);

	if (resource)
		watch_notice_change(resource);
	update_soon(watch);
}

/* An agent that polls has slow checks, which an event starts early only while they find a problem. */
static void on_network_change(void *data)
{
	const struct watch *watch = data;
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);

	WATCH_EACH_RESOURCE(resource, watch) {
		struct agent_check *check = &resource->check;

		if (resource->facts->agent &&
		    check->findings.interval_ms < READINESS_IDLE_INTERVAL_MS)
			agent_check_request(
				check, MAX(check->started_ms + NETWORK_CHECK_SPACING_MS - now_ms,
					   NETWORK_SETTLE_MS));
	}
}

static void on_link_down(const struct watched_link *link, void *data)
{
	const struct watch *watch = data;

	WATCH_EACH_RESOURCE(resource, watch)
		for (size_t i = 0; i < resource->report.path_count; i++)
			resource->had_problem |= resource->links[i] == link;
}

/* Only the address that identifies a link is known here. The loss of another is left to the monitor. */
static void on_address_deleted(const struct inet *address, void *data)
{
	const struct watch *watch = data;

	WATCH_EACH_RESOURCE(resource, watch)
		if (resource_report_find_path(&resource->report, address))
			agent_check_request(&resource->check, NETWORK_CHECK_SPACING_MS);
}

/* Another node's action matters to a node that has failures itself. */
static void on_report(const struct node_report *report, const struct node_report *previous,
		      void *data)
{
	struct watch *watch = data;
	const bool has_changed = report->change_count != previous->change_count;

	if (has_changed)
		watch->changed_ms = clock_ms(CLOCK_MONOTONIC);
	WATCH_EACH_RESOURCE(resource, watch)
		if (has_changed && poll_interval_ms(resource))
			surveyor_notice_activity(watch->surveyor);
	update_soon(watch);
}

static void on_members_changed(void *data)
{
	struct watch *watch = data;

	surveyor_notice_event(watch->surveyor, PEER_CHANGE_DELAY_MS);
	update_soon(watch);
}

/* The answers to a question, and the survey, may be as old as the stall. */
static void on_stall(long long milliseconds, void *data)
{
	struct watch *watch = data;

	WATCH_EACH_RESOURCE(resource, watch) {
		resource->report.question = 0;
		watch_notice_change(resource);
	}
}

/*
 * When partitions merge, pacemaker-attrd briefly has a writer in each. The deposed one's last update can reach the
 * CIB last, and leave an outdated promotion score there until that attribute next changes.
 */
static void rewrite_attributes(void *data)
{
	struct watch *watch = data;

	command_queue_add(&watch->commands, "node attributes", pacemaker_cmd_rewrite_attributes());
}

static void on_split_healed(void *data)
{
	struct watch *watch = data;

	loop_timer_set(&watch->rewrite_timer, ATTRIBUTES_SETTLE_MS);
}

int watch_start(struct watch *watch, struct fault *fault)
{
	static const struct surveyor_ops surveyor_ops = {prepare_survey, on_survey};
	static const struct network_ops network_ops = {on_network_change, on_link_down,
						       on_address_deleted, update_soon};
	static const struct exchange_ops exchange_ops = {on_report, on_members_changed,
							 on_split_healed};
	int r;

	loop_timer_init(&watch->update_timer, watch->loop, update, watch);
	loop_timer_init(&watch->rewrite_timer, watch->loop, rewrite_attributes, watch);
	watch->commands = (struct command_queue){.loop = watch->loop,
						 .log = &watch->log,
						 .on_finished = on_command_finished,
						 .data = watch};
	watch->surveyor = surveyor_open(watch->loop, &watch->log, &surveyor_ops, watch);
	r = loop_add_stall_handler(watch->loop, STALL_MIN_MS, on_stall, watch);
	if (r || geteuid())
		return fault_set_errno(fault, r, "cannot set up the event loop");
	r = network_open(watch->loop, &network_ops, watch, &watch->network, fault);
	return r ? r : exchange_open(watch->loop, &exchange_ops, watch, &watch->exchange, fault);
}

void watch_stop(struct watch *watch)
{
	if (!watch->surveyor)
		return;
	WATCH_EACH_RESOURCE(resource, watch)
		free_resource(resource);
	free((void *)watch->resources);
	free(watch->revivals);
	free(watch->deleted);
	requests_release(watch);
	command_queue_release(&watch->commands);
	exchange_close(&watch->exchange);
	network_close(&watch->network);
	surveyor_close(&watch->surveyor);
	survey_release(&watch->survey);
	loop_timer_clear(&watch->update_timer);
	loop_timer_clear(&watch->rewrite_timer);
}

bool watch_is_needless(const struct watch *watch)
{
	WATCH_EACH_RESOURCE(resource, watch)
		if (resource->facts->agent || (local_facts(resource)->failures.has_failed &&
					       local_facts(resource)->is_stopped))
			return false;
	return watch->survey_ms && !watch->request_count && !watch->deleted_count &&
	       !command_queue_is_busy(&watch->commands, NULL);
}
