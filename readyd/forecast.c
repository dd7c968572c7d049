// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/forecast.h"

#include <stdint.h>
#include <stdio.h>

#include "base/line.h"
#include "base/text.h"
#include "cib/scenario.h"
#include "cib/takeover.h"
#include "command/memory.h"
#include "ocf/role.h"

struct forecast {
	const struct cib *cib;
	const struct survey_request *request;
	const struct deadline *deadline;
	struct fault *fault;
	struct survey *survey;
	const struct scheduler_result
		*baseline; /* the next transition, if the daemon does nothing */
};

#define SURVEY_EACH_RESOURCE(resource, survey)                                                     \
	for (struct survey_resource * (resource) = (survey)->resources;                            \
	     (resource) && (resource) < (survey)->resources + (survey)->resource_count;            \
	     (resource)++)

static bool has_any_fail_count(const struct survey *survey, const struct survey_resource *resource)
{
	for (size_t i = 0; i < survey->node_count; i++)
		if (resource->instances[i].has_fail_count)
			return true;
	return false;
}

static bool needs_scheduler(const struct survey_request *request, const struct survey *survey)
{
	SURVEY_EACH_RESOURCE(resource, survey)
		if (request->covers_other_nodes ? has_any_fail_count(survey, resource) :
						  resource->instances[survey->local].has_fail_count)
			return true;
	return request->needs_schedule || request->leaving_count;
}

static bool is_meant_to_serve(const struct cib *cib, const struct cib_primitive *primitive)
{
	return !word_is_in_nocase(cib_meta_attr(cib, primitive, "target-role") ?: "Started",
				  primitive->promotable ? "Stopped Unpromoted Slave" : "Stopped");
}

/* The scheduler tells a resource that is moving from one that will stay stopped. */
static void read_baseline(const struct forecast *f)
{
	SURVEY_EACH_RESOURCE(resource, f->survey) {
		const struct cib_primitive *primitive = cib_find_primitive(f->cib, resource->id);

		resource->is_stranded =
			has_any_fail_count(f->survey, resource) &&
			is_meant_to_serve(f->cib, primitive) &&
			!schedule_serves_anywhere_after(f->baseline, f->cib, primitive);
		for (size_t i = 0; i < f->survey->node_count; i++)
			resource->instances[i].will_run = schedule_serves_after(
				f->baseline, resource->id, f->survey->nodes[i].name, false);
	}
}

/* Cleanups ------------------------------------------------------------------------------------- */

/* The resources of one node whose cleanups are simulated together, since they usually share a link. */
struct cleanup_batch {
	size_t node;
	bool is_idle;
};

static bool is_in_batch(const struct forecast *f, struct cleanup_batch batch,
			const struct survey_resource *resource)
{
	const struct instance_facts *facts = &resource->instances[batch.node];

	if (!resource->agent || !facts->failures.has_failed ||
	    instance_is_idle(facts) != batch.is_idle)
		return false;
	if (batch.node != f->survey->local)
		return batch.is_idle && f->request->covers_other_nodes;
	for (size_t i = 0; i < f->request->recovered_count; i++)
		if (!strcmp(f->request->recovered[i], resource->id))
			return true;
	return false;
}

/* The node is assumed to be ready, although its attributes may not show that yet. */
static void imitate_cleanups(const struct forecast *f, struct cleanup_batch batch,
			     struct scenario *scenario)
{
	const char *node = f->survey->nodes[batch.node].name;
	char ready_score[16];

	(void)snprintf(ready_score, sizeof(ready_score), "%d", ROLE_SCORE_UNPROMOTED);
	SURVEY_EACH_RESOURCE(resource, f->survey) {
		char unready[ATTRIBUTE_NAME_MAX], score[ATTRIBUTE_NAME_MAX];

		(void)STR_CONCAT(unready, resource->id, UNREADY_ATTRIBUTE_SUFFIX);
		(void)STR_CONCAT(score, "master-", resource->id);
		scenario_delete_node_attr(scenario, node, unready);
		if (!is_in_batch(f, batch, resource))
			continue;
		scenario_clear_failures(scenario, resource->id, node);
		if (batch.is_idle && cib_find_primitive(f->cib, resource->id)->promotable)
			scenario_set_node_attr(scenario, node, score, ready_score);
	}
}

static enum cleanup_effect effect_of(const struct forecast *f, struct cleanup_batch batch,
				     const struct scheduler_result *schedule)
{
	const char *node = f->survey->nodes[batch.node].name;

	if (schedule_serves_more(schedule, f->baseline, f->cib))
		return CLEANUP_IS_SAFE;
	SURVEY_EACH_RESOURCE(resource, f->survey) {
		const struct cib_primitive *primitive = cib_find_primitive(f->cib, resource->id);
		const bool promoted = primitive->promotable;

		/* A resource that is between two nodes would change its destination without a stop. */
		if (is_in_batch(f, batch, resource) && (promoted || !primitive->clone) &&
		    schedule_serves_after(schedule, resource->id, node, promoted) !=
			    schedule_serves_after(f->baseline, resource->id, node, promoted))
			return CLEANUP_DISTURBS;
	}
	/*
	 * Without its history, a running resource seems to need a start, and its dependents a restart. Pacemaker probes
	 * it before it stops them, and the result cancels both. It does not always wait with a demotion.
	 */
	return schedule_interrupts_any(schedule, !batch.is_idle) ? CLEANUP_DISTURBS :
								   CLEANUP_IS_SAFE;
}

