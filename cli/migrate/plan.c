// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/plan.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/inet.h"
#include "base/shell.h"
#include "text/json.h"

int plan_init(struct plan *plan)
{
	*plan = (struct plan){.texts = json_object(),
			      .files = json_array(),
			      .marks = json_object(),
			      .uses = json_object(),
			      .nat = json_object(),
			      .seen = json_object(),
			      .names = json_object(),
			      .owners = json_object(),
			      .pinged = BUF_INIT};
	return plan->texts && plan->files && plan->marks && plan->uses && plan->nat && plan->seen &&
			       plan->names && plan->owners ?
		       0 :
		       -ENOMEM;
}

void plan_release(struct plan *plan)
{
	json_decref(plan->texts);
	json_decref(plan->files);
	json_decref(plan->marks);
	json_decref(plan->uses);
	json_decref(plan->nat);
	json_decref(plan->seen);
	json_decref(plan->names);
	json_decref(plan->owners);
	buf_release(&plan->pinged);
	free(plan->resources);
	free(plan->holders);
	free(plan->links);
	free(plan->services);
	free(plan->units);
	free(plan->nodes);
	free(plan->remarks);
	free(plan->problems);
	*plan = (struct plan){.texts = NULL};
}

static const char *plan_keep(struct plan *plan, const char *text)
{
	if (json_object_get(plan->texts, text) ||
	    !json_object_set_new_nocheck(plan->texts, text, json_true()))
		return json_object_iter_key(json_object_iter_at(plan->texts, text));
	plan->error = -ENOMEM;
	return "";
}

const char *plan_format(struct plan *plan, const char *format, va_list arguments)
{
	AUTO_FREE char *text = NULL;

	if (vasprintf(&text, format, arguments) >= 0)
		return plan_keep(plan, text);
	text = NULL;
	plan->error = -ENOMEM;
	return "";
}

const char *plan_text(struct plan *plan, const char *format, ...)
{
	va_list arguments;
	const char *text;

	va_start(arguments, format);
	text = plan_format(plan, format, arguments);
	va_end(arguments);
	return text;
}

const char *plan_join(struct plan *plan, const char *list, const char *word)
{
	return plan_text(plan, "%s%s%s", list, *list ? " " : "", word);
}

/* Grows an array by one element. `items` is the address of the array's pointer. */
static bool plan_grow(struct plan *plan, void *items, size_t count, size_t size)
{
	void *old, *grown;

	memcpy(&old, items, sizeof(old));
	if (plan->error)
		return false;
	grown = reallocarray(old, count + 1, size);
	if (!grown) {
		plan->error = -ENOMEM;
		return false;
	}
	memcpy(items, &grown, sizeof(grown));
	return true;
}

static void plan_store(struct plan *plan, json_t *object, const char *key, json_t *value)
{
	if (json_object_set_new_nocheck(object, key, value))
		plan->error = -ENOMEM;
}

/* Returns true the first time that it is called with this text for this list. */
static bool plan_is_new(struct plan *plan, const char *list, const char *text)
{
	const char *key = plan_text(plan, "%s %s", list, text);

	if (json_object_get(plan->seen, key))
		return false;
	plan_store(plan, plan->seen, key, json_true());
	return true;
}

static void plan_list(struct plan *plan, const char ***list, size_t *count, const char *text)
{
	if (plan_grow(plan, list, *count, sizeof(**list)))
		(*list)[(*count)++] = plan_keep(plan, text);
}

/* Replaces the characters that are invalid in a Pacemaker id. */
static void plan_clean(char *id)
{
	for (char *c = id; *c; c++)
		if (!isascii(*c) || (!isalnum(*c) && !strchr("._-", *c)))
			*c = '-';
}

const char *plan_id(struct plan *plan, const char *format, ...)
{
	AUTO_FREE char *wanted = NULL;
	const char *base, *id;
	json_int_t number;
	va_list arguments;

	va_start(arguments, format);
	wanted = strdup(plan_format(plan, format, arguments));
	va_end(arguments);
	if (!wanted) {
		plan->error = -ENOMEM;
		return "";
	}
	plan_clean(wanted);
	id = base = plan_text(plan, "%s%s", isalpha(*wanted) ? "" : "r", wanted);
	number = json_integer_value(json_object_get(plan->names, base));
	while (json_object_get(plan->names, id) && !plan->error)
		id = plan_text(plan, "%s-%lld", base, (long long)++number);
	plan_store(plan, plan->names, id, json_integer(1));
	if (id != base)
		plan_store(plan, plan->names, base, json_integer(number));
	return id;
}

