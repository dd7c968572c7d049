// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/summary.h"

#include <limits.h>
#include <stdarg.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "base/buf.h"
#include "base/num.h"
#include "base/text.h"
#include "cli/check/writers.h"
#include "cli/cluster/backup.h"
#include "cli/cluster/writers.h"
#include "cli/daemons.h"
#include "cli/fencing/devices.h"
#include "cli/fencing/fencing.h"
#include "cli/legacy_phrases.h"
#include "command/json_members.h"
#include "ocf/exit.h"
#include "ocf/rejected_params.h"

struct status_summary {
	const struct status_input *input;
	json_t *json;
	bool healthy;
};

static void json_put_health(json_t *object, bool healthy)
{
	json_put(object, "healthy", json_boolean(healthy));
	json_put(object, "well", json_boolean(healthy));
}

/* Appends an item to the array at that path. One unhealthy item makes the cluster unhealthy. */
static void summary_add_item(struct status_summary *summary, const char *list, bool healthy,
			     json_t *item)
{
	json_put_health(item, healthy);
	json_append((json_t *)json_at(summary->json, list), item);
	summary->healthy &= healthy;
}

/* One line of the status: the instances that crm_mon prints with the same id. */
struct resource_row {
	const struct status_input *input;
	const struct resource_state *resource;
	const struct cib_primitive *primitive; /* NULL for an orphan or a bundle's own resource */
	const char *id, *agent;
	const json_t *daemon_status; /* see status_input */
	json_t *notes;		     /* "conditions" in the summary */
	bool healthy, withheld;
};

PRINTF_LIKE(3, 4)
static void row_add_note(struct resource_row *row, bool healthy, const char *format, ...)
{
	va_list arguments;
	AUTO_JSON json_t *text = NULL;

	va_start(arguments, format);
	text = json_vsprintf(format, arguments);
	va_end(arguments);
	row->healthy &= healthy;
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
	return row->resource->promotable || (row->primitive && row->primitive->promotable);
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

/* Returns a boolean, or null without a current report of that node and of the primary or source. */
static json_t *summarize_in_sync(enum agent_with_daemon agent, const json_t *status,
				 const json_t *report)
{
	const bool incomplete = agent == DAEMON_MYSQL && !json_object_get(report, "in_sync");

	if (!report || incomplete || primary_is_stale(agent, status) ||
	    source_reports_problem(agent, status))
		return json_null();
	return json_boolean(!daemon_status_replica_problem(agent, status, report));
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
			 summarize_in_sync(DAEMON_RSYNC, row->daemon_status, report));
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
		json_append(list,
			    json_pack("{s:s, s:O?, s:o}", "node", node, "lag",
				      node_status_lag(DAEMON_MYSQL, row->daemon_status, report),
				      "in_sync",
				      summarize_in_sync(DAEMON_MYSQL, row->daemon_status, report)));
	}
	return list;
}

/* Each of two primaries replicates from the other. */
static json_t *summarize_mysql_resource(struct resource_row *row)
{
	const char *copy = json_string_or_empty(row->daemon_status, "copy");
	AUTO_JSON json_t *primaries = summarize_mysql_nodes(row, role_is_promoted);

	if (*copy)
		row_add_note(row, true, "copy: %s", copy);
	return json_pack("{s:s, s:o, s:o, s:O*}", "resource", row->id, "node", serving_node(row),
			 "replicas", summarize_mysql_nodes(row, role_is_unpromoted), "primaries",
			 json_array_size(primaries) > 1 ? primaries : NULL);
}

