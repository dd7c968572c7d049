// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/stock_change.h"

#include <errno.h>
#include <string.h>

#include "base/num.h"
#include "cli/cluster/metadata.h"
#include "cli/migrate/plan.h"

#define CHANGE_TIMEOUT "20s" /* Pacemaker's default for an operation */

static void change_attribute(struct stock_change *change, xmlNode *node, const char *name,
			     const char *value)
{
	if (value && !xmlSetProp(node, (const xmlChar *)name, (const xmlChar *)value))
		change->plan->error = -ENOMEM;
}

/*
 * Returns the child element with that name and id, adding it if necessary. A NULL id matches any.
 */
static xmlNode *change_child(struct stock_change *change, xmlNode *parent, const char *name,
			     const char *id)
{
	xmlNode *child = xmlFirstElementChild(parent);

	while (child && !(xml_is(child, name) && (!id || xml_has(child, "id", id))))
		child = xmlNextElementSibling(child);
	if (child)
		return child;
	child = xmlNewChild(parent, NULL, (const xmlChar *)name, NULL);
	if (!child)
		change->plan->error = -ENOMEM;
	change_attribute(change, child, "id", id);
	return child;
}

static const char *change_new_id(const struct stock_change *change, const char *suffix)
{
	const char *id = plan_text(change->plan, "%s-%s", change->resource->id, suffix);

	for (int i = 2; cib_element(change->cib, id); i++)
		id = plan_text(change->plan, "%s-%s-%d", change->resource->id, suffix, i);
	return id;
}

void stock_change_init(struct stock_change *change, const char *type)
{
	change->patch = xmlNewNode(NULL, (const xmlChar *)"primitive");
	change->values = json_object();
	change->removed = json_array();
	if (!change->values || !change->removed)
		change->plan->error = -ENOMEM;
	change_attribute(change, change->patch, "id", change->resource->id);
	change_attribute(change, change->patch, "provider", "quorate");
	change_attribute(change, change->patch, "type", type);
}

void stock_change_release(struct stock_change *change)
{
	xmlFreeNode(change->patch);
	json_decref(change->values);
	json_decref(change->removed);
}

static const char *change_default(const xmlNode *metadata, const char *name)
{
	XML_EACH(parameter, xml_first(metadata, "parameters"), "parameter")
		if (xml_has(parameter, "name", name))
			return xml_get(xml_first(parameter, "content"), "default");
	return NULL;
}

const char *stock_change_old(const struct stock_change *change, const char *name)
{
	const char *value = cib_parameter(change->cib, change->resource, name);

	if (!value || !*value)
		value = change_default(change->old_metadata, name);
	return value && *value ? value : NULL;
}

void stock_change_set(struct stock_change *change, const char *name, const char *value)
{
	const xmlNode *node = change->resource->node;
	const xmlNode *old = cib_pair(change->cib, node, "instance_attributes", name);
	const char *current = old ? xml_get(old, "value") :
				    change_default(change->new_metadata, name);
	const xmlNode *home = old ? old->parent : xml_first(node, "instance_attributes");
	const char *set = old || !xml_first(home, "rule") ? xml_get(home, "id") : NULL;
	xmlNode *pair;

	if (!value || (current && !strcmp(current, value)))
		return;
	pair = change_child(change,
			    change_child(change, change->patch, "instance_attributes",
					 set ? set : change_new_id(change, "instance_attributes")),
			    "nvpair",
			    old ? xml_get(old, "id") :
				  change_new_id(change,
						plan_text(change->plan, "params-%s", name)));
	change_attribute(change, pair, "name", name);
	change_attribute(change, pair, "value", value);
	if (json_object_set_new(change->values, name, json_string(value)))
		change->plan->error = -ENOMEM;
}

static long long change_milliseconds(const char *text)
{
	long long milliseconds = 0;

	return text && !num_duration(text, &milliseconds) ? milliseconds : 0;
}

