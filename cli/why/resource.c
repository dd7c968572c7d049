// SPDX-License-Identifier: BSD-3-Clause
/*
 * Causes in the resource's own options, including inherited ones.
 */

#include <strings.h>

#include "cli/why/diagnosis.h"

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

const struct cause resource_causes[] = {
	{"disabled", cause_disabled},
	{"unmanaged", cause_unmanaged},
	{.rule = NULL},
};
