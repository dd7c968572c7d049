/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of nodes and resources as Pacemaker reports it: crm_mon's XML output, indexed by resource.
 * Nothing here interprets the CIB's status section. The document owns all strings and nodes.
 */
#pragma once

#include <stddef.h>

#include "base/buf.h"
#include "cib/cib.h"

struct deadline;

/* A primitive, one instance of a cloned primitive, or a resource that a bundle creates. */
struct instance_state {
	const xmlNode *element; /* <resource>; lists every node on which it is active */
	const char *id;	   /* as crm_mon prints it: "db", or "ip:1" in a globally unique clone */
	const char *agent; /* "ocf:quorate:mysql" */
	const char *role;  /* "Stopped", "Started", "Promoted", "Unpromoted", "Starting" ... */
	const char *node;  /* the first node on which it is recorded; NULL if it is stopped */
	const char *pending_op; /* the operation in progress, or NULL */
	bool failed, managed, orphaned, promotable;
	bool running;  /* started, not failed, and on a node that is online and clean */
	bool promoted; /* running in the promoted role */
	const struct instance_state *next; /* of the same resource, or NULL */
};

struct resource_state {
	char *id; /* without an instance number; owned */
	const struct instance_state *first_instance;
	bool promotable, running, promoted; /* true if true of any instance */
};

struct pending_start {
	const struct resource_state *resource;
	const char *node;
};

struct cluster_state {
	xmlDoc *document;
	const xmlNode *root; /* <pacemaker-result>; NULL until the state has been read */
	const xmlNode *cluster_options;
	const char *dc;		  /* NULL if there is none */
	const char *stale_reason; /* NULL unless state_detect_staleness() finds it out of date */
	bool has_quorum;
	struct instance_state *instances; /* owned, in crm_mon's order */
	size_t instance_count;
	struct resource_state *resources; /* owned */
	size_t resource_count;
	struct hash_index resources_by_id;
	struct pending_start *pending_starts; /* owned; see takeover/pending_starts.h */
	size_t pending_start_count;
};

#define CLUSTER_STATE_INIT ((struct cluster_state){.document = NULL})

/*
 * Runs crm_mon on a CIB, or on the running cluster if cib is NULL. Only the latter includes the fencing
 * history. Both functions return 0, or -errno with the fault set.
 */
int state_read(const struct cib *cib, const struct deadline *deadline, struct fault *fault,
	       struct cluster_state *ret_state);
int state_parse(const char *text, size_t length, struct fault *fault,
		struct cluster_state *ret_state);
void state_release(struct cluster_state *state);

#define AUTO_CLUSTER_STATE CLEANUP(state_release)

/*
 * Sets `stale_reason` in a state of the running cluster if a daemon that keeps it current hangs. crm_mon
 * reads only the local copy of the CIB, which then still reports quorum and online nodes.
 */
void state_detect_staleness(struct cluster_state *state, const struct deadline *deadline);

/* Returns the resource with that id, or NULL. An instance number in the id is ignored. */
const struct resource_state *state_find_resource(const struct cluster_state *state, const char *id);

/* Iterates over the instances of a resource, which may be NULL. */
#define STATE_EACH_INSTANCE(instance, resource)                                                    \
	for (const struct instance_state *(instance) = state_first_instance(resource); instance;   \
	     (instance) = (instance)->next)

static inline const struct instance_state *state_first_instance(
	const struct resource_state *resource)
{
	return resource ? resource->first_instance : NULL;
}

/*
 * The instances of an anonymous clone share their id, and are reported together. Returns whether this is the first
 * instance with its id.
 */
bool instance_is_first_with_id(const struct cluster_state *state,
			       const struct instance_state *instance);

/* Returns whether the instances with this one's id have the target role Stopped, or are stopped orphans. */
bool instances_are_disabled(const struct cib *cib, const struct instance_state *first);

/* Like resource->promotable, but also true for a bundle's primitive that is promoted nowhere. */
bool resource_is_promotable(const struct cib *cib, const struct resource_state *resource);

bool instance_is_fence_device(const struct instance_state *instance);

/* These take an agent such as "ocf:heartbeat:nginx" or "systemd:apache2". */
bool agent_manages_address(const char *agent);
bool agent_runs_web_server(const char *agent);

bool state_is_running_on(const struct cluster_state *state, const char *id, const char *node);

/* Returns whether the resource is running and, if it is promotable, promoted. */
bool resource_is_serving(const struct resource_state *resource);

/*
 * Returns whether a resource that is not cloned is active on several nodes, or a clone has more promoted
 * instances than it allows. Nodes that are not present, and operations in progress, do not count.
 */
bool resource_is_multiply_active(const struct cluster_state *state, const struct cib *cib,
				 const struct resource_state *resource);

/* Returns a section of the output: "nodes", "failures", "bans", "tickets" ...; NULL if it is absent. */
const xmlNode *state_section(const struct cluster_state *state, const char *name);

/* Returns the <node> with that name, or NULL. */
const xmlNode *state_find_node(const struct cluster_state *state, const char *name);

/*
 * Returns the most serious of "unclean", "pending", "offline", "shutdown", "maintenance", "standby" and
 * "online" that applies to a <node>.
 */
const char *state_node_status(const xmlNode *node);

/* Returns whether the node is online and clean. What is recorded about any other node is out of date. */
bool state_node_is_online(const struct cluster_state *state, const char *name);

bool state_fencing_enabled(const struct cluster_state *state);
bool state_ignores_quorum(const struct cluster_state *state);

/* Returns a node attribute's value, or NULL. */
const char *state_node_attr(const struct cluster_state *state, const char *node, const char *name);

/* Returns the node attribute named RESOURCE followed by the suffix; NULL if it is absent or empty. */
const char *state_resource_node_attr(const struct cluster_state *state, const char *node,
				     const char *resource, const char *suffix);

/* Returns the text of RESOURCE-degraded if it describes the problem with that code (ocf/degraded_code.h), else NULL. */
const char *state_degraded_with_code(const struct cluster_state *state, const char *node,
				     const char *resource, const char *code);

/* Returns the id of a <failure>'s resource as a new string. */
char *failed_resource_id(const xmlNode *failure);

/* Returns the resource's latest <failure> on that node (NULL: on any node), or NULL. */
const xmlNode *state_last_failure(const struct cluster_state *state, const char *resource,
				  const char *node);

/* Returns whether a <failure> is a "degraded" result, from which Pacemaker does not recover. */
bool state_failure_is_degraded(const xmlNode *failure);

/* Returns the agent's exit reason, or else a description of the result. */
const char *state_failure_reason(const xmlNode *failure);

/* Appends an XML attribute's value, decoding the entities that Pacemaker 2.1 escapes twice. Returns the text. */
const char *unescape_xml_entities(const char *value, struct buf *plain);
