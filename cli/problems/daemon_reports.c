// SPDX-License-Identifier: BSD-3-Clause
/* Problems that this node's daemons report. Pacemaker regards a hung instance as serving until its monitor fails. */

#include <stdarg.h>

#include "cli/daemons.h"
#include "cli/explain/diagnosis.h"
#include "cli/legacy_phrases.h"
#include "cli/problems/finders.h"
#include "cli/problems/real_servers.h"
#include "command/json_members.h"

#define RSYNC_EXPOSURE_LIMIT_S 30 /* see rsync/state/exposure.h */

struct daemon_report {
	const struct evidence *evidence;
	struct problem_list *list;
	const struct resource_state *resource;
	const char *id; /* of the instances that the daemon belongs to */
	enum agent_with_daemon agent;
	const json_t *status;
};

/* Adds a problem that the resource's row shows in these words. */
PRINTF_LIKE(4, 5)
static struct problem *add_condition(const struct daemon_report *daemon, enum problem_kind kind,
				     const char *node, const char *format, ...)
{
	AUTO_FREE char *words = NULL;
	struct problem *problem;
	va_list arguments;

	va_start(arguments, format);
	words = xvasprintf(format, arguments);
	va_end(arguments);
	problem = problem_add(daemon->list, kind, daemon->id, node, "%s: %s", daemon->id, words);
	problem_set_detail(problem, "%s", words);
	(void)fixes_add_status_command(&problem->remedy, daemon->resource, "");
	return problem;
}

static const char *local_node(const struct daemon_report *daemon)
{
	return daemon->evidence->local_node ?: "";
}

/* rsync takes node names from corosync.conf, which need not contain any. */
static const char *node_of_report(const struct daemon_report *daemon, const json_t *report)
{
	XML_EACH(node, state_section(daemon->evidence->state, "nodes"), "node")
		if (node_status_by_id_or_name(daemon->status, node) == report)
			return xml_attr_or_empty(node, "name");
	return json_string_or_empty(report, "node");
}

/* Finds why a responding replica or target is not following a responding primary or source. */
static void find_replica_problem(const struct daemon_report *daemon, const json_t *report,
				 const char *node)
{
	if (!node_status_is_replicating(daemon->agent, daemon->status, report))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, node, "not replicating on %s", node);
	else if (daemon->agent == DAEMON_RSYNC && json_get_bool(report, "whole") &&
		 !rsync_has_generation_of_source(daemon->status, report))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, node,
				    "%s has not caught up with the new source", node);
}

static void find_problems_of_node(const struct daemon_report *daemon, const json_t *report)
{
	const json_t *primary = primary_node_status(daemon->agent, daemon->status);
	const char *node = node_of_report(daemon, report);
	const char *error = json_string_or_empty(report, "problem");

	if (json_get_number(report, "errant") > 0)
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, node, "errant transactions on %s",
				    node);
	if (*error)
		problem_set_part(add_condition(daemon, PROBLEM_UNHEALTHY, node, "%s: %s", node,
					       error),
				 error);
	if (json_get_bool(report, "stale"))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, node, "not responding on %s", node);
	else if (primary && report != primary && !primary_is_stale(daemon->agent, daemon->status))
		find_replica_problem(daemon, report, node);
}

static void find_problems_of_instance(const struct daemon_report *daemon,
				      const struct instance_state *instance)
{
	const json_t *report =
		node_status_by_id_or_name(daemon->status, xml_child(instance->element, "node"));
	const bool is_primary = instance->promoted && daemon->agent == DAEMON_MYSQL;
	struct problem *problem;

	if (!report) {
		(void)add_condition(daemon, is_primary ? PROBLEM_DAEMON_SILENT : PROBLEM_UNHEALTHY,
				    instance->node, "no status report from %s", instance->node);
	} else if (!instance->promoted &&
		   json_is_false(node_status_in_sync(daemon->agent, daemon->status, report))) {
		problem = problem_add(daemon->list, PROBLEM_OUT_OF_SYNC, daemon->id, instance->node,
				      "%s on %s is not in sync: %s", daemon->id, instance->node,
				      daemon_status_replica_problem(daemon->agent, daemon->status,
								    report));
		(void)fixes_add_status_command(&problem->remedy, daemon->resource, "");
	}
}

/* The local mysql or rsync daemon collects the reports of all nodes. */
static void find_replication_problems(const struct daemon_report *daemon)
{
	const json_t *reports = json_object_get(daemon->status, "nodes");

	/* A daemon notices a lost node seconds before Corosync has formed a new membership. */
	if (json_array_size(reports) > 1 &&
	    json_is_false(json_object_get(daemon->status, "quorate")))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, "",
				    "quorum is not confirmed on this node");
	STATE_EACH_INSTANCE(instance, reports ? daemon->resource : NULL)
		if (instance->running && !strcmp(instance->id, daemon->id))
			find_problems_of_instance(daemon, instance);
	JSON_EACH(report, reports)
		find_problems_of_node(daemon, report);
	if (json_array_size(reports) > 1 &&
	    json_get_number(daemon->status, "exposure") > RSYNC_EXPOSURE_LIMIT_S)
		(void)add_condition(
			daemon, PROBLEM_UNHEALTHY, "",
			"changes have been only on %s for more than %d s",
			json_string_or_empty(primary_node_status(daemon->agent, daemon->status),
					     "node"),
			RSYNC_EXPOSURE_LIMIT_S);
}

