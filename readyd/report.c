// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/report.h"

#include <errno.h>

#include "base/line.h"
#include "command/json_members.h"

#define REPORT_VERSION 1

static void put_address(json_t *object, const char *key, const struct inet *address)
{
	char text[INET_TEXT_MAX];

	if (address->family)
		json_put(object, key, json_string(inet_text_no_prefix(address, text)));
}

static json_t *path_to_json(const struct path_report *path)
{
	json_t *object = exit_if_alloc_failed(json_object());

	put_address(object, "address", &path->address);
	json_put(object, "mac", json_sanitized_string(path->mac));
	json_put(object, "in_doubt", json_boolean(path->is_in_doubt));
	json_put(object, "faulty", json_boolean(path->is_faulty));
	put_address(object, "heard", &path->heard);
	put_address(object, "doubted", &path->doubted);
	put_address(object, "confirmed", &path->confirmed);
	return object;
}

static json_t *resource_to_json(const struct resource_report *resource)
{
	json_t *object = exit_if_alloc_failed(json_object());
	char text[READINESS_TEXT_MAX];

	json_put(object, "id", json_sanitized_string(resource->id));
	json_put(object, "unready",
		 json_sanitized_string(readiness_format(&resource->readiness, text)));
	json_put(object, "holds_address", json_boolean(resource->holds_address));
	json_put(object, "just_released", json_boolean(resource->has_just_released));
	json_put(object, "just_failed", json_boolean(resource->has_just_failed));
	json_put(object, "question", json_integer(resource->question));
	json_put(object, "answer", json_integer(resource->answer));
	json_put(object, "paths", json_array());
	for (size_t i = 0; i < resource->path_count; i++)
		json_append(json_object_get(object, "paths"), path_to_json(&resource->paths[i]));
	return object;
}

char *node_report_format(const struct node_report *report)
{
	AUTO_JSON json_t *object = exit_if_alloc_failed(json_object());

	json_put(object, "version", json_integer(REPORT_VERSION));
	json_put(object, "node", json_sanitized_string(report->node));
	json_put(object, "changes", json_integer(report->change_count));
	if (!report->is_heartbeat)
		json_put(object, "resources", json_array());
	for (size_t i = 0; !report->is_heartbeat && i < report->resource_count; i++)
		json_append(json_object_get(object, "resources"),
			    resource_to_json(&report->resources[i]));
	return exit_if_alloc_failed(json_dumps(object, JSON_COMPACT));
}

static bool get_address(const json_t *object, const char *key, struct inet *ret_address)
{
	const char *text = json_get_string(object, key);

	return !text || !inet_parse(text, ret_address);
}

static bool get_name(const json_t *object, const char *key, char name[REPORT_NAME_MAX])
{
	const char *const pieces[] = {json_string_or_empty(object, key), NULL};

	return str_concat(name, REPORT_NAME_MAX, pieces) < REPORT_NAME_MAX && *name;
}

static bool path_from_json(const json_t *object, struct path_report *path)
{
	path->is_in_doubt = json_get_bool(object, "in_doubt");
	path->is_faulty = json_get_bool(object, "faulty");
	return STR_CONCAT(path->mac, json_string_or_empty(object, "mac")) < sizeof(path->mac) &&
	       get_address(object, "address", &path->address) && path->address.family &&
	       get_address(object, "heard", &path->heard) &&
	       get_address(object, "doubted", &path->doubted) &&
	       get_address(object, "confirmed", &path->confirmed);
}

static bool resource_from_json(const json_t *object, struct resource_report *resource)
{
	const json_t *paths = json_object_get(object, "paths");

	resource->readiness = readiness_parse(json_get_string(object, "unready"));
	resource->holds_address = json_get_bool(object, "holds_address");
	resource->has_just_released = json_get_bool(object, "just_released");
	resource->has_just_failed = json_get_bool(object, "just_failed");
	resource->question = json_get_integer(object, "question");
	resource->answer = json_get_integer(object, "answer");
	for (size_t i = 0; i < json_array_size(paths) && i < READINESS_LINKS_MAX; i++)
		if (!path_from_json(json_array_get(paths, i),
				    &resource->paths[resource->path_count++]))
			return false;
	return get_name(object, "id", resource->id);
}

int node_report_parse(const char *text, size_t length, struct node_report *ret_report)
{
	AUTO_JSON json_t *object = json_loadb(text, length, 0, NULL);
	const json_t *resources = json_object_get(object, "resources");
	struct node_report report = {.is_heartbeat = !resources,
				     .change_count = json_get_integer(object, "changes")};
	bool is_valid = json_get_integer(object, "version") == REPORT_VERSION &&
			get_name(object, "node", report.node);

	for (size_t i = 0; is_valid && i < json_array_size(resources); i++)
		is_valid = resource_from_json(json_array_get(resources, i),
					      exit_if_alloc_failed(ARRAY_APPEND(
						      report.resources, report.resource_count)));
	if (!is_valid) {
		node_report_release(&report);
		return -EBADMSG;
	}
	*ret_report = report;
	return 0;
}

void node_report_release(struct node_report *report)
{
	free(TAKE_PTR(report->resources));
	report->resource_count = 0;
}

const struct resource_report *node_report_find(const struct node_report *report, const char *id)
{
	for (size_t i = 0; i < report->resource_count; i++)
		if (!strcmp(report->resources[i].id, id))
			return &report->resources[i];
	return NULL;
}

const struct path_report *resource_report_find_path(const struct resource_report *report,
						    const struct inet *address)
{
	for (size_t i = 0; report && i < report->path_count; i++)
		if (inet_same_address(&report->paths[i].address, address))
			return &report->paths[i];
	return NULL;
}

bool resource_report_is_suspect(const struct resource_report *report)
{
	for (size_t i = 0; i < report->path_count; i++)
		if (report->paths[i].is_in_doubt)
			return true;
	return report->readiness.level != READINESS_READY;
}

bool resource_report_is_ready(const struct resource_report *report)
{
	for (size_t i = 0; i < report->path_count; i++)
		if (report->paths[i].is_faulty)
			return false;
	return report->readiness.level == READINESS_READY;
}
