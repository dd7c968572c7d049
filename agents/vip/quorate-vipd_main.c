// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-vipd: the connection tracker, which runs on every node of a resource with
 * tickle_ack=true. The agent starts it and passes the resource's parameters in the environment.
 *
 * Every tickle_interval it checks whether this node holds the addresses. If so, it sends their TCP
 * connections to the resource's Corosync process group whenever the list changes. If not, it keeps
 * the last list received. When the addresses appear on this node, it sends tickle ACKs to the
 * clients in that list.
 */

#include <errno.h>
#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/version.h"
#include "cluster/peers.h"
#include "daemon/daemon_ctl.h"
#include "daemon/loop.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "host/privileges.h"
#include "neighbor/packet.h"
#include "net/addr.h"
#include "net/netlink.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/connection_list.h"
#include "vip/snapshot.h"

#define COROSYNC_JOIN_TIMEOUT_MS 2000 /* how long the agent's start waits for Corosync */

#define TCP_TRACKER_NETLINK_TIMEOUT_MS 5000 /* timeout of the netlink requests of one poll */

#define TICKLE_TCP_WINDOW 1024 /* any value but 0, which would pause a live connection */

/* Segments count against the send buffer while the kernel resolves the client's hardware address. */
#define TICKLE_ACK_BUFFER_BYTES (CONNECTION_LIST_MAX * 1024)

struct tcp_tracker {
	struct call ocf_call;
	struct loop *loop;
	struct control_server *control_server;
	struct peers *peers;
	struct loop_timer join_timeout_timer, poll_timer, tickle_timer;
	int lock_fd;
	bool reported_ready; /* the agent has been told that the start has succeeded */
	bool holds_vips;     /* the addresses were on this node at the last poll */
	/* The connections of the addresses' previous owner; dropped after the last tickle ACKs. */
	struct connection_list inherited_conns;
	size_t tickle_round;	    /* rounds of tickle ACKs sent since the takeover */
	struct buf last_sent_conns; /* empty if it must be sent again */
	struct fault poll_fault;    /* the error of the last poll, if any */
};

/*
 * Milliseconds between the rounds of tickle ACKs. Repeats cover lost packets, and neighbors that accept
 * the new hardware address only after a second. Linux answers at most one invalid ACK per 500 ms.
 */
static const int tickle_delays_ms[] = {600, 600, 1800, 3000, 4000};

/*
 * Tickle ACKs make a client notice that its TCP connection ended with the previous owner of an address.
 *
 * The new owner cannot simply send a reset, because it does not know the connection's sequence numbers.
 * It sends an ACK with invalid ones instead. The client replies with an ACK that carries the valid numbers
 * (RFC 9293, section 3.10.7.4), and the new owner's kernel, which has no such connection, answers that
 * with a reset. A connection that is still alive on this node is not affected.
 */

static void set_cmsg(struct msghdr *message, int level, int type, const void *data, size_t size)
{
	const struct cmsghdr header = {
		.cmsg_len = CMSG_LEN(size), .cmsg_level = level, .cmsg_type = type};

	memcpy(message->msg_control, &header, sizeof(header));
	memcpy((char *)message->msg_control + CMSG_LEN(0), data, size);
	message->msg_controllen = CMSG_SPACE(size);
}

/*
 * Sends one segment, and opens the raw socket unless *fd is open. index is the interface of the
 * local address. Returns 0 or -errno.
 */