static int simulate_cleanups(const struct forecast *f, struct cleanup_batch batch)
{
	AUTO_SCENARIO struct scenario scenario = {.document = NULL};
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	enum cleanup_effect effect;
	bool is_empty = true;
	int r;

	SURVEY_EACH_RESOURCE(resource, f->survey)
		is_empty &= !is_in_batch(f, batch, resource);
	if (is_empty)
		return 0;
	scenario = scenario_make(f->cib);
	imitate_cleanups(f, batch, &scenario);
	r = scenario_simulate(&scenario, f->deadline, f->fault, &schedule);
	if (r)
		return r;
	effect = effect_of(f, batch, &schedule);
	SURVEY_EACH_RESOURCE(resource, f->survey)
		if (is_in_batch(f, batch, resource))
			resource->instances[batch.node].cleanup_effect = effect;
	return 0;
}

/* Placements ----------------------------------------------------------------------------------- */

/* A node that gives way first clears the failures of the whole group on its successor. */
static void forget_failures_elsewhere(const struct forecast *f, const char *group)
{
	struct scenario in_place = scenario_in_place(f->cib);

	SURVEY_EACH_RESOURCE(member, f->survey)
		for (size_t i = 0; i < f->survey->node_count; i++)
			if (i != f->survey->local && !strcmp(member->group, group) &&
			    member->instances[i].failures.has_failed)
				scenario_clear_failures(&in_place, member->id,
							f->survey->nodes[i].name);
}

/* A resource that Pacemaker is taking off this node anyway must not be disturbed on its way. */
static void store_placements(const struct forecast *f, const struct takeover *takeover)
{
	const struct cib_primitive *primitive = takeover->primitive;
	const struct survey_resource *resource = survey_find(f->survey, primitive->id);
	const bool would_stay = schedule_serves_after(f->baseline, primitive->id, takeover->from,
						      primitive->promotable);

	for (size_t i = 0; i < f->survey->node_count; i++) {
		const struct takeover_node *node =
			takeover_find_node(takeover, f->survey->nodes[i].name);

		resource->instances[i].placement =
			would_stay && node && node->verdict == TAKEOVER_POSSIBLE ?
				PLACEMENT_POSSIBLE :
				PLACEMENT_IMPOSSIBLE;
	}
}

static int find_placements(const struct forecast *f)
{
	const struct takeover_plan plan = {.cib = f->cib,
					   .heeds_readiness = true,
					   .baseline = f->baseline,
					   .simulations_max = SIZE_MAX,
					   .deadline = f->deadline};
	AUTO_FREE struct takeover *takeovers =
		xcalloc(f->request->leaving_count, sizeof(*takeovers));
	size_t count = 0;
	int r;

	for (size_t i = 0; i < f->request->leaving_count; i++) {
		const struct survey_resource *resource =
			survey_find(f->survey, f->request->leaving[i]);

		if (!resource)
			continue;
		forget_failures_elsewhere(f, resource->group);
		takeovers[count++] = takeover_make(f->cib, cib_find_primitive(f->cib, resource->id),
						   f->request->local_node);
	}
	r = takeover_decide(&plan, takeovers, count, f->fault);
	for (size_t i = 0; i < count; i++) {
		if (!r)
			store_placements(f, &takeovers[i]);
		takeover_release(&takeovers[i]);
	}
	return r;
}

int forecast_add_to_survey(const struct cib *cib, const struct survey_request *request,
			   const struct deadline *deadline, struct fault *fault,
			   struct survey *survey)
{
	AUTO_SCENARIO struct scenario unchanged = {.document = NULL};
	AUTO_SCHEDULE struct scheduler_result baseline = SCHEDULE_INIT;
	const struct forecast forecast = {cib, request, deadline, fault, survey, &baseline};
	int r;

	if (!needs_scheduler(request, survey))
		return 0;
	unchanged = scenario_make(cib);
	r = scenario_simulate(&unchanged, deadline, fault, &baseline);
	if (!r)
		read_baseline(&forecast);
	for (size_t i = 0; !r && i < survey->node_count; i++) {
		r = simulate_cleanups(&forecast, (struct cleanup_batch){i, .is_idle = true});
		if (!r)
			r = simulate_cleanups(&forecast,
					      (struct cleanup_batch){i, .is_idle = false});
	}
	return r ? r : find_placements(&forecast);
}
