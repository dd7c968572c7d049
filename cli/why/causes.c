// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/causes.h"

#include <errno.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/why/scope.h"

#define VERIFY_ROUNDS 8

/* The cluster after the fixes that have been suggested so far. */
struct outcome {
	struct cib cib;
	struct evidence evidence;
	struct settings settings;
};

struct omission {
	const struct cib *cib;
	const struct settings *settings;
	struct scope scope;
};

void diagnosis_explain(const struct diagnosis *diagnosis)
{
	const xmlNode *blocked = schedule_blocked(&diagnosis->evidence->schedule, diagnosis->id);
	struct findings *findings = diagnosis->findings;

	if (diagnosis_own_cause(diagnosis) || cause_dependency(diagnosis) ||
	    cause_simulated(diagnosis) || cause_unclean_node(diagnosis))
		return;
	if (xml_get(blocked, "reason")) {
		findings->rule = "blocked";
		findings_add(findings, "%s cannot %s: Pacemaker blocks its %s on %s (%s)",
			     diagnosis->id, diagnosis_goal(diagnosis),
			     xml_get_or(blocked, "action", ""), schedule_node(blocked),
			     xml_get(blocked, "reason"));
	} else {
		findings->rule = "unexplained";
		findings_add(findings, "%s is not %s; cannot determine why%s", diagnosis->id,
			     diagnosis->promotion ? "promoted" : "running",
			     diagnosis->evidence->cib->support == CIB_NO_TOOLS ?
				     " without Pacemaker's scheduler" :
			     deadline_passed(diagnosis->evidence->deadline) ?
				     " within the time limit" :
				     "");
	}
	findings_add_fix(findings, "crm_simulate --live-check --show-scores");
	cause_add_excluded_nodes(diagnosis);
}

static bool verify_omits(const xmlNode *element, const void *context)
{
	const struct omission *omission = context;

	for (size_t i = 0; i < omission->settings->count; i++)
		if (cib_resolve(omission->cib, element) == omission->settings->items[i])
			return true;
	return scope_excludes(&omission->scope, element);
}

/* A resource that needs capacity competes with all others, whether or not constraints connect them. */
static bool verify_needs_capacity(const struct scope *scope)
{
	XML_EACH(resource, cib_section(scope->cib, "resources"), NULL)
		XML_ALL(element, scope_excludes(scope, resource) ? NULL : resource)
			if (xml_is(element, "utilization"))
				return cib_placement_strategy(scope->cib) != NULL;
	return false;
}

/* Prints the part of the fixed CIB that affects the resource. */
static void verify_print(const struct diagnosis *diagnosis, struct buf *text)
{
	const struct cib *cib = diagnosis->evidence->cib;
	struct omission omission = {.cib = cib, .settings = diagnosis->settings};

	/* Without a scope, everything is printed. */
	if (!scope_find(cib, diagnosis->element, &omission.scope) &&
	    verify_needs_capacity(&omission.scope))
		scope_release(&omission.scope);
	xml_print(xmlDocGetRootElement(cib->document), verify_omits, &omission, text);
	scope_release(&omission.scope);
}

/*
 * Simulates the suggested fix. Returns 0 if it activates the resource; 1 if it does not, with
 * `outcome` filled in for finding the next cause; or -errno with the fault set.
 */
static int verify_simulate(const struct diagnosis *diagnosis, struct fault *fault,
			   struct outcome *outcome)
{
	struct evidence *evidence = &outcome->evidence;
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	*evidence =
		(struct evidence){.cib = &outcome->cib, .deadline = diagnosis->evidence->deadline};
	verify_print(diagnosis, &text);
	r = schedule_run(&text, evidence->deadline, fault, &evidence->schedule);
	if (r)
		return r;
	if (schedule_activation(&evidence->schedule, diagnosis->id, diagnosis->promotion) &&
	    !schedule_is_stuck(&evidence->schedule, diagnosis->id))
		return 0;
	r = cib_parse(text.data, text.length, fault, &outcome->cib);
	if (!r)
		r = evidence_read(evidence, fault);
	if (!r && !state_resource(&evidence->state, diagnosis->id))
		r = fault_set(fault, FAULT_GENERIC, -ENOENT,
			      "Pacemaker would create no instance of it");
	return r ? r : 1;
}

/* Appends the first cause in the outcome to the last finding. Returns the diagnosis that found it. */
static struct diagnosis verify_add_cause(const char *id, struct outcome *outcome,
					 struct findings *findings)
{
	AUTO_FINDINGS struct findings next = {.crm = findings->crm};
	struct diagnosis diagnosis = diagnosis_of(
		&outcome->evidence, state_resource(&outcome->evidence.state, id), &next);

	diagnosis.settings = &outcome->settings;
	diagnosis_explain(&diagnosis);
	diagnosis.findings = findings;
	if (next.error) {
		findings->error = next.error;
	} else {
		findings_more(findings, ". After that is fixed, %s", next.items->text.data);
		fixes_merge(findings_remedy(findings), &next.items->remedy);
	}
	return diagnosis;
}

void verify_fix(const struct diagnosis *diagnosis)
{
	struct outcome outcomes[VERIFY_ROUNDS] = {0};
	struct diagnosis current = *diagnosis;
	struct fault fault = FAULT_INIT;
	size_t used = 0;
	int r = 1;

	while (r > 0 && current.settings->count) {
		r = used < VERIFY_ROUNDS ?
			    verify_simulate(&current, &fault, &outcomes[used++]) :
			    fault_set(&fault, FAULT_GENERIC, -E2BIG,
				      "too many separate causes keep the resource inactive");
		if (r > 0)
			current = verify_add_cause(diagnosis->id, &outcomes[used - 1],
						   diagnosis->findings);
	}
	if (r < 0)
		findings_more(diagnosis->findings,
			      "; cannot determine whether this fix is sufficient: %s",
			      fault.reason);
	while (used--) {
		evidence_release(&outcomes[used].evidence);
		cib_release(&outcomes[used].cib);
	}
}
