/* SPDX-License-Identifier: BSD-3-Clause */
/* The faults and the administration of a history. Each ends on its own after a while. */
#pragma once

#include "world.h"

/* Uniformly chosen faults rarely form the long sequences that some guards exist for. */
enum fault_series {
	SERIES_ANY,
	SERIES_FAILOVERS, /* each primary crashes just after a step of the protocol, and the last loses power */
	SERIES_SHORT_SPLIT, /* the nodes meet again while fencing is pending */
	SERIES_SWITCH_RESTART, /* all ports return together, so nothing may change; the primary may be lost afterwards */
	SERIES_WRONG_CONFIRMATION, /* a node is cut off and declared fenced; other faults follow */
	SERIES_ABSENT_REPLICA, /* it is not fenced, misses the primary's restart, and returns while the other lags */
	SERIES_RIVAL_TAKEOVERS, /* one of two primaries seems to fail while it announces that it continues alone */
	SERIES_LOST_TAKEOVER, /* a node is cut off while it announces a state; the other takes over and loses power */
};

struct faults {
	enum fault_series series;
	int count, planned_count;
	bool has_damaged_data; /* at most one node's are restored or written to */
	/* Something has happened that may have left a commit or the latest state on a single node. */
	bool is_redundancy_lost;
	bool must_serve_without_lost_node;
};

struct faults faults_plan(void);

/* Waits for a random moment, often just after a step of the protocol, and injects a fault. */
void faults_inject_next(struct faults *faults);

/* Returns whether every fault is over. A node that is held off does not count. */
bool faults_have_ended(void);
int faults_lost_node_count(void);
