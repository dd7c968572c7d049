/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The list of a cluster's problems. problems_find() fills it. `status`, `why`, the Nagios line, the metrics, the mail
 * and the playbooks only present it, and judge nothing themselves.
 */
#pragma once

#include "cli/check/findings.h"

/* From least to most serious. */
enum severity {
	SEVERITY_NOTE,	  /* intended, or harmless unless it causes another problem */
	SEVERITY_WARNING, /* redundancy is reduced, or will be */
	SEVERITY_REVIEW, /* needs the administrator, but endangers no service; the cluster is unhealthy from here on */
	SEVERITY_ERROR,
	SEVERITY_UNKNOWN,  /* may hide an outage */
	SEVERITY_CRITICAL, /* an outage */
};

/* Among causes with equally serious effects, the earlier kind is listed first. */
enum problem_kind {
	PROBLEM_UNREADABLE, /* then the only one */
	PROBLEM_STALE_STATE,
	PROBLEM_NO_DC,
	PROBLEM_NO_QUORUM,
	PROBLEM_MAINTENANCE_MODE,
	PROBLEM_STOP_ALL_RESOURCES,

	/* The node serves nothing, or is left alone. */
	PROBLEM_NODE_UNCLEAN,
	PROBLEM_NODE_LOST,
	PROBLEM_NODE_FENCED,
	PROBLEM_NODE_OFFLINE,
	PROBLEM_NODE_JOINING,
	PROBLEM_NODE_UNHEALTHY,
	PROBLEM_NODE_SHUTDOWN,
	PROBLEM_NODE_STANDBY,
	PROBLEM_NODE_MAINTENANCE,

	PROBLEM_VOTES_MISSING,
	PROBLEM_CONNECTIVITY,
	PROBLEM_FENCING_FAILED,
	PROBLEM_FENCING_IN_PROGRESS,
	PROBLEM_FENCING_HISTORY,

	/* These can keep a resource from serving on a node. The earlier one is the more specific. */
	PROBLEM_UNMANAGED,
	PROBLEM_FAILED, /* and it has not started on that node since */
	PROBLEM_REJECTED_PARAMETERS,
	PROBLEM_DEGRADED,
	PROBLEM_UNREADY,
	PROBLEM_DAEMON_SILENT,
	PROBLEM_UNHEALTHY,
	PROBLEM_OUT_OF_SYNC,
	PROBLEM_GIVEN_WAY,
	PROBLEM_BANNED,
	PROBLEM_START_PENDING,

	/* A resource does not serve. */
	PROBLEM_INACTIVE, /* by intention */
	PROBLEM_DOWN,
	PROBLEM_DEVICE_STOPPED,
	PROBLEM_WITHHELD,
	PROBLEM_NO_WRITES,
	PROBLEM_NO_REAL_SERVER,

	PROBLEM_MULTIPLE_ACTIVE,
	PROBLEM_INSTANCE,	  /* Pacemaker shows an instance in an abnormal state */
	PROBLEM_INSTANCE_FINDING, /* the scheduler's view of such an instance */
	PROBLEM_INSTANCE_STOPPED, /* of a clone, by a failure */
	PROBLEM_STOPPING,
	PROBLEM_REAL_SERVER_DOWN,
	PROBLEM_REAL_SERVER_DRAINED,
	PROBLEM_NO_FAILOVER,
	PROBLEM_FAILOVER_UNKNOWN,
	PROBLEM_UNPROTECTED_ADDRESS,
	PROBLEM_FAILED_EARLIER,
	PROBLEM_CERTIFICATE_EXPIRED,
	PROBLEM_CERTIFICATE_EXPIRING,
	PROBLEM_BACKUP_FAILED,
	PROBLEM_BACKUP_OVERDUE,
	PROBLEM_BACKUP_DAMAGED,
	PROBLEM_BACKUP_NOT_EXPIRING,
	PROBLEM_CONFLICTS,
	PROBLEM_NO_SERVICE,
	PROBLEM_KIND_COUNT,
};

/* The part of `quorate status --json` that shows a problem apart from the list. */
enum status_place {
	PLACE_NONE,
	PLACE_NODE,
	PLACE_RESOURCE,
	PLACE_FAILOVER,
	PLACE_FAILURES,
	PLACE_NOTICES,
};

/* The array of `quorate why --json` that lists a problem. */
enum why_array {
	WHY_NONE,
	WHY_FINDINGS,
	WHY_STOPPING,
	WHY_INSTANCES,
	WHY_UNREADY,
};

