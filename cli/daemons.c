// SPDX-License-Identifier: BSD-3-Clause

#include "cli/daemons.h"

#include <errno.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "cib/cib_load.h"
#include "cli/legacy_phrases.h"
#include "command/json_members.h"
#include "command/memory.h"
#include "command/query.h"
#include "daemon/control.h"

#define HEALTH_QUERY_TIMEOUT_MS 5000 /* a hung daemon must not hide the rest of the output */

static const struct daemon_agent_info {
	const char *agent, *run_file_prefix, *run_file_suffix, *status_request;
} daemon_agents[DAEMON_NONE] = {
	[DAEMON_MYSQL] = {"ocf:quorate:mysql", "mysql-", ".state", "status --json"},
	[DAEMON_RSYNC] = {"ocf:quorate:rsync", "rsync-", ".state", "status --json"},
	[DAEMON_IPVS] = {"ocf:quorate:ipvs", "ipvs-", "", "status json"},
};

enum agent_with_daemon daemon_agent_of(const char *agent)
{
	for (enum agent_with_daemon known = DAEMON_MYSQL; known < DAEMON_NONE; known++)
		if (!strcmp(daemon_agents[known].agent, agent))
			return known;
	return DAEMON_NONE;
}

enum agent_with_daemon daemon_of_instance(const struct instance_state *instance)
{
	const enum agent_with_daemon agent = daemon_agent_of(instance->agent);

	return agent == DAEMON_MYSQL && !instance->promotable ? DAEMON_NONE : agent;
}

const char *daemon_agent_short_name(enum agent_with_daemon agent)
{
	return strrchr(daemon_agents[agent].agent, ':') + 1;
}

int daemon_list_local(enum agent_with_daemon agent, struct local_daemons *ret_daemons)
{
	const struct daemon_kind kind = {.run_file_prefix = daemon_agents[agent].run_file_prefix,
					 .run_file_suffix = daemon_agents[agent].run_file_suffix};

	return lookup_all_daemons(&kind, ret_daemons);
}

const struct local_daemon *daemon_find(const struct local_daemons *daemons, const char *resource)
{
	const struct local_daemon *found = NULL;

	for (size_t i = 0; i < daemons->count; i++) {
		const char *name = daemons->items[i].resource_name;

		if (!strcmp(name, resource))
			return &daemons->items[i];
		if (is_instance_of(name, resource) || is_instance_of(resource, name))
			found = &daemons->items[i];
	}
	return found;
}

int daemon_send_request(enum agent_with_daemon agent, const char *resource, const char *request,
			const struct deadline *deadline, struct buf *answer, struct fault *fault)
{
	AUTO_DAEMONS struct local_daemons daemons = {NULL, 0};
	const int r = daemon_list_local(agent, &daemons);
	const struct local_daemon *daemon = daemon_find(&daemons, resource);

	if (r)
		return fault_set_errno(fault, r, "cannot read the run directory");
	if (!daemon)
		return fault_set(fault, FAULT_GENERIC, -ESRCH,
				 "the resource's daemon is not running on this node");
	return control_query(daemon->daemon_ctl.socket_path, request, deadline, answer, fault);
}

static int daemon_query(enum agent_with_daemon agent, const char *resource, long long timeout_ms,
			struct fault *fault, json_t **ret_status)
{
	const struct deadline deadline = deadline_in(timeout_ms);
	AUTO_BUF struct buf answer = BUF_INIT;
	int r = daemon_send_request(agent, resource, daemon_agents[agent].status_request, &deadline,
				    &answer, fault);

	if (!r)
		r = json_parse(answer.data, answer.length, fault, ret_status);
	if (r || json_is_object(*ret_status))
		return r;
	json_release(ret_status);
	return fault_set(fault, FAULT_GENERIC, -EBADMSG, "the status is not a JSON object");
}

int daemon_status_read(enum agent_with_daemon agent, const char *resource, struct fault *fault,
		       json_t **ret_status)
{
	return daemon_query(agent, resource, DAEMON_QUERY_TIMEOUT_MS, fault, ret_status);
}

