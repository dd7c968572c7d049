// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/situation.h"

#include <sys/param.h>

#include "base/deadline.h"
#include "command/memory.h"

bool is_suspect_and_serving(const struct watched_resource *resource)
{
	return resource->check.findings.is_serving && resource_report_is_suspect(&resource->report);
}

static void describe_group(const struct watched_resource *resource, struct situation *situation)
{
	const struct watched_resource *speaker = NULL;
	bool is_leaving = false;

	situation->is_ready = true;
	WATCH_EACH_MEMBER(member, resource) {
		situation->level = MAX(situation->level, member->report.readiness.level);
		situation->is_ready &= resource_report_is_ready(&member->report);
		if (member->report.readiness.level != READINESS_READY)
			situation->grace_ms =
				MAX(situation->grace_ms, member->check.findings.grace_ms);
		else if (resource_report_is_suspect(&member->report))
			situation->grace_ms =
				MAX(situation->grace_ms,
				    member->check.findings.grace_ms - PATH_SILENT_AFTER_MS);
		for (size_t i = 0; i < member->report.path_count; i++)
			situation->has_doubted_path |= member->report.paths[i].is_in_doubt;
		is_leaving |= member->departure != DEPARTURE_NONE;
		if (!speaker && is_suspect_and_serving(member))
			speaker = member;
	}
	situation->speaks_for_group = speaker == resource && !is_leaving &&
				      resource->facts->handover != HANDOVER_NEVER;
}

/* A node counts as silent also if its daemon does not know a member yet. */
static enum report_source source_of(const struct watched_resource *resource, size_t node)
{
	bool has_monitors = !resource->watch->survey.nodes[node].is_remote, has_reports = true;
	long long silent_since_ms;

	WATCH_EACH_MEMBER(member, resource) {
		has_reports &= !member->facts->agent || current_report_of(member, node);
		has_monitors &= !member->report.path_count || member->facts->has_idle_monitor;
	}
	if (has_reports)
		return SOURCE_DAEMON;
	/* Only a node that has never had a daemon can run release 0.3.0. */
	if (exchange_report_of(resource->watch->exchange, resource->watch->survey.nodes[node].name,
			       &silent_since_ms))
		return SOURCE_ATTRIBUTE;
	return has_monitors ? SOURCE_PROBING_MONITOR : SOURCE_ATTRIBUTE;
}

static void compare_with(const struct watched_resource *resource, size_t node,
			 struct other_node *other)
{
	const size_t capacity = resource->watch->resource_count;
	AUTO_FREE struct member_reports *members = xcalloc(capacity, sizeof(*members));
	AUTO_FREE struct resource_report *published = xcalloc(capacity, sizeof(*published));
	const enum report_source source = source_of(resource, node);
	size_t count = 0;

	other->is_ready = true;
	WATCH_EACH_MEMBER(member, resource) {
		const struct resource_report *report = &published[count];

		if (!member->facts->agent)
			continue;
		if (source == SOURCE_DAEMON)
			report = current_report_of(member, node);
		else
			published[count].readiness =
				readiness_parse(member->facts->instances[node].unready);
		members[count++] = (struct member_reports){&member->report, report};
		other->is_ready &= resource_report_is_ready(report);
		other->owes_answer |=
			member->report.question &&
			(!member->report.has_rechecked ||
			 (source == SOURCE_DAEMON && report->answer != member->report.question));
	}
	other->comparison = compare_nodes(members, count, source);
	if (source != SOURCE_DAEMON && !other->silent_since_ms)
		other->silent_since_ms = 1;
}

static struct other_node describe_other_node(const struct watched_resource *resource, size_t node,
					     bool is_compared)
{
	const struct watch *watch = resource->watch;
	const struct instance_facts *facts = &resource->facts->instances[node];
	struct other_node other = {.placement = facts->placement,
				   .has_failed = facts->failures.has_failed};

	if (!watch_is_other_member(watch, node))
		return (struct other_node){.comparison = OTHER_NOT_BETTER};
	(void)exchange_report_of(watch->exchange, watch->survey.nodes[node].name,
				 &other.silent_since_ms);
	WATCH_EACH_MEMBER(member, resource)
		other.is_excluded |= member->facts->instances[node].failures.is_excluded;
	if (is_compared)
		compare_with(resource, node, &other);
	return other;
}

struct situation situation_of(const struct watched_resource *resource, struct other_node *others)
{
	const struct survey *survey = &resource->watch->survey;
	const struct readiness_findings *findings = &resource->check.findings;
	const struct survey_resource *facts = resource->facts;
	struct situation situation = {
		.now_ms = clock_ms(CLOCK_MONOTONIC),
		.is_managed = facts->is_managed && !exchange_is_stalled(resource->watch->exchange),
		.is_serving = facts->agent && findings->is_serving &&
			      !local_facts(resource)->is_stopped,
		.can_start = findings->readiness.level != READINESS_UNABLE &&
			     !findings->retry_is_futile,
		.may_refuse_start = facts->may_refuse_start,
		.had_problem = resource->had_problem,
		.has_lost_address = findings->has_lost_address && facts->may_report_failure &&
				    !local_facts(resource)->report_would_exclude,
		.checked_ms = MIN(resource->check.findings_ms, resource->watch->survey_ms),
		.failures = local_facts(resource)->failures,
		.is_stranded = facts->is_stranded,
		.is_missing_clone_instance = facts->is_clone &&
					     instance_is_idle(local_facts(resource)),
		.is_idle = instance_is_idle(local_facts(resource)),
		.is_leaving = resource->departure != DEPARTURE_NONE,
		.cleanup_effect = local_facts(resource)->cleanup_effect,
		.turn_ms = facts->turn_ms,
		.parameters_hash = facts->environment.hash,
		.constraints_hash = survey->constraints_hash,
		.others = others,
		.other_count = survey->node_count};

	/* The end of a network fault says nothing about another provider's resource. */
	if (facts->agent)
		describe_group(resource, &situation);
	else
		situation.is_ready = true;
	for (size_t i = 0; i < survey->node_count; i++)
		others[i] = describe_other_node(
			resource, i, situation.speaks_for_group || resource->is_starting);
	return situation;
}
