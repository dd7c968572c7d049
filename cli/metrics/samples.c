// SPDX-License-Identifier: BSD-3-Clause

#include "cli/metrics/samples.h"

#include <string.h>

#include "base/text.h"
#include "cli/cluster/writers.h"
#include "cli/fencing/fencing.h"
#include "command/json_members.h"
#include "command/memory.h"

static void exposition_add_labels(const char *const labels[], struct buf *series)
{
	for (size_t i = 0; labels[i]; i += 2) {
		buf_addf(series, "%s%s=\"", i ? "," : "{", labels[i]);
		for (const char *c = labels[i + 1]; *c; c++) {
			if (strchr("\\\"\n", *c))
				buf_adds(series, "\\");
			buf_add(series, *c == '\n' ? "n" : c, 1);
		}
		buf_adds(series, labels[i + 2] ? "\"" : "\"}");
	}
}

void exposition_add(json_t *families, const char *name, const char *const labels[], double value,
		    const char *help)
{
	const char *suffix = strrchr(name, '_');
	json_t *family = json_object_get(families, name);
	AUTO_BUF struct buf series = BUF_INIT, line = BUF_INIT;

	if (!family) {
		family = json_object();
		json_put(families, name, family);
		buf_addf(&line, "# HELP quorate_%s %s\n# TYPE quorate_%s %s\n", name, help, name,
			 suffix && !strcmp(suffix, "_total") ? "counter" : "gauge");
	}
	if (labels)
		exposition_add_labels(labels, &series);
	buf_addf(&line, "quorate_%s%s %.15g\n", name, buf_text_or_exit(&series), value);
	if (!json_object_get(family, series.data))
		json_put(family, series.data, json_string_nocheck(buf_text_or_exit(&line)));
}

void exposition_print(json_t *families, struct buf *text)
{
	for (void *metric = json_object_iter(families); metric;
	     metric = json_object_iter_next(families, metric)) {
		json_t *family = json_object_iter_value(metric);

		for (void *line = json_object_iter(family); line;
		     line = json_object_iter_next(family, line))
			buf_adds(text, json_string_value(json_object_iter_value(line)));
	}
}

/* The state of one local instance, from which samples labelled with its resource are taken. */
struct daemon_sample_context {
	json_t *metric_families;
	enum agent_with_daemon agent;
	const char *resource;
	const json_t *status;
};

/* A lost node keeps its last results and attributes until it is fenced, so they are not reported. */
static void add_instance_samples(json_t *out, const struct cluster_state *state,
				 const struct problem_list *problems,
				 const struct instance_state *instance, const char *node)
{
	const char *const *labels = METRIC_LABELS("resource", instance->id, "node", node);
	const bool present = state_node_is_online(state, node);
	const struct problem *degraded =
		problem_find(problems, PROBLEM_CONFLICTS, instance->id, node) ?:
			problem_find(problems, PROBLEM_DEGRADED, instance->id, node);

	exposition_add(out, "resource_role",
		       METRIC_LABELS("resource", instance->id, "node", node, "role",
				     present && (instance->running || instance->failed) ?
					     instance->role :
					     "Unknown"),
		       1, "The role of a resource on a node, according to Pacemaker.");
	exposition_add(out, "resource_managed", labels, instance->managed,
		       "Whether Pacemaker manages the resource on the node.");
	if (!present)
		return;
	exposition_add(out, "resource_failed", labels, instance->failed,
		       "Whether the resource has failed on the node.");
	exposition_add(
		out, "resource_degraded", labels, degraded && problem_is_unhealthy(degraded),
		"Whether the resource reports a problem on the node, as in RESOURCE-degraded.");
}

static bool is_banned_from(const struct cluster_state *state, const char *resource,
			   const char *node)
{
	XML_EACH(ban, state_section(state, "bans"), "ban")
		if (xml_attr_equals(ban, "resource", resource) &&
		    xml_attr_equals(ban, "node", node))
			return true;
	return false;
}