static const json_t *find_node_status(const json_t *status, const char *key, const char *value)
{
	JSON_EACH(node, json_object_get(status, "nodes"))
		if (json_member_equals(node, key, value))
			return node;
	return NULL;
}

const json_t *node_status_by_name(const json_t *status, const char *node)
{
	return find_node_status(status, "node", node);
}

const json_t *primary_node_status(enum agent_with_daemon agent, const json_t *status)
{
	return find_node_status(status, "role", agent == DAEMON_MYSQL ? "writer" : "source");
}

bool primary_is_stale(enum agent_with_daemon agent, const json_t *status)
{
	return json_get_bool(primary_node_status(agent, status), "stale");
}

/* Such an rsync source announces no changes, so its targets cannot know what they lack. */
static bool source_reports_problem(enum agent_with_daemon agent, const json_t *status)
{
	return agent == DAEMON_RSYNC &&
	       *json_string_or_empty(primary_node_status(agent, status), "problem");
}

json_t *node_status_lag(enum agent_with_daemon agent, const json_t *status, const json_t *node)
{
	if (!primary_node_status(agent, status) || primary_is_stale(agent, status) ||
	    source_reports_problem(agent, status))
		return NULL;
	return json_object_get(node, "lag");
}

/* A database reports no lag while its applier is stopped. Each of two primaries reports one. */
bool node_status_is_replicating(enum agent_with_daemon agent, const json_t *status,
				const json_t *node)
{
	const char *role = json_string_or_empty(node, "role");

	if (agent == DAEMON_MYSQL)
		return primary_node_status(agent, status) &&
		       (!strcmp(role, "following") || !strcmp(role, "writer")) &&
		       json_is_number(json_object_get(node, "lag"));
	return primary_node_status(DAEMON_RSYNC, status) && !strcmp(role, "target") &&
	       !json_get_bool(node, "held") && !json_get_bool(node, "sick");
}

static const char *mysql_replica_problem(const json_t *status, const json_t *node)
{
	if (json_get_bool(node, "stale"))
		return "its server or daemon is not responding";
	if (json_get_bool(node, "copying"))
		return "it is waiting for a full copy";
	if (json_get_number(node, "errant") > 0)
		return "it has errant transactions";
	/* A switchover is the way to leave a primary that its replicas cannot reach. */
	if (!node_status_is_replicating(DAEMON_MYSQL, status, node) &&
	    !*json_string_or_empty(primary_node_status(DAEMON_MYSQL, status), "problem"))
		return "it is not replicating from the primary";
	return json_get_bool(node, "in_sync") ? NULL : "it is not in the in-sync set";
}

/* Follows the state of the copy, as the promotion score does. Earlier releases report only two flags. */
static const char *rsync_promotion_obstacle(const json_t *node)
{
	if (json_get_bool(node, "stale"))
		return "its daemon is not responding";
	if (json_get_bool(node, "sick"))
		return "its directory is rejected";
	if (json_member_equals(node, "copy", "outdated"))
		return "its copy is outdated";
	if (json_member_equals(node, "copy", "empty"))
		return "its directory is empty";
	return json_get_bool(node, "whole") ? NULL : "its copy is incomplete";
}

bool rsync_has_generation_of_source(const json_t *status, const json_t *node)
{
	return json_equal(json_object_get(node, "generation"),
			  json_object_get(primary_node_status(DAEMON_RSYNC, status), "generation"));
}

static const char *rsync_target_problem(const json_t *status, const json_t *node)
{
	const char *obstacle = rsync_promotion_obstacle(node);

	if (json_get_bool(node, "held") && !json_get_bool(node, "stale"))
		return "deletions are held on it";
	if (obstacle)
		return obstacle;
	if (!node_status_is_replicating(DAEMON_RSYNC, status, node))
		return "it is not replicating from the source";
	return rsync_has_generation_of_source(status, node) ?
		       NULL :
		       "it has not caught up with the new source";
}

