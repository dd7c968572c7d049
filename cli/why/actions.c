// SPDX-License-Identifier: BSD-3-Clause
/*
 * Causes in what Pacemaker is doing or about to do: fencing, recovery, and starts that are under way.
 */

#include <string.h>

#include "cli/why/diagnosis.h"

static bool cause_on_unclean_node(const struct diagnosis *diagnosis)
{
	STATE_EACH(instance, diagnosis->resource) {
		if (!instance->node ||
		    !state_flag(state_node(&diagnosis->evidence->state, instance->node),
				"unclean") ||
		    (diagnosis->promotion && !cib_is_promoted(instance->role)))
			continue;
		findings_add(
			diagnosis->findings,
			"%s was active on %s, which is unclean: it cannot be recovered until %s is fenced",
			diagnosis->id, instance->node, instance->node);
		cause_add_fencing(diagnosis->evidence, instance->node, diagnosis->findings);
		return true;
	}
	return false;
}

bool cause_unclean_node(const struct diagnosis *diagnosis)
{
	XML_EACH(node, state_section(&diagnosis->evidence->state, "nodes"), "node") {
		const char *name = xml_get_or(node, "name", "");

		if (!state_flag(node, "unclean") || !xml_has(node, "type", "member"))
			continue;
		diagnosis->findings->rule = "fencing-pending";
		findings_add(
			diagnosis->findings,
			"%s cannot %s until %s is fenced: that node is unclean and may still be running it",
			diagnosis->id, diagnosis_goal(diagnosis), name);
		cause_add_fencing(diagnosis->evidence, name, diagnosis->findings);
		return true;
	}
	return false;
}

static const xmlNode *cause_activation(const struct diagnosis *diagnosis)
{
	return schedule_activation(&diagnosis->evidence->schedule, diagnosis->id,
				   diagnosis->promotion);
}

/* Fence devices start without waiting for fencing. */
static bool cause_waits_for_fencing(const struct diagnosis *diagnosis)
{
	return strncmp(diagnosis->resource->instances->agent, "stonith:", strlen("stonith:")) !=
		       0 &&
	       cause_activation(diagnosis) && cause_unclean_node(diagnosis);
}

static bool cause_ordering_loop(const struct diagnosis *diagnosis)
{
	if (!schedule_is_stuck(&diagnosis->evidence->schedule, diagnosis->id))
		return false;
	if (cause_simulated(diagnosis))
		return true;
	findings_add(diagnosis->findings, "%s cannot %s: it is waiting for an ordering loop",
		     diagnosis->id, diagnosis_goal(diagnosis));
	findings_add_fix(diagnosis->findings, "cibadmin --query --xpath //rsc_order");
	return true;
}

/* A failed instance that is still recorded as active: its recovery is under way, or blocked. */
static bool cause_failed_instance(const struct diagnosis *diagnosis)
{
	const xmlNode *action = cause_activation(diagnosis);

	STATE_EACH(instance, diagnosis->resource) {
		const xmlNode *failure;
		AUTO_BUF struct buf reason = BUF_INIT;

		if (!instance->failed || !instance->node ||
		    (diagnosis->promotion && !cib_is_promoted(instance->role)))
			continue;
		failure = state_failure(&diagnosis->evidence->state, diagnosis->id, instance->node);
		findings_add(diagnosis->findings, "%s failed on %s", diagnosis->id, instance->node);
		if (failure) {
			state_failure_reason(failure, &reason);
			findings_more(diagnosis->findings, " (%s: %s)",
				      xml_get_or(failure, "task", ""), reason.data);
		}
		if (state_flag(instance->element, "blocked") || !instance->managed)
			findings_more(diagnosis->findings,
				      "; recovery is blocked until the failure is cleaned up");
		else if (action)
			findings_more(diagnosis->findings, "; Pacemaker is recovering it on %s",
				      schedule_node(action));
		findings_suggest(diagnosis->findings, FIX_CLEANUP,
				 "crm_resource --cleanup --resource %s   # after fixing the cause",
				 diagnosis->id);
		return true;
	}
	return false;
}

bool cause_lost_instance(const struct diagnosis *diagnosis)
{
	diagnosis->findings->rule = "fencing-pending";
	if (cause_on_unclean_node(diagnosis))
		return true;
	diagnosis->findings->rule = "failed";
	return cause_failed_instance(diagnosis);
}

bool cause_multiply_active(const struct diagnosis *diagnosis)
{
	const struct evidence *evidence = diagnosis->evidence;
	const bool promotable = diagnosis->resource->promotable;
	struct findings *findings = diagnosis->findings;
	size_t count = 0;

	if (!state_is_multiply_active(&evidence->state, evidence->cib, diagnosis->resource))
		return false;
	findings->rule = "multiple-active";
	findings_add(findings, "%s is %s on", diagnosis->id, promotable ? "promoted" : "active");
	STATE_EACH(instance, diagnosis->resource)
		XML_EACH(node, !promotable || instance->promoted ? instance->element : NULL, "node")
			findings_more(findings, "%s %s", count++ ? "," : "",
				      xml_get_or(node, "name", ""));
	findings_more(
		findings,
		" at the same time, which its configuration does not allow; data may be corrupted");
	/* A cleanup would change nothing while the instances run, and either may hold the newer data. */
	findings_add_fix(
		findings,
		"crm_resource --locate --resource %s   # stop it on the wrong node, unless Pacemaker is doing so",
		diagnosis->id);
	return true;
}

static bool cause_starting(const struct diagnosis *diagnosis)
{
	const xmlNode *action = cause_activation(diagnosis);
	const struct state_instance *pending = NULL;

	STATE_EACH(instance, diagnosis->resource)
		if (instance->node &&
		    (!strcmp(instance->role, "Starting") || !strcmp(instance->role, "Promoting") ||
		     !strcmp(instance->role, "Migrating")))
			pending = instance;
	if (pending)
		findings_add(diagnosis->findings, "%s has an operation in progress on %s (%s)",
			     diagnosis->id, pending->node, pending->role);
	else if (action)
		findings_add(diagnosis->findings, "%s is scheduled to %s on %s%s", diagnosis->id,
			     diagnosis_goal(diagnosis), schedule_node(action),
			     diagnosis->evidence->state.dc ? "" :
							     ", once the cluster has elected a DC");
	else
		return false;
	if (!pending)
		cause_add_unfencing(diagnosis, schedule_node(action));
	findings_add_fix(diagnosis->findings, "crm_resource --wait");
	return true;
}

const struct cause action_causes[] = {
	{"fencing-pending", cause_on_unclean_node},
	{"fencing-pending", cause_waits_for_fencing},
	{"ordering-loop", cause_ordering_loop},
	{"failed", cause_failed_instance},
	{"starting", cause_starting},
	{.rule = NULL},
};
