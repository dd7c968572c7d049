// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/summary.h"

#include <limits.h>
#include <stdarg.h>
#include <string.h>

#include "base/num.h"
#include "base/text.h"
#include "cli/cluster/backup.h"
#include "cli/cluster/writers.h"
#include "cli/daemons.h"
#include "cli/fencing/devices.h"
#include "cli/legacy_phrases.h"
#include "cli/problems/text.h"
#include "command/json_members.h"

/* The space distinguishes it from a resource or node. */
#define CERTIFICATE_NOTICE_SUBJECT "TLS certificate"

struct status_summary {
	const struct evidence *input;
	const struct problem_list *problems;
	json_t *json;
};

static void json_put_health(json_t *object, bool healthy)
{
	json_put(object, "healthy", json_boolean(healthy));
	json_put(object, "well", json_boolean(healthy));
}

/* Appends an item to the array at that path. */
static void summary_add_item(struct status_summary *summary, const char *list, bool healthy,
			     json_t *item)
{
	json_put_health(item, healthy);
	json_append((json_t *)json_at(summary->json, list), item);
}

/* One line of the status: the instances that crm_mon prints with the same id. */
struct resource_row {
	const struct evidence *input;
	const struct resource_state *resource;
	const struct cib_primitive *primitive; /* NULL for an orphan or a bundle's own resource */
	const char *id, *agent;
	const json_t *daemon_status; /* see struct evidence */
	json_t *notes;		     /* "conditions" in the summary */
	bool healthy, withheld;
};

PRINTF_LIKE(2, 3)
static void row_add_note(struct resource_row *row, const char *format, ...)
{
	va_list arguments;
	AUTO_JSON json_t *text = NULL;

	va_start(arguments, format);
	text = json_vsprintf(format, arguments);
	va_end(arguments);
	JSON_EACH(note, row->notes)
		if (json_equal(text, note))
			return;
	json_append(row->notes, json_incref(text));
}

static bool role_is_unpromoted(const char *role)
{
	return word_is_in(role, "Unpromoted Slave");
}

/* Returns the nodes on which the row is active in a role that passes the test (NULL: any). */
static json_t *active_nodes(const struct resource_row *row, bool (*test)(const char *role))
{
	json_t *list = json_array();

	STATE_EACH_INSTANCE(instance, row->resource)
		if (!strcmp(instance->id, row->id) &&
		    xml_attr_is_true(instance->element, "active") &&
		    (!test || test(instance->role)))
			XML_EACH(node, instance->element, "node")
				json_append(list, json_string(xml_attr_or_empty(node, "name")));
	return list;
}

static bool row_is_promotable(const struct resource_row *row)
{
	return resource_is_promotable(row->input->cib, row->resource);
}

/* Returns the node on which the resource is active, or promoted if it is promotable; or null. */
static json_t *serving_node(const struct resource_row *row)
{
	AUTO_JSON json_t *nodes =
		active_nodes(row, row_is_promotable(row) ? role_is_promoted : NULL);

	return json_incref(json_array_get(nodes, 0)) ?: json_null();
}

static const char *row_parameter(const struct resource_row *row, const char *name)
{
	if (!row->primitive)
		return "";
	return cib_parameter(row->input->cib, row->primitive, name) ?: "";
}

/*
 * Returns a number that the resource's daemon publishes as a node attribute, or null. Without a source,
 * the last value is out of date.
 */
static json_t *row_node_attr_number(const struct resource_row *row, const char *node,
				    const char *suffix)
{
	const char *value = state_resource_node_attr(row->input->state, node, row->id, suffix);
	long long number;

	if (!value || !row->resource->promoted || !state_node_is_online(row->input->state, node) ||
	    num_parse(value, 0, LLONG_MAX, &number))
		return json_null();
	return json_integer(number);
}

static json_t *summarize_vip_resource(struct resource_row *row)
{
	return json_pack("{s:s, s:s, s:o, s:b}", "resource", row->id, "ip",
			 row_parameter(row, "ip"), "node", serving_node(row), "withheld",
			 row->withheld);
}

