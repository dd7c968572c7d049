/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides when this node gives way to another one, and when its failures are cleared. It performs no I/O.
 *
 * 1. A node gives way only to one that is better by fresh evidence, and on which Pacemaker would run the resource with all
 *    its dependents.
 * 2. After the end of a fault, a failure remains only while its cleanup would interrupt a service and restore none. Where the
 *    resource is stopped, that lasts for a time that doubles with each recurrence.
 * 3. A failure of unknown cause is cleared only while the resource runs nowhere, so that a working service is never moved
 *    to a node that may be broken.
 *
 * Times are in milliseconds of CLOCK_MONOTONIC, and 0 means never.
 */
#pragma once

#include "readyd/comparison.h"

#define CARRIER_LOSS_TOLERANCE_MS 700
#define HOLD_MIN_MS 8000
#define HOLD_MAX_MS 300000
#define NO_NEXT_DECISION 86400000

/* What Pacemaker's scheduler would do if this node gave way, and the other one had no failures. */
enum placement {
	PLACEMENT_UNKNOWN,
	PLACEMENT_IMPOSSIBLE,
	PLACEMENT_POSSIBLE,
};

/* What Pacemaker's scheduler would do after a cleanup of the resource on one node. */
enum cleanup_effect {
	CLEANUP_UNKNOWN,
	CLEANUP_DISTURBS, /* it would stop, move or demote a resource, and provide no missing service */
	CLEANUP_IS_SAFE,
};

struct other_node {
	enum comparison comparison;
	enum placement placement;
	bool is_ready;
	bool is_excluded;	   /* by its failures */
	bool has_failed;	   /* and its on-fail setting allows a cleanup */
	bool owes_answer;	   /* to this node's last question */
	long long silent_since_ms; /* 0 while its daemon reports */
};

/* Dividing the order of a failure by this gives its time, in seconds since 1970. */
#define TRANSITIONS_PER_SECOND_MAX 1000000

/* A resource's failures on this node. */
struct failure_facts {
	bool is_excluded;
	bool has_failed;    /* as in struct other_node */
	bool has_given_way; /* that is the failure */
	bool is_hard_error;
	/* These increase with each failure; 0 without any. The second is the highest of the other nodes. */
	long long order, other_order;
};

struct situation {
	long long now_ms;
	bool is_managed; /* and Corosync delivers messages */
	bool is_serving;
	/* These describe the resource's whole group on this node. */
	enum readiness_level level; /* according to the agents */
	bool has_doubted_path;
	bool is_ready; /* no problem, and no faulty path */
	long long grace_ms;

	bool had_problem;      /* since the previous decision; it may have ended */
	bool has_lost_address; /* and a failure would only restart the resource */
	long long checked_ms;  /* when both the agent and Pacemaker were last asked */
	bool can_start;	       /* it is not unable, and a retry is not futile */
	bool may_refuse_start; /* a failed start would only move the resource */
	struct failure_facts failures;
	bool is_stranded; /* it serves nowhere, and Pacemaker will not change that */
	bool is_idle;	  /* it is stopped here, and Pacemaker will not start it here */
	bool is_leaving;  /* this node has reported a failure, and refuses the restart */
	enum cleanup_effect cleanup_effect;
	bool is_missing_clone_instance; /* other instances run */
	long long turn_ms; /* after which a node retries although another keeps failing */
	unsigned long long parameters_hash, constraints_hash;
	const struct other_node *others;
	size_t other_count;
	bool speaks_for_group; /* only one member decides whether the group gives way */
};

/* What the decision remembers. It starts zeroed, and losing it only delays a step or shortens a hold. */
struct history {
	enum readiness_level level;
	long long ready_since_ms, problem_seen_ms;
	long long worse_since_ms, asked_ms;
	long long failed_ms, other_failed_ms; /* when the latest failure was first seen */
	long long stranded_since_ms, stranded_seen_ms, outage_since_ms;
	long long last_resort_ms, lost_since_ms;
	unsigned int fault_count, failed_handover_count;
	bool has_retried_hard_error;
	struct failure_facts failures;
	unsigned long long parameters_hash, constraints_hash;
};

enum step {
	STEP_NONE,
	STEP_ASK,	  /* all nodes check again */
	STEP_GIVE_WAY,	  /* to the node `other`, whose failures are cleared first */
	STEP_RESTART,	  /* report the lost address as a failure */
	STEP_READMIT,	  /* clear this node's failures, because the fault has ended */
	STEP_RETRY,	  /* the same, because no other node provides the service */
	STEP_RETRY_OTHER, /* clear the failures of the node `other`, which has no daemon */
};

struct decision {
	enum step step;
	size_t other;
	bool needs_placement;	   /* the scheduler must be asked where the resource could go */
	bool needs_cleanup_effect; /* and what a cleanup would do */
	bool needs_check;	   /* both must confirm the lost address */
	bool checks_for_futility;  /* a retry is pending */
	long long wait_ms;	   /* until the result can change although the situation does not */
	struct history history;
};

struct decision readiness_decide(const struct situation *situation, const struct history *history);

enum admission {
	ADMISSION_GRANTED,
	ADMISSION_NEEDS_PLACEMENT,
	ADMISSION_REFUSED,
};

/*
 * Decides whether a start may proceed. A node that is unable refuses it in favor of any better one. Any other refuses it
 * only in favor of a ready one, and never in a retry.
 */
enum admission readiness_decide_admission(const struct situation *situation,
					  const struct history *history);
