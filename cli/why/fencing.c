// SPDX-License-Identifier: BSD-3-Clause
/*
 * Why an unclean node has not been fenced yet, and how to get it fenced.
 */

#include <string.h>

#include "cli/fencing/fencing.h"
#include "cli/why/diagnosis.h"
#include "text/json.h"

/* Reports the devices whose own operations have failed. Returns whether any device is configured. */
static bool cause_add_devices(const struct evidence *evidence, struct findings *findings)
{
	bool configured = false;

	for (size_t i = 0; i < evidence->cib->count; i++) {
		const char *id = evidence->cib->resources[i].id;
		AUTO_BUF struct buf reason = BUF_INIT;
		const xmlNode *failure;

		if (strcmp(evidence->cib->resources[i].class, "stonith") != 0)
			continue;
		configured = true;
		failure = state_failure(&evidence->state, id, NULL);
		if (!failure)
			continue;
		state_failure_reason(failure, &reason);
		findings_more(findings, "; fence device %s failed on %s (%s: %s)", id,
			      xml_get_or(failure, "node", ""), xml_get_or(failure, "task", ""),
			      reason.data);
		findings_add_fix(
			findings,
			"crm_resource --cleanup --resource %s   # after repairing the device", id);
	}
	return configured;
}

/* Offers to declare the node powered off, unless something suggests that it is running. */
static void cause_add_confirmation(const struct evidence *evidence, const char *node,
				   struct findings *findings)
{
	if (state_flag(state_node(&evidence->state, node), "online")) {
		findings_more(findings, "; %s is still running as a member of the cluster", node);
	} else if (evidence_lacks_quorum(evidence)) {
		findings_more(
			findings,
			"; this partition does not have quorum, so it cannot fence, and %s may be running resources in another one",
			node);
		findings_suggest(
			findings, FIX_TEMPORARY,
			"corosync-quorumtool -s   # start more nodes or restore the network between them");
	} else {
		findings_suggest(
			findings, FIX_FENCING,
			"stonith_admin --confirm %s   # only if you are certain that it is powered off",
			node);
	}
}

void cause_add_fencing(const struct evidence *evidence, const char *node, struct findings *findings)
{
	const json_t *failure = fencing_find(evidence->fencing, node, false);
	const char *action = json_string_value(json_object_get(failure, "action"));
	AUTO_BUF struct buf text = BUF_INIT;

	findings_add_fix(findings, "stonith_admin --history %s --verbose", node);
	if (failure) {
		fencing_describe(failure, &text);
		findings_more(findings, "; %s", text.data);
		findings_add_fix(
			findings,
			"stonith_admin --list %s   # the devices that can fence it; repair or add one first",
			node);
	}
	if (!cause_add_devices(evidence, findings) &&
	    !cib_true(cib_option(evidence->cib, "have-watchdog"), false)) {
		findings_more(findings, "; no fence device is configured");
		findings_add_fix(findings, "quorate check");
	}
	/* Pacemaker gives up after stonith-max-attempts. stonith_admin would fence even without quorum. */
	if (failure && !evidence_lacks_quorum(evidence))
		findings_add_fix(findings,
				 "stonith_admin --%s %s   # tries again, after the repair",
				 strcmp(action, "off") ? "reboot" : "fence", node);
	cause_add_confirmation(evidence, node, findings);
}

void cause_add_unfencing(const struct diagnosis *diagnosis, const char *node)
{
	const json_t *failure = fencing_find(diagnosis->evidence->fencing, node, true);
	AUTO_BUF struct buf text = BUF_INIT;

	if (!failure)
		return;
	fencing_describe(failure, &text);
	findings_more(diagnosis->findings, "; on that node, %s", text.data);
	findings_add_fix(diagnosis->findings, "stonith_admin --history %s --verbose", node);
}