struct problem {
	enum problem_kind kind;
	const char *code; /* stable; that of the kind, or the more specific rule of a finding */
	enum severity severity;
	enum status_place place;
	enum why_array why_array;
	char *resource, *node; /* empty if they do not apply */
	char *part; /* what else distinguishes it, such as a real server, a failed action or a daemon's error; or empty */
	struct buf text;     /* makes sense on its own */
	struct buf detail;   /* what the row of its resource or node says about it; may be empty */
	struct fixes remedy; /* its own; see problem_root() */
	struct problem *cause;	     /* or NULL */
	enum severity worst_effect;  /* of it and its consequences; set by problem_list_sort() */
	size_t position;	     /* in the list */
	size_t position_in_resource; /* among the problems of its resource */
};

enum site_state {
	SITE_SERVING,
	SITE_PARTLY_SERVING,
	SITE_NOT_SERVING,
	SITE_UNKNOWN,
};

struct problem_list {
	struct problem **items; /* owned */
	size_t count;
	json_t *positions_by_resource;
	enum site_state site_state;
	struct buf verdict;	 /* that state as a message */
	struct buf not_examined; /* lines that say what this node cannot see, and where to look */
};

#define PROBLEM_LIST_INIT ((struct problem_list){.verdict = BUF_INIT, .not_examined = BUF_INIT})

void problem_list_release(struct problem_list *list);

#define AUTO_PROBLEM_LIST CLEANUP(problem_list_release)

/* Adds a problem with its kind's defaults and that text. The resource and the node may be empty. */
struct problem *problem_add(struct problem_list *list, enum problem_kind kind, const char *resource,
			    const char *node, const char *format, ...) PRINTF_LIKE(5, 6);

void problem_set_detail(struct problem *problem, const char *format, ...) PRINTF_LIKE(2, 3);
void problem_set_part(struct problem *problem, const char *part);

/* Returns whether the problem has that cause now. It keeps an earlier one, and never becomes its own. `cause` may be NULL. */
bool problem_set_cause(struct problem *problem, struct problem *cause);

/* Returns the end of the chain of causes. Its remedy is also that of the problem. */
const struct problem *problem_root(const struct problem *problem);

/* Puts the cause with the worst effect first, and the consequences of each cause directly after it. */
void problem_list_sort(struct problem_list *list);

static inline struct problem *problem_at(const struct problem_list *list, size_t position)
{
	return position < list->count ? list->items[position] : NULL;
}

#define PROBLEMS_EACH(item, list)                                                                  \
	for (struct problem * (item) = problem_at(list, 0); item;                                  \
	     (item) = problem_at(list, (item)->position + 1))

/* Iterates over the problems of a resource with all its instances; with "", over those of no resource. */
#define PROBLEMS_EACH_OF(item, list, resource)                                                     \
	for (struct problem * (item) = problem_next_of(list, resource, NULL); item;                \
	     (item) = problem_next_of(list, resource, item))

struct problem *problem_next_of(const struct problem_list *list, const char *resource,
				const struct problem *previous);

/* Returns the resource's problem of the earliest kind in that range, on that node (NULL: on any); or NULL. */
struct problem *problem_find_in_range(const struct problem_list *list, enum problem_kind first,
				      enum problem_kind last, const char *resource,
				      const char *node);

static inline struct problem *problem_find(const struct problem_list *list, enum problem_kind kind,
					   const char *resource, const char *node)
{
	return problem_find_in_range(list, kind, kind, resource, node);
}

/* Returns the resource's problem that is an outage, or NULL. */
struct problem *problem_find_outage(const struct problem_list *list, const char *resource);

/* Returns SEVERITY_NOTE for an empty list. */
enum severity problem_list_worst_severity(const struct problem_list *list);

static inline bool problem_is_unhealthy(const struct problem *problem)
{
	return problem->severity >= SEVERITY_REVIEW;
}

static inline bool problem_list_is_healthy(const struct problem_list *list)
{
	return problem_list_worst_severity(list) < SEVERITY_REVIEW;
}

/* Returns whether it is unsafe to take a node out of service, or to change the cluster, while the problem lasts. */
bool problem_blocks_maintenance(const struct problem *problem);

/* Returns the words that introduce such problems below their cause, or NULL if they only restate it. */
const char *problem_consequence_label(const struct problem *problem);

const char *severity_name(enum severity severity);