static int tickle_ack_send_one(int *fd, const struct socket_endpoints *c, int index)
{
	struct tcphdr segment = {.th_sport = htons(c->local_port),
				 .th_dport = htons(c->remote_port),
				 .th_off = sizeof(segment) / 4,
				 .th_flags = TH_ACK,
				 .th_win = htons(TICKLE_TCP_WINDOW)};
	struct iovec payload = {&segment, sizeof(segment)};
	struct sockaddr_storage to;
	struct in_pktinfo source4 = {.ipi_ifindex = 0};
	struct in6_pktinfo source6 = {.ipi6_ifindex = 0};
	/* The ancillary data selects the source address, and thereby the routing rules. */
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(source6))] = {0};
	struct msghdr message = {.msg_iov = &payload, .msg_iovlen = 1, .msg_control = control};
	const int size = TICKLE_ACK_BUFFER_BYTES;

	if (*fd < 0) {
		*fd = socket(c->local.family, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_TCP);
		if (*fd < 0)
			return -errno;
		(void)setsockopt(*fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
	}
	message.msg_name = &to;
	message.msg_namelen = sockaddr_from_inet(&c->remote, 0, &to);
	if (c->local.family == AF_INET) {
		memcpy(&source4.ipi_spec_dst, c->local.bytes, sizeof(struct in_addr));
		set_cmsg(&message, IPPROTO_IP, IP_PKTINFO, &source4, sizeof(source4));
	} else {
		memcpy(&source6.ipi6_addr, c->local.bytes, sizeof(struct in6_addr));
		if (inet_is_ipv6_link_local(&c->local) || inet_is_ipv6_link_local(&c->remote))
			source6.ipi6_ifindex = (unsigned int)index;
		set_cmsg(&message, IPPROTO_IPV6, IPV6_PKTINFO, &source6, sizeof(source6));
	}
	segment.th_sum = htons(packet_transport_checksum(&c->local, &c->remote, IPPROTO_TCP,
							 &segment, sizeof(segment)));
	return sendmsg(*fd, &message, MSG_DONTWAIT) < 0 ? -errno : 0;
}

/*
 * Sends one tickle ACK for each connection whose local address is in addrs, without blocking. Continues
 * after an error. Returns 0, or the last error as -errno with the fault set.
 */
static int tickle_ack_send(const struct connection_list *connections, const struct addr_list *addrs,
			   struct fault *fault)
{
	/* Opened per call, because a raw socket receives a copy of every TCP segment. */
	AUTO_CLOSE int fd4 = -1;
	AUTO_CLOSE int fd6 = -1;
	char text[INET_TEXT_MAX];
	int error = 0;

	for (size_t i = 0; i < connections->count; i++) {
		const struct socket_endpoints *c = &connections->items[i];
		const struct addr *local = addr_list_find_next(addrs, &c->local, 0, NULL);
		int *fd = c->local.family == AF_INET ? &fd4 : &fd6;
		const int r = local ? tickle_ack_send_one(fd, c, local->ifindex) : 0;

		if (r)
			error = fault_set_errno(fault, r, "cannot send a tickle ACK to %s",
						inet_text_no_prefix(&c->remote, text));
	}
	return error;
}

/* Reads the addresses, and the run record that tells which of them are this resource's. */
static int read_host_addrs_and_record(struct call *call, struct net_snapshot *snapshot)
{
	call->deadline = deadline_in(TCP_TRACKER_NETLINK_TIMEOUT_MS);
	call->fault = FAULT_INIT;
	call_load_state_file(call);
	return net_snapshot_take(snapshot, call, call->config);
}

static int tracker_add_connection(const struct socket_endpoints *connection, void *data)
{
	return connection_list_add(data, connection);
}

/*
 * Sends the local connections to the other nodes if they have changed. Includes the connections
 * inherited from the previous owner of the addresses, in case this node fails before its tickle
 * ACKs have reset them. Sets tracker->poll_fault on failure.
 */
