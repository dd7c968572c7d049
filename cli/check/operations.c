// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks that resources are monitored, and that timeouts meet their agents' recommendations.
 */

#include <stdlib.h>
#include <string.h>

#include "base/shell.h"
#include "cli/check/rules.h"
#include "cli/cluster/duration.h"

#define OPERATION_TIMEOUT "20s" /* Pacemaker's default */

/* The resource being checked. */
struct operations {
	const struct cib *cib;
	const struct cib_resource *resource;
	const xmlNode *metadata; /* may be NULL */
	struct findings *findings;
};

/* Returns "Promoted" for an operation of that role, otherwise NULL. */
static const char *operation_role(const xmlNode *op)
{
	return cib_is_promoted(xml_get(op, "role")) ? "Promoted" : NULL;
}

/* Pacemaker accepts more notations than duration_parse(), so an unknown one does not prove a missing monitor. */
static bool operation_recurs(const xmlNode *op)
{
	return xml_has(op, "name", "monitor") &&
	       duration_parse(xml_get_or(op, "interval", "0")) != 0;
}

static bool operation_is_on(const struct cib *cib, const xmlNode *op)
{
	const char *enabled = xml_get(op, "enabled");

	if (!enabled && cib_is_conditional(cib, op, "meta_attributes", "enabled"))
		return true;
	return cib_true(enabled ? enabled : cib_value(cib, op, "meta_attributes", "enabled"), true);
}

/* A monitor with role=Stopped does not check a running resource. */
static const xmlNode *operation_monitor(const struct operations *of, const char *role, bool on)
{
	CIB_EACH_OPERATION(op, of->cib, of->resource) {
		const char *own = operation_role(op);

		if (operation_recurs(op) && operation_is_on(of->cib, op) == on && !own == !role &&
		    !xml_has(op, "role", "Stopped"))
			return op;
	}
	return NULL;
}

static void operation_add_monitor(const struct operations *of, const char *role)
{
	const xmlNode *recommended = agent_metadata_action(of->metadata, "monitor", role);
	const char *interval = xml_get_or(recommended, "interval", role ? "11s" : "10s");
	const char *timeout = xml_get_or(recommended, "timeout", OPERATION_TIMEOUT);
	const char *id = of->resource->id;
	const bool device = !strcmp(of->resource->class, "stonith");
	const xmlNode *disabled = operation_monitor(of, role, false);

	if (device)
		interval = "60s";
	findings_pcs(of->findings,
		     role ? "pcs %s update %s op monitor interval=%s timeout=%s role=Promoted" :
			    "pcs %s update %s op monitor interval=%s timeout=%s",
		     device ? "stonith" : "resource", id, interval, timeout);
	if (disabled)
		findings_crm(of->findings, "crm configure set %s.monitor.%s.enabled true", id,
			     xml_get(disabled, "interval"));
	else
		findings_crm(of->findings,
			     role ? "crm configure monitor %s:Promoted %s:%s" :
				    "crm configure monitor %s %s:%s",
			     id, interval, timeout);
}

static void operation_no_monitor(const struct operations *of)
{
	if (operation_monitor(of, NULL, true))
		return;
	findings_add(of->findings, "%s has no recurring monitor: failures will go undetected",
		     of->resource->id);
	operation_add_monitor(of, NULL);
}

static void operation_no_promoted_monitor(const struct operations *of)
{
	if (!of->resource->promotable || operation_monitor(of, "Promoted", true))
		return;
	findings_add(
		of->findings,
		"%s has no recurring monitor with role=Promoted: failures of the promoted instance will go undetected",
		of->resource->id);
	operation_add_monitor(of, "Promoted");
}

