/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides the primary's next replication state from what it has observed. No I/O.
 *
 * Removing a replica from `sync_set` (the nodes that may be promoted) is always safe. Removing it from
 * `ack_nodes` (the nodes that may acknowledge commits) is safe only when it can no longer acknowledge.
 * The caller stores the planned state before it changes the server.
 */
#pragma once

#include "mysql/state/repl_state.h"

struct sync_set_facts {
	bool acks_were_already_required; /* commits required an acknowledgement before the replicas were queried */
	bool commit_acks_stalled; /* commits have waited for too long */
	bool reconnect_overdue;	  /* an in-sync replica has been disconnected for too long */
	bool rejoin_delay_active; /* commits stalled repeatedly, so no replica may join yet */
	bool has_majority;	  /* no other partition can have quorum */
	bool fencing_is_pending;  /* two nodes have met again, but one may still be fenced */

	struct node_names nodes_unable_to_ack; /* cannot acknowledge before its next start */
	struct node_names stopped_nodes;       /* of those, the ones whose watcher is gone */
	struct node_names starting_nodes;      /* about to be started by Pacemaker */
	struct node_names running_nodes;       /* its server is running, or may be */
	struct node_names server_down_nodes;   /* its watcher sees no server */
	struct node_names
		resuming_nodes; /* in sync, and its watcher sees no lasting reason not to replicate */
	struct node_names unclean_nodes;    /* has left the cluster and is not known to be down */
	struct node_names errant_or_broken; /* has errant or doubted data, or cannot replicate */
	struct node_names acking_replicas;  /* replicates from the primary and acknowledges */
	struct node_names caught_up_nodes;  /* connected, and has received every commit */
};

struct sync_plan {
	struct repl_state next_state;
	bool requires_ack; /* commits require an acknowledgement */
};

struct sync_plan sync_plan_make(const struct repl_state *repl, const struct sync_set_facts *facts);

/*
 * Returns whether commits may stop waiting for acknowledgements. That is safe only if no replica
 * outside the primary's partition can be holding an election, and the primary is not about to be fenced.
 */
bool sync_plan_may_skip_acks(const struct repl_state *repl, const struct sync_set_facts *facts);