/* A fence device avoids its target, and so stops by design while the other node of a pair is away. */
static bool is_fence_device_without_node(const struct cluster_state *state,
					 const struct resource_state *resource)
{
	bool is_allowed_somewhere = false;

	if (!instance_is_fence_device(resource->first_instance))
		return false;
	XML_EACH(node, state_section(state, "nodes"), "node") {
		if (is_banned_from(state, resource->id, xml_attr_or_empty(node, "name")))
			continue;
		if (word_is_in(state_node_status(node), "online maintenance"))
			return false;
		is_allowed_somewhere = true;
	}
	return is_allowed_somewhere;
}

static void add_resource_samples(json_t *out, const struct cluster_state *state,
				 const struct problem_list *problems,
				 const struct resource_state *resource)
{
	const char *const *labels = METRIC_LABELS("resource", resource->id);
	bool enabled = false;

	STATE_EACH_INSTANCE(instance, resource) {
		enabled |= !instance->orphaned &&
			   strcasecmp(xml_attr_or_empty(instance->element, "target_role"),
				      "Stopped") != 0;
		XML_EACH(node, instance->element, "node")
			add_instance_samples(out, state, problems, instance,
					     xml_attr_or_empty(node, "name"));
	}
	exposition_add(out, "resource_enabled", labels,
		       enabled && !is_fence_device_without_node(state, resource),
		       "Whether the resource is configured to run.");
	exposition_add(out, "resource_serving", labels, resource_serves_clients(state, resource),
		       "Whether the resource runs and, if promotable, is promoted on some node.");
}

void samples_add_problems(json_t *out, const struct problem_list *problems)
{
	if (problems->site_state != SITE_UNKNOWN)
		exposition_add(out, "site_serving", NULL, problems->site_state == SITE_SERVING,
			       "Whether all enabled services are serving.");
	PROBLEMS_EACH(problem, problems)
		exposition_add(out, "problem",
			       METRIC_LABELS("code", problem->code, "severity",
					     severity_name(problem->severity), "resource",
					     problem->resource, "node", problem->node, "cause",
					     problem->cause ? problem_root(problem)->code : ""),
			       1,
			       "A problem that quorate status lists, and the code of its cause.");
}

void samples_add_cluster(json_t *out, const struct cluster_state *state,
			 const struct problem_list *problems)
{
	exposition_add(out, "cluster_quorate", NULL, state->has_quorum,
		       "Whether this node's partition has quorum.");
	/* Only the DC updates the status of nodes and resources. */
	if (!state->dc)
		return;
	XML_EACH(node, state_section(state, "nodes"), "node")
		exposition_add(out, "node_status",
			       METRIC_LABELS("node", xml_attr_or_empty(node, "name"), "status",
					     state_node_status(node)),
			       1, "The status of a cluster node.");
	for (size_t i = 0; i < state->resource_count; i++)
		add_resource_samples(out, state, problems, &state->resources[i]);
}

void samples_add_fencing(json_t *out, const struct cluster_state *state, const json_t *failures)
{
	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		const json_t *failure = fencing_find_failure(failures, name, false);
		const bool blocking = json_get_bool(failure, "blocking");
		const json_t *errors = blocking ? json_object_get(failure, "errors") : NULL;

		exposition_add(
			out, "fencing_failed", METRIC_LABELS("node", name), blocking,
			"Whether the node is unclean and the last attempt to fence it failed.");
		JSON_EACH(error, errors)
			exposition_add(out, "fencing_error",
				       METRIC_LABELS("node", name, "device",
						     json_string_or_empty(error, "device"), "error",
						     json_string_or_empty(error, "error")),
				       1,
				       "The last error of a device that failed to fence the node.");
	}
}

