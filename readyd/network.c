// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/network.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <sched.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "base/line.h"
#include "command/memory.h"
#include "daemon/loop.h"
#include "neighbor/solicit.h"
#include "net/addr.h"
#include "net/neighbor_table.h"
#include "net/netlink.h"
#include "net/netns.h"
#include "net/route.h"
#include "readyd/budget.h"

#define NETLINK_TIMEOUT_MS 2000
/* Of the search for witnesses while none answers, and of reading a namespace that sends no events. */
#define REFRESH_INTERVAL_MS 2000
#define PACKETS_PER_READ_MAX 64 /* so that a flood cannot block the loop */

struct watched_link {
	struct network *network;
	char netns[READINESS_NETNS_MAX];
	int family;
	struct link interface;
	struct addr_list addrs; /* of all interfaces */
	bool is_outdated;
	long long refreshed_ms;
	struct {
		bool is_used, is_serving, is_probed;
	} use, next_use; /* as of the last network_drop_unused(), and since then */
	int fd;
	struct address_claim last_answer;
	bool has_broadcast;	     /* the previous probe to the host of last_answer */
	struct inet fragile_gateway; /* never probed again; see SOLICIT_NOT_A_ROUTER */
	struct path path;
};

struct network {
	struct loop *loop;
	const struct network_ops *ops;
	void *data;
	int event_fd, host_netns_fd;
	struct watched_link **links;
	size_t link_count;
	struct budget budget;
	struct loop_timer timer; /* of the next step of any link */
};

/*
 * Returns the address from which a host can be probed, or NULL: the first one of the interface in the host's subnet,
 * which is the primary one. As with the kernel's own requests, another one will do for the gateway. For IPv6, the kernel
 * selects the source, and needs any address that is not tentative.
 */
static const struct inet *find_source(const struct watched_link *link, const struct inet *host,
				      bool is_router)
{
	const struct inet *other = NULL;

	for (size_t i = 0; i < link->addrs.count; i++) {
		const struct addr *addr = &link->addrs.items[i];

		if (addr->ifindex != link->interface.index || addr->flags & IFA_F_TENTATIVE)
			continue;
		if (host->family == AF_INET6 || inet_in_net(host, &addr->inet, addr->inet.prefix))
			return &addr->inet;
		if (!other && is_router && addr->scope == RT_SCOPE_UNIVERSE)
			other = &addr->inet;
	}
	return other;
}

static bool is_gateway(const struct watched_link *link, const struct inet *host)
{
	return link->path.has_gateway && inet_same_address(host, &link->path.witnesses[0].address);
}

static bool may_be_witness(const struct watched_link *link, const struct inet *host)
{
	return host->family == link->family && !addr_list_find_next(&link->addrs, host, 0, NULL) &&
	       !inet_same_address(host, &link->fragile_gateway);
}

static bool can_probe(const struct watched_link *link, const struct inet *host)
{
	return may_be_witness(link, host) && find_source(link, host, is_gateway(link, host));
}

static int compare_confirmed_age(const void *a, const void *b)
{
	const long long first = ((const struct neighbor *)a)->confirmed_age_ms;
	const long long second = ((const struct neighbor *)b)->confirmed_age_ms;

	return (first > second) - (first < second);
}

static void add_neighbors_as_witnesses(struct watched_link *link, struct netlink *netlink)
{
	AUTO_NEIGHBOR_LIST struct neighbor_list neighbors = NEIGHBOR_LIST_INIT;
	size_t added = 0;

	if (neighbor_list(netlink, link->interface.index, NULL, &neighbors) || !neighbors.count)
		return;
	qsort(neighbors.items, neighbors.count, sizeof(*neighbors.items), compare_confirmed_age);
	/* One place is left for a witness of another node. */
	for (size_t i = 0; i < neighbors.count && added < PATH_WITNESSES_MAX - 2; i++) {
		const struct neighbor *neighbor = &neighbors.items[i];

		if (!neighbor->is_static && neighbor_has_hardware_address(neighbor) &&
		    can_probe(link, &neighbor->address))
			added += path_add_witness(&link->path, &neighbor->address);
	}
}