/* Counts a service's real servers and lists those that are down. */
static json_t *summarize_ipvs_service(const json_t *service)
{
	const char *name = json_get_string(service, "service");
	json_t *dead = json_array();
	size_t count = 0, alive = 0;

	JSON_EACH(server, json_object_get(service, "servers")) {
		if (json_get_bool(server, "fallback"))
			continue;
		count++;
		if (json_member_equals(server, "state", "alive"))
			alive++;
		else
			(void)json_array_append_new(
				dead,
				json_pack("{s:O, s:O}", "server", json_object_get(server, "server"),
					  "reason", json_object_get(server, "reason")));
	}
	return json_pack("{s:s?, s:i, s:i, s:o}", "service", name, "alive", (int)alive, "count",
			 (int)count, "dead", dead);
}

static json_t *summarize_ipvs_resource(struct resource_row *row)
{
	json_t *list = json_array();

	JSON_EACH(service, json_object_get(row->daemon_status, "services"))
		json_append(list, summarize_ipvs_service(service));
	return json_pack("{s:s, s:o, s:o, s:o}", "resource", row->id, "node", serving_node(row),
			 "standbys", active_nodes(row, role_is_unpromoted), "services", list);
}

/*
 * A hung daemon leaves its node attributes unchanged, so they never prove that a copy is in sync. They are
 * the only source of the lag on a node that runs no daemon.
 */
static json_t *summarize_rsync_target(const struct resource_row *row, const char *node)
{
	const json_t *report = node_status_by_id_or_name(row->daemon_status,
							 state_find_node(row->input->state, node));

	if (json_get_bool(report, "stale") || primary_is_stale(DAEMON_RSYNC, row->daemon_status))
		report = NULL;
	if (!row->daemon_status)
		return json_pack("{s:s, s:o, s:o, s:n}", "node", node, "lag",
				 row_node_attr_number(row, node, "-lag"), "pending",
				 row_node_attr_number(row, node, "-pending"), "in_sync");
	return json_pack("{s:s, s:O?, s:O?, s:o}", "node", node, "lag",
			 node_status_lag(DAEMON_RSYNC, row->daemon_status, report), "pending",
			 json_object_get(report, "pending"), "in_sync",
			 node_status_in_sync(DAEMON_RSYNC, row->daemon_status, report));
}

/* Returns the nodes' reports of paths that are not replicated, or NULL if there are none. */
static json_t *row_unreplicated_paths(const struct resource_row *row)
{
	AUTO_JSON json_t *omissions = json_array();

	JSON_EACH(report, json_object_get(row->daemon_status, "nodes")) {
		const char *paths =
			legacy_unreplicated_paths(json_string_or_empty(report, "error"));

		if (paths)
			json_append(omissions, json_pack("{s:s, s:s}", "node",
							 json_string_or_empty(report, "node"),
							 "paths", paths));
	}
	return json_array_size(omissions) ? TAKE_PTR(omissions) : NULL;
}

static json_t *summarize_rsync_resource(struct resource_row *row)
{
	AUTO_JSON json_t *nodes = active_nodes(row, role_is_unpromoted);
	json_t *copies = json_array();

	JSON_EACH(node, nodes)
		json_append(copies, summarize_rsync_target(row, json_string_value(node)));
	return json_pack("{s:s, s:s, s:o, s:o, s:O?, s:o*}", "resource", row->id, "directory",
			 row_parameter(row, "directory"), "node", serving_node(row), "copies",
			 copies, "exposure", json_object_get(row->daemon_status, "exposure"),
			 "omitted", row_unreplicated_paths(row));
}

/* The local daemon receives the reports of all nodes, so its status includes each replica's lag. */
static json_t *summarize_mysql_nodes(const struct resource_row *row, bool (*test)(const char *role))
{
	AUTO_JSON json_t *nodes = active_nodes(row, test);
	json_t *list = json_array();

	JSON_EACH(name, nodes) {
		const char *node = json_string_value(name);
		const json_t *report = node_status_by_name(row->daemon_status, node);

		if (json_get_bool(report, "stale"))
			report = NULL;
		json_append(
			list,
			json_pack("{s:s, s:O?, s:o}", "node", node, "lag",
				  node_status_lag(DAEMON_MYSQL, row->daemon_status, report),
				  "in_sync",
				  node_status_in_sync(DAEMON_MYSQL, row->daemon_status, report)));
	}
	return list;
}

