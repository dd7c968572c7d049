// SPDX-License-Identifier: BSD-3-Clause
/*
 * Explains why a resource has left a node, or is about to. Pacemaker records the operations but not their cause, so
 * the cause is taken from what still keeps the resource away from that node.
 */

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cli/explain/diagnosis.h"
#include "ocf/exit.h"
#include "ocf/readiness_report.h"

/* The nodes' clocks stamp the operations. */
#define CLOCK_SKEW_MAX_S 2
/* An event that need not have moved the resource counts only if it happened this shortly before. */
#define RELATED_EVENT_AGE_MAX_S 300
/* Within this time, a resource cannot have run on a third node and been recovered from its loss. */
#define DIRECT_MOVE_MAX_S 5

struct move {
	const char *from, *to;
	bool failed; /* a failure on the old node preceded it */
};

static bool happened_shortly_before(const xmlNode *event, const xmlNode *later)
{
	const long long age = operation_time(later) - operation_time(event);

	return event && age >= -CLOCK_SKEW_MAX_S && age <= RELATED_EVENT_AGE_MAX_S;
}

/* Returns the <lrm_rsc_op> whose id has that suffix, such as "_last_0", or NULL. */
static const xmlNode *find_operation(const xmlNode *history, const char *suffix)
{
	XML_EACH(operation, history, "lrm_rsc_op") {
		const char *rest = text_after(xml_attr_or_empty(operation, "id"), suffix);

		if (rest && !*rest)
			return operation;
	}
	return NULL;
}

static const xmlNode *find_history(const struct diagnosis *diagnosis, const char *node)
{
	const struct xml_resource_index *histories = &diagnosis->snapshot->op_histories;
	const xmlNode *history;

	for (size_t at = 0; (history = xml_resource_index_next(histories, diagnosis->rsc_id, &at));)
		if (!strcmp(history_node_name(history), node))
			break;
	return history;
}

/* A transition key is ACTION:TRANSITION:EXPECTED-RESULT:UUID. */
static bool failed_while_promoted(const xmlNode *failure)
{
	const char *rest = text_after(xml_attr_or_empty(failure, "transition-key"), ":");

	rest = rest ? text_after(rest, ":") : NULL;
	return xml_attr_equals(failure, "operation", "demote") ||
	       (rest && strtol(rest, NULL, 10) == OCF_RUNNING_PROMOTED &&
		!xml_attr_equals(failure, "interval", "0"));
}

/* Returns the operation with which the resource left that node before it arrived on its current one, or NULL. */
static const xmlNode *find_departure(const struct diagnosis *diagnosis, const xmlNode *history,
				     const xmlNode *arrival)
{
	const xmlNode *last = find_operation(history, "_last_0");
	const xmlNode *failure = find_operation(history, "_last_failure_0");
	const char *action = xml_attr_or_empty(last, "operation");
	const bool earlier = operation_time(last) <= operation_time(arrival) + CLOCK_SKEW_MAX_S;

	if (!diagnosis->resource->promotable)
		return earlier && word_is_in(action, "stop migrate_to") ? last : NULL;
	/* A restart overwrites the demotion, and a stop does not show whether the instance was promoted. */
	if (happened_shortly_before(failure, arrival) && failed_while_promoted(failure))
		return failure;
	if (!strcmp(action, "stop"))
		return happened_shortly_before(last, arrival) ? last : NULL;
	return earlier && !strcmp(action, "demote") ? last : NULL;
}

/* Returns whether the old node's state, a ban, a failure or the agent's report is the cause. */
static bool describe_cause_on_old_node(const struct diagnosis *diagnosis, const struct move *move,
				       struct inactive_reason *reason)
{
	const struct cluster_state *state = diagnosis->state;
	const char *id = diagnosis->rsc_id;
	const xmlNode *node = state_find_node(state, move->from);
	const xmlNode *failure = move->failed ? state_last_failure(state, id, move->from) : NULL;
	const char *report =
		state_resource_node_attr(state, move->from, id, UNREADY_ATTRIBUTE_SUFFIX) ?:
			state_resource_node_attr(state, move->from, id, "-degraded");

	if (node && node_is_excluded(diagnosis, node, reason))
		return true;
	if (failure) {
		buf_addf(&reason->text, "%s failed (%s)", xml_attr_or_empty(failure, "task"),
			 state_failure_reason(failure));
		fixes_add_cleanup(&reason->fixes, "cleanup", id);
	} else if (report) {
		unescape_xml_entities(report, &reason->text);
	}
	return failure || report;
}

/* Returns the score that a location constraint gives to a node that it names, directly or in a rule. */
static long location_score(const xmlNode *location, const char *node)
{
	if (xml_attr_equals(location, "node", node))
		return cib_parse_score(xml_get_attr(location, "score"));
	XML_EACH(rule, location, "rule")
		XML_EACH(expression, rule, "expression")
			if (xml_attr_equals(expression, "attribute", "#uname") &&
			    xml_attr_equals(expression, "operation", "eq") &&
			    xml_attr_equals(expression, "value", node))
				return cib_parse_score(xml_get_attr(rule, "score"));
	return 0;
}

