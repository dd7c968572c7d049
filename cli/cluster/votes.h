/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The votes in this partition, and whether it would keep quorum after the loss of a node.
 *
 * Source: votequorum(5).
 */
#pragma once

#include "cluster/node.h"

struct deadline;

/* A zeroed struct means that the votes are unknown. */
struct votes {
	long long expected, total, quorum;
	long long device_votes; /* those of a quorum device that `total` includes */
	bool lacks_quorum;	/* Corosync learns that before Pacemaker does */
	bool uses_tie_breaker;
	long long tie_breaker_id; /* the node whose half of the votes keeps quorum */
	struct member_votes {
		long long id, votes;
		enum device_contact {
			DEVICE_UNKNOWN, /* this node has registered none, or none is configured */
			DEVICE_VOTES,
			DEVICE_WITHHOLDS_VOTE, /* corosync-qdevice runs, but has no vote from its server */
			DEVICE_NOT_RUNNING,
		} device;
	} members[COROSYNC_NODES_MAX];
	size_t member_count;
};

/* Queries the local Corosync. */
struct votes votes_read(const struct deadline *deadline);

/* Parses the output of `corosync-quorumtool -s`. The tie breaker is the default one. */
struct votes votes_parse(const char *text);

/*
 * Returns whether the votes are known, and would be too few without the node of that ID. A quorum device counts only if
 * it votes for a remaining node.
 */
bool votes_depend_on_node(const struct votes *votes, long long id);

/* Returns whether every member has all expected votes, or the votes are unknown. */
bool votes_are_complete(const struct votes *votes);
