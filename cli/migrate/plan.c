// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/plan.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "base/line.h"
#include "base/shell.h"
#include "command/json_members.h"
#include "command/memory.h"

void plan_init(struct plan *plan)
{
	*plan = (struct plan){.interned_strings = json_object(),
			      .keepalived_files = json_array(),
			      .units_to_disable = json_object(),
			      .trackers_used_on_nodes = json_object(),
			      .nat_real_servers = json_object(),
			      .deduplication_keys = json_object(),
			      .used_ids = json_object(),
			      .ha_cf_nodes = json_object(),
			      .ping_hosts = BUF_INIT};
}

void plan_release(struct plan *plan)
{
	json_decref(plan->interned_strings);
	json_decref(plan->keepalived_files);
	json_decref(plan->units_to_disable);
	json_decref(plan->trackers_used_on_nodes);
	json_decref(plan->nat_real_servers);
	json_decref(plan->deduplication_keys);
	json_decref(plan->used_ids);
	json_decref(plan->ha_cf_nodes);
	buf_release(&plan->ping_hosts);
	free(plan->resources);
	free(plan->toplevel_rscs);
	free(plan->constraints);
	free(plan->ipvs_services);
	free(plan->warnings);
	free(plan->errors);
	*plan = (struct plan){.interned_strings = NULL};
}

const char *plan_intern_string(struct plan *plan, const char *text)
{
	json_add_to_set(plan->interned_strings, text);
	return json_object_iter_key(json_object_iter_at(plan->interned_strings, text));
}

const char *plan_sprintf(struct plan *plan, const char *format, ...)
{
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	return plan_intern_string(plan, text);
}

const char *plan_intern_sanitized(struct plan *plan, const char *text)
{
	AUTO_FREE char *clean = xstrdup(text);

	line_sanitize(clean);
	return plan_intern_string(plan, clean);
}

const char *plan_append_word(struct plan *plan, const char *list, const char *word)
{
	return plan_sprintf(plan, "%s%s%s", list, *list ? " " : "", word);
}

bool plan_mark_if_unseen(struct plan *plan, const char *list, const char *text)
{
	return json_add_to_set(plan->deduplication_keys, plan_sprintf(plan, "%s %s", list, text));
}

const char *plan_reserve_id(struct plan *plan, const char *name)
{
	AUTO_FREE char *wanted = xstrdup(name);
	const char *base, *id;
	json_int_t number;

	/* Replace the characters that are invalid in a Pacemaker id. */
	for (char *c = wanted; *c; c++)
		if (!isascii(*c) || (!isalnum(*c) && !strchr("._-", *c)))
			*c = '-';
	id = base = plan_sprintf(plan, "%s%s", isalpha(*wanted) ? "" : "r", wanted);
	number = json_get_integer(plan->used_ids, base);
	while (json_object_get(plan->used_ids, id))
		id = plan_sprintf(plan, "%s-%lld", base, (long long)++number);
	json_object_set_new(plan->used_ids, id, json_integer(1));
	if (id != base)
		json_object_set_new(plan->used_ids, base, json_integer(number));
	return id;
}

struct plan_resource *plan_add_resource(struct plan *plan, const char *id, const char *agent)
{
	struct plan_resource *resource = &plan->overflow_scratch_slot;

	if (plan->resource_count == PLAN_RESOURCES_MAX)
		plan->too_many_rscs_error = -E2BIG;
	else
		resource =
			exit_if_alloc_failed(ARRAY_APPEND(plan->resources, plan->resource_count));
	*resource = (struct plan_resource){.id = id, .agent = plan_intern_string(plan, agent)};
	return resource;
}

void plan_add_parameter(struct plan *plan, struct plan_resource *resource, const char *name,
			const char *value)
{
	if (value && !shell_can_quote(value))
		plan_add_error(plan,
			       "cannot print parameter %s: its value contains a control character",
			       name);
	if (value && *value && resource->param_count < PLAN_PARAMETERS_MAX)
		resource->params[resource->param_count++] =
			(struct plan_parameter){name, plan_intern_string(plan, value)};
}

bool plan_resources_equivalent(const struct plan_resource *resource,
			       const struct plan_resource *other)
{
	size_t count = other->param_count;

	if (count && !strcmp(other->params[count - 1].name, "attribute"))
		count--;
	/* Equal strings from plan_intern_string() have the same address. */
	if (strcmp(resource->agent, other->agent) ||
	    resource->monitor_interval != other->monitor_interval || resource->param_count != count)
		return false;
	for (size_t i = 0; i < count; i++)
		if (strcmp(resource->params[i].name, other->params[i].name) ||
		    resource->params[i].value != other->params[i].value)
			return false;
	return true;
}

