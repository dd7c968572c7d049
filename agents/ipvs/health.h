/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Whether the resource is healthy: a monitor's result, out of what it has found. Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/keeper.h"
#include "ocf/role.h"

struct fault;

#define HEALTH_NEVER (-1LL)
#define HEALTH_AGAIN_S 300 /* a daemon that dies again within that time is left to Pacemaker */

struct health_view {
	enum keeper_state daemon;
	const char
		*daemon_reason; /* why it is not KEEPER_ANSWERS, or was not before it was revived */
	const char *restart_failure;  /* why this monitor could not restart it, or NULL */
	bool restarted;		      /* by this monitor */
	long long restarted_ago;      /* seconds since an earlier one did it; HEALTH_NEVER */
	size_t present;		      /* services of this resource in the kernel */
	size_t differences;	      /* between the kernel's table and the one that is wanted */
	const char *first_difference; /* a sentence about the first of them */
	bool repaired;		      /* the daemon has removed them since */
	bool repair_failed;	      /* it was asked to, and failed */
	const char *sync_reason;      /* why connection sync is not as configured, or NULL */
	bool sync_restarted;	      /* this monitor has started it again */
	const char *sync_failure;     /* why it could not, or NULL */
	const char *setting_reason;   /* with the kernel's settings, or NULL */
	const char *below;	      /* a service without a server, or NULL */
	const char *few;	      /* one that has servers, but fewer than its quorum, or NULL */
	const char *fallback;	      /* one that its fallback serves, or NULL */
	const char *cut;	      /* why it is cut off from the cluster's quorum, or NULL */
	const char
		*unanswered; /* a service that does not answer a request from this host, or NULL */
	const char *unresolved; /* the name of a server for which there is no address, or NULL */
	long dead, servers;
	bool probe;   /* a probe starts no daemon */
	bool started; /* the record shows that the instance was started */
	bool active;  /* active or standby, if nothing is wrong */
};

/*
 * Whether a monitor has to start the daemon again: it is dead or silent, and its table is in the
 * kernel.
 */
bool health_restarts_daemon(const struct health_view *view);

/* Returns whether a monitor has to restart the kernel's connection sync daemon. */
bool health_restarts_sync(const struct health_view *view);

/* Returns whether either daemon or the kernel's table needs a repair. */
bool health_needs_repair(const struct health_view *view);

/* The state, with the fault set for DEGRADED and BROKEN. */
enum role_state health_decide(const struct health_view *view, struct fault *fault);