struct plan_resource *plan_add(struct plan *plan, const char *id, const char *agent)
{
	struct plan_resource *resource = &plan->spare;

	if (plan->resource_count == PLAN_RESOURCES_MAX)
		plan->error = -E2BIG;
	if (plan_grow(plan, &plan->resources, plan->resource_count, sizeof(*plan->resources)))
		resource = &plan->resources[plan->resource_count++];
	*resource = (struct plan_resource){.id = id, .agent = plan_keep(plan, agent)};
	return resource;
}

void plan_set(struct plan *plan, struct plan_resource *resource, const char *name,
	      const char *value)
{
	if (value && !shell_can_quote(value))
		plan_problem(
			plan,
			plan_text(
				plan,
				"cannot print parameter %s: its value contains a control character",
				name));
	if (value && *value && resource->count < PLAN_VALUES_MAX)
		resource->values[resource->count++] =
			(struct plan_value){name, plan_keep(plan, value)};
}

bool plan_same(const struct plan_resource *resource, const struct plan_resource *other)
{
	size_t count = other->count;

	if (count && !strcmp(other->values[count - 1].name, "attribute"))
		count--;
	/* Equal strings from plan_keep() have the same address. */
	if (strcmp(resource->agent, other->agent) || resource->interval != other->interval ||
	    resource->count != count)
		return false;
	for (size_t i = 0; i < count; i++)
		if (strcmp(resource->values[i].name, other->values[i].name) ||
		    resource->values[i].value != other->values[i].value)
			return false;
	return true;
}

const char *plan_find(const struct plan *plan, const char *agent, const char *value)
{
	for (size_t i = 0; i < plan->resource_count; i++) {
		const struct plan_resource *resource = &plan->resources[i];

		if (!strcmp(resource->agent, agent) &&
		    (!value || (resource->count && !strcmp(resource->values[0].value, value))))
			return resource->id;
	}
	return NULL;
}

struct plan_resource *plan_resource(const struct plan *plan, const char *id)
{
	for (size_t i = 0; i < plan->resource_count; i++)
		if (!strcmp(plan->resources[i].id, id))
			return &plan->resources[i];
	return NULL;
}

const char *plan_holder_of(const struct plan_resource *resource)
{
	return resource->group ? resource->group : resource->id;
}

struct inet_list plan_addresses(const struct plan_resource *resource)
{
	struct inet_list list = INET_LIST_INIT;
	const char *at;
	size_t length;

	if (!strcmp(resource->agent, "ocf:quorate:vip") && resource->count)
		(void)inet_list_parse(resource->values[0].value, &list, &at, &length);
	return list;
}

static const char *plan_interface(const struct plan_resource *resource)
{
	for (size_t i = 0; i < resource->count; i++)
		if (!strcmp(resource->values[i].name, "nic"))
			return resource->values[i].value;
	return "";
}

/* A link-local address identifies a host only together with its interface. */
static void plan_check_address(struct plan *plan, json_t *owners,
			       const struct plan_resource *resource, const struct inet *address)
{
	char text[INET_TEXT_MAX];
	const char *key = plan_text(plan, "%s %s", inet_host_text(address, text),
				    inet_is_link_local(address) ? plan_interface(resource) : "");
	const char *owner = json_string_value(json_object_get(owners, key));

	if (owner && strcmp(owner, resource->id))
		plan_problem(
			plan,
			plan_text(
				plan,
				"%s and %s would both manage the address %s; remove one of its definitions",
				owner, resource->id, text));
	else if (json_object_set_new(owners, key, json_string(resource->id)))
		plan->error = -ENOMEM;
}

void plan_check_addresses(struct plan *plan)
{
	AUTO_JSON json_t *owners = json_object();

	for (size_t i = 0; i < plan->resource_count; i++) {
		AUTO_INET_LIST struct inet_list list = plan_addresses(&plan->resources[i]);

		for (size_t n = 0; n < list.count; n++)
			plan_check_address(plan, owners, &plan->resources[i], &list.items[n]);
	}
}

const char *plan_holder_with(struct plan *plan, const char *address)
{
	char text[INET_TEXT_MAX];
	const json_t *position;
	struct inet inet;

	for (; plan->indexed < plan->resource_count; plan->indexed++) {
		AUTO_INET_LIST struct inet_list list =
			plan_addresses(&plan->resources[plan->indexed]);

		for (size_t n = 0; n < list.count; n++)
			if (!json_object_get(plan->owners, inet_host_text(&list.items[n], text)))
				plan_store(plan, plan->owners, text,
					   json_integer((json_int_t)plan->indexed));
	}
	if (inet_parse(address, &inet))
		return NULL;
	position = json_object_get(plan->owners, inet_host_text(&inet, text));
	return position ? plan_holder_of(&plan->resources[json_integer_value(position)]) : NULL;
}