void samples_add_failover(json_t *out, const json_t *services)
{
	JSON_EACH(service, services) {
		const char *id = json_string_or_empty(service, "resource");
		const char *const *labels = METRIC_LABELS("resource", id);

		if (!json_is_boolean(json_object_get(service, "possible")))
			continue;
		exposition_add(out, "failover_intended", labels, json_get_bool(service, "intended"),
			       "Whether the configuration provides another node for the resource.");
		exposition_add(out, "failover_possible", labels, json_get_bool(service, "possible"),
			       "Whether the resource would survive the loss of a node.");
		JSON_EACH(node, json_object_get(service, "candidates"))
			exposition_add(out, "failover_candidate",
				       METRIC_LABELS("resource", id, "node",
						     json_string_value(node)),
				       1, "A node that could take the resource over now.");
	}
}

static void add_daemon_sample(const struct daemon_sample_context *s, const char *name, double value,
			      const char *help)
{
	exposition_add(s->metric_families, name, METRIC_LABELS("resource", s->resource), value,
		       help);
}

/* Adds a number or a boolean of the status, if it is present. */
static void add_json_sample(const struct daemon_sample_context *s, const char *name,
			    const json_t *object, const char *key, const char *help)
{
	const json_t *value = json_object_get(object, key);

	if (json_is_number(value) || json_is_boolean(value))
		add_daemon_sample(s, name, json_is_true(value) ? 1 : json_number_value(value),
				  help);
}

static bool node_is_in_sync(const struct daemon_sample_context *s, const json_t *node)
{
	return !primary_is_stale(s->agent, s->status) &&
	       !daemon_status_replica_problem(s->agent, s->status, node);
}

static double count_in_sync_replicas(const struct daemon_sample_context *s)
{
	size_t count = 0;

	JSON_EACH(node, json_object_get(s->status, "nodes"))
		count += node_is_in_sync(s, node);
	return (double)count;
}

static void add_replication_samples(const struct daemon_sample_context *s, const json_t *local)
{
	if (json_member_equals(local, "role", "writer")) {
		add_json_sample(s, "mysql_waiting_commits", local, "waiting",
				"Commits on the primary that wait for an acknowledgement.");
	} else {
		add_daemon_sample(
			s, "mysql_replicating",
			node_status_is_replicating(s->agent, s->status, local),
			"Whether this replica receives and applies the primary's transactions.");
		add_daemon_sample(s, "mysql_in_sync", node_is_in_sync(s, local),
				  "Whether this replica is replicating and in the in-sync set.");
	}
	if (node_status_lag(s->agent, s->status, local))
		add_json_sample(s, "mysql_replication_lag_seconds", local, "lag",
				"Replication lag of this replica, or of one of two primaries.");
	add_json_sample(s, "mysql_transactions_total", local, "transactions",
			"Transactions that this server has written or received.");
	add_json_sample(s, "mysql_errant_transactions", local, "errant",
			"Transactions on this server that the primary lacks.");
}

static void add_mysql_samples(const struct daemon_sample_context *s, const json_t *local)
{
	const json_t *copy = json_object_get(s->status, "copy_progress");
	const char *role = json_string_or_empty(local, "role");
	const bool up = local && strcmp(role, "down") != 0 && !json_get_bool(local, "stale") &&
			!*json_string_or_empty(s->status, "error");

	add_daemon_sample(s, "mysql_server_up", up, "Whether the local database server responds.");
	add_daemon_sample(s, "mysql_primary", up && !strcmp(role, "writer"),
			  "Whether the local server responds and is the primary.");
	add_daemon_sample(s, "mysql_in_sync_replicas", count_in_sync_replicas(s),
			  "Replicas that are replicating and in the in-sync set.");
	add_json_sample(s, "mysql_writes_fenced", s->status, "fenced",
			"Whether writes were stopped on this node after a loss of quorum.");
	add_json_sample(s, "mysql_epoch", s->status, "epoch",
			"The replication epoch, which each promotion increments.");
	if (up)
		add_replication_samples(s, local);
	add_json_sample(s, "mysql_copy_wanted", local, "copying",
			"Whether this node waits for a full copy or receives one.");
	add_json_sample(s, "mysql_copy_done_bytes", copy, "done",
			"Progress of the current phase of the full copy.");
	if (json_get_number(copy, "total") > 0)
		add_json_sample(s, "mysql_copy_size_bytes", copy, "total",
				"Estimated size of the current phase of the full copy.");
}

