/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Queries the daemons of mysql, rsync and ipvs on this node, and evaluates their status: evidence that
 * Pacemaker lacks until a monitor fails. A status has the JSON format of quorate-mysql(8), quorate-rsync(8)
 * or quorate-ipvs(8).
 */
#pragma once

#include <jansson.h>

#include "cli/cluster/state.h"
#include "command/lookup.h"

enum agent_with_daemon {
	DAEMON_MYSQL,
	DAEMON_RSYNC,
	DAEMON_IPVS,
	DAEMON_NONE, /* any other agent; also the number of those above */
};

/* Identifies an agent such as "ocf:quorate:mysql". */
enum agent_with_daemon daemon_agent_of(const char *agent);

/* Like daemon_agent_of(), but DAEMON_NONE for a database without roles, which runs no watcher. */
enum agent_with_daemon daemon_of_instance(const struct instance_state *instance);

/* Returns "mysql", "rsync" or "ipvs". */
const char *daemon_agent_short_name(enum agent_with_daemon agent);

/* Lists the agent's daemons on this node. Returns 0 or -errno. */
int daemon_list_local(enum agent_with_daemon agent, struct local_daemons *ret_daemons);

/* Returns the daemon of that resource or, failing that, of one that only adds or omits ":N"; or NULL. */
const struct local_daemon *daemon_find(const struct local_daemons *daemons, const char *resource);

/* Sends a request to the daemon of a resource, and appends the answer. Returns 0, or -errno with the fault set. */
int daemon_send_request(enum agent_with_daemon agent, const char *resource, const char *request,
			const struct deadline *deadline, struct buf *answer, struct fault *fault);

/* Queries the daemon of a resource. Returns 0 with a new reference, or -errno with the fault set. */
int daemon_status_read(enum agent_with_daemon agent, const char *resource, struct fault *fault,
		       json_t **ret_status);

/* Returns the first element of the status's "nodes" with that name, or NULL. */
const json_t *node_status_by_name(const json_t *status, const char *node);

/* Returns the status of the mysql primary or the rsync source, or NULL if there is none. */
const json_t *primary_node_status(enum agent_with_daemon agent, const json_t *status);

/* Returns whether the primary or source has stopped reporting, so that no replica can know what it lacks. */
bool primary_is_stale(enum agent_with_daemon agent, const json_t *status);

/* Returns the lag in an element of "nodes", or NULL if no primary or source reports, or it is not known. */
json_t *node_status_lag(enum agent_with_daemon agent, const json_t *status, const json_t *node);

/*
 * Returns why an element of "nodes" (NULL: the node does not report) is not a working, in-sync replica of the
 * current primary or source, or NULL if it is. Lag is not considered. Only for mysql and rsync.
 */
const char *daemon_status_replica_problem(enum agent_with_daemon agent, const json_t *status,
					  const json_t *node);

/*
 * Returns why that node would not be promoted if the primary or source failed, or NULL. An rsync target with a
 * complete copy is promoted even if it is not in sync.
 */
const char *daemon_status_failover_obstacle(enum agent_with_daemon agent, const json_t *status,
					    const json_t *node);

/* Returns whether the node receives and applies changes from a primary or source, in sync or not. */
bool node_status_is_replicating(enum agent_with_daemon agent, const json_t *status,
				const json_t *node);

bool rsync_has_generation_of_source(const json_t *status, const json_t *node);

/* Returns whether the watcher in an element of "nodes" hands the writers' address over between two primaries. */
bool mysql_node_guards_address(const json_t *node);

/* Returns whether the storage of the primary in an element of "nodes" has failed. */
bool mysql_node_cannot_commit(const json_t *node);

bool real_server_in_drain_or_maint(const json_t *server);

/* Returns whether an ipvs real server can receive new connections and is not a fallback. */
bool real_server_is_available(const json_t *server);

struct daemon_statuses {
	/* By instance id: the local daemon's status, or a string with the reason why it is unavailable. Borrowed. */
	json_t *by_instance_id;
	char local_node[256]; /* "" until it is needed */
};

/* Queries the resource's daemons on this node, if it has any, unless they are already listed. */
void daemon_statuses_query(struct daemon_statuses *statuses, const struct resource_state *resource,
			   const struct deadline *deadline);

/* Returns what a status reports about the node that a <node> of crm_mon names, or NULL. */
const json_t *node_status_by_id_or_name(const json_t *status, const xmlNode *node);

/*
 * Returns whether the node of that report is a replica or target in sync, as a new boolean; null without a current
 * report of that node and of the primary or source.
 */
json_t *node_status_in_sync(enum agent_with_daemon agent, const json_t *status,
			    const json_t *report);
