// SPDX-License-Identifier: BSD-3-Clause

#include "vip/announcements.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "host/launch.h"
#include "host/privileges.h"
#include "neighbor/announce.h"
#include "net/addr.h"
#include "ocf/call.h"
#include "ocf/readiness.h"
#include "vip/addresses.h"
#include "vip/config.h"
#include "vip/snapshot.h"
#include "vip/wanted_addr.h"

/* How long a repeated announcement waits if the transmit queue is full. */
#define ANNOUNCE_SEND_TIMEOUT_MS 1000

/* Extends the default schedule to 60 s. The spanning tree protocol blocks a port for up to 50 s. */
#define ANNOUNCE_COUNT_AFTER_VIP_FAILURE 16

/* Limits of RFC 9131 for advertisements to routers: MAX_NEIGHBOR_ADVERTISEMENT and RetransTimer. */
#define ALL_ROUTERS_SEND_COUNT_MAX 3
#define ALL_ROUTERS_SEND_INTERVAL_MS 1000

struct announcements {
	struct net_snapshot *snapshot;
	const struct wanted_addr_list *wanted_addrs;
	int packet_fd, addr_event_fd;
	bool *addr_deleted; /* parallel to `wanted_addrs` */
	size_t remaining_addr_count;
	struct inet *scratch_addrs; /* space for the addresses of one interface */
	int all_routers_send_count;
	struct deadline next_all_routers_send; /* not before this time */
};

/* Returns whether the next announcement also goes to the IPv6 all-routers group, and counts it if so. */
static bool try_consume_all_routers_quota(struct announcements *a)
{
	if (a->all_routers_send_count == ALL_ROUTERS_SEND_COUNT_MAX ||
	    !deadline_passed(&a->next_all_routers_send))
		return false;
	a->all_routers_send_count++;
	a->next_all_routers_send = deadline_in(ALL_ROUTERS_SEND_INTERVAL_MS);
	return true;
}

/*
 * Announces the remaining addresses once. Unless netlink is NULL, rereads their interfaces, so that
 * a repeat never announces a former hardware address. Returns 0 or -errno.
 */
static int announcements_send_once(struct announcements *a, struct netlink *netlink,
				   const struct deadline *deadline, struct fault *fault)
{
	const struct wanted_addr_list *wanted = a->wanted_addrs;
	const bool to_routers = try_consume_all_routers_quota(a);
	struct link_list *links = &a->snapshot->links;
	struct inet *addresses = a->scratch_addrs;
	int r = 0;

	for (size_t i = 0; r >= 0 && i < wanted->count; i++) {
		const struct link *link = link_list_find(links, wanted->items[i].ifindex);
		size_t count = 0;

		if (!link || wanted_addr_first_on_link(wanted, i) != i)
			continue;
		for (size_t k = i; k < wanted->count; k = wanted_addr_next_on_link(wanted, k))
			if (!a->addr_deleted[k])
				addresses[count++] = wanted->items[k].inet;
		if (netlink)
			(void)link_by_index(netlink, link->index,
					    &links->items[link - links->items]);
		r = announce_send(a->packet_fd, link, addresses, count, deadline, fault);
		if (!r && to_routers)
			r = announce_ipv6_to_routers(a->packet_fd, link, addresses, count, deadline,
						     fault);
	}
	return r < 0 ? r : 0;
}

long long announcement_offset_ms(const struct vip_config *config, long n)
{
	static const long long schedule[] = {0, 100, 200, 1100, 5000};
	const long last = (long)ARRAY_SIZE(schedule) - 1;

	if (config->arp_interval != PARAM_UNSET)
		return (long long)n * config->arp_interval;
	return n <= last ? schedule[n] : schedule[last] * (n - last + 1);
}

static void announcements_on_addr_deleted(const struct addr *addr, void *data)
{
	struct announcements *a = data;
	const struct inet_list *ip = &a->snapshot->config->ip;
	const struct inet *ours = inet_list_find(ip, &addr->inet);

	if (!ours || a->wanted_addrs->items[ours - ip->items].ifindex != addr->ifindex)
		return;
	a->remaining_addr_count -= !a->addr_deleted[ours - ip->items];
	a->addr_deleted[ours - ip->items] = true;
}

/*
 * Waits until the next announcement is due. Reads the kernel's address events at least once, even
 * if that time has passed. Returns true if the announcement should be sent, and false if all
 * addresses have been deleted or events were lost.
 */