/* The watcher gives the verdict. That of a release up to 0.3.0 only shows whether the node is in sync. */
static const char *mysql_promotion_obstacle(const json_t *status, const json_t *node)
{
	const json_t *verdict = json_object_get(node, "can_take_over");

	if (!verdict)
		return mysql_replica_problem(status, node);
	return json_is_true(verdict) ? NULL : json_string_or_empty(node, "obstacle");
}

const char *daemon_status_failover_obstacle(enum agent_with_daemon agent, const json_t *status,
					    const json_t *node)
{
	return agent == DAEMON_MYSQL ? mysql_promotion_obstacle(status, node) :
				       rsync_promotion_obstacle(node);
}

const char *daemon_status_replica_problem(enum agent_with_daemon agent, const json_t *status,
					  const json_t *node)
{
	if (!node)
		return "its daemon does not report its state";
	return agent == DAEMON_MYSQL ? mysql_replica_problem(status, node) :
				       rsync_target_problem(status, node);
}

bool mysql_node_guards_address(const json_t *node)
{
	return json_get_bool(node, "guards_address");
}

bool mysql_node_cannot_commit(const json_t *node)
{
	if (json_object_get(node, "problem_code"))
		return json_member_equals(node, "problem_code", "storage");
	return legacy_problem_is_storage(json_string_or_empty(node, "problem"));
}

bool real_server_in_drain_or_maint(const json_t *server)
{
	const char *manual = json_string_or_empty(server, "manual");

	return !strcmp(manual, "drain") || !strcmp(manual, "maint");
}

bool real_server_is_available(const json_t *server)
{
	return json_member_equals(server, "state", "alive") &&
	       !real_server_in_drain_or_maint(server) && !json_get_bool(server, "fallback") &&
	       json_get_bool(server, "in_table") && json_get_number(server, "weight") > 0;
}

/* Returns the daemon's status, or a JSON string with the error. */
static json_t *query_status_or_error(const struct instance_state *instance,
				     enum agent_with_daemon agent)
{
	struct fault fault = FAULT_INIT;
	json_t *status = NULL;
	const int r = daemon_query(agent, instance->id, HEALTH_QUERY_TIMEOUT_MS, &fault, &status);

	if (r == -ETIMEDOUT)
		status = json_sprintf("quorate-%s timed out", daemon_agent_short_name(agent));
	else if (r)
		status = json_sprintf("quorate-%s: %s%s", daemon_agent_short_name(agent),
				      fault.kind ? fault.reason : strerror(-r),
				      run_as_root_hint(r));
	return exit_if_alloc_failed(status);
}

void daemon_statuses_query(struct daemon_statuses *statuses, const struct resource_state *resource,
			   const struct deadline *deadline)
{
	STATE_EACH_INSTANCE(instance, resource) {
		const enum agent_with_daemon agent = daemon_of_instance(instance);

		if (!instance->running || agent == DAEMON_NONE ||
		    json_object_get(statuses->by_instance_id, instance->id))
			continue;
		if (!*statuses->local_node)
			local_node_name(deadline, statuses->local_node);
		if (!strcmp(instance->node, statuses->local_node))
			json_put(statuses->by_instance_id, instance->id,
				 query_status_or_error(instance, agent));
	}
}

/* rsync takes node names from corosync.conf, which need not contain any. It also reports node IDs. */
const json_t *node_status_by_id_or_name(const json_t *status, const xmlNode *node)
{
	JSON_EACH(report, json_object_get(status, "nodes")) {
		const json_t *id = json_object_get(report, "id");
		char text[24];

		if (id && xml_attr_equals(node, "id", num_format(json_integer_value(id), text)))
			return report;
	}
	return node_status_by_name(status, xml_attr_or_empty(node, "name"));
}

json_t *node_status_in_sync(enum agent_with_daemon agent, const json_t *status,
			    const json_t *report)
{
	const bool incomplete = agent == DAEMON_MYSQL && !json_object_get(report, "in_sync");

	if (!report || incomplete || json_get_bool(report, "stale") ||
	    primary_is_stale(agent, status) || source_reports_problem(agent, status))
		return json_null();
	return json_boolean(!daemon_status_replica_problem(agent, status, report));
}