/* The failover rows name only the nodes that run a service. */
static void add_unfenceable_node_notes(struct resource_row *row)
{
	const struct status_input *input = row->input;

	XML_EACH(node, state_section(input->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		AUTO_BUF struct buf ignored = BUF_INIT;

		if (device_can_fence(input->cib, row->primitive, name) &&
		    assess_fencing(input->cib, input->state, name, &ignored) == FENCING_IMPOSSIBLE)
			row_add_note(row, false, "%s cannot be fenced", name);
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

static void add_instance_notes(struct resource_row *row, const struct instance_state *instance)
{
	const struct cluster_state *state = row->input->state;
	const xmlNode *element = instance->element;
	AUTO_BUF struct buf nodes = BUF_INIT;
	const char *node;

	XML_EACH(on, element, "node") {
		const char *name = xml_attr_or_empty(on, "name");

		buf_addf(&nodes, "%s%s", nodes.length ? " " : "", name);
		if (!state_node_is_online(state, name))
			row_add_note(row, false, "%s is %s", name,
				     state_node_status(state_find_node(state, name)));
	}
	node = nodes.length ? nodes.data : "no node";
	if (instance->failed)
		row_add_note(row, false, "failed on %s", node);
	if (xml_attr_is_true(element, "failure_ignored"))
		row_add_note(row, false, "failure ignored on %s", node);
	if (xml_attr_is_true(element, "blocked"))
		row_add_note(row, false, "blocked");
	else if (!instance->managed)
		row_add_note(row, false, "%s",
			     xml_attr_is_true(element, "maintenance") ? "maintenance" :
									"unmanaged");
	if (instance_is_withheld(state, instance, NULL)) {
		row->withheld = true;
		row_add_note(row, false, "withheld on %s", node);
	}
	if (instance->orphaned && instance->node)
		row_add_note(row, false, "orphaned on %s", node);
	if (cib_parse_score(xml_get_attr(element, "nodes_running_on")) > 1)
		row_add_note(row, false, "active on more than one node");
	if (xml_get_attr(element, "locked_to"))
		row_add_note(row, false, "locked to %s", xml_get_attr(element, "locked_to"));
	/* A pending monitor of a stopped resource has no node. */
	if (instance->node && (instance->pending_op || strstr(instance->role, "ing")))
		row_add_note(row, true, "%s on %s", instance->pending_op ?: instance->role, node);
	if (instance->running && !strcmp(row->agent, "ocf:quorate:track") &&
	    !strcmp(state_node_attr(state, node, row_parameter(row, "attribute")) ?: "", "0"))
		row_add_note(row, true, "check fails on %s", node); /* possibly by design */
}

static void add_pending_start_notes(struct resource_row *row)
{
	const struct cluster_state *state = row->input->state;

	for (size_t i = 0; i < state->pending_start_count; i++)
		if (state->pending_starts[i].resource == row->resource)
			row_add_note(row, false, "not started on %s yet",
				     state->pending_starts[i].node);
}

/* Adds the notes of all instances. Returns whether the row is disabled. */
static bool add_notes_and_test_disabled(struct resource_row *row)
{
	AUTO_JSON json_t *problems =
		daemon_health_problems(row->resource, row->id, row->daemon_status);
	const char *role = NULL;
	size_t count = 0, stopped = 0;
	bool running = false, disabled;

	STATE_EACH_INSTANCE(instance, row->resource) {
		if (strcmp(instance->id, row->id) != 0 || (instance->orphaned && !instance->node))
			continue;
		add_instance_notes(row, instance);
		role = xml_attr_or(instance->element, "target_role", role);
		running |= instance->running;
		stopped += !instance->node;
		count++;
	}
	if (!role && row->primitive)
		role = cib_meta_attr(row->input->cib, row->primitive, "target-role");
	disabled = !count || (role && !strcasecmp(role, "Stopped"));
	if (disabled && running)
		row_add_note(row, true, "disabled");
	if (stopped && stopped < count)
		row_add_note(row, true, "%zu of %zu instances stopped", stopped, count);
	add_pending_start_notes(row);
	if (!disabled && running && row_is_promotable(row) && !row->resource->promoted)
		row_add_note(row, false, "not promoted");
	if (row_is_promotable(row) &&
	    resource_is_multiply_active(row->input->state, row->input->cib, row->resource))
		row_add_note(row, false, "promoted on more nodes than promoted-max allows");
	JSON_EACH(problem, problems)
		row_add_note(row, false, "%s", json_string_value(problem));
	row->healthy &= running || disabled;
	return disabled;
}

static void summary_add_resource(struct status_summary *summary, const struct instance_state *first)
{
	const struct status_input *input = summary->input;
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
	const bool disabled = add_notes_and_test_disabled(&row);
	size_t kind = 0;
	json_t *item;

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

/* Notices are abnormal states that crm_mon shows outside its lists of nodes, resources and failures. */
PRINTF_LIKE(4, 5)
static void add_notice(struct status_summary *summary, const char *subject, bool healthy,
		       const char *format, ...)
{
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	summary_add_item(summary, "notices", healthy,
			 json_pack("{s:o, s:o}", "subject", json_sanitized_string(subject), "text",
				   json_sanitized_string(text)));
}

static void add_cluster_notices(const struct cluster_state *state, struct status_summary *summary)
{
	const xmlNode *dc = xml_child(state_section(state, "summary"), "current_dc");

	if (state->stale_reason)
		add_notice(summary, "cluster", false, "%s", state->stale_reason);
	if (!state->dc)
		add_notice(summary, "cluster", false, "no DC has been elected");
	if (xml_attr_is_true(dc, "mixed_version"))
		add_notice(summary, "cluster", true, "the nodes run different Pacemaker versions");
	if (xml_attr_is_true(state->cluster_options, "maintenance-mode"))
		add_notice(summary, "cluster", false,
			   "maintenance-mode: resources are not monitored or recovered");
	if (xml_attr_is_true(state->cluster_options, "stop-all-resources"))
		add_notice(summary, "cluster", false, "stop-all-resources is enabled");
	XML_EACH(ticket, state_section(state, "tickets"), "ticket")
		if (!xml_attr_equals(ticket, "status", "granted") ||
		    xml_attr_is_true(ticket, "standby"))
			add_notice(summary, xml_attr_or_empty(ticket, "id"), true, "ticket is %s",
				   xml_attr_is_true(ticket, "standby") ? "in standby" :
									 "not granted");
	XML_EACH(ban, state_section(state, "bans"), "ban")
		if (starts_with(xml_attr_or_empty(ban, "id"), "cli-ban-"))
			add_notice(summary, xml_attr_or_empty(ban, "resource"), true,
				   "banned from %s", xml_attr_or_empty(ban, "node"));
}

static const char *rejection_consequence(const struct cib_primitive *primitive, bool is_invalid)
{
	if (!is_invalid)
		return "a restart there would fail, and so would a failover to a node with the same problem";
	if (primitive->promotable)
		return "a running instance can be promoted, but a stopped one cannot start";
	return primitive->clone ? "a stopped instance cannot start" :
				  "no node can start it, so a restart or failover would stop it";
}

/* The nodes that report the same reason share a notice. */
static void add_rejected_params_notices(const struct cib_primitive *primitive,
					struct status_summary *summary)
{
	const struct cluster_state *state = summary->input->state;
	AUTO_JSON json_t *nodes_by_report = json_object();
	const char *report;
	json_t *nodes;

	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		AUTO_BUF struct buf list = BUF_INIT;

		report = state_resource_node_attr(state, name, primitive->id,
						  REJECTED_ATTRIBUTE_SUFFIX);
		if (!report || !*report)
			continue;
		buf_addf(&list, "%s %s", json_string_or_empty(nodes_by_report, report), name);
		json_put(nodes_by_report, report, json_sanitized_string(list.data));
	}
	json_object_foreach(nodes_by_report, report, nodes)
	{
		const char *invalid = skip_prefix(report, REJECTED_INVALID_PREFIX);
		AUTO_BUF struct buf reason = BUF_INIT;

		unescape_xml_entities(invalid						    ?:
					      skip_prefix(report, REJECTED_UNUSABLE_PREFIX) ?:
											      report,
				      &reason);
		add_notice(
			summary, primitive->id, false,
			"runs with its previous parameters on%s: %s; until that is corrected, %s",
			json_string_value(nodes), reason.data,
			rejection_consequence(primitive, invalid));
	}
}

/* Until it has expired, maintenance that waits for a healthy status can continue. */
static void add_certificate_notice(const struct certificate *certificate,
				   struct status_summary *summary)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (certificate_describe_problem(certificate, &text))
		add_notice(summary, CERTIFICATE_NOTICE_SUBJECT,
			   certificate->state != CERTIFICATE_EXPIRED, "%s", text.data);
}

static void add_backup_notice(const struct cib *cib, struct status_summary *summary)
{
	const struct backup_state backup = backup_state_read(cib, time(NULL));
	AUTO_BUF struct buf text = BUF_INIT;

	if (backup_describe_problem(&backup, BACKUP_ALL_PROBLEMS, &text))
		add_notice(summary, BACKUP_NOTICE_SUBJECT, false, "%s", text.data);
}

/* A failure stays in the history, so it counts as a current problem only while its target is unclean. */
static void add_fencing_notices(const struct status_input *input, struct status_summary *summary)
{
	const xmlNode *history = state_section(input->state, "fence_history");

	if (xml_get_attr(history, "status"))
		add_notice(summary, "fencing", false, "cannot read the fencing history: %s",
			   xml_get_attr(history, "status"));
	JSON_EACH(failure, input->fencing_failures) {
		AUTO_BUF struct buf text = BUF_INIT;

		add_notice(summary, json_string_or_empty(failure, "node"),
			   !json_get_bool(failure, "blocking"), "%s",
			   fencing_describe_failure(failure, &text));
	}
	XML_EACH(event, history, "fence_event")
		if (xml_attr_equals(event, "status", "pending"))
			add_notice(summary, xml_attr_or_empty(event, "target"), false,
				   "fencing (%s) is pending", xml_attr_or_empty(event, "action"));
}

/* This is expected during a rolling upgrade, which continues only while the status is healthy. */
static void add_old_watcher_notices(const struct cib_primitive *database,
				    struct status_summary *summary)
{
	const json_t *status = json_object_get(summary->input->daemon_statuses, database->id);

	JSON_EACH(report, json_object_get(status, "nodes")) {
		const char *node = json_string_or_empty(report, "node");

		if (!mysql_node_guards_address(report) && !json_get_bool(report, "stale"))
			add_notice(
				summary, database->id, true,
				"the watcher on %s is of an earlier release, so moving the writers' address can lose commits; upgrade Quorate on that node",
				node);
	}
}

static void add_dual_primary_notices(const struct status_input *input,
				     struct status_summary *summary)
{
	CLEANUP(dependencies_release) struct dependencies links = DEPENDENCIES_INIT;
	AUTO_FINDINGS struct findings findings = {.use_crmsh = input->use_crmsh};

	dependencies_read(input->cib, &links);
	report_unprotected_addresses(input->cib, &links, &findings);
	for (size_t i = 0; i < findings.count; i++) {
		const struct finding *finding = &findings.items[i];
		json_t *remedy = json_array();

		for (size_t fix = 0; fix < finding->fixes.count; fix++)
			json_append(remedy,
				    json_sanitized_string(finding->fixes.items[fix].command));
		summary_add_item(summary, "notices", false,
				 json_pack("{s:s, s:o, s:o}", "subject", "cluster", "text",
					   json_sanitized_string(finding->text.data), "remedy",
					   remedy));
	}
	CIB_EACH_PRIMITIVE(database, input->cib) {
		AUTO_WRITER_ADDRESSES struct writer_addresses addresses =
			writer_addresses_find(input->cib, &links, database);

		if (addresses.count)
			add_old_watcher_notices(database, summary);
	}
}

static void add_failcount_notice(const struct cib *cib, const char *node, const xmlNode *history,
				 struct status_summary *summary)
{
	const char *id = xml_attr_or_empty(history, "id"),
		   *count = xml_get_attr(history, "fail-count");

	if (cib_node_has_given_way(cib, node, id))
		add_notice(summary, id, true,
			   "%s has given way, and is held back until it has been ready for a while",
			   node);
	else if (cib_parse_score(count) > 0)
		add_notice(summary, id, true, "fail count on %s is %s", node, count);
}

static void add_failcount_and_ping_notices(const struct cib *cib, const struct cluster_state *state,
					   struct status_summary *summary)
{
	XML_EACH(node, state_section(state, "node_history"), "node")
		XML_EACH(history, node, "resource_history")
			add_failcount_notice(cib, xml_attr_or_empty(node, "name"), history,
					     summary);
	/* crm_mon adds the expected value to the attributes of ping resources. */
	XML_EACH(node, state_section(state, "node_attributes"), "node")
		XML_EACH(attribute, node, "attribute")
			if (xml_get_attr(attribute, "expected") &&
			    cib_parse_score(xml_get_attr(attribute, "value")) <
				    cib_parse_score(xml_get_attr(attribute, "expected")))
				add_notice(summary, xml_attr_or_empty(node, "name"), false,
					   "connectivity is degraded: %s is %s, expected %s",
					   xml_attr_or_empty(attribute, "name"),
					   xml_attr_or_empty(attribute, "value"),
					   xml_get_attr(attribute, "expected"));
}

static void summary_add_nodes(const struct cluster_state *state, struct status_summary *summary)
{
	static const struct node_condition {
		const char *attribute, *value, *label;
		bool counts_as_healthy;
	} conditions[] = {
		{"standby", "true", "standby", true},
		{"standby_onfail", "true", "on-fail=standby", false},
		{"maintenance", "true", "maintenance", true},
		{"health", "yellow", "health is yellow", true},
		{"health", "red", "health is red", false},
	};

	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *status = state_node_status(node);
		/* A guest node is offline if its resource is stopped, which that resource's line covers. */
		bool healthy = (xml_attr_is_true(node, "online") ||
				xml_get_attr(node, "id_as_resource")) &&
			       !xml_attr_is_true(node, "unclean") &&
			       !xml_attr_is_true(node, "pending");
		json_t *texts = json_array();

		for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
			if (!xml_attr_equals(node, conditions[i].attribute, conditions[i].value) ||
			    !strcmp(conditions[i].label, status))
				continue;
			healthy &= conditions[i].counts_as_healthy;
			json_append(texts, json_string(conditions[i].label));
		}
		summary_add_item(summary, "nodes", healthy,
				 json_pack("{s:s, s:s, s:o}", "name",
					   xml_attr_or_empty(node, "name"), "state", status,
					   "conditions", texts));
	}
}

