/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds out whether a node that is not in the roster, or not ranked by it, has a better copy.
 *
 * Before the first promotion each node may have different content. The one with the most is preferred,
 * so each announces the "weight" of its directory (guard_weigh()).
 *
 * Afterwards, a node may have missed changes while it was stopped, stalled or without quorum. Running
 * nodes report their last change in their state messages. For a stopped one, the agent leaves it in a
 * private node attribute, which Pacemaker keeps while that node is a cluster member. A missed change
 * is kept in the state file, and bars a promotion until this node has caught up or the administrator
 * runs "accept".
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"

struct blocking_job;
struct child;
struct cluster;
struct local_copy;
struct roster_entry;

struct election {
	struct local_copy *copy;
	const struct cluster *cluster;
	void (*changed)(void *data); /* `weight` has changed, or a query has ended */
	void *data;
	struct blocking_job *reading;
	uint64_t weight;     /* the directory's weight plus 1; 0: not known yet */
	struct child *query; /* of the attributes */
	struct buf output;
	long long queried; /* cluster.changed when the last query ended */
};

/* Starts weighing the directory or querying the attributes, if either is still of interest. */
void election_check(struct election *election);

/* Call for each state message of another node. */
void election_note(struct election *election, const struct roster_entry *entry);

/* Returns whether another node may still turn out to be the better source. */
bool election_waits(const struct election *election);
void election_close(struct election *election);