static void update_witnesses(struct watched_link *link, struct netlink *netlink)
{
	const struct inet anywhere = {.family = link->family};
	struct path *path = &link->path;
	struct route route;

	if (route_lookup_with_oif(netlink, &anywhere, link->interface.index, &route) ||
	    route.ifindex != link->interface.index || !may_be_witness(link, &route.gateway) ||
	    !find_source(link, &route.gateway, true))
		route.gateway = (struct inet){.family = 0};
	path_set_gateway(path, &route.gateway);
	if (path_state(path) != PATH_FORWARDS)
		add_neighbors_as_witnesses(link, netlink);
}

static void on_answers(int fd, short events, void *data);

static void open_socket(struct watched_link *link)
{
	link->fd = solicit_open(&link->interface, link->family);
	if (link->fd >= 0 && loop_watch(link->network->loop, link->fd, POLLIN, on_answers, link))
		(void)close(TAKE_FD(link->fd));
}

static void read_kernel_state(struct watched_link *link)
{
	const struct deadline deadline = deadline_in(NETLINK_TIMEOUT_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;

	if (netlink_open(&netlink, NETLINK_ROUTE, &deadline, NULL) ||
	    link_by_index(&netlink, link->interface.index, &link->interface) ||
	    addr_list(&netlink, link->family, NULL, &link->addrs) || !link->use.is_probed)
		return;
	if (link->fd < 0)
		open_socket(link);
	if (link->fd >= 0)
		update_witnesses(link, &netlink);
}

/* After an error there are no addresses, because a probe from one that has left would attract its traffic. */
static void refresh(struct watched_link *link)
{
	link->is_outdated = false;
	link->refreshed_ms = clock_ms(CLOCK_MONOTONIC);
	addr_list_release(&link->addrs);
	if (*link->netns && netns_enter(link->netns, NULL))
		return;
	read_kernel_state(link);
	if (*link->netns && setns(link->network->host_netns_fd, CLONE_NEWNET) < 0)
		abort();
}

/* Returns whether an event can change a resource's readiness. A router may receive thousands of other routes. */
static bool event_is_relevant(const struct nlmsghdr *message)
{
	struct route route;

	if (message->nlmsg_type == RTM_NEWLINK || message->nlmsg_type == RTM_DELLINK)
		return true;
	return (message->nlmsg_type == RTM_NEWROUTE || message->nlmsg_type == RTM_DELROUTE) &&
	       !route_decode(message, &route) && route.table != RT_TABLE_LOCAL &&
	       (!route.to.prefix || !route.gateway.family);
}

/* The events come from the host's namespace only. */
static void report_link_down(const struct network *network, const struct nlmsghdr *message)
{
	struct link interface;

	if (link_decode(message, &interface) || link_is_up(&interface))
		return;
	for (size_t i = 0; i < network->link_count; i++)
		if (network->links[i]->interface.index == interface.index &&
		    !*network->links[i]->netns)
			network->ops->on_link_down(network->links[i], network->data);
}

static void read_events(struct network *network)
{
	alignas(NLMSG_ALIGNTO) unsigned char bytes[NETLINK_BUFFER_SIZE];
	bool is_relevant = false, changes_addresses = false;
	ssize_t length;

	while ((length = recv(network->event_fd, bytes, sizeof(bytes), MSG_DONTWAIT)) > 0 ||
	       (length < 0 && errno == ENOBUFS)) {
		struct netlink_iter iter = {bytes, (size_t)MAX(length, 0)};
		const struct nlmsghdr *message;

		is_relevant |= length < 0; /* events were lost */
		while ((message = netlink_next_message(&iter))) {
			struct addr addr;

			if (message->nlmsg_type == RTM_DELADDR && !addr_decode(message, &addr))
				network->ops->on_address_deleted(&addr.inet, network->data);
			report_link_down(network, message);
			is_relevant |= event_is_relevant(message);
			changes_addresses |= message->nlmsg_type == RTM_NEWADDR ||
					     message->nlmsg_type == RTM_DELADDR;
		}
	}
	for (size_t i = 0; i < network->link_count; i++)
		network->links[i]->is_outdated |= is_relevant || changes_addresses;
	if (is_relevant)
		network->ops->on_change(network->data);
}

static void on_events(int fd, short events, void *data)
{
	read_events(data);
}

/* Returns the link whose step is next, or NULL. */
static struct watched_link *next_link(const struct network *network, long long now_ms)
{
	struct watched_link *next = NULL;

	for (size_t i = 0; i < network->link_count; i++)
		if (!next ||
		    budget_prefers(&network->budget, &network->links[i]->path, &next->path, now_ms))
			next = network->links[i];
	return next;
}

static void schedule_step(struct network *network)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	const struct watched_link *next = next_link(network, now_ms);

	if (next)
		loop_timer_set(&network->timer,
			       MAX(budget_step_ms(&network->budget, &next->path) - now_ms, 0));
}

