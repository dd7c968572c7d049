// SPDX-License-Identifier: BSD-3-Clause
/*
 * Causes in the state and options of the cluster, and in the resource's own or inherited options.
 */

#include <string.h>
#include <strings.h>

#include "cli/why/diagnosis.h"

static bool cause_option(const struct diagnosis *diagnosis, const char *option)
{
	const xmlNode *pair = cib_option_pair(diagnosis->evidence->cib, option);

	if (!pair || !state_flag(diagnosis->evidence->state.options, option))
		return false;
	findings_add(diagnosis->findings, "%s cannot %s: the cluster option %s is true",
		     diagnosis->id, diagnosis_goal(diagnosis), option);
	fixes_add_update(findings_remedy(diagnosis->findings), pair, "false");
	settings_add(diagnosis->settings, pair);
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

static bool cause_quorum(const struct diagnosis *diagnosis)
{
	if (!evidence_lacks_quorum(diagnosis->evidence))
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

static const xmlNode *cause_meta(const struct diagnosis *diagnosis, const char *name)
{
	return cib_inherited(diagnosis->evidence->cib, diagnosis->element, "meta_attributes", name);
}

static void cause_report_option(const struct diagnosis *diagnosis, const char *effect,
				const xmlNode *pair)
{
	findings_add(diagnosis->findings, "%s %s: %s is %s in %s", diagnosis->id, effect,
		     xml_get_or(pair, "name", ""), xml_get_or(pair, "value", ""), cib_owner(pair));
	findings_suggest_deletion(diagnosis->findings, pair);
	settings_add(diagnosis->settings, pair);
}

static bool cause_disabled(const struct diagnosis *diagnosis)
{
	const xmlNode *pair = cause_meta(diagnosis, "target-role");
	const char *role = xml_get_or(pair, "value", "");

	if (!strcasecmp(role, "Stopped"))
		cause_report_option(diagnosis, "is disabled", pair);
	else if (diagnosis->promotion &&
		 (!strcasecmp(role, "Unpromoted") || !strcasecmp(role, "Slave")))
		cause_report_option(diagnosis, "cannot be promoted", pair);
	else
		return false;
	return true;
}

static bool cause_unmanaged(const struct diagnosis *diagnosis)
{
	const xmlNode *pair = cib_unmanaged(diagnosis->evidence->cib, diagnosis->element);

	STATE_EACH(instance, diagnosis->resource)
		if (instance->managed)
			return false;
	if (pair)
		cause_report_option(diagnosis, "is unmanaged", pair);
	return pair != NULL;
}

static const struct cause option_causes[] = {
	{"maintenance-mode", cause_maintenance},
	{"stop-all-resources", cause_stop_all},
	{"no-quorum", cause_quorum},
	{"no-fence-device", cause_no_device},
	{"fencing-pending", cause_unfenceable_node},
	{"disabled", cause_disabled},
	{"unmanaged", cause_unmanaged},
	{.rule = NULL},
};

bool diagnosis_own_cause(const struct diagnosis *diagnosis)
{
	static const struct cause *const tables[] = {action_causes, option_causes, node_causes};

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
		for (const struct cause *cause = tables[i]; cause->rule; cause++) {
			diagnosis->findings->rule = cause->rule;
			if (cause->explains(diagnosis))
				return true;
		}
	return false;
}
