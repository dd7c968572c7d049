/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An agent's requests to quorate-readyd, the readiness daemon of its node (readyd/).
 *
 * A request is "VERB RESOURCE [ARGUMENT]" on the daemon's control socket (daemon/control.h). Monitors and failed
 * actions start the daemon if it is missing, and replace it if it hangs. That needs a local pacemaker-attrd, so there
 * is no daemon outside a cluster or on a Pacemaker Remote node. These functions do not change call->fault, and may
 * leave the resource's network namespace.
 */
#pragma once

#include "base/fault.h"

struct call;

#define READINESS_DAEMON "quorate-readyd"
#define READINESS_DAEMON_BASE_NAME "readyd" /* of its files in the run directory */

/* A private node attribute, "TIME RESOURCE NODE": the last failure that the daemon has cleared, for `quorate alert`. */
#define CLEARED_FAILURE_ATTRIBUTE "quorate-cleared-failure-v1"

#define READINESS_REQUEST_STATUS "status"   /* from a monitor that has found no problem */
#define READINESS_REQUEST_PROBLEM "problem" /* the same, after which the daemon checks again */
#define READINESS_REQUEST_PROBED                                                                   \
	"probed"			/* answered when this node's readiness has been published */
#define READINESS_REQUEST_ADMIT "admit" /* see readiness_daemon_admit() */
#define READINESS_REQUEST_RESTART "restart" /* see readiness_daemon_admit_restart() */
#define READINESS_REQUEST_CHANGED "changed" /* an action has changed the resource, or has failed */
#define READINESS_REQUEST_RELEASED "released" /* see readiness_daemon_confirms_release() */
#define READINESS_REQUEST_HANDOVER "handover" /* see readiness_daemon_confirms_handover() */
#define READINESS_ARGUMENT_FAILED "failed"    /* of "changed" */
#define READINESS_ARGUMENT_SERVING                                                                 \
	"serving" /* of a monitor's request, in case a "changed" was lost */
#define READINESS_ANSWER_DELAY_MAX_MS 2000 /* after which the daemon answers what it knows */
/* The same for "admit". A start on a node with a problem is worth less than the scheduler's answer. */
#define READINESS_ADMISSION_DELAY_MAX_MS 10000

/* The answer to "status", "problem", "admit" and "restart" is empty, or one of these followed by the problem. */
#define READINESS_ANSWER_WARNING "warning: "
#define READINESS_ANSWER_FAILURE "failure: "
#define READINESS_ANSWER_HARD_FAILURE "hard-failure: "
/* The whole answer to a monitor while the resource is about to move. */
#define READINESS_ANSWER_LEAVING "leaving"

struct readiness_advice {
	bool is_leaving; /* a warning would only abort the transition that moves the resource */
	bool is_watched; /* only the daemon may have the resource moved */
	bool must_fail;	 /* the action must fail, so that a better node gets the resource */
	bool is_hard_failure; /* its exit code must keep Pacemaker from repeating it on this node */
	char problem[FAULT_REASON_MAX]; /* "" if the daemon knows none */
};

struct readiness_advice readiness_daemon_consult(const struct call *call, bool is_serving,
						 bool has_problem);

/* Asks whether a start must leave the resource to a ready node. On a node without problems, this never waits. */
struct readiness_advice readiness_daemon_admit(const struct call *call, bool has_problem);

/* Asks whether the daemon has reported a failure in order to move the resource away. */
struct readiness_advice readiness_daemon_admit_restart(const struct call *call);

/* Waits until the daemon has published this node's readiness, on which location rules depend. */
void readiness_daemon_report_probe(const struct call *call);

/* Reports the end of an action. Only after a failure does this start the daemon, or wait for a busy one. */
void readiness_daemon_report_change(const struct call *call, bool has_failed);

/*
 * Returns whether a hardware address belongs to a cluster node that has released the resource's addresses, or has
 * been fenced. Only a switch's cache answers in the name of such a node.
 */
bool readiness_daemon_confirms_release(const struct call *call, const char *mac);

/*
 * Returns whether a cluster node has just released the resource's addresses, no node holds them, and no action of the
 * resource has just failed on any node. Without an answer in that time, the result is false.
 */
bool readiness_daemon_confirms_handover(const struct call *call, long long timeout_ms);
