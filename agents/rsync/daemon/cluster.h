/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's view of the cluster: quorum, messages from the other nodes, and the node table, which
 * holds each node's latest state (rsync/state/node_table.h).
 */
#pragma once

#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "rsync/state/exposure.h"
#include "rsync/state/node_table.h"

struct fault;

struct cluster_ops {
	/* Called when another node's state has arrived and is in the node table. */
	void (*on_node_state)(const struct node_table_entry *entry, void *data);

	void (*on_file_changes)(const struct sync_message *changes, void *data);

	/* Called for another node's conflict query or conflict list. */
	void (*on_conflict_message)(uint32_t node, const struct sync_message *message, void *data);

	/* Called when daemons have joined or left; `source_left` if the source was among them. */
	void (*on_membership)(bool source_left, void *data);

	void (*on_corosync_connection)(enum peers_cpg_state state, void *data);
	struct quorum_ops quorum;

	/* Called when `all_states_received` is set, so a promotion score can be calculated. */
	void (*on_all_states_received)(void *data);
};

struct cluster {
	struct instance *instance;
	const struct cluster_ops *ops;
	void *callback_data;
	struct peers *peers;
	struct quorum *quorum;
	struct exposure exposure;
	struct node_table node_table;
	long long membership_changed_at; /* in monotonic seconds */
	bool all_states_received; /* since this daemon joined, every member has sent its state once */
};

/* Joins the cluster. Returns 0, or -errno with the fault set. The caller closes `quorum` and `peers`. */
int cluster_open(struct cluster *cluster, struct instance *instance, const struct cluster_ops *ops,
		 void *data, struct fault *fault);

/* Puts this node's state into the node table, and sends it. Returns like peers_send(). */
int cluster_send_state(struct cluster *cluster, const struct lineage *lineage,
		       const struct reported_state *state);

/* Call it periodically: it also sets `all_states_received` after a timeout. */
void cluster_check_all_states_received(struct cluster *cluster);