/* Reports a change of anything that the resources derive from the path. */
static void report_change(struct watched_link *link, const struct path *before)
{
	const struct path *now = &link->path;

	if (path_state(now) != path_state(before) ||
	    path_is_pending(now) != path_is_pending(before) ||
	    now->trial.is_running != before->trial.is_running ||
	    path_has_failed_trial(now) != path_has_failed_trial(before) ||
	    !inet_same_address(&now->last_answer, &before->last_answer))
		link->network->ops->on_path_changed(link->network->data);
}

static void on_answers(int fd, short events, void *data)
{
	struct watched_link *link = data;
	const struct path before = link->path;

	for (int i = 0; i < PACKETS_PER_READ_MAX; i++) {
		struct address_claim answer;
		const int r = solicit_receive(fd, &link->interface, link->family, &answer);

		if (r == -ENOMSG)
			continue;
		if (r < 0)
			break;
		if (r == SOLICIT_NOT_A_ROUTER && is_gateway(link, &answer.claimed_ip)) {
			link->fragile_gateway = answer.claimed_ip;
			link->is_outdated = true;
		}
		path_record_answer(&link->path, &answer.claimed_ip);
		link->last_answer = answer;
	}
	schedule_step(link->network);
	report_change(link, &before);
}

/*
 * The witness that has answered last is probed by unicast. Shortly before it counts as silent, every other probe becomes
 * a broadcast, in case it has another hardware address now.
 */
static void send_probe(struct watched_link *link, const struct witness *witness)
{
	const struct inet *target = &witness->address;
	struct solicitation probe = {.target = target,
				     .source = find_source(link, target, is_gateway(link, target))};

	if (inet_same_address(target, &link->last_answer.claimed_ip)) {
		link->has_broadcast = !link->has_broadcast &&
				      witness->unanswered >= PATH_SILENT_AFTER_PROBES - 1;
		probe.target_mac = link->has_broadcast ? NULL : link->last_answer.mac;
	}
	(void)solicit_send(link->fd, &link->interface, &probe);
}

static void step_link(struct watched_link *link, long long now_ms)
{
	const struct path before = link->path;
	const struct witness *witness;

	if (link->is_outdated || *link->netns ||
	    (path_state(&link->path) != PATH_FORWARDS &&
	     now_ms - link->refreshed_ms >= REFRESH_INTERVAL_MS))
		refresh(link);
	if (!link->use.is_probed)
		link->path = (struct path){.witness_count = 0};
	/* A probe that is not sent must not count as unanswered. */
	for (size_t i = link->path.witness_count; i-- > 0;)
		if (!can_probe(link, &link->path.witnesses[i].address))
			path_remove_witness(&link->path, i);
	if (!can_probe(link, &link->path.trial.witness))
		link->path.trial = (struct trial){.is_running = false};
	witness = budget_take_step(&link->network->budget, &link->path, clock_ms(CLOCK_MONOTONIC));
	if (witness)
		send_probe(link, witness);
	report_change(link, &before);
}

static void step(void *data)
{
	struct network *network = data;
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	struct watched_link *link = next_link(network, now_ms);

	/* A probe from an address that has just left would attract its traffic. */
	read_events(network);
	if (link && budget_step_ms(&network->budget, &link->path) <= now_ms)
		step_link(link, now_ms);
	schedule_step(network);
}