/* Each of two primaries replicates from the other. */
static json_t *summarize_mysql_resource(struct resource_row *row)
{
	const char *copy = json_string_or_empty(row->daemon_status, "copy");
	AUTO_JSON json_t *primaries = summarize_mysql_nodes(row, role_is_promoted);

	if (*copy)
		row_add_note(row, "copy: %s", copy);
	return json_pack("{s:s, s:o, s:o, s:O*}", "resource", row->id, "node", serving_node(row),
			 "replicas", summarize_mysql_nodes(row, role_is_unpromoted), "primaries",
			 json_array_size(primaries) > 1 ? primaries : NULL);
}

/* The failover rows name only the nodes that run a service. */
static void add_unfenceable_node_notes(struct resource_row *row)
{
	const struct evidence *input = row->input;

	XML_EACH(node, state_section(input->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		AUTO_BUF struct buf ignored = BUF_INIT;

		if (device_can_fence(input->cib, row->primitive, name) &&
		    assess_fencing(input->cib, input->state, name, &ignored) == FENCING_IMPOSSIBLE)
			row_add_note(row, "%s cannot be fenced", name);
	}
}

static json_t *summarize_fence_device(struct resource_row *row)
{
	if (row->primitive && !row->healthy && state_last_failure(row->input->state, row->id, NULL))
		add_unfenceable_node_notes(row);
	return json_pack("{s:s, s:s, s:o}", "resource", row->id, "agent", row->agent, "node",
			 serving_node(row));
}

static json_t *summarize_other_resource(struct resource_row *row)
{
	return json_pack("{s:s, s:s}", "resource", row->id, "agent", row->agent);
}

/* The first prefix that matches the agent's name applies. */
static const struct resource_kind {
	const char *agent_prefix, *summary_list_path;
	json_t *(*summarize)(struct resource_row *row);
} resource_kinds[] = {
	{"ocf:quorate:vip", "addresses", summarize_vip_resource},
	{"ocf:quorate:floatip", "addresses", summarize_vip_resource},
	{"ocf:heartbeat:IPaddr", "addresses", summarize_vip_resource},
	{"ocf:quorate:ipvs", "balancers", summarize_ipvs_resource},
	{"ocf:quorate:rsync", "directories", summarize_rsync_resource},
	{"ocf:quorate:mysql", "databases", summarize_mysql_resource},
	{"stonith:", "fencing.devices", summarize_fence_device},
	{"", "others", summarize_other_resource},
};

/* Adds what is worth knowing about the row's instances, but is no problem. */
static void add_instance_notes(struct resource_row *row, bool disabled)
{
	const struct cluster_state *state = row->input->state;
	size_t count = 0, stopped = 0;

	STATE_EACH_INSTANCE(instance, row->resource) {
		const char *node = instance->node;

		if (strcmp(instance->id, row->id) != 0 || (instance->orphaned && !node))
			continue;
		count++;
		stopped += !node;
		if (disabled && instance->running)
			row_add_note(row, "disabled");
		/* A pending monitor of a stopped resource has no node. */
		if (node && (instance->pending_op || strstr(instance->role, "ing")))
			row_add_note(row, "%s on %s", instance->pending_op ?: instance->role, node);
		/* A check may fail by design. */
		if (instance->running && !strcmp(row->agent, "ocf:quorate:track") &&
		    !strcmp(state_node_attr(state, node, row_parameter(row, "attribute")) ?: "",
			    "0"))
			row_add_note(row, "check fails on %s", node);
	}
	if (stopped && stopped < count)
		row_add_note(row, "%zu of %zu instances stopped", stopped, count);
}

static void add_problem_notes(struct resource_row *row, const struct problem_list *problems)
{
	PROBLEMS_EACH_OF(problem, problems, row->id) {
		if (problem->place != PLACE_RESOURCE || !is_instance_of(row->id, problem->resource))
			continue;
		row->healthy &= !problem_is_unhealthy(problem);
		row->withheld |= problem->kind == PROBLEM_WITHHELD;
		if (problem->detail.length)
			row_add_note(row, "%s", problem->detail.data);
	}
}

static void summary_add_resource(struct status_summary *summary, const struct instance_state *first)
{
	const struct evidence *input = summary->input;
	const struct resource_state *resource = state_find_resource(input->state, first->id);
	struct resource_row row = {
		.input = input,
		.resource = resource,
		.primitive = cib_find_primitive(input->cib, resource->id),
		.id = first->id,
		.agent = first->agent,
		.daemon_status = json_object_get(input->daemon_statuses, first->id),
		.notes = json_array(),
		.healthy = true,
	};
	const bool disabled = instances_are_disabled(input->cib, first);
	size_t kind = 0;
	json_t *item;

	add_problem_notes(&row, summary->problems);
	add_instance_notes(&row, disabled);
	while (!starts_with(row.agent, resource_kinds[kind].agent_prefix))
		kind++;
	item = resource_kinds[kind].summarize(&row);
	json_put(item, "nodes", active_nodes(&row, NULL));
	json_put(item, "promoted",
		 row_is_promotable(&row) ? active_nodes(&row, role_is_promoted) : json_null());
	json_put(item, "disabled", json_boolean(disabled));
	json_put(item, "conditions", row.notes);
	summary_add_item(summary, resource_kinds[kind].summary_list_path, row.healthy, item);
}

static json_t *notice_make(const char *subject, const char *text)
{
	return json_pack("{s:o, s:o}", "subject", json_sanitized_string(subject), "text",
			 json_sanitized_string(text));
}

static const char *notice_subject(const struct problem *problem)
{
	if (problem->kind == PROBLEM_CERTIFICATE_EXPIRED ||
	    problem->kind == PROBLEM_CERTIFICATE_EXPIRING)
		return CERTIFICATE_NOTICE_SUBJECT;
	if (problem->kind >= PROBLEM_BACKUP_FAILED && problem->kind <= PROBLEM_BACKUP_NOT_EXPIRING)
		return BACKUP_NOTICE_SUBJECT;
	if (problem->kind == PROBLEM_FENCING_HISTORY)
		return "fencing";
	if (*problem->resource)
		return problem->resource;
	return *problem->node ? problem->node : "cluster";
}

static void add_problem_as_notice(const struct problem *problem, struct status_summary *summary)
{
	json_t *notice = notice_make(notice_subject(problem), problem->detail.data);

	if (problem->kind == PROBLEM_UNPROTECTED_ADDRESS)
		json_put(notice, "remedy", fixes_to_json(&problem->remedy));
	summary_add_item(summary, "notices", !problem_is_unhealthy(problem), notice);
}

static void add_problem_as_failure(const struct problem *problem, struct status_summary *summary)
{
	const bool is_degraded = problem->kind != PROBLEM_FAILED &&
				 problem->kind != PROBLEM_FAILED_EARLIER;

	summary_add_item(summary, "failures", !problem_is_unhealthy(problem),
			 json_pack("{s:s, s:s, s:s, s:o, s:b}", "resource", problem->resource,
				   "node", problem->node, "task", problem->part, "reason",
				   json_sanitized_string(problem->detail.data), "degraded",
				   is_degraded));
}

/* Adds a notice of something that is no problem. */
PRINTF_LIKE(3, 4)
static void add_notice(struct status_summary *summary, const char *subject, const char *format, ...)
{
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	summary_add_item(summary, "notices", true, notice_make(subject, text));
}

static void add_cluster_notices(const struct cluster_state *state, struct status_summary *summary)
{
	if (xml_attr_is_true(xml_child(state_section(state, "summary"), "current_dc"),
			     "mixed_version"))
		add_notice(summary, "cluster", "the nodes run different Pacemaker versions");
	XML_EACH(ticket, state_section(state, "tickets"), "ticket")
		if (!xml_attr_equals(ticket, "status", "granted") ||
		    xml_attr_is_true(ticket, "standby"))
			add_notice(summary, xml_attr_or_empty(ticket, "id"), "ticket is %s",
				   xml_attr_is_true(ticket, "standby") ? "in standby" :
									 "not granted");
}

/* This is expected during a rolling upgrade, which continues only while the status is healthy. */
static void add_old_watcher_notices(const struct evidence *input, struct status_summary *summary)
{
	CIB_EACH_PRIMITIVE(database, input->cib) {
		AUTO_WRITER_ADDRESSES struct writer_addresses addresses =
			writer_addresses_find(input->cib, &input->links, database);
		const json_t *status = json_object_get(input->daemon_statuses, database->id);

		JSON_EACH(report, addresses.count ? json_object_get(status, "nodes") : NULL)
			if (!mysql_node_guards_address(report) && !json_get_bool(report, "stale"))
				add_notice(
					summary, database->id,
					"the watcher on %s is of an earlier release, so moving the writers' address can lose commits; upgrade Quorate on that node",
					json_string_or_empty(report, "node"));
	}
}

static void add_failcount_notices(const xmlNode *histories, struct status_summary *summary)
{
	const char *node = xml_attr_or_empty(histories, "name");

	XML_EACH(history, histories, "resource_history") {
		const char *id = xml_attr_or_empty(history, "id"),
			   *count = xml_get_attr(history, "fail-count");

		if (cib_parse_score(count) > 0 &&
		    !problem_find(summary->problems, PROBLEM_GIVEN_WAY, id, node))
			add_notice(summary, id, "fail count on %s is %s", node, count);
	}
}

static void summary_add_node(const xmlNode *node, struct status_summary *summary)
{
	static const struct node_condition {
		const char *attribute, *value, *label;
	} conditions[] = {
		{"standby", "true", "standby"},
		{"standby_onfail", "true", "on-fail=standby"},
		{"maintenance", "true", "maintenance"},
		{"health", "yellow", "health is yellow"},
		{"health", "red", "health is red"},
	};
	const char *name = xml_attr_or_empty(node, "name"), *status = state_node_status(node);
	const struct problem *problem = problem_find_in_range(
		summary->problems, PROBLEM_NODE_UNCLEAN, PROBLEM_NODE_MAINTENANCE, "", name);
	json_t *texts = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(conditions); i++)
		if (xml_attr_equals(node, conditions[i].attribute, conditions[i].value) &&
		    strcmp(conditions[i].label, status) != 0)
			json_append(texts, json_string(conditions[i].label));
	summary_add_item(summary, "nodes", !problem || !problem_is_unhealthy(problem),
			 json_pack("{s:s, s:s, s:o}", "name", name, "state", status, "conditions",
				   texts));
}

