/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Publishes the daemon's state to the other nodes, and its promotion score and statistics to Pacemaker as
 * node attributes.
 */
#pragma once

#include <stdint.h>

#include "cluster/attribute.h"
#include "daemon/loop.h"
#include "rsync/health.h"
#include "rsync/state/lineage.h"

struct cluster;
struct instance;

struct publish_view { /* the node's current state */
	struct status status;
	uint32_t flags; /* MESSAGE_* flags that cannot be derived from `status` */
	/* before the first promotion, its sequence number is election.weight */
	struct lineage lineage;
};

struct publish_ops {
	void (*describe)(struct publish_view *ret_view, void *data);

	/* Called every few seconds before the attributes are set, to check the directory. */
	void (*tick)(void *data);
};

struct publish {
	struct instance *instance;
	struct cluster *cluster;
	const struct publish_ops *ops;
	void *data;
	struct loop_timer state_soon, score_soon, tick;
	struct attribute score, lag, pending, generation;
	unsigned int lagging_ticks; /* consecutive ticks with a lasting replication lag */
	bool querying;		    /* the next state message carries MESSAGE_QUERY */
};

void publish_open(struct publish *publish, struct instance *instance, struct cluster *cluster,
		  const struct publish_ops *ops, void *data);
void publish_close(struct publish *publish);
void publish_begin(struct publish *publish); /* starts periodic publishing */

/* Sends this node's state to the other nodes now. */
void publish_state(struct publish *publish);
/* Sends this node's state after a short delay, to batch changes. */
void publish_state_soon(struct publish *publish);
void publish_score(struct publish *publish); /* sets the promotion score in Pacemaker now */
/* Sets the promotion score after a delay of one second. */
void publish_score_soon(struct publish *publish);

/* Publishes the state now, and requests that of every other node. */
void publish_query(struct publish *publish);

/* Sends all attributes again, after Pacemaker has restarted and lost them. */
void publish_attributes_again(struct publish *publish);
