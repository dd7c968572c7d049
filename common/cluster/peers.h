/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Messaging between the daemons of one resource on all nodes, over a corosync closed process group
 * (libcpg).
 *
 * Every member, including the sender, receives all messages and membership changes in the same
 * order (agreed order). A message delivered here was also delivered to all members that remain in
 * the group.
 *
 *	static const struct peers_ops ops = {.on_message = on_message};
 *	peers_open(loop, "rsync/web", &ops, me, &me->peers, &fault);
 *	peers_send(me->peers, bytes, length);
 *
 * When corosync exits, the member list is cleared and the state becomes PEERS_DISCONNECTED.
 * Rejoining is retried indefinitely. Validate received messages: the sender may run another
 * release. No function here blocks. Do not call peers_close() from one of its callbacks.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "cluster/node.h"

struct fault;
struct loop;
struct peers;

struct peer {
	uint32_t nodeid;
	uint32_t pid;
};

enum peers_cpg_state {
	PEERS_DISCONNECTED, /* not connected or not yet joined; queued messages are dropped */
	PEERS_JOINED,	    /* joined, and this daemon receives its own messages */
	PEERS_JOINED_NO_PING_ECHO, /* joined, but a ping timed out or this process stalled */
};

enum peers_change_reason {
	PEER_REASON_JOIN,
	PEER_REASON_LEAVE,    /* the daemon left voluntarily */
	PEER_REASON_NODEDOWN, /* its node left the cluster */
	PEER_REASON_PROCDOWN, /* the daemon died */
};

struct peers_change {
	struct peer peer;
	enum peers_change_reason reason;
};

struct peers_ops {
	void (*on_message)(struct peer from, const void *bytes, size_t length, void *data);

	/* Reports changes of the member list (peers_members()). May be NULL. */
	void (*on_members_changed)(const struct peers_change *changes, size_t count, void *data);

	void (*on_state_changed)(enum peers_cpg_state state, void *data); /* may be NULL */
};

#define PEERS_MESSAGE_MAX (256U * 1024)
/* maximum bytes queued while corosync returns "try again" */
#define PEERS_QUEUE_BYTES_MAX (4U * 1024 * 1024)
#define PEERS_SELF_PING_INTERVAL_MS 1000
#define PEERS_SELF_PING_TIMEOUT_MS 2000 /* causes QUORUM_PING_TIMEOUT (cluster/quorum.h) */

/*
 * Starts joining the group, whose name has at most 120 bytes and is the same on all nodes. The
 * state callback reports when the join is complete. Returns 0, or -errno with the fault set.
 */
int peers_open(struct loop *loop, const char *group, const struct peers_ops *ops, void *data,
	       struct peers **ret_peers, struct fault *fault);

/* Closes the connection. Other members see PEER_REASON_PROCDOWN, because cpg_leave() could block. */
void peers_close(struct peers **peers);

/*
 * Sends a message to all members, including this one. Returns 0, -ENOTCONN if not joined,
 * -EMSGSIZE, or -ENOBUFS if the queue is full. Nothing is queued on error.
 */
int peers_send(struct peers *peers, const void *bytes, size_t length);

/* Like peers_send(), but members of a release without this function drop the message silently. */
int peers_send_ignorable(struct peers *peers, const void *bytes, size_t length);

enum peers_cpg_state peers_cpg_state(const struct peers *peers);
const struct peer *peers_members(const struct peers *peers, size_t *ret_count);

/* Returns this daemon's identity in the group; its nodeid is 0 until it has joined. */
struct peer peers_self(const struct peers *peers);

/* Gets the ring ID of the latest messages, for comparison with that of cluster/quorum.h. */
void peers_get_ring_id(const struct peers *peers, uint32_t *ret_node, uint64_t *ret_seq);

/*
 * Returns false if a ping has been outstanding for at least PEERS_SELF_PING_INTERVAL_MS.
 * *ret_confirmed_at is the send time of the last ping that corosync delivered back, in milliseconds
 * of CLOCK_MONOTONIC, or 0 if there was none.
 */
bool peers_ping_is_on_time(const struct peers *peers, long long *ret_confirmed_at);

/*
 * Registers one listener (NULL: none), such as cluster/quorum.h. It is called after the state callback
 * whenever the state, the ring or the result of peers_ping_is_on_time() changes.
 */
void peers_set_quorum_listener(struct peers *peers, void (*changed)(void *data), void *data);

#define CPG_GROUP_NAME_MAX 121 /* 120 bytes, the limit of peers_open(), plus the NUL */

/*
 * Builds the name of a resource's group, such as "ipvs/web", from the agent (at most 10 bytes) and
 * the resource. A resource name longer than 100 bytes is shortened to its first 80 bytes and a hash
 * of the full name, so that long names with a common prefix get different groups.
 */
void cpg_group_name(const char *agent, const char *resource, char name[CPG_GROUP_NAME_MAX]);