static json_t *failure_to_json(const char *id, size_t id_length, const char *node, const char *task,
			       const char *reason, bool degraded)
{
	return json_pack("{s:s%, s:s, s:s, s:o, s:b}", "resource", id, id_length, "node", node,
			 "task", task, "reason", json_sanitized_string(reason), "degraded",
			 degraded);
}

/* Lists the node attributes RESOURCE-degraded, which are current problems. */
static void add_degraded_attrs(const struct cluster_state *state, struct status_summary *summary)
{
	static const char suffix[] = "-degraded";

	XML_EACH(node, state_section(state, "node_attributes"), "node") {
		XML_EACH(attribute, node, "attribute") {
			const char *name = xml_attr_or_empty(attribute, "name");
			const size_t length = strlen(name);
			AUTO_BUF struct buf plain = BUF_INIT;

			if (!*xml_attr_or_empty(attribute, "value") || length < sizeof(suffix) ||
			    strcmp(name + length - strlen(suffix), suffix) != 0)
				continue;
			unescape_xml_entities(xml_attr_or_empty(attribute, "value"), &plain);
			summary_add_item(summary, "failures", false,
					 failure_to_json(name, length - strlen(suffix),
							 xml_attr_or_empty(node, "name"), "monitor",
							 plain.data, true));
		}
	}
}