/* Appends the location constraint that prefers the new node most, unless another prefers the old one as much. */
static void describe_preference(const struct diagnosis *diagnosis, const struct move *move,
				struct inactive_reason *reason)
{
	const xmlNode *best = NULL;
	long old_score = 0, new_score = 0;

	XML_EACH(location, cib_section(diagnosis->cib, "constraints"), "rsc_location") {
		if (!resource_or_ancestor_has_id(diagnosis->rsc_element,
						 xml_attr_or_empty(location, "rsc")))
			continue;
		if (location_score(location, move->from) > old_score)
			old_score = location_score(location, move->from);
		if (location_score(location, move->to) > new_score) {
			new_score = location_score(location, move->to);
			best = location;
		}
	}
	if (new_score > old_score)
		buf_addf(&reason->text, "constraint %s prefers %s", xml_attr_or_empty(best, "id"),
			 move->to);
}

/* Appends the first resource that this one must run with. */
static void describe_colocation(const struct diagnosis *diagnosis, struct inactive_reason *reason)
{
	for (const xmlNode *up = diagnosis->rsc_element; cib_element_is_resource(up);
	     up = up->parent) {
		const struct dependency *link = NULL;

		while ((link = dependencies_next(&diagnosis->snapshot->dependencies,
						 xml_attr_or_empty(up, "id"), link))) {
			const xmlNode *source = link->constraint_or_group;

			if (!link->mandatory || xml_has_tag(source, "rsc_order"))
				continue;
			buf_addf(&reason->text, "%s%s %s colocates it with %s",
				 reason->text.length ? ", or " : "",
				 xml_has_tag(source, "group") ? "group" : "constraint",
				 xml_attr_or_empty(source, "id"), link->prerequisite);
			fixes_add(&reason->fixes, FIX_OTHER, "quorate why %s", link->prerequisite);
			return;
		}
	}
}

/* Appends the likely cause to the last finding. Returns whether there is one. */
static bool append_move_cause(const struct diagnosis *diagnosis, const struct move *move)
{
	CLEANUP(inactive_reason_release)
	struct inactive_reason reason = {.excluded_node = move->from, .text = BUF_INIT};
	struct findings *findings = diagnosis->findings;

	if (describe_cause_on_old_node(diagnosis, move, &reason)) {
		findings_append_text(findings, ". Likely cause on %s: %s", move->from,
				     reason.text.data);
	} else {
		describe_preference(diagnosis, move, &reason);
		describe_colocation(diagnosis, &reason);
		if (reason.text.length)
			findings_append_text(findings, ". Likely cause: %s", reason.text.data);
	}
	fixes_merge(last_finding_fixes(findings), &reason.fixes);
	return reason.text.length;
}

static bool explain_scheduled_move(const struct diagnosis *diagnosis, const char *node)
{
	const bool promotable = diagnosis->resource->promotable;
	const char *id = diagnosis->rsc_id;
	const xmlNode *action = schedule_find_start_or_promote(diagnosis->schedule, id, promotable);
	const struct move move = {.from = node, .to = schedule_action_node(action)};
	struct findings *findings = diagnosis->findings;

	if (!action || !strcmp(move.to, node) ||
	    schedule_serves_after(diagnosis->schedule, id, node, promotable))
		return false;
	findings->current_rule = "moving";
	findings_add(findings, "%s is about to move from %s to %s", id, node, move.to);
	append_awaited_actions(diagnosis);
	if (!append_move_cause(diagnosis, &move)) {
		findings_append_text(findings, ". Its %s is higher on %s",
				     promotable ? "promotion score" : "score", move.to);
		findings_add_fix(findings, "crm_simulate --live-check --show-scores");
	}
	return true;
}

static const char *departure_verb(const xmlNode *departure)
{
	if (strstr(xml_attr_or_empty(departure, "id"), "_last_failure_"))
		return "failed";
	return xml_attr_equals(departure, "operation", "demote") ? "was demoted" : "was stopped";
}

static bool is_offline_without_history(const struct diagnosis *diagnosis, const xmlNode *node)
{
	return xml_attr_equals(node, "type", "member") &&
	       !strcmp(state_node_status(node), "offline") &&
	       !find_history(diagnosis, xml_attr_or_empty(node, "name"));
}

/* Returns whether the resource was probed or started on the node well after that event, as when it rejoins. */
static bool history_begins_after(const struct diagnosis *diagnosis, const char *node,
				 const xmlNode *event)
{
	const xmlNode *last = find_operation(find_history(diagnosis, node), "_last_0");

	return word_is_in(xml_attr_or_empty(last, "operation"), "monitor start") &&
	       operation_time(last) > operation_time(event) + DIRECT_MOVE_MAX_S;
}

