/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Would each service survive the loss of a node? A service is a primitive, other than a fence device, that
 * is running or, if it is promotable, promoted. The answer is an array with one object for each:
 *
 *	resource    its id
 *	nodes       where it serves
 *	candidates  the nodes that could take over now; if it serves on several nodes, those
 *	excluded    node, reason: the nodes that could not
 *	unexamined  the remaining nodes, in a cluster that is too large to simulate them all
 *	unmonitored whether a candidate is a remote node that lacks the monitor with which it would report its readiness
 *	unverified  why it is not verified that another node can fence its node; otherwise null
 *	possible    whether it would survive; null if that is unknown
 *	intended    false if the configuration provides no other node, as for a pinned resource, or no spare
 *	            vote; null if unknown
 *	reason      why it would not survive, or why that is unknown; otherwise null
 *	obstacle    "quorum" or "fencing" if that is the reason; otherwise absent
 *	healthy     false if a failover is intended but impossible, or the simulation has failed
 *
 * Standby, maintenance and the bans of crm_resource are temporary, and do not change what is intended.
 */
#pragma once

#include <jansson.h>

#include "cli/cluster/links.h"
#include "cli/cluster/state.h"
#include "cli/cluster/votes.h"

/* Monitoring does not run the scheduler for a larger cluster. docs/command.md states the number. */
#define SIMULATED_PRIMITIVES_MAX 500

struct failover_input {
	const struct cib *cib;
	const struct dependencies *links;
	const struct cluster_state *state;
	const json_t *daemon_statuses; /* by_instance_id of struct daemon_statuses; may be NULL */
	struct votes votes;
	const struct deadline *deadline;
};

/*
 * Runs Pacemaker's scheduler a few times, and contacts nothing. Returns a new reference. The array is
 * empty while the cluster recovers nothing or its state is out of date.
 */
json_t *failover_assess(const struct failover_input *input);

/*
 * The same for the running cluster. It adds the pending starts to the state, and may disable
 * probes in this copy of the CIB.
 */
json_t *failover_assess_live(struct cib *cib, const struct dependencies *links,
			     struct cluster_state *state, const json_t *daemon_statuses,
			     const struct votes *votes, const struct deadline *deadline);