void plan_add_holder(struct plan *plan, const char *id, const char *name,
		     const struct plan_place *place)
{
	if (plan_grow(plan, &plan->holders, plan->holder_count, sizeof(*plan->holders)))
		plan->holders[plan->holder_count++] =
			(struct plan_holder){id,
					     plan_keep(plan, name),
					     {plan_keep(plan, place->file), place->line},
					     PLAN_ANY};
}

void plan_stick(struct plan *plan, const char *holder, int stickiness)
{
	for (size_t i = 0; i < plan->holder_count; i++)
		if (!strcmp(plan->holders[i].id, holder) && plan->holders[i].stickiness == PLAN_ANY)
			plan->holders[i].stickiness = stickiness;
}

bool plan_link(struct plan *plan, const struct plan_link *link)
{
	struct plan_link own = *link;

	own.holder = plan_keep(plan, link->holder);
	own.with = plan_keep(plan, link->with);
	own.node = link->node ? plan_keep(plan, link->node) : NULL;
	if (!plan_is_new(plan, "link",
			 plan_text(plan, "%d %d %d %s %s %s", (int)own.kind, own.score, own.reverse,
				   own.holder, own.with, own.node ? own.node : "")) ||
	    !plan_grow(plan, &plan->links, plan->link_count, sizeof(*plan->links)))
		return false;
	plan->links[plan->link_count++] = own;
	return true;
}

void plan_serve(struct plan *plan, const char *balancer, const char *address)
{
	const char *own = address ? plan_keep(plan, address) : NULL;

	if (plan_is_new(plan, "service", plan_text(plan, "%s %s", balancer, own ? own : "")) &&
	    plan_grow(plan, &plan->services, plan->service_count, sizeof(*plan->services)))
		plan->services[plan->service_count++] = (struct plan_service){balancer, own};
}

void plan_unit(struct plan *plan, const char *unit)
{
	if (plan_is_new(plan, "unit", unit))
		plan_list(plan, &plan->units, &plan->unit_count, unit);
}

void plan_node(struct plan *plan, const char *node)
{
	if (plan_is_new(plan, "node", node))
		plan_list(plan, &plan->nodes, &plan->node_count, node);
}

void plan_use(struct plan *plan, const char *id, const char *node)
{
	if (!plan_uses(plan, id, NULL))
		(void)json_object_set_new(plan->uses, id, json_object());
	if (json_object_set_new(json_object_get(plan->uses, id), node, json_true()))
		plan->error = -ENOMEM;
}

bool plan_uses(const struct plan *plan, const char *id, const char *node)
{
	const json_t *nodes = json_object_get(plan->uses, id);

	return node ? json_object_get(nodes, node) : nodes;
}

bool plan_repeats(struct plan *plan, char *const *words)
{
	AUTO_BUF struct buf line = BUF_INIT;

	for (; *words; words++)
		buf_addf(&line, " %s", *words);
	if (buf_error(&line))
		plan->error = -ENOMEM;
	return !plan_is_new(plan, "line", line.data);
}

void plan_remark(struct plan *plan, const struct plan_place *place, const char *format, ...)
{
	va_list arguments;
	const char *text;

	va_start(arguments, format);
	text = plan_format(plan, format, arguments);
	va_end(arguments);
	if (place)
		text = plan_text(plan, "%s:%d: %s", place->file, place->line, text);
	if (plan_is_new(plan, "message", text))
		plan_list(plan, &plan->remarks, &plan->remark_count, text);
}

void plan_problem(struct plan *plan, const char *message)
{
	/* A later remark with the same text is dropped, but an earlier one must not hide a problem. */
	(void)plan_is_new(plan, "message", message);
	if (plan_is_new(plan, "problem", message))
		plan_list(plan, &plan->problems, &plan->problem_count, message);
}

static int plan_compare(const void *a, const void *b)
{
	return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

void plan_sort(struct plan *plan)
{
	if (plan->remark_count)
		qsort(plan->remarks, plan->remark_count, sizeof(*plan->remarks), plan_compare);
	if (plan->problem_count)
		qsort(plan->problems, plan->problem_count, sizeof(*plan->problems), plan_compare);
}
