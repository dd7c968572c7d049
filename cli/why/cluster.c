// SPDX-License-Identifier: BSD-3-Clause
/*
 * Causes that affect all resources of the cluster.
 */

#include <string.h>

#include "cli/why/diagnosis.h"

static bool cause_option(const struct diagnosis *diagnosis, const char *option)
{
	if (!state_flag(diagnosis->evidence->state.options, option))
		return false;
	findings_add(diagnosis->findings, "%s cannot %s: the cluster option %s is true",
		     diagnosis->id, diagnosis_goal(diagnosis), option);
	findings_add_fix(diagnosis->findings, "crm_attribute --name %s --update false", option);
	settings_add(diagnosis->settings, cib_option_pair(diagnosis->evidence->cib, option));
	return true;
}

static bool cause_maintenance(const struct diagnosis *diagnosis)
{
	return cause_option(diagnosis, "maintenance-mode");
}

static bool cause_stop_all(const struct diagnosis *diagnosis)
{
	return cause_option(diagnosis, "stop-all-resources");
}

/* crm_mon reports quorum only if there is a DC; the scheduler goes by the CIB's attribute. */
static bool cause_quorum(const struct diagnosis *diagnosis)
{
	const xmlNode *root = xmlDocGetRootElement(diagnosis->evidence->cib->document);

	if (cib_true(xml_get(root, "have-quorum"), false) ||
	    xml_has(diagnosis->evidence->state.options, "no-quorum-policy", "ignore"))
		return false;
	findings_add(
		diagnosis->findings,
		"%s cannot %s: this partition does not have quorum; start more nodes or restore the network between them",
		diagnosis->id, diagnosis_goal(diagnosis));
	findings_add_fix(diagnosis->findings, "corosync-quorumtool -s");
	return true;
}

static bool cause_no_device(const struct diagnosis *diagnosis)
{
	const struct cib *cib = diagnosis->evidence->cib;

	if (!state_has_fencing(&diagnosis->evidence->state) ||
	    cib_true(cib_option(cib, "have-watchdog"), false))
		return false;
	for (size_t i = 0; i < cib->count; i++)
		if (!strcmp(cib->resources[i].class, "stonith"))
			return false;
	findings_add(diagnosis->findings,
		     "%s cannot %s: fencing is enabled, but no fence device is configured",
		     diagnosis->id, diagnosis_goal(diagnosis));
	findings_add_fix(diagnosis->findings, "quorate check");
	return true;
}

/* A node that no device can fence blocks the actions that depend on its fencing. */
static bool cause_unfenceable_node(const struct diagnosis *diagnosis)
{
	return schedule_blocked(&diagnosis->evidence->schedule, diagnosis->id) &&
	       cause_unclean_node(diagnosis);
}

const struct cause cluster_causes[] = {
	{"maintenance-mode", cause_maintenance},
	{"stop-all-resources", cause_stop_all},
	{"no-quorum", cause_quorum},
	{"no-fence-device", cause_no_device},
	{"fencing-pending", cause_unfenceable_node},
	{.rule = NULL},
};