static void tracker_publish_connections(struct tcp_tracker *tracker)
{
	const struct vip_config *config = tracker->ocf_call.config;
	const struct deadline deadline = deadline_in(TCP_TRACKER_NETLINK_TIMEOUT_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_CONNECTION_LIST struct connection_list list = CONNECTION_LIST_INIT;
	AUTO_BUF struct buf message = BUF_INIT;
	int r = 0;

	if (netlink_open(&netlink, NETLINK_SOCK_DIAG, &deadline, &tracker->poll_fault) ||
	    sockets_for_each_open_tcp(&netlink, &config->ip, tracker_add_connection, &list,
				      &tracker->poll_fault))
		return;
	if (list.overflow_count)
		(void)fault_set(&tracker->poll_fault, FAULT_GENERIC, 0,
				"only the first %d TCP connections are tracked",
				CONNECTION_LIST_MAX);
	for (size_t i = 0; !r && i < tracker->inherited_conns.count; i++)
		r = connection_list_add(&list, &tracker->inherited_conns.items[i]);
	connection_list_encode(&list, &message);
	if (!r)
		r = buf_error(&message);
	if (!r && message.length == tracker->last_sent_conns.length &&
	    !memcmp(message.data, tracker->last_sent_conns.data, message.length))
		return;
	if (!r)
		r = peers_send(tracker->peers, message.data, message.length);
	buf_release(&tracker->last_sent_conns);
	if (r)
		(void)fault_set_errno(&tracker->poll_fault, r,
				      "cannot send the connection list to the other nodes");
	else
		buf_add(&tracker->last_sent_conns, message.data, message.length);
}

static void tracker_send_tickle_acks(void *data)
{
	struct tcp_tracker *tracker = data;
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	struct call *call = &tracker->ocf_call;

	if (read_host_addrs_and_record(call, &snapshot) ||
	    tickle_ack_send(&tracker->inherited_conns, &snapshot.addrs, &call->fault))
		log_line(&call->log, LOG_WARNING, "tickle_ack: %s", call->fault.reason);
	if (tracker->tickle_round < ARRAY_SIZE(tickle_delays_ms))
		loop_timer_set(&tracker->tickle_timer, tickle_delays_ms[tracker->tickle_round++]);
	else
		connection_list_release(&tracker->inherited_conns);
}

/* Runs every tickle_interval, and when the agent has added or removed the addresses. */
static void poll_tickle_and_publish(void *data)
{
	struct tcp_tracker *tracker = data;
	const struct vip_config *config = tracker->ocf_call.config;
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	const bool held_vips = tracker->holds_vips;

	loop_timer_set(&tracker->poll_timer, config->tickle_interval);
	tracker->poll_fault = FAULT_INIT;
	if (read_host_addrs_and_record(&tracker->ocf_call, &snapshot)) {
		tracker->poll_fault = tracker->ocf_call.fault;
		return;
	}
	tracker->holds_vips = vip_has_active_address(config, &snapshot.addrs);
	if (tracker->holds_vips && !held_vips)
		buf_release(&tracker->last_sent_conns);
	if (tracker->holds_vips && !held_vips && tracker->inherited_conns.count) {
		log_line(
			&tracker->ocf_call.log, LOG_INFO,
			"sending tickle ACKs for %zu connection%s of the node that previously held the addresses",
			tracker->inherited_conns.count,
			tracker->inherited_conns.count > 1 ? "s" : "");
		tracker->tickle_round = 0;
		tracker_send_tickle_acks(tracker);
	}
	if (!tracker->holds_vips)
		loop_timer_clear(&tracker->tickle_timer);
	/* Sockets outlive their address, so the list sent after a demotion is complete. */
	if (tracker->holds_vips || held_vips)
		tracker_publish_connections(tracker);
}

static void on_peer_connection_list(struct peer from, const void *bytes, size_t length, void *data)
{
	struct tcp_tracker *tracker = data;

	if (tracker->holds_vips && from.nodeid != peers_self(tracker->peers).nodeid)
		/* Resend our list: the other nodes have replaced it with this delayed one. */
		buf_release(&tracker->last_sent_conns);
	else if (!tracker->holds_vips &&
		 connection_list_decode(bytes, length, &tracker->inherited_conns))
		log_line(&tracker->ocf_call.log, LOG_WARNING,
			 "tickle_ack: ignoring an unreadable connection list from node %u",
			 from.nodeid);
}

/* A node that joins the group lacks the connection list, so make the next poll send it again. */
static void tracker_on_members_changed(const struct peers_change *changes, size_t count, void *data)
{
	buf_release(&((struct tcp_tracker *)data)->last_sent_conns);
}

static void tracker_report_ready(void *data)
{
	struct tcp_tracker *tracker = data;

	if (!tracker->reported_ready)
		(void)report_startup_status(NULL);
	tracker->reported_ready = true;
}

static void tracker_on_cpg_state(enum peers_cpg_state state, void *data)
{
	if (state != PEERS_JOINED)
		return;
	poll_tickle_and_publish(data);
	tracker_report_ready(data);
}

/*
 * Handles the requests "poll" and "status". The reply is the tracker's current problem, if any, and
 * otherwise the number of connections in the list received from another node.
 */
static void handle_poll_or_status_request(struct control_request *request, const char *line,
					  void *data)
{
	struct tcp_tracker *tracker = data;
	char text[48];

	if (!strcmp(line, "poll")) {
		poll_tickle_and_publish(tracker);
	} else if (strcmp(line, "status") != 0) {
		control_send_answer(request, -EINVAL, "unknown request");
		return;
	}
	(void)snprintf(text, sizeof(text), "inherited %zu\n", tracker->inherited_conns.count);
	if (peers_cpg_state(tracker->peers) == PEERS_DISCONNECTED)
		control_send_answer(request, -ENOTCONN,
				    "quorate-vipd is not connected to Corosync");
	else if (tracker->poll_fault.kind != FAULT_NONE)
		control_send_answer(request, -EIO, tracker->poll_fault.reason);
	else
		control_send_answer(request, 0, text);
}

static void tracker_on_sigterm(int number, void *data)
{
	loop_stop(data);
}

/* Returns 0, or -errno with the call's fault set. */
static int tracker_init(struct tcp_tracker *tracker, const char *base)
{
	static const struct privileges needed = {.capabilities = CAP_BIT(CAP_NET_RAW) |
								 CAP_BIT(CAP_NET_ADMIN),
						 .no_new_privs = true};
	struct fault *fault = &tracker->ocf_call.fault;
	static const struct peers_ops ops = {.on_message = on_peer_connection_list,
					     .on_members_changed = tracker_on_members_changed,
					     .on_state_changed = tracker_on_cpg_state};
	char group[CPG_GROUP_NAME_MAX];
	struct daemon_ctl daemon_ctl;
	int r = call_init(&tracker->ocf_call, &agent, "daemon");

	if (!r)
		r = call_load_config(&tracker->ocf_call);
	if (r)
		return r;
	r = daemon_ctl_init(&daemon_ctl, base);
	if (!r)
		r = privileges_limit(&needed);
	if (r)
		return fault_set_errno(fault, r, "cannot initialize quorate-vipd");
	r = daemon_ctl_lock_at_startup(&daemon_ctl, &tracker->lock_fd, fault);
	if (!r)
		r = loop_new(&tracker->loop, fault);
	if (r)
		return r;
	loop_timer_init(&tracker->poll_timer, tracker->loop, poll_tickle_and_publish, tracker);
	loop_timer_init(&tracker->tickle_timer, tracker->loop, tracker_send_tickle_acks, tracker);
	cpg_group_name("vip", tracker->ocf_call.instance, group);
	r = peers_open(tracker->loop, group, &ops, tracker, &tracker->peers, fault);
	if (r)
		return r;
	poll_tickle_and_publish(tracker);
	r = control_server_open(tracker->loop, daemon_ctl.socket_path,
				handle_poll_or_status_request, tracker, &tracker->control_server,
				fault);
	if (r)
		return r;
	loop_timer_init(&tracker->join_timeout_timer, tracker->loop, tracker_report_ready, tracker);
	loop_timer_set(&tracker->join_timeout_timer, COROSYNC_JOIN_TIMEOUT_MS);
	r = loop_add_signal_handler(tracker->loop, SIGTERM, tracker_on_sigterm, tracker->loop);
	return fault_set_errno(fault, r, "cannot set up the event loop");
}

int main(int argc, char **argv)
{
	struct tcp_tracker tracker = {.last_sent_conns = BUF_INIT};
	int r;

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("quorate-vipd %s\n", version_text) < 0;
	if (argc != 3 || strcmp(argv[1], "daemon") != 0) {
		(void)fputs("usage: quorate-vipd daemon BASE (started by ocf:quorate:vip)\n",
			    stderr);
		return 2;
	}
	r = tracker_init(&tracker, argv[2]);
	if (!r)
		loop_run(tracker.loop);
	else if (!report_startup_status(&tracker.ocf_call.fault))
		(void)fprintf(stderr, "quorate-vipd: %s\n", tracker.ocf_call.fault.reason);
	control_server_close(&tracker.control_server);
	if (tracker.peers) {
		loop_timer_clear(&tracker.poll_timer);
		loop_timer_clear(&tracker.tickle_timer);
		peers_close(&tracker.peers);
	}
	connection_list_release(&tracker.inherited_conns);
	buf_release(&tracker.last_sent_conns);
	loop_free(&tracker.loop);
	call_release(&tracker.ocf_call);
	return r ? 1 : 0;
}