static void add_rsync_samples(const struct daemon_sample_context *s, const json_t *local)
{
	const json_t *pass = json_object_get(s->status, "pass");
	const bool source = json_member_equals(s->status, "role", "source");

	if (json_get_bool(local, "stale"))
		local = NULL;
	add_daemon_sample(s, "rsync_source", source && json_get_bool(s->status, "serving"),
			  "Whether this node is the source and accepts connections.");
	add_daemon_sample(s, "rsync_in_sync_replicas", count_in_sync_replicas(s),
			  "Targets that follow the source and have a complete copy.");
	add_json_sample(s, "rsync_deletions_held", s->status, "held",
			"Whether deletions wait for the administrator.");
	add_json_sample(
		s, "rsync_directory_rejected", s->status, "sick",
		"Whether the safety checks reject the local directory until `quorate rsync accept`.");
	add_json_sample(s, "rsync_pending_paths", local, "pending",
			"Changed paths that have not been replicated yet.");
	add_json_sample(s, "rsync_exposure_seconds", s->status, "exposure",
			"Age of the oldest change that only the source has.");
	if (source)
		return;
	add_daemon_sample(s, "rsync_in_sync", node_is_in_sync(s, local),
			  "Whether this target follows the source and has a complete copy.");
	if (node_status_lag(s->agent, s->status, local))
		add_json_sample(s, "rsync_replication_lag_seconds", local, "lag",
				"Time since this target last matched the source.");
	add_json_sample(s, "rsync_pass_done_paths", pass, "done",
			"Paths that the running pass has processed.");
	if (json_get_number(pass, "total") > 0)
		add_json_sample(s, "rsync_pass_size_paths", pass, "total",
				"Estimated number of paths in the running pass.");
}

/* Returns whether the server can receive new connections. */
static bool add_ipvs_server_samples(const struct daemon_sample_context *s, const char *service,
				    const json_t *server)
{
	const json_t *connections = json_object_get(server, "connections");
	const bool fallback = json_get_bool(server, "fallback");
	const char *const *labels = METRIC_LABELS("resource", s->resource, "service", service,
						  "server", json_string_or_empty(server, "server"),
						  "fallback", fallback ? "true" : "false");
	const bool up = json_member_equals(server, "state", "alive");

	exposition_add(s->metric_families, "ipvs_server_up", labels, up,
		       "Whether the real server passes its health checks.");
	exposition_add(s->metric_families, "ipvs_server_drained", labels,
		       real_server_in_drain_or_maint(server),
		       "Whether the real server is drained or in maintenance.");
	if (connections)
		exposition_add(s->metric_families, "ipvs_server_active_connections", labels,
			       json_get_number(connections, "active"),
			       "Active connections of the real server.");
	return real_server_is_available(server);
}

static void add_ipvs_samples(const struct daemon_sample_context *s)
{
	JSON_EACH(service, json_object_get(s->status, "services")) {
		const char *name = json_string_or_empty(service, "service");
		size_t available = 0;

		JSON_EACH(server, json_object_get(service, "servers"))
			available += add_ipvs_server_samples(s, name, server);
		exposition_add(
			s->metric_families, "ipvs_available_servers",
			METRIC_LABELS("resource", s->resource, "service", name), (double)available,
			"Real servers, other than fallbacks, that can receive new connections.");
	}
}

void samples_add_daemon(json_t *out, enum agent_with_daemon agent, const char *resource,
			const json_t *status)
{
	const struct daemon_sample_context s = {out, agent, resource, status};
	const json_t *local = node_status_by_name(status, json_string_or_empty(status, "node"));

	if (agent == DAEMON_MYSQL)
		add_mysql_samples(&s, local);
	else if (agent == DAEMON_RSYNC)
		add_rsync_samples(&s, local);
	else
		add_ipvs_samples(&s);
}