/* Lists the fence devices that work for only some of their nodes. */
static void add_unfenceable_nodes(const struct cluster_state *state, struct status_summary *summary)
{
	for (size_t i = 0; i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];
		AUTO_BUF struct buf text = BUF_INIT;

		if (describe_unfenceable_nodes(fence_device_report(state, instance), NULL, &text))
			summary_add_item(summary, "failures", false,
					 failure_to_json(instance->id, strlen(instance->id),
							 instance->node, "monitor", text.data,
							 true));
	}
}

/* The attribute contains a substitute for each apostrophe and non-ASCII byte; Pacemaker truncates the exit reason. */
static bool is_published_as_degraded(const struct cluster_state *state, const xmlNode *failure)
{
	AUTO_FREE char *id = xstrdup(state_failure_op_key(failure));
	const char *reason = state_failure_reason(failure);
	AUTO_BUF struct buf published = BUF_INIT;

	id[failed_resource_id_length(failure)] = '\0';
	unescape_xml_entities(
		state_resource_node_attr(state, xml_attr_or_empty(failure, "node"), id, "-degraded") ?:
			"",
		&published);
	if (strlen(reason) > published.length)
		return false;
	for (size_t i = 0; reason[i]; i++)
		if (reason[i] != published.data[i] && !strchr("\"?", published.data[i]))
			return false;
	return true;
}