const char *plan_toplevel_rsc_id(const struct plan_resource *resource)
{
	return resource->group ? resource->group : resource->id;
}

struct inet_list plan_vip_addresses(const struct plan_resource *resource)
{
	struct inet_list list = INET_LIST_INIT;
	const char *at;
	size_t length;

	if (!strcmp(resource->agent, "ocf:quorate:vip") && resource->param_count)
		(void)inet_list_parse(resource->params[0].value, &list, &at, &length);
	return list;
}

void plan_report_duplicate_ips(struct plan *plan)
{
	AUTO_JSON json_t *owners = json_object();

	for (size_t i = 0; i < plan->resource_count; i++) {
		const struct plan_resource *resource = &plan->resources[i];
		AUTO_INET_LIST struct inet_list list = plan_vip_addresses(resource);
		const char *nic = "";

		for (size_t n = 0; n < resource->param_count; n++)
			if (!strcmp(resource->params[n].name, "nic"))
				nic = resource->params[n].value;
		for (size_t n = 0; n < list.count; n++) {
			char text[INET_TEXT_MAX];
			/* A link-local address identifies a host only together with its interface. */
			const char *key = plan_sprintf(
				plan, "%s %s", inet_text_no_prefix(&list.items[n], text),
				inet_is_ipv6_link_local(&list.items[n]) ? nic : "");
			const char *owner = json_get_string(owners, key);

			if (owner && strcmp(owner, resource->id))
				plan_add_error(
					plan,
					"%s and %s would both manage the address %s; remove one of its definitions",
					owner, resource->id, text);
			else
				json_object_set_new_nocheck(owners, key, json_string(resource->id));
		}
	}
}

void plan_add_toplevel_rsc(struct plan *plan, const char *id, const char *name,
			   const char *position)
{
	ARRAY_PUSH(plan->toplevel_rscs, plan->toplevel_rsc_count,
		   (struct plan_toplevel_rsc){id, plan_intern_string(plan, name), position,
					      STICKINESS_UNSET});
}

void plan_set_stickiness_if_unset(struct plan *plan, const char *rsc, int stickiness)
{
	for (size_t i = 0; i < plan->toplevel_rsc_count; i++)
		if (!strcmp(plan->toplevel_rscs[i].id, rsc) &&
		    plan->toplevel_rscs[i].stickiness == STICKINESS_UNSET)
			plan->toplevel_rscs[i].stickiness = stickiness;
}

bool plan_add_constraint(struct plan *plan, const struct plan_constraint *constraint)
{
	const char *key = plan_sprintf(plan, "%d %d %d %s %s %s", (int)constraint->kind,
				       constraint->score, constraint->invert_track_attr,
				       constraint->rsc, constraint->target,
				       constraint->only_on_node ?: "");

	if (!plan_mark_if_unseen(plan, "link", key))
		return false;
	ARRAY_PUSH(plan->constraints, plan->constraint_count, *constraint);
	return true;
}

bool plan_add_basic_constraint(struct plan *plan, const char *rsc, enum constraint_kind kind,
			       const char *target, int score)
{
	return plan_add_constraint(
		plan, &(struct plan_constraint){kind, plan_intern_string(plan, rsc),
						plan_intern_string(plan, target), .score = score});
}

void plan_record_warning(struct plan *plan, const char *position, const char *text)
{
	if (position)
		text = plan_sprintf(plan, "%s: %s", position, text);
	if (plan_mark_if_unseen(plan, "message", text))
		ARRAY_PUSH(plan->warnings, plan->warning_count, text);
}

void plan_record_error(struct plan *plan, const char *message)
{
	/* A later warning with the same text is dropped, but an earlier one must not hide an error. */
	(void)plan_mark_if_unseen(plan, "message", message);
	if (plan_mark_if_unseen(plan, "problem", message))
		ARRAY_PUSH(plan->errors, plan->error_count, message);
}

static int compare_messages(const void *a, const void *b)
{
	return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

void plan_sort_messages(struct plan *plan)
{
	if (plan->warning_count)
		qsort(plan->warnings, plan->warning_count, sizeof(*plan->warnings),
		      compare_messages);
	if (plan->error_count)
		qsort(plan->errors, plan->error_count, sizeof(*plan->errors), compare_messages);
}
