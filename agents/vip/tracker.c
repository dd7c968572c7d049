// SPDX-License-Identifier: BSD-3-Clause

#include "vip/tracker.h"

#include <errno.h>
#include <linux/netlink.h>
#include <string.h>

#include "cluster/group_name.h"
#include "cluster/peers.h"
#include "net/addr.h"
#include "net/netlink.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/snapshot.h"
#include "vip/tickle_ack.h"

#define TRACKER_KERNEL_MS 5000 /* timeout of the netlink requests of one poll */

/*
 * Milliseconds between the rounds of tickle ACKs. Repeats cover lost packets, and neighbors that accept
 * the new hardware address only after a second. Linux answers at most one invalid ACK per 500 ms.
 */
static const int tracker_pauses[] = {600, 600, 1800, 3000, 4000};

/* Reads the addresses, and the run record that tells which of them are this resource's. */
static int tracker_read_addresses(struct call *call, struct addr_list *addrs, struct fault *fault)
{
	AUTO_SNAPSHOT struct snapshot snapshot = SNAPSHOT_INIT;
	int r;

	call->deadline = deadline_in(TRACKER_KERNEL_MS);
	call->fault = FAULT_INIT;
	call_load_record(call);
	r = snapshot_take(&snapshot, call, call->config);
	*fault = call->fault;
	*addrs = snapshot.addrs;
	snapshot.addrs = ADDR_LIST_INIT;
	return r;
}

static int tracker_take(const struct socket_ends *connection, void *data)
{
	return connection_list_add(data, connection);
}

