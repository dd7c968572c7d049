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
/* A private attribute with the time at which a fault has ended. An impaired node of release 0.2.0 waits for it. */
#define RECOVERED_ATTRIBUTE_SUFFIX "-recovered-v1"
#define ATTRIBUTE_NAME_MAX 300

struct survey_node {
	char *name;
	bool is_online, is_remote, is_in_maintenance;
};

/* One resource on one node. */
struct instance_facts {
	struct failure_facts failures;
	bool has_fail_count; /* including failures that are left to the administrator */
	bool is_serving,
		is_stopped; /* according to its last operation; neither if that is in progress */
	bool report_would_exclude; /* whereas a failed monitor would not */
	bool will_run; /* in any role, when Pacemaker has finished; known only if the scheduler has run */
	char *unready; /* the value of RESOURCE-unready, or NULL */
	enum placement placement;
	enum cleanup_effect cleanup_effect;
};

static inline bool instance_is_idle(const struct instance_facts *facts)
{
	return facts->is_stopped && !facts->will_run;
}

/* How a serving node gives way under the resource's on-fail settings and migration-threshold. */
enum handover_method {
	HANDOVER_NEVER,
	HANDOVER_BY_REPORT, /* and a refused restart; a monitor that comes first fails with a hard error */
	HANDOVER_BY_HARD_ERROR, /* of the next monitor, which excludes the node without a restart */
	HANDOVER_BY_MONITOR_ON_FAIL, /* the next monitor fails, with whatever effect is configured */
};

struct survey_resource {
	char *id;
	char *group; /* the top-level resource that contains it, or its own ID */
	char *agent; /* "vip"; NULL for a resource whose readiness is not checked */
	struct agent_environment environment;
	bool is_managed, is_clone, has_idle_monitor;
	bool is_stranded; /* it has a fail count and no node will serve; known only if that matters here */
	enum handover_method handover;
	bool may_refuse_start;	 /* in favor of a better node */
	bool may_report_failure; /* otherwise only a failed monitor has the configured effect */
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
	bool fencing_is_enabled, start_failure_is_fatal;
	unsigned long long constraints_hash;
};

struct survey_request {
	char *local_node;
	bool omits_own_agents;	 /* a daemon without root's privileges cannot run them */
	bool covers_other_nodes; /* one of them has no daemon that would clear its failures */
	bool needs_schedule;	 /* although this node may have no fail count yet */
	char **leaving;		 /* the resources whose placement is needed */
	size_t leaving_count;
	char **recovered; /* those whose cleanup on this node is to be simulated */
	size_t recovered_count;
};

/* May change the CIB's status section. Returns 0, or -errno with the fault set. Release the survey in either case. */
int survey_take(const struct cib *cib, const struct survey_request *request,
		const struct deadline *deadline, struct fault *fault, struct survey *ret_survey);
void survey_release(struct survey *survey);

/* Returns NULL if the resource is not watched. */
struct survey_resource *survey_find(const struct survey *survey, const char *id);