/* Pacemaker identifies an operation by its name and interval. */
static void operation_twice(const struct operations *of)
{
	CIB_EACH_OPERATION(op, of->cib, of->resource) {
		for (const xmlNode *other = xml_next(op, "op"); other;
		     other = xml_next(other, "op")) {
			const long long interval = duration_parse(xml_get(op, "interval"));

			if (!operation_recurs(op) || !operation_recurs(other) || interval < 0 ||
			    duration_parse(xml_get(other, "interval")) != interval)
				continue;
			findings_add(
				of->findings,
				"two monitors of %s have the interval %s: Pacemaker runs only one",
				of->resource->id, xml_get(op, "interval"));
			findings_add_fix(
				of->findings,
				"cibadmin --modify --scope resources --xml-text '<op id=\"%s\" interval=\"%lldms\"/>'",
				xml_get_or(other, "id", ""), interval + 1000);
		}
	}
}

static bool operation_is_kind(const xmlNode *a, const xmlNode *b)
{
	return xml_has(a, "name", xml_get_or(b, "name", "")) &&
	       !operation_role(a) == !operation_role(b);
}

static long operation_depth(const xmlNode *recommended)
{
	return strtol(xml_get_or(recommended, "depth", "0"), NULL, 10);
}

/* An agent recommends a timeout for each monitor depth. The deepest one up to OCF_CHECK_LEVEL applies. */
static bool operation_is_level(const struct operations *of, const xmlNode *op,
			       const xmlNode *recommended)
{
	const char *text = cib_value(of->cib, op, "instance_attributes", "OCF_CHECK_LEVEL");
	const long level = text ? strtol(text, NULL, 10) : 0, depth = operation_depth(recommended);

	XML_EACH(other, xml_first(of->metadata, "actions"), "action")
		if (operation_is_kind(other, recommended) && operation_depth(other) > depth &&
		    operation_depth(other) <= level)
			return false;
	return depth <= level;
}

/* Returns the configured operation that corresponds to a recommended one, or NULL. */
static const xmlNode *operation_like(const struct operations *of, const xmlNode *recommended)
{
	const bool monitor = xml_has(recommended, "name", "monitor");

	CIB_EACH_OPERATION(op, of->cib, of->resource)
		if (operation_is_kind(op, recommended) &&
		    (!monitor || (operation_recurs(op) && operation_is_level(of, op, recommended))))
			return op;
	return NULL;
}

/* Returns the operation's timeout, or NULL if it depends on a rule. */
static const char *operation_timeout(const struct cib *cib, const xmlNode *op)
{
	const xmlNode *const owners[] = {op, cib_section(cib, "op_defaults")};
	const char *timeout = xml_get(op, "timeout");

	for (size_t i = 0; !timeout && i < ARRAY_SIZE(owners); i++) {
		if (cib_is_conditional(cib, owners[i], "meta_attributes", "timeout"))
			return NULL;
		timeout = cib_value(cib, owners[i], "meta_attributes", "timeout");
	}
	return timeout ? timeout : OPERATION_TIMEOUT;
}

static bool operation_matters(const struct operations *of, const xmlNode *recommended)
{
	static const char *const always[] = {"start", "stop", "monitor"};
	static const char *const promotable[] = {"promote", "demote"};
	const char *name = xml_get_or(recommended, "name", "");

	for (size_t i = 0; i < ARRAY_SIZE(always); i++)
		if (!strcmp(name, always[i]))
			return !operation_role(recommended) || of->resource->promotable;
	for (size_t i = 0; of->resource->promotable && i < ARRAY_SIZE(promotable); i++)
		if (!strcmp(name, promotable[i]))
			return true;
	return !strcmp(name, "notify") &&
	       cib_true(cib_meta(of->cib, of->resource, "notify"), false);
}

/*
 * Adds one operation with its recommended timeout to the fix: as arguments of `pcs resource update`
 * in `pcs`, and as an <op> element for cibadmin in `crm`.
 */
static void operation_add_fix(const struct operations *of, const xmlNode *recommended,
			      struct buf *pcs, struct buf *crm)
{
	const xmlNode *op = operation_like(of, recommended);
	const char *name = xml_get_or(recommended, "name", "");
	const char *interval = xml_get_or(op ? op : recommended, "interval", "0s");
	const char *role = operation_role(recommended);
	const char *timeout = xml_get_or(recommended, "timeout", "");