static struct watched_link *add_link(struct network *network, const char *netns,
				     const struct readiness_link *wanted)
{
	struct watched_link *link = xcalloc(1, sizeof(*link));

	*link = (struct watched_link){.network = network,
				      .family = wanted->address.family,
				      .interface = {.index = wanted->ifindex},
				      .use = {.is_probed = wanted->is_probed},
				      .fd = -1};
	(void)STR_CONCAT(link->netns, netns);
	refresh(link);
	ARRAY_PUSH(network->links, network->link_count, link);
	return link;
}

struct watched_link *network_use_link(struct network *network,
				      const struct readiness_findings *findings, size_t index)
{
	const struct readiness_link *wanted = &findings->links[index];
	struct watched_link *link = NULL;

	for (size_t i = 0; !link && i < network->link_count; i++)
		if (network->links[i]->interface.index == wanted->ifindex &&
		    network->links[i]->family == wanted->address.family &&
		    !strcmp(network->links[i]->netns, findings->netns))
			link = network->links[i];
	if (!link)
		link = add_link(network, findings->netns, wanted);
	link->next_use.is_used = true;
	link->next_use.is_serving |= findings->is_serving;
	link->next_use.is_probed |= wanted->is_probed;
	return link;
}

static void free_link(struct watched_link *link)
{
	if (link->fd >= 0)
		loop_unwatch(link->network->loop, link->fd);
	cleanup_close(&link->fd);
	addr_list_release(&link->addrs);
	free(link);
}

void network_drop_unused(struct network *network)
{
	size_t kept = 0;

	for (size_t i = 0; i < network->link_count; i++) {
		struct watched_link *link = network->links[i];

		if (!link->next_use.is_used) {
			free_link(link);
			continue;
		}
		link->is_outdated |= link->next_use.is_probed != link->use.is_probed;
		link->use = link->next_use;
		link->path.is_serving = link->use.is_serving;
		memset(&link->next_use, 0, sizeof(link->next_use));
		network->links[kept++] = link;
	}
	network->link_count = kept;
	schedule_step(network);
}

const struct link *watched_link_interface(const struct watched_link *link)
{
	return &link->interface;
}

const struct path *watched_link_path(const struct watched_link *link)
{
	return &link->path;
}

void watched_link_adopt_witness(struct watched_link *link, const struct inet *address)
{
	if (link->fd >= 0 && can_probe(link, address))
		(void)path_add_witness(&link->path, address);
}

void watched_link_start_trial(struct watched_link *link, const struct inet *witness)
{
	if (!witness)
		path_start_own_trial(&link->path);
	else if (link->fd >= 0 && can_probe(link, witness))
		path_start_trial(&link->path, witness);
	else
		link->path.trial.has_passed = false;
	schedule_step(link->network);
}

void watched_link_align_trial(struct watched_link *link)
{
	path_align_trial(&link->path, clock_ms(CLOCK_MONOTONIC));
	schedule_step(link->network);
}

int network_open(struct loop *loop, const struct network_ops *ops, void *data,
		 struct network **ret_network, struct fault *fault)
{
	AUTO_CLOSE int event_fd =
		addr_watch_open(RTMGRP_LINK | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE, fault);
	AUTO_FREE struct network *network = xcalloc(1, sizeof(*network));
	const int r = event_fd < 0 ? event_fd :
				     loop_watch(loop, event_fd, POLLIN, on_events, network);

	if (r)
		return fault_set_errno(fault, r, "cannot watch the network");
	*network = (struct network){.loop = loop,
				    .ops = ops,
				    .data = data,
				    .event_fd = TAKE_FD(event_fd),
				    .host_netns_fd =
					    open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
	loop_timer_init(&network->timer, loop, step, network);
	*ret_network = TAKE_PTR(network);
	return 0;
}

void network_close(struct network **network)
{
	AUTO_FREE struct network *closed = TAKE_PTR(*network);

	if (!closed)
		return;
	for (size_t i = 0; i < closed->link_count; i++)
		free_link(closed->links[i]);
	free((void *)closed->links);
	loop_timer_clear(&closed->timer);
	loop_unwatch(closed->loop, closed->event_fd);
	cleanup_close(&closed->event_fd);
	cleanup_close(&closed->host_netns_fd);
}
