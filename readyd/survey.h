/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What Pacemaker knows about the watched resources: those whose agent has a readiness check, and those that an alert
 * with the path retry-resource names. Taking a survey runs Pacemaker's tools and blocks.
 */
#pragma once

#include "readyd/decision.h"
#include "readyd/environment.h"

struct cib;
struct deadline;

/* A private attribute in which a silent node lists its witnesses for the nodes of release 0.3.0, and they theirs. */
#define SHARED_WITNESSES_SUFFIX "-neighbors-v1"

struct survey_node {
	char *name;
	bool is_online, is_remote, is_in_maintenance;
};

/* One resource on one node. */
struct instance_facts {
	struct failure_facts failures;
	bool has_fail_count; /* including a ban, and failures that are left to the administrator */
	bool is_serving,
		is_stopped; /* according to its last operation; neither if that is in progress */
	bool will_serve; /* when Pacemaker has finished; known only if the resource has a fail count */
	char *unready; /* the value of RESOURCE-unready, or NULL */
	enum placement placement;
};

enum handover_method {
	HANDOVER_BY_BAN,
	HANDOVER_BY_MONITOR, /* its on-fail setting must apply */
	HANDOVER_NEVER,	     /* migration-threshold=0 */
};

struct survey_resource {
	char *id;
	char *group; /* the top-level resource that contains it, or its own ID */
	char *agent; /* "vip"; NULL for a resource of another provider */
	struct agent_environment environment;
	bool is_managed, is_clone, has_idle_monitor;
	bool is_stranded; /* it has a fail count and no node will serve; known only if that matters here */
	enum handover_method handover;
	long long turn_ms;
	struct inet *shared_witnesses; /* read only if it is silent here and a node has no daemon */
	size_t shared_witness_count;
	struct instance_facts *instances; /* parallel to the survey's nodes */
};

/* It owns all its strings and arrays. */
struct survey {
	struct survey_node *nodes;
	size_t node_count, local; /* the index of this node */
	struct survey_resource *resources;
	size_t resource_count;
	bool fencing_is_enabled;
};

struct survey_request {
	char *local_node;
	bool omits_own_agents;	 /* a daemon without root's privileges cannot run them */
	bool covers_other_nodes; /* one of them has no daemon that would clear its failures */
	char **leaving;		 /* the resources whose placement is needed */
	size_t leaving_count;
};

/* May change the CIB's status section. Returns 0, or -errno with the fault set. Release the survey in either case. */
int survey_take(const struct cib *cib, const struct survey_request *request,
		const struct deadline *deadline, struct fault *fault, struct survey *ret_survey);
void survey_release(struct survey *survey);

/* Returns NULL if the resource is not watched. */
struct survey_resource *survey_find(const struct survey *survey, const char *id);