json_t *summary_make(const struct evidence *evidence, const struct problem_list *problems)
{
	const struct cluster_state *state = evidence->state;
	const xmlNode *update = xml_child(state_section(state, "summary"), "last_update");
	json_t *directories = json_array();
	json_t *fencing = json_pack("{s:b, s:[], s:o}", "enabled", state_fencing_enabled(state),
				    "devices", "failures",
				    json_incref(evidence->fencing_failures) ?: json_array());
	json_t *json = json_pack(
		"{s:b, s:s?, s:s, s:[], s:[], s:[], s:O, s:[], s:[], s:o, s:o, s:[], s:[], s:[]}",
		"quorum", state->has_quorum, "dc", state->dc, "time",
		xml_attr_or_empty(update, "time"), "nodes", "addresses", "balancers", "trees",
		directories, "databases", "others", "directories", directories, "fencing", fencing,
		"failover", "failures", "notices");
	struct status_summary summary = {evidence, problems, json};

	XML_EACH(node, state_section(state, "nodes"), "node")
		summary_add_node(node, &summary);
	for (size_t i = 0; i < state->instance_count; i++)
		if (instance_is_first_with_id(state, &state->instances[i]))
			summary_add_resource(&summary, &state->instances[i]);
	JSON_EACH(service, evidence->failover)
		summary_add_item(&summary, "failover", json_get_bool(service, "healthy"),
				 json_deep_copy(service));
	PROBLEMS_EACH(problem, problems)
		if (problem->place == PLACE_FAILURES)
			add_problem_as_failure(problem, &summary);
		else if (problem->place == PLACE_NOTICES)
			add_problem_as_notice(problem, &summary);
	add_cluster_notices(state, &summary);
	add_old_watcher_notices(evidence, &summary);
	XML_EACH(node, state_section(state, "node_history"), "node")
		add_failcount_notices(node, &summary);
	/* Not as an array: the playbooks of 0.4.0 expect "well" in the items of every array at this level. */
	json_put(json, "diagnosis", problems_to_json(problems));
	json_put_health(json, problem_list_is_healthy(problems));
	return json;
}
