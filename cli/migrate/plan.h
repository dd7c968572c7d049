/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The result of `quorate migrate`: resources and constraints, and warnings about what is not carried
 * over. The readers fill it and commands.c prints it.
 *
 * The plan owns all strings. More than PLAN_RESOURCES_MAX resources set plan->too_many_rscs_error;
 * further ones are discarded. A position is the text "FILE:LINE".
 */
#pragma once

#include <jansson.h>

#include "base/buf.h"
#include "base/inet.h"

#define PLAN_RESOURCES_MAX 1000
#define PLAN_PARAMETERS_MAX 16
#define STICKINESS_UNSET (-1)	     /* the cluster's default */
#define STICKINESS_NO_FAILBACK 10000 /* above any sum of priority and weights, below a ban */

enum plan_clone_kind {
	PLAN_PRIMITIVE,
	PLAN_CLONE,
	PLAN_PROMOTABLE
}; /* a clone is named "ID-clone" */

struct plan_resource {
	const char *id, *agent;
	const char *group; /* or NULL */
	enum plan_clone_kind clone_kind;
	const char *clone_meta;				/* meta attributes of the clone, or NULL */
	const char *monitor_interval, *monitor_timeout; /* NULL: as the agent advises */
	bool publishes_readiness;			/* in the node attribute RESOURCE-unready */
	bool starts_disabled; /* must not start before its constraints exist */
	bool config_read_from_copy; /* its configuration file was read from a copy, not from the configured path */
	struct plan_parameter {
		const char *name, *value;
	} params[PLAN_PARAMETERS_MAX];
	size_t param_count;
};

/* Constraints refer to a top-level resource: a group, or a primitive outside any group. */
struct plan_toplevel_rsc {
	const char *id, *original_name; /* its id in the cluster, and its name in the input file */
	const char *file_and_line;
	int stickiness;
};

/* What a constraint says about `rsc`. */
enum constraint_kind {
	COLOCATE_WITH_PROMOTED, /* runs where the clone `target` is promoted, and starts after that */
	ORDER_AFTER_CLONE,	/* starts after the clone `target` if both are starting */
	LOCATION_IF_TRACK_ATTR, /* requires (score 0) or prefers nodes whose attribute `target` is 1 */
	LOCATION_SCORE_ATTRIBUTE, /* prefers the node with the highest value of the attribute `target` */
	LOCATION_PREFERS,	  /* prefers the node `target` */
	LOCATION_AVOIDS,	  /* is banned from the node `target` */
	PROMOTE_CLONE_WITH_RSC, /* the clone `target` is promoted and demoted after the resource starts and stops */
};

struct plan_constraint {
	enum constraint_kind kind;
	const char *rsc, *target; /* the target is a clone, a node or an attribute: see above */
	int score;
	bool invert_track_attr; /* LOCATION_IF_TRACK_ATTR: the attribute must be 0 */
	const char
		*only_on_node; /* LOCATION_IF_TRACK_ATTR: NULL if the rule applies to all nodes */
};

/* A virtual server. The address is NULL for a firewall mark. */
struct plan_ipvs_service {
	const char *balancer_id, *config_path, *address; /* the balancer reads config_path */
};

struct plan {
	json_t *interned_strings; /* its keys are the plan's strings */
	json_t *keepalived_files; /* parsed keepalived.conf files, each with "blocks" and perhaps "node" */
	json_t *trackers_used_on_nodes; /* the checks that the nodes' files need, as keys "ID" and "ID NODE" */
	json_t *nat_real_servers;   /* by balancer: its real servers that use NAT, as keys */
	json_t *deduplication_keys; /* the entries of the lists that omit duplicates */
	json_t *used_ids; /* the ids in use, each with the last number that was appended to it */
	struct plan_resource *resources;
	struct plan_toplevel_rsc *toplevel_rscs;
	struct plan_constraint *constraints;
	struct plan_ipvs_service *ipvs_services;
	json_t *units_to_disable;	 /* set of the systemd units that the cluster replaces */
	json_t *ha_cf_nodes;		 /* set of the nodes in ha.cf */
	const char **warnings, **errors; /* messages; an error makes the result incomplete */
	size_t resource_count, toplevel_rsc_count, constraint_count, ipvs_service_count,
		warning_count, error_count;
	int token_timeout_ms;	       /* derived from deadtime in ha.cf, or 0 */
	bool no_failback, uses_ipfail; /* ha.cf turns auto_failback off; it runs ipfail */
	struct buf ping_hosts;	       /* from ha.cf */
	const char *ping_directive_position;
	struct plan_resource overflow_scratch_slot; /* receives the resources beyond the limit */
	int too_many_rscs_error;		    /* 0 or -E2BIG */
};

void plan_init(struct plan *plan);
void plan_release(struct plan *plan);

/* Returns true the first time that it is called with this text for this list. */
bool plan_mark_if_unseen(struct plan *plan, const char *list, const char *text);

/* These return a string that the plan owns. */
const char *plan_sprintf(struct plan *plan, const char *format, ...) PRINTF_LIKE(2, 3);
const char *plan_intern_string(struct plan *plan, const char *text);
const char *plan_intern_sanitized(struct plan *plan, const char *text); /* see line_sanitize() */
const char *plan_append_word(struct plan *plan, const char *list, const char *word);

/* These derive a valid, unused id from the name. */
const char *plan_reserve_id(struct plan *plan, const char *name);
#define plan_unique_id(plan, ...) plan_reserve_id(plan, plan_sprintf(plan, __VA_ARGS__))

/* Adds a resource. The result is valid until the next one is added. */
struct plan_resource *plan_add_resource(struct plan *plan, const char *id, const char *agent);

/* Adds a parameter, unless the value is NULL or empty. */
void plan_add_parameter(struct plan *plan, struct plan_resource *resource, const char *name,
			const char *value);

/* Compares agent, monitor interval and parameters, except the parameter "attribute" of `other`. */
bool plan_resources_equivalent(const struct plan_resource *resource,
			       const struct plan_resource *other);

/* Returns a new list with the addresses of an ocf:quorate:vip resource; empty for any other agent. */
struct inet_list plan_vip_addresses(const struct plan_resource *resource);

const char *plan_toplevel_rsc_id(const struct plan_resource *resource);
void plan_add_toplevel_rsc(struct plan *plan, const char *id, const char *name,
			   const char *position);
void plan_set_stickiness_if_unset(struct plan *plan, const char *rsc, int stickiness);

/* These add a constraint, or return false for a duplicate. Only the second copies the strings. */
bool plan_add_constraint(struct plan *plan, const struct plan_constraint *constraint);
bool plan_add_basic_constraint(struct plan *plan, const char *rsc, enum constraint_kind kind,
			       const char *target, int score);

/* These add a message that the plan owns, unless it is a duplicate. A non-NULL `position` is its prefix. */
void plan_record_warning(struct plan *plan, const char *position, const char *text);
void plan_record_error(struct plan *plan, const char *message);
#define plan_warn(plan, at, ...) plan_record_warning(plan, at, plan_sprintf(plan, __VA_ARGS__))
#define plan_add_error(plan, ...) plan_record_error(plan, plan_sprintf(plan, __VA_ARGS__))

void plan_report_duplicate_ips(struct plan *plan);
void plan_sort_messages(struct plan *plan); /* by file and line */