/*
 * Returns whether the timeout is shorter than the advised one. Pacemaker accepts more notations
 * than num_duration(), so a timeout that cannot be parsed is reported and kept rather than possibly
 * lowered.
 */
static bool change_is_too_short(const struct stock_change *change, const char *name,
				const char *timeout, const char *advised)
{
	long long milliseconds;

	if (!num_duration(timeout, &milliseconds))
		return milliseconds < change_milliseconds(advised);
	if (advised)
		stock_change_remark(
			change, "cannot interpret the timeout of %s; check that it is at least %s",
			name, advised);
	return false;
}

static const char *change_timeout(const struct stock_change *change, const xmlNode *op,
				  const char *fallback)
{
	const char *meta = cib_value(change->cib, op, "meta_attributes", "timeout");

	return xml_get_or(op, "timeout", meta ? meta : fallback);
}

/* Pacemaker identifies a monitor by its interval, so a new one needs an unused interval. */
static const char *change_free_interval(const struct stock_change *change, const char *advised)
{
	long long seconds = change_milliseconds(advised) / 1000;
	bool used = seconds;

	while (used) {
		used = false;
		XML_EACH(op, xml_first(change->resource->node, "operations"), "op")
			used = used ||
			       change_milliseconds(xml_get(op, "interval")) == seconds * 1000;
		seconds += used ? 2 : 0; /* the advised intervals of the two roles differ by 1 */
	}
	return plan_text(change->plan, "%llds", seconds);
}

static xmlNode *change_operation(struct stock_change *change, const char *id, const char *timeout)
{
	xmlNode *op = change_child(change, change_child(change, change->patch, "operations", NULL),
				   "op", id);

	change_attribute(change, op, "timeout", timeout);
	return op;
}

static void change_action(struct stock_change *change, const char *name, const char *role)
{
	const xmlNode *action = agent_metadata_action(change->new_metadata, name, role);
	const char *advised = xml_get(action, "timeout"), *interval = xml_get(action, "interval");
	const char *fallback = cib_value(change->cib, cib_section(change->cib, "op_defaults"),
					 "meta_attributes", "timeout");
	bool found = false, too_short;
	xmlNode *added;

	if (!fallback)
		fallback = CHANGE_TIMEOUT;
	XML_EACH(op, xml_first(change->resource->node, "operations"), "op") {
		if (!xml_has(op, "name", name) || cib_is_promoted(xml_get(op, "role")) != !!role)
			continue;
		found = true;
		if (!change_is_too_short(change, name, change_timeout(change, op, fallback),
					 advised))
			continue;
		(void)change_operation(change, xml_get(op, "id"), advised);
		stock_change_remark(change, "the timeout of %s is raised to %s", name, advised);
	}
	too_short = !found && change_is_too_short(change, name, fallback, advised);
	if (found || (!interval && !too_short))
		return;
	interval = change_free_interval(change, interval);
	added = change_operation(
		change, change_new_id(change, plan_text(change->plan, "%s-%s", name, interval)),
		too_short ? advised : fallback);
	change_attribute(change, added, "name", name);
	change_attribute(change, added, "interval", interval);
	change_attribute(change, added, "role", role);
}

void stock_change_operations(struct stock_change *change)
{
	static const char *const always[] = {"start", "stop", "monitor"};
	static const char *const promotable[] = {"promote", "demote", "notify"};

	if (!change->new_metadata) {
		stock_change_remark(
			change,
			"operations are not adjusted, because the new agent is not installed on this host; run quorate check after the conversion");
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(always); i++)
		change_action(change, always[i], NULL);
	if (!change->resource->promotable)
		return;
	for (size_t i = 0; i < ARRAY_SIZE(promotable); i++)
		change_action(change, promotable[i], NULL);
	change_action(change, "monitor", "Promoted");
}

void stock_change_remark(const struct stock_change *change, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	plan_remark(change->plan, NULL, "%s: %s", change->resource->id,
		    plan_format(change->plan, format, arguments));
	va_end(arguments);
}
