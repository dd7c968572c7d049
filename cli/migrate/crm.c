// SPDX-License-Identifier: BSD-3-Clause

#include <string.h>

#include "base/buf.h"
#include "base/shell.h"
#include "cli/cluster/metadata.h"
#include "cli/migrate/argument.h"
#include "cli/migrate/commands.h"
#include "cli/migrate/plan.h"

const xmlNode *commands_metadata(const struct agent_catalog *catalog, const char *agent)
{
	for (size_t i = 0; i < catalog->count; i++)
		if (!strcmp(catalog->items[i].agent, agent))
			return xmlDocGetRootElement(catalog->items[i].document);
	return NULL;
}

/* A monitor is always added, because Pacemaker detects no failure without one. */
static void crm_operation(const xmlNode *metadata, const char *name, const char *role,
			  struct buf *text)
{
	const xmlNode *action = metadata ? agent_metadata_action(metadata, name, role) : NULL;
	const bool monitor = !strcmp(name, "monitor");

	if (metadata && !monitor && !xml_get(action, "timeout"))
		return;
	buf_addf(text, " op %s", name);
	if (monitor)
		buf_addf(text, " interval=%s",
			 xml_get_or(action, "interval", role ? "11s" : "10s"));
	buf_addf(text, " timeout=%s%s", xml_get_or(action, "timeout", COMMANDS_TIMEOUT),
		 role ? " role=Promoted" : "");
}

static void crm_operations(const struct plan_resource *resource, const xmlNode *metadata,
			   struct buf *text)
{
	const bool promotable = resource->form == PLAN_PROMOTABLE;

	if (resource->interval) {
		buf_addf(text, " op start timeout=%s op monitor interval=%s timeout=%s",
			 resource->timeout, resource->interval, resource->timeout);
		crm_operation(metadata, "stop", NULL, text);
		return;
	}
	crm_operation(metadata, "start", NULL, text);
	crm_operation(metadata, "stop", NULL, text);
	if (promotable) {
		crm_operation(metadata, "promote", NULL, text);
		crm_operation(metadata, "demote", NULL, text);
	}
	crm_operation(metadata, "monitor", NULL, text);
	if (promotable)
		crm_operation(metadata, "monitor", "Promoted", text);
	if (resource->options && strstr(resource->options, "notify=true"))
		crm_operation(metadata, "notify", NULL, text);
}

static void crm_stickiness(const struct plan *plan, const char *id, struct buf *text)
{
	for (size_t i = 0; i < plan->holder_count; i++)
		if (!strcmp(plan->holders[i].id, id) && plan->holders[i].stickiness != PLAN_ANY)
			buf_addf(text, " meta resource-stickiness=%d", plan->holders[i].stickiness);
}

static void crm_resource(const struct plan *plan, const struct plan_resource *resource,
			 const struct agent_catalog *catalog, struct buf *text)
{
	const bool promotable = resource->form == PLAN_PROMOTABLE;

	buf_addf(text, "primitive %s ", resource->id);
	shell_quote(text, resource->agent);
	if (resource->count)
		buf_adds(text, " params");
	argument_values(text, resource);
	crm_operations(resource, commands_metadata(catalog, resource->agent), text);
	crm_stickiness(plan, resource->id, text);
	buf_adds(text, "\n");
	if (resource->form == PLAN_PRIMITIVE)
		return;
	buf_addf(text, "clone %s-clone %s", resource->id, resource->id);
	if (promotable)
		buf_addf(text, " meta promotable=true%s%s", resource->options ? " " : "",
			 resource->options ? resource->options : "");
	buf_adds(text, "\n");
}

/* Prints the group if this resource is its first member. */
static void crm_group(const struct plan *plan, size_t first, struct buf *text)
{
	const char *group = plan->resources[first].group;

	for (size_t i = 0; i < first; i++)
		if (plan->resources[i].group == group)
			return;
	buf_addf(text, "group %s", group);
	for (size_t i = first; i < plan->resource_count; i++)
		if (plan->resources[i].group == group)
			buf_addf(text, " %s", plan->resources[i].id);
	crm_stickiness(plan, group, text);
	buf_adds(text, "\n");
}

static void crm_notifies(const char *holder, const char *clone, struct buf *text)
{
	buf_addf(text, "colocation %s-with-%s inf: %s-clone:Promoted %s\n", clone, holder, clone,
		 holder);
	buf_addf(text, "order %s-promotion Optional: %s:start %s-clone:promote symmetrical=false\n",
		 clone, holder, clone);
	buf_addf(text, "order %s-demotion Optional: %s:stop %s-clone:demote symmetrical=false\n",
		 clone, holder, clone);
}

static void crm_location(const struct plan_link *link, size_t number, struct buf *text)
{
	buf_addf(text, "location %s-place-%zu %s %s", link->holder, number, link->holder,
		 link->kind == PLAN_BY || link->kind == PLAN_MOST ? "rule " : "");
	if (link->kind == PLAN_MOST) {
		buf_addf(text, "%s: defined %s\n", link->with, link->with);
		return;
	}
	if (link->score)
		buf_addf(text, "%d: ", link->score);
	else
		buf_adds(text, "-inf: ");
	if (link->kind == PLAN_BY)
		argument_rule(text, link, "#uname");
	else
		shell_format(text, "%s\n", link->with);
}

static void crm_link(const struct plan_link *link, size_t number, struct buf *text)
{
	const char *holder = link->holder, *with = link->with;

	if (link->kind == PLAN_WITH) {
		buf_addf(text, "colocation %s-with-%s inf: %s %s-clone:Promoted\n", holder, with,
			 holder, with);
		buf_addf(text, "order %s-before-%s Mandatory: %s-clone:promote %s:start\n", with,
			 holder, with, holder);
	} else if (link->kind == PLAN_AFTER) {
		buf_addf(text, "order %s-before-%s Optional: %s-clone:start %s:start\n", with,
			 holder, with, holder);
	} else if (link->kind == PLAN_NOTIFIES) {
		crm_notifies(holder, with, text);
	} else {
		crm_location(link, number, text);
	}
}

/*
 * Prints a single `crm configure` transaction, so that no resource starts before its clone and
 * constraints exist.
 */
void commands_crm(const struct plan *plan, const struct agent_catalog *catalog, struct buf *text)
{
	buf_adds(text, "crm configure <<'END'\n");
	for (size_t i = 0; i < plan->resource_count; i++)
		crm_resource(plan, &plan->resources[i], catalog, text);
	for (size_t i = 0; i < plan->resource_count; i++)
		if (plan->resources[i].group)
			crm_group(plan, i, text);
	for (size_t i = 0; i < plan->link_count; i++)
		crm_link(&plan->links[i], i + 1, text);
	buf_adds(text, "END\n");
}