static long long number_in(const xmlNode *operation, const char *name)
{
	return strtoll(xml_attr_or_empty(operation, name), NULL, 10);
}

/*
 * Returns whether the <lrm_rsc_op> is a later result that replaces the degraded one. All runs of a recurring
 * monitor share a call-id. A monitor with another interval may check something else.
 */
static bool supersedes(const xmlNode *operation, const xmlNode *degraded)
{
	const long long calls = number_in(operation, "call-id") - number_in(degraded, "call-id");
	const long long code = number_in(operation, "rc-code");

	if (code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED)
		return false;
	if (!calls)
		return number_in(operation, "last-rc-change") >
		       number_in(degraded, "last-rc-change");
	return calls > 0 &&
	       (!number_in(operation, "interval") || !number_in(degraded, "interval") ||
		number_in(operation, "interval") == number_in(degraded, "interval"));
}

static bool degradation_has_ended(const struct cib *cib, const xmlNode *failure)
{
	AUTO_FREE char *id = xstrdup(state_failure_op_key(failure));
	AUTO_BUF struct buf entry_id = BUF_INIT;
	const xmlNode *history, *degraded;

	id[failed_resource_id_length(failure)] = '\0';
	buf_addf(&entry_id, "%s_last_failure_0", id);
	history = cib_resource_history(cib, id, xml_attr_or_empty(failure, "node"));
	degraded = xml_find_child(history, "lrm_rsc_op", "id", entry_id.data);
	XML_EACH(operation, degraded ? history : NULL, "lrm_rsc_op")
		if (supersedes(operation, degraded))
			return true;
	return false;
}