static bool commits_stall(const struct daemon_report *daemon, const char *node)
{
	const struct problem *report =
		problem_find(daemon->list, PROBLEM_DEGRADED, daemon->id, node);

	return report && legacy_says_commits_stall(report->detail.data);
}

/* Returns the node of a primary that does not accept writes, if no other may; otherwise NULL. */
static const char *find_unwritable_primary(const struct daemon_report *daemon)
{
	const char *node = NULL;

	STATE_EACH_INSTANCE(instance, daemon->resource) {
		const json_t *report = node_status_by_id_or_name(
			daemon->status, xml_child(instance->element, "node"));

		if (!instance->promoted)
			continue;
		if (!report ||
		    (json_member_equals(report, "role", "writer") &&
		     !json_get_bool(report, "stale") && !mysql_node_cannot_commit(report) &&
		     !commits_stall(daemon, instance->node)))
			return NULL;
		node = instance->node;
	}
	return node;
}

static void find_database_problems(const struct daemon_report *daemon)
{
	const char *primary = find_unwritable_primary(daemon);

	if (*json_string_or_empty(daemon->status, "error"))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, local_node(daemon),
				    "local server: %s",
				    json_string_or_empty(daemon->status, "error"));
	if (json_get_bool(daemon->status, "fenced"))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, local_node(daemon),
				    "writes are blocked on this node");
	if (primary)
		(void)add_condition(daemon, PROBLEM_NO_WRITES, primary,
				    "no primary accepts writes");
}

static void find_real_server_problem(const struct daemon_report *daemon, const json_t *server)
{
	const char *name = json_string_or_empty(server, "server");
	AUTO_FREE char *address = xstrdup(name);
	struct problem *problem;

	if (real_server_in_drain_or_maint(server)) {
		problem = problem_add(daemon->list, PROBLEM_REAL_SERVER_DRAINED, daemon->id, "",
				      "%s: real server %s is drained", daemon->id, name);
		/* Without a port, this ends the drain of one port and that of the whole address alike. */
		fixes_add(&problem->remedy, FIX_RETURN_TO_SERVICE, "quorate-ipvs -r %s undrain %s",
			  daemon->resource->id, real_server_strip_port(address));
	} else if (!json_get_bool(server, "fallback") &&
		   !json_member_equals(server, "state", "alive")) {
		problem = problem_add(daemon->list, PROBLEM_REAL_SERVER_DOWN, daemon->id, "",
				      "%s: real server %s is down: %s", daemon->id, name,
				      json_string_or_empty(server, "reason"));
		(void)fixes_add_status_command(&problem->remedy, daemon->resource, "");
	} else {
		return;
	}
	problem_set_part(problem, name);
}

static void find_service_problems(const struct daemon_report *daemon, const json_t *service)
{
	const char *name = json_string_or_empty(service, "service");
	bool is_any_alive = false, is_any_available = false;

	JSON_EACH(server, json_object_get(service, "servers")) {
		is_any_available |= real_server_is_available(server);
		is_any_alive |= !json_get_bool(server, "fallback") &&
				json_member_equals(server, "state", "alive");
		find_real_server_problem(daemon, server);
	}
	if (!is_any_alive || json_is_false(json_object_get(service, "quorum")))
		problem_set_part(add_condition(daemon, PROBLEM_UNHEALTHY, "",
					       "too few real servers for %s", name),
				 name);
	if (!is_any_available)
		(void)problem_add(daemon->list, PROBLEM_NO_REAL_SERVER, daemon->id, "",
				  "%s: no real server is available for %s", daemon->id, name);
}

static void find_problems_of_daemon(const struct daemon_report *daemon)
{
	if (json_is_string(daemon->status)) {
		(void)add_condition(daemon, PROBLEM_DAEMON_SILENT, local_node(daemon),
				    "cannot determine its state on this node: %s",
				    json_string_value(daemon->status));
		return;
	}
	if (daemon->agent != DAEMON_IPVS)
		find_replication_problems(daemon);
	if (daemon->agent == DAEMON_MYSQL)
		find_database_problems(daemon);
	if (json_get_bool(daemon->status, "cut_off"))
		(void)add_condition(daemon, PROBLEM_UNHEALTHY, local_node(daemon),
				    "its virtual services are withdrawn without quorum");
	JSON_EACH(service, json_object_get(daemon->status, "services"))
		find_service_problems(daemon, service);
}

void find_daemon_reports(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;

	for (size_t i = 0; i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];
		const struct daemon_report daemon = {
			.evidence = evidence,
			.list = list,
			.resource = state_find_resource(state, instance->id),
			.id = instance->id,
			.agent = daemon_agent_of(instance->agent),
			.status = json_object_get(evidence->daemon_statuses, instance->id)};

		if (daemon.status && instance_is_first_with_id(state, instance))
			find_problems_of_daemon(&daemon);
	}
}