static int tracker_read_connections(const struct vip_config *config, struct connection_list *list,
				    struct fault *fault)
{
	const struct deadline deadline = deadline_in(TRACKER_KERNEL_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	const int r = netlink_open(&netlink, NETLINK_SOCK_DIAG, &deadline, fault);

	return r ? r : sockets_each_tcp(&netlink, &config->ip, tracker_take, list, fault);
}

/*
 * Sends the local connections to the other nodes if they have changed. Includes the connections
 * inherited from the previous owner of the addresses, in case this node fails before its tickle
 * ACKs have reset them. Sets tracker->problem on failure.
 */
static void tracker_publish(struct tracker *tracker)
{
	AUTO_CONNECTION_LIST struct connection_list list = CONNECTION_LIST_INIT;
	AUTO_BUF struct buf message = BUF_INIT;
	int r = 0;

	if (tracker_read_connections(tracker->call->config, &list, &tracker->problem))
		return;
	if (list.dropped)
		(void)fault_set(&tracker->problem, FAULT_GENERIC, 0,
				"only the first %d TCP connections are tracked",
				CONNECTION_LIST_MAX);
	for (size_t i = 0; !r && i < tracker->inherited.count; i++)
		r = connection_list_add(&list, &tracker->inherited.items[i]);
	connection_list_encode(&list, &message);
	if (!r)
		r = buf_error(&message);
	if (!r && message.length == tracker->sent.length &&
	    !memcmp(message.data, tracker->sent.data, message.length))
		return;
	if (!r)
		r = peers_send(tracker->peers, message.data, message.length);
	buf_release(&tracker->sent);
	if (r)
		(void)fault_set(&tracker->problem, FAULT_GENERIC, r,
				"cannot send the connection list to the other nodes: %s",
				strerror(-r));
	else
		buf_add(&tracker->sent, message.data, message.length);
}

static void tracker_tickle(void *data)
{
	struct tracker *tracker = data;
	AUTO_ADDR_LIST struct addr_list addrs = ADDR_LIST_INIT;
	struct fault fault = FAULT_INIT;

	if (tracker_read_addresses(tracker->call, &addrs, &fault) ||
	    tickle_ack_send(&tracker->inherited, &addrs, &fault))
		log_line(&tracker->call->log, LOG_WARNING, "tickle_ack: %s", fault.reason);
	if (tracker->round < ARRAY_SIZE(tracker_pauses))
		(void)loop_timer_set(&tracker->tickle, tracker_pauses[tracker->round++]);
	else
		connection_list_release(&tracker->inherited);
}

static void tracker_take_over(struct tracker *tracker)
{
	buf_release(&tracker->sent);
	if (!tracker->inherited.count)
		return;
	log_line(
		&tracker->call->log, LOG_INFO,
		"sending tickle ACKs for %zu connection%s of the node that previously held the addresses",
		tracker->inherited.count, tracker->inherited.count > 1 ? "s" : "");
	tracker->round = 0;
	tracker_tickle(tracker);
}

void tracker_poll(struct tracker *tracker)
{
	const struct vip_config *config = tracker->call->config;
	AUTO_ADDR_LIST struct addr_list addrs = ADDR_LIST_INIT;
	const bool was_active = tracker->active;

	(void)loop_timer_set(&tracker->poll, config->tickle_interval);
	tracker->problem = FAULT_INIT;
	if (tracker_read_addresses(tracker->call, &addrs, &tracker->problem))
		return;
	tracker->active = vip_is_active(config, &addrs);
	if (tracker->active && !was_active)
		tracker_take_over(tracker);
	if (!tracker->active)
		loop_timer_clear(&tracker->tickle);
	/* Sockets outlive their address, so the list sent after a demotion is complete. */
	if (tracker->active || was_active)
		tracker_publish(tracker);
}

static void tracker_poll_due(void *data)
{
	tracker_poll(data);
}

static void tracker_received(struct peer from, const void *bytes, size_t length, void *data)
{
	struct tracker *tracker = data;

	if (tracker->active && from.node != peers_self(tracker->peers).node)
		/* Resend our list: the other nodes have replaced it with this delayed one. */
		buf_release(&tracker->sent);
	else if (!tracker->active && connection_list_decode(bytes, length, &tracker->inherited))
		log_line(&tracker->call->log, LOG_WARNING,
			 "tickle_ack: ignoring an unreadable connection list from node %u",
			 from.node);
}

/* A node that joins the group lacks the connection list, so make the next poll send it again. */
static void tracker_members_changed(const struct peers_change *changes, size_t count, void *data)
{
	buf_release(&((struct tracker *)data)->sent);
}

static void tracker_state_changed(enum peers_state state, void *data)
{
	struct tracker *tracker = data;

	if (state != PEERS_JOINED)
		return;
	tracker_poll(tracker);
	tracker->joined(tracker->data);
}

int tracker_open(struct tracker *tracker, struct loop *loop, struct fault *fault)
{
	static const struct peers_ops ops = {.message = tracker_received,
					     .changed = tracker_members_changed,
					     .state = tracker_state_changed};
	char group[GROUP_NAME_MAX];
	int r;

	tracker->sent = BUF_INIT;
	loop_timer_init(&tracker->poll, loop, tracker_poll_due, tracker);
	loop_timer_init(&tracker->tickle, loop, tracker_tickle, tracker);
	group_name("vip", tracker->call->instance, group);
	r = peers_open(loop, group, &ops, tracker, &tracker->peers, fault);
	if (!r)
		tracker_poll(tracker);
	return r;
}

void tracker_close(struct tracker *tracker)
{
	if (!tracker->peers)
		return;
	loop_timer_clear(&tracker->poll);
	loop_timer_clear(&tracker->tickle);
	peers_close(&tracker->peers);
	connection_list_release(&tracker->inherited);
	buf_release(&tracker->sent);
}

int tracker_status(const struct tracker *tracker, struct fault *fault)
{
	if (peers_state(tracker->peers) == PEERS_AWAY)
		return fault_set(fault, FAULT_GENERIC, -ENOTCONN,
				 "quorate-vipd is not connected to Corosync");
	*fault = tracker->problem;
	return fault->kind == FAULT_NONE ? 0 : -EIO;
}