/* Pacemaker lists a "degraded" result (exit code 190 or 191) until a cleanup. It is no failure, and is shown only while it lasts. */
static void summary_add_failures(const struct cluster_state *state, struct status_summary *summary)
{
	XML_EACH(failure, state_section(state, "failures"), "failure") {
		const bool degraded = state_failure_is_degraded(failure);

		if (degraded && (is_published_as_degraded(state, failure) ||
				 degradation_has_ended(summary->input->cib, failure)))
			continue;
		summary_add_item(summary, "failures", degraded,
				 failure_to_json(state_failure_op_key(failure),
						 failed_resource_id_length(failure),
						 xml_attr_or_empty(failure, "node"),
						 xml_attr_or_empty(failure, "task"),
						 state_failure_reason(failure), degraded));
	}
}

json_t *summary_make(const struct status_input *input)
{
	const struct cluster_state *state = input->state;
	const xmlNode *update = xml_child(state_section(state, "summary"), "last_update");
	json_t *directories = json_array();
	json_t *fencing = json_pack("{s:b, s:[], s:o}", "enabled", state_fencing_enabled(state),
				    "devices", "failures",
				    json_incref(input->fencing_failures) ?: json_array());
	json_t *json = json_pack(
		"{s:b, s:s?, s:s, s:[], s:[], s:[], s:O, s:[], s:[], s:o, s:o, s:[], s:[], s:[]}",
		"quorum", state->has_quorum, "dc", state->dc, "time",
		xml_attr_or_empty(update, "time"), "nodes", "addresses", "balancers", "trees",
		directories, "databases", "others", "directories", directories, "fencing", fencing,
		"failover", "failures", "notices");
	struct status_summary summary = {input, json, state->has_quorum};

	summary_add_nodes(state, &summary);
	for (size_t i = 0; i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];
		const struct instance_state *first =
			state_find_resource(state, instance->id)->first_instance;

		while (strcmp(first->id, instance->id) != 0)
			first = first->next;
		if (first == instance)
			summary_add_resource(&summary, instance);
	}
	JSON_EACH(service, input->failover)
		summary_add_item(&summary, "failover", json_get_bool(service, "healthy"),
				 json_deep_copy(service));
	summary_add_failures(state, &summary);
	add_degraded_attrs(state, &summary);
	add_unfenceable_nodes(state, &summary);
	add_cluster_notices(state, &summary);
	CIB_EACH_PRIMITIVE(primitive, input->cib)
		add_rejected_params_notices(primitive, &summary);
	add_certificate_notice(&input->certificate, &summary);
	add_backup_notice(input->cib, &summary);
	add_fencing_notices(input, &summary);
	add_dual_primary_notices(input, &summary);
	add_failcount_and_ping_notices(input->cib, state, &summary);
	json_put_health(json, summary.healthy);
	return json;
}
