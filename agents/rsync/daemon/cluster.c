// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/cluster.h"

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "cluster/peers.h"
#include "rsync/daemon/instance.h"

/* Timeout for the state messages of all members. That of a later release may be unreadable. */
#define NODE_STATES_TIMEOUT_S 5

static bool cluster_has_all_states(const struct cluster *c)
{
	size_t count;
	const struct peer *peers = peers_members(c->peers, &count);

	for (size_t i = 0; i < count; i++) {
		const struct node_table_entry *e = node_table_find(&c->node_table, peers[i].nodeid);

		if (!e || e->pid != peers[i].pid)
			return false;
	}
	return count;
}

void cluster_check_all_states_received(struct cluster *c)
{
	const bool timed_out = peers_cpg_state(c->peers) != PEERS_DISCONNECTED &&
			       clock_sec(CLOCK_MONOTONIC) - c->membership_changed_at >=
				       NODE_STATES_TIMEOUT_S;

	if (c->all_states_received || (!timed_out && !cluster_has_all_states(c)))
		return;
	c->all_states_received = true;
	c->ops->on_all_states_received(c->callback_data);
}

static void cluster_on_message(struct peer from, const void *bytes, size_t length, void *data)
{
	struct cluster *c = data;
	const struct node_table_entry *entry;
	struct sync_message message;

	if (message_decode(bytes, length, &message)) {
		log_line(&c->instance->log, LOG_WARNING,
			 "ignoring an invalid message from %s; it may run an incompatible release",
			 instance_node_name(c->instance, from.nodeid));
		return;
	}
	if (message.kind == MESSAGE_CHANGES) {
		entry = node_table_find_source(&c->node_table);
		if (entry && entry->node == from.nodeid)
			c->ops->on_file_changes(&message, c->callback_data);
		return;
	}
	if (message.kind == MESSAGE_CONFLICT_QUERY || message.kind == MESSAGE_CONFLICT_LIST) {
		if (from.nodeid != c->instance->nodes.local_id)
			c->ops->on_conflict_message(from.nodeid, &message, c->callback_data);
		return;
	}
	/* This node's state was recorded when it was sent. */
	if (from.nodeid != c->instance->nodes.local_id &&
	    !(message.sender_state.flags & NODE_FLAG_RESENT_FOR_OLD_PEERS)) {
		node_table_store_state(&c->node_table, from.nodeid, from.pid, &message);
		exposure_update(&c->exposure, &c->node_table, clock_sec(CLOCK_MONOTONIC));
		if ((entry = node_table_find(&c->node_table, from.nodeid)))
			c->ops->on_node_state(entry, c->callback_data);
	}
	cluster_check_all_states_received(c);
}

static void cluster_on_membership(const struct peers_change *changes, size_t count, void *data)
{
	struct cluster *c = data;
	const struct node_table_entry *source = node_table_find_source(&c->node_table);
	const uint32_t source_node = source ? source->node : 0;
	bool source_left = false;

	c->membership_changed_at = clock_sec(CLOCK_MONOTONIC);
	for (size_t i = 0; i < count; i++) {
		if (changes[i].reason == PEER_REASON_JOIN ||
		    changes[i].peer.nodeid == c->instance->nodes.local_id)
			continue;
		source_left |= changes[i].peer.nodeid == source_node;
		node_table_remove(&c->node_table, changes[i].peer.nodeid, changes[i].peer.pid);
	}
	c->ops->on_membership(source_left, c->callback_data);
}

static void cluster_on_peers_state(enum peers_cpg_state state, void *data)
{
	struct cluster *c = data;

	if (state == PEERS_DISCONNECTED) {
		c->all_states_received = false;
		c->node_table.count = 0;
	}
	c->ops->on_corosync_connection(state, c->callback_data);
}

int cluster_open(struct cluster *c, struct instance *instance, const struct cluster_ops *ops,
		 void *data, struct fault *fault)
{
	static const struct peers_ops peers_ops = {.on_message = cluster_on_message,
						   .on_members_changed = cluster_on_membership,
						   .on_state_changed = cluster_on_peers_state};
	char name[CPG_GROUP_NAME_MAX];
	int r;

	*c = (struct cluster){.instance = instance, .ops = ops, .callback_data = data};
	cpg_group_name("rsync", instance->resource, name);
	r = peers_open(instance->loop, name, &peers_ops, c, &c->peers, fault);
	return r ? r : quorum_open(instance->loop, c->peers, &ops->quorum, data, &c->quorum, fault);
}

int cluster_send_state(struct cluster *c, const struct lineage *lineage,
		       const struct reported_state *state)
{
	const struct sync_message own = {
		.kind = MESSAGE_LINEAGE, .sender_state = *state, .lineage = *lineage};
	AUTO_BUF struct buf history = BUF_INIT, plain = BUF_INIT;
	struct reported_state repeated = *state;
	int r = message_encode_lineage(lineage, state, &history);

	node_table_store_state(&c->node_table, c->instance->nodes.local_id,
			       peers_self(c->peers).pid, &own);
	exposure_update(&c->exposure, &c->node_table, clock_sec(CLOCK_MONOTONIC));
	repeated.flags |= NODE_FLAG_RESENT_FOR_OLD_PEERS;
	if (!r)
		r = message_encode_state(lineage->position.generation, lineage->position.sequence,
					 &repeated, &plain);
	if (!r)
		r = peers_send_ignorable(c->peers, history.data, history.length);
	return r ? r : peers_send(c->peers, plain.data, plain.length);
}
