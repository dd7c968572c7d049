// SPDX-License-Identifier: BSD-3-Clause

#include "cli/daemon/daemon_health.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/cluster/live.h"
#include "cli/cluster/program.h"
#include "cli/daemon/daemon_status.h"
#include "text/json.h"

#define HEALTH_QUERY_MS 5000 /* a hung daemon must not hide the rest of the output */

/*
 * Runs the agent's status command. Returns its JSON output, or a JSON string with the error. Output
 * is accepted despite a non-zero exit status, because the command fails if any node is
 * unresponsive.
 */
static json_t *health_query(const struct state_instance *instance, enum daemon_agent agent)
{
	static const char *const programs[DAEMON_NONE] = {[DAEMON_MYSQL] = "quorate-mysql",
							  [DAEMON_RSYNC] = "quorate-rsync",
							  [DAEMON_IPVS] = "quorate-ipvs"};
	const struct deadline deadline = deadline_in(HEALTH_QUERY_MS);
	char path[COMMAND_PATH_MAX] = "";
	const char *const ipvs[] = {path, "-r", instance->id, "status", "--json", NULL};
	const char *const others[] = {path, "status", "--json", instance->id, NULL};
	const char *name = programs[agent];
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	json_t *json = NULL;
	int r;

	if (command_sibling(name, path) || access(path, X_OK))
		(void)snprintf(path, sizeof(path), "%s", name);
	r = program_read(agent == DAEMON_IPVS ? ipvs : others, &deadline, &fault, &text);
	if (!r || (r == -EIO && text.length))
		r = json_read(text.data, text.length, &fault, &json);
	return r ? json_line(fault.reason) : json;
}

void daemon_reports_add(struct daemon_reports *reports, const struct state_resource *resource,
			const struct deadline *deadline)
{
	STATE_EACH(instance, resource) {
		const enum daemon_agent agent = daemon_agent_of(instance->agent);

		if (!instance->running || agent == DAEMON_NONE ||
		    json_object_get(reports->by_id, instance->id))
			continue;
		if (!*reports->node)
			live_node(deadline, reports->node);
		if (!strcmp(instance->node, reports->node))
			(void)json_object_set_new(reports->by_id, instance->id,
						  health_query(instance, agent));
	}
}

void daemon_reports_release(struct daemon_reports *reports)
{
	json_release(&reports->by_id);
}

/* rsync takes node names from corosync.conf, which need not contain any. It also reports node IDs. */
const json_t *daemon_health_node(const json_t *status, const xmlNode *node)
{
	const json_t *reports = json_object_get(status, "nodes");

	for (size_t i = 0; i < json_array_size(reports); i++) {
		const json_t *id = json_object_get(json_array_get(reports, i), "id");
		char text[32];

		(void)snprintf(text, sizeof(text), "%lld", (long long)json_integer_value(id));
		if (id && xml_has(node, "id", text))
			return json_array_get(reports, i);
	}
	return daemon_status_node(status, xml_get_or(node, "name", ""));
}

/* Sets the list to NULL if the problem cannot be added, so that it is not mistaken for complete. */
static void health_add(json_t **problems, json_t *problem)
{
	if (json_array_append_new(*problems, problem))
		json_release(problems);
}

/*
 * Adds the problems in the per-node reports, which the local mysql or rsync daemon collects from
 * all nodes.
 */
static void health_of_nodes(const struct state_resource *resource, const char *id,
			    enum daemon_agent agent, const json_t *status, json_t **problems)
{
	const json_t *reports = json_object_get(status, "nodes");
	const json_t *primary = daemon_status_primary(agent, status);

	/* A daemon notices a lost node seconds before Corosync has formed a new membership. */
	if (json_array_size(reports) > 1 && json_is_false(json_object_get(status, "quorate")))
		health_add(problems, json_string("quorum is not confirmed on this node"));
	STATE_EACH(instance, reports ? resource : NULL)
		if (instance->running && !strcmp(instance->id, id) &&
		    !daemon_health_node(status, xml_first(instance->element, "node")))
			health_add(problems,
				   json_sprintf("no status report from %s", instance->node));
	for (size_t i = 0; i < json_array_size(reports); i++) {
		const json_t *report = json_array_get(reports, i);
		const char *node = daemon_status_text(report, "node");

		if (daemon_status_number(report, "errant") > 0)
			health_add(problems, json_sprintf("errant transactions on %s", node));
		if (*daemon_status_text(report, "problem"))
			health_add(problems, json_sprintf("%s: %s", node,
							  daemon_status_text(report, "problem")));
		if (daemon_status_flag(report, "stale"))
			health_add(problems, json_sprintf("not responding on %s", node));
		else if (primary && report != primary && !daemon_status_flag(primary, "stale") &&
			 !daemon_status_is_replicating(agent, status, report))
			health_add(problems, json_sprintf("not replicating on %s", node));
	}
}

static void health_of_database(const json_t *status, json_t **problems)
{
	if (*daemon_status_text(status, "error"))
		health_add(problems,
			   json_sprintf("local server: %s", daemon_status_text(status, "error")));
	if (daemon_status_flag(status, "fenced"))
		health_add(problems, json_string("writes are blocked on this node"));
}

static bool health_has_servers(const json_t *service)
{
	const json_t *servers = json_object_get(service, "servers");

	for (size_t i = 0; i < json_array_size(servers); i++)
		if (!daemon_status_flag(json_array_get(servers, i), "fallback") &&
		    !strcmp(daemon_status_text(json_array_get(servers, i), "state"), "alive"))
			return !json_is_false(json_object_get(service, "quorum"));
	return false;
}

static void health_of_balancer(const json_t *status, json_t **problems)
{
	const json_t *services = json_object_get(status, "services");

	if (daemon_status_flag(status, "cut_off"))
		health_add(problems, json_string("this node cannot reach any real server"));
	for (size_t i = 0; i < json_array_size(services); i++) {
		const json_t *service = json_array_get(services, i);

		if (!health_has_servers(service))
			health_add(problems, json_sprintf("too few real servers for %s",
							  daemon_status_text(service, "service")));
	}
}

json_t *daemon_health_problems(const struct state_resource *resource, const char *id,
			       const json_t *status)
{
	const enum daemon_agent agent = daemon_agent_of(resource->instances->agent);
	json_t *problems = json_array();

	if (json_is_string(status))
		health_add(&problems, json_sprintf("cannot determine its state on this node: %s",
						   json_string_value(status)));
	if (agent == DAEMON_IPVS)
		health_of_balancer(status, &problems);
	else
		health_of_nodes(resource, id, agent, status, &problems);
	if (agent == DAEMON_MYSQL)
		health_of_database(status, &problems);
	return problems;
}