	if (!pcs->length)
		shell_format(pcs, "pcs resource update %s", of->resource->id);
	shell_format(pcs, " op %s interval=%s timeout=%s", name, interval, timeout);
	buf_adds(pcs, role ? " role=Promoted" : "");
	buf_adds(crm, "<op id=\"");
	if (op)
		buf_adds(crm, xml_get_or(op, "id", ""));
	else
		buf_addf(crm, "%s-%s-%s", of->resource->id, name, interval);
	buf_addf(crm, "\" name=\"%s\" interval=\"%s\" timeout=\"%s\"/>", name, interval, timeout);
}

static void operation_short(const struct operations *of)
{
	AUTO_BUF struct buf pcs = BUF_INIT, crm = BUF_INIT;
	const char *id = of->resource->id;

	XML_EACH(recommended, xml_first(of->metadata, "actions"), "action") {
		const xmlNode *op = operation_like(of, recommended);
		const char *timeout = operation_timeout(of->cib, op);
		const char *wanted = xml_get_or(recommended, "timeout", "");
		const bool recurs = !strcmp(xml_get_or(recommended, "name", ""), "monitor");

		if (!operation_matters(of, recommended) || (recurs && !op) || !timeout ||
		    duration_parse(timeout) < 0 ||
		    duration_parse(timeout) >= duration_parse(wanted))
			continue;
		if (!pcs.length)
			findings_add(of->findings,
				     "%s has shorter timeouts than its agent recommends:", id);
		findings_more(of->findings, "%s %s%s %s instead of %s", pcs.length ? "," : "",
			      xml_get(recommended, "name"),
			      operation_role(recommended) ? " (Promoted)" : "", timeout, wanted);
		operation_add_fix(of, recommended, &pcs, &crm);
	}
	if (!pcs.length)
		return;
	if (!of->findings->crm)
		findings_add_commands(of->findings, &pcs);
	findings_crm(
		of->findings,
		"cibadmin --modify --allow-create --scope resources --xml-text '<primitive id=\"%s\"><operations>%s</operations></primitive>'",
		id, crm.data);
}

static void operation_no_notify(const struct operations *of)
{
	const char *clone = xml_get(of->resource->clone, "id");

	if (!clone || !agent_metadata_action(of->metadata, "notify", NULL) ||
	    cib_true(cib_meta(of->cib, of->resource, "notify"), false))
		return;
	findings_add(of->findings,
		     "%s does not set notify=true, although its agent uses notifications", clone);
	findings_pcs(of->findings, "pcs resource meta %s notify=true", clone);
	findings_crm(of->findings, "crm resource meta %s set notify true", clone);
}

static void operations_each(const struct check_input *input, struct findings *findings,
			    void (*check)(const struct operations *of))
{
	for (size_t i = 0; i < input->cib.count; i++) {
		const struct cib_resource *resource = &input->cib.resources[i];
		const struct operations of = {
			.cib = &input->cib,
			.resource = resource,
			.metadata = agent_metadata_of(&input->catalog, resource),
			.findings = findings,
		};

		check(&of);
	}
}

static void operations_unwatched(const struct check_input *input, struct findings *findings)
{
	operations_each(input, findings, operation_no_monitor);
}

static void operations_promoted(const struct check_input *input, struct findings *findings)
{
	operations_each(input, findings, operation_no_promoted_monitor);
}

static void operations_twice(const struct check_input *input, struct findings *findings)
{
	operations_each(input, findings, operation_twice);
}

static void operations_short(const struct check_input *input, struct findings *findings)
{
	operations_each(input, findings, operation_short);
}

static void operations_notify(const struct check_input *input, struct findings *findings)
{
	operations_each(input, findings, operation_no_notify);
}

const struct rule operation_rules[] = {
	{"monitor-missing", operations_unwatched},
	{"promoted-monitor-missing", operations_promoted},
	{"monitor-interval-twice", operations_twice},
	{"timeout-short", operations_short},
	{"notify-missing", operations_notify},
	{.name = NULL},
};