/* After the loss of a node, the last recorded departure is that of an earlier move. Returns such a node, or NULL. */
static const char *find_lost_node(const struct diagnosis *diagnosis, const struct move *move,
				  const xmlNode *departure, const xmlNode *arrival)
{
	if (operation_time(arrival) - operation_time(departure) <= DIRECT_MOVE_MAX_S)
		return NULL;
	XML_EACH(node, state_section(diagnosis->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");

		if (!strcmp(name, move->from) || !strcmp(name, move->to))
			continue;
		if (is_offline_without_history(diagnosis, node) ||
		    history_begins_after(diagnosis, name, departure))
			return name;
	}
	return NULL;
}

static void append_recorded_move_cause(const struct diagnosis *diagnosis, const struct move *move,
				       const char *lost_node)
{
	struct findings *findings = diagnosis->findings;
	const bool has_cause = append_move_cause(diagnosis, move);

	if (lost_node) {
		findings_append_text(
			findings,
			". In between, it may have been on %s, whose history was erased by fencing, a restart or a cleanup",
			lost_node);
		findings_add_fix(findings, "quorate timeline");
	} else if (!has_cause) {
		findings_append_text(
			findings,
			". The CIB does not show the cause, which can be a switchover, a standby that has ended or a cleared failure");
		findings_add_fix(findings,
				 "grep -w %s /var/log/pacemaker/pacemaker.log   # on the DC",
				 diagnosis->rsc_id);
	}
}

static bool explain_recorded_move(const struct diagnosis *diagnosis, const char *node)
{
	const struct xml_resource_index *histories = &diagnosis->snapshot->op_histories;
	const xmlNode *arrival = find_operation(find_history(diagnosis, node), "_last_0");
	const xmlNode *latest = NULL, *history;
	struct findings *findings = diagnosis->findings;
	struct move move = {.to = node};

	for (size_t at = 0;
	     arrival && (history = xml_resource_index_next(histories, diagnosis->rsc_id, &at));) {
		const xmlNode *departure = find_departure(diagnosis, history, arrival);

		if (departure && strcmp(history_node_name(history), node) != 0 &&
		    (!latest || operation_time(departure) > operation_time(latest)))
			latest = departure;
	}
	if (!latest)
		return false;
	move.from = history_node_name(latest);
	move.failed =
		happened_shortly_before(find_operation(latest->parent, "_last_failure_0"), latest);
	findings->current_rule = "moved";
	findings_add(findings, "%s %s on %s", diagnosis->rsc_id, departure_verb(latest), move.from);
	append_operation_time(findings, "at", latest);
	findings_append_text(findings, " and is now %s on %s",
			     diagnosis->resource->promotable ? "promoted" : "running", node);
	append_recorded_move_cause(diagnosis, &move,
				   find_lost_node(diagnosis, &move, latest, arrival));
	return true;
}

/* Fencing erases a node's history, so only the log shows what ran there. */
static void explain_lost_history(const struct diagnosis *diagnosis, const char *current)
{
	const xmlNode *arrival = find_operation(find_history(diagnosis, current), "_last_0");

	XML_EACH(node, state_section(diagnosis->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		const bool offline = is_offline_without_history(diagnosis, node);

		if (!offline && !(arrival && history_begins_after(diagnosis, name, arrival)))
			continue;
		diagnosis->findings->current_rule = "history-lost";
		findings_add(
			diagnosis->findings,
			"%s may have moved from %s, which %s: the CIB does not show what ran there",
			diagnosis->rsc_id, name,
			offline ? "is offline" : "has been restarted or cleaned up since");
		findings_add_fix(diagnosis->findings, "quorate timeline");
	}
}

/* Returns the only node on which a primitive runs or a clone is promoted, or NULL. */
static const char *sole_serving_node(const struct resource_state *resource)
{
	const char *node = NULL;
	size_t count = 0;

	STATE_EACH_INSTANCE(instance, resource) {
		if (resource->promotable && !instance->promoted)
			continue;
		if (!resource->promotable && xml_find_self_or_ancestor(instance->element, "clone"))
			return NULL;
		node = instance->node;
		count += xml_count_in_tree(instance->element, "node");
	}
	return count == 1 ? node : NULL;
}

void diagnose_move(struct diagnosis diagnosis, struct findings *notes)
{
	const char *node = sole_serving_node(diagnosis.resource);

	diagnosis.is_about_promotion = diagnosis.resource->promotable;
	diagnosis.findings = notes;
	notes->current_resource = diagnosis.rsc_id;
	if (node && !explain_scheduled_move(&diagnosis, node) &&
	    !explain_recorded_move(&diagnosis, node))
		explain_lost_history(&diagnosis, node);
	notes->current_resource = NULL;
}