static bool announcements_wait(struct announcements *a, const struct deadline *due)
{
	bool passed;

	do {
		passed = deadline_passed(due);
		if (!deadline_poll_fd(due, a->addr_event_fd, POLLIN) &&
		    addr_watch_read(a->addr_event_fd, announcements_on_addr_deleted, a))
			return false;
		if (!a->remaining_addr_count)
			return false;
	} while (!passed);
	return true;
}

/*
 * Returns the length of the schedule in the background. A switch port that has just regained its carrier may not
 * forward yet, and a router that misses every announcement keeps the previous node's hardware address.
 */
static long announcements_planned_count(const struct call *call, const struct vip_config *config)
{
	const bool follows_fault = failure_cleanup_pending(call) ||
				   record_get(&call->run_record, RECORD_KEY_ANNOUNCEMENTS_DUE);

	if (call_has_param(call, "arp_count") || config->arp_interval != PARAM_UNSET ||
	    !follows_fault)
		return config->arp_count;
	return ANNOUNCE_COUNT_AFTER_VIP_FAILURE;
}

static void announcements_send_repeats(struct announcements *a, long count)
{
	const struct vip_config *config = a->snapshot->config;
	const long long first = clock_ns(CLOCK_MONOTONIC);

	for (long n = 1; n < count; n++) {
		struct deadline due = {.at_ns = first +
						announcement_offset_ms(config, n) * NS_PER_MS};
		AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
		struct deadline send_deadline;
		int r;

		if (!announcements_wait(a, &due))
			return;
		send_deadline = deadline_in(ANNOUNCE_SEND_TIMEOUT_MS);
		r = netlink_open(&netlink, NETLINK_ROUTE, &send_deadline, NULL);
		(void)announcements_send_once(a, r ? NULL : &netlink, &send_deadline, NULL);
	}
}

static int announcements_start_repeats(struct announcements *a, struct call *call)
{
	const struct vip_config *config = a->snapshot->config;
	const bool fits_timeout = announcement_offset_ms(config, config->arp_count - 1) <
				  deadline_left_ms(&call->deadline);
	static const struct privileges no_privileges = {.use_seccomp_filter = true};
	const long count = announcements_planned_count(call, config);
	pid_t child;

	a->addr_event_fd = addr_watch_open(0, &call->fault);
	if (a->addr_event_fd < 0)
		return a->addr_event_fd;
	if (!config->arp_bg && fits_timeout) {
		announcements_send_repeats(a, config->arp_count);
		return 0;
	}
	if (!config->arp_bg)
		log_line(
			&call->log, LOG_WARNING,
			"arp_bg: the announcements would exceed the operation's timeout; sending the rest in the background");
	child = fork();
	if (child < 0)
		return fault_set_errno(
			&call->fault, -errno,
			"cannot fork the process that repeats the address announcements");
	if (child)
		return 0;
	detach_this_process("vip-announce", a->packet_fd, a->addr_event_fd);
	(void)privileges_limit(&no_privileges); /* the sockets are already open */
	announcements_send_repeats(a, count);
	_exit(0);
}

int announcements_send(struct call *call, struct net_snapshot *snapshot,
		       const struct wanted_addr_list *wanted)
{
	AUTO_FREE bool *deleted = calloc(wanted->count, sizeof(*deleted));
	AUTO_FREE struct inet *addresses = calloc(wanted->count, sizeof(*addresses));
	struct announcements announcements = {.snapshot = snapshot,
					      .wanted_addrs = wanted,
					      .addr_event_fd = -1,
					      .addr_deleted = deleted,
					      .remaining_addr_count = wanted->count,
					      .scratch_addrs = addresses};
	int r;

	if (!deleted || !addresses)
		return fault_set(&call->fault, FAULT_GENERIC, -ENOMEM, "%s", strerror(ENOMEM));
	announcements.packet_fd = announce_open(&call->fault);
	if (announcements.packet_fd < 0)
		return announcements.packet_fd;
	r = announcements_send_once(&announcements, NULL, &call->deadline, &call->fault);
	if (!r && snapshot->config->arp_count > 1)
		r = announcements_start_repeats(&announcements, call);
	cleanup_close(&announcements.packet_fd);
	cleanup_close(&announcements.addr_event_fd);
	return r;
}
