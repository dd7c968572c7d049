// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/client_link.h"

#include <errno.h>
#include <linux/if.h>
#include <linux/netlink.h>

#include "balancer/lb_config.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "ipvs/director/ranking.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/route.h"

#define CLIENT_LINK_NETLINK_TIMEOUT_MS 1000

/* A snapshot of this node's interfaces and addresses. */
struct host_network {
	struct deadline deadline;
	struct netlink netlink;
	struct link_list links;
	struct addr_list addresses;
	bool *is_virtual; /* indexed like `addresses`: it belongs to a virtual service */
};

static void host_network_release(struct host_network *network)
{
	netlink_close(&network->netlink);
	link_list_release(&network->links);
	addr_list_release(&network->addresses);
	free(network->is_virtual);
}

/* Returns the address of the i-th service, or NULL if it has none or repeats the previous one. */
static const struct inet *distinct_service_address(const struct lb_config *lb_config, size_t i)
{
	const struct ipvs_key *key = &lb_config->services[i].ipvs.key;
	const struct ipvs_key *previous = i ? &lb_config->services[i - 1].ipvs.key : NULL;

	if (key->fwmark ||
	    (previous && !previous->fwmark && inet_same(&previous->address, &key->address)))
		return NULL;
	return &key->address;
}

static int host_network_load(struct host_network *network, const struct lb_config *lb_config)
{
	int r;

	network->deadline = deadline_in(CLIENT_LINK_NETLINK_TIMEOUT_MS);
	r = netlink_open(&network->netlink, NETLINK_ROUTE, &network->deadline, NULL);
	if (!r)
		r = link_list(&network->netlink, NULL, &network->links);
	if (!r)
		r = addr_list(&network->netlink, AF_UNSPEC, NULL, &network->addresses);
	if (r)
		return r;
	addr_list_index(&network->addresses);
	network->is_virtual = calloc(network->addresses.count + 1, sizeof(*network->is_virtual));
	if (!network->is_virtual)
		return -ENOMEM;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = distinct_service_address(lb_config, i);
		const struct addr *copy = NULL;

		while (address && (copy = addr_list_next(&network->addresses, address, 0, copy)))
			network->is_virtual[copy - network->addresses.items] = true;
	}
	return 0;
}

/*
 * Returns the interface with a host address in the smallest subnet that contains the address, or NULL.
 * Of several such interfaces, it prefers one with a carrier.
 */
static const struct link *client_link_by_subnet(const struct host_network *network,
						const struct inet *address)
{
	const struct link *best = NULL;
	int bits = 0;

	for (size_t i = 0; i < network->addresses.count; i++) {
		const struct addr *host = &network->addresses.items[i];
		const struct link *link;

		if (network->is_virtual[i] || host->inet.family != address->family ||
		    host->inet.prefix < bits ||
		    !inet_in_net(address, &host->inet, host->inet.prefix))
			continue;
		link = link_list_find(&network->links, host->ifindex);
		if (!link || (link->flags & IFF_LOOPBACK))
			continue;
		if (!best || host->inet.prefix > bits || link_has_carrier(link))
			best = link;
		bits = host->inet.prefix;
	}
	return best;
}

/* Returns the interface that holds the address, the loopback only if no other does, or NULL. */
static const struct link *client_link_by_address(const struct host_network *network,
						 const struct inet *address)
{
	const struct link *link = NULL;
	const struct addr *copy = NULL;

	while ((!link || (link->flags & IFF_LOOPBACK)) &&
	       (copy = addr_list_next(&network->addresses, address, 0, copy)))
		link = link_list_find(&network->links, copy->ifindex);
	return link;
}

void client_link_update_report(const struct lb_config *lb_config, struct buf *links)
{
	CLEANUP(host_network_release) struct host_network network = {.netlink = NETLINK_INIT};
	bool cleared = false;

	if (host_network_load(&network, lb_config))
		return;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = distinct_service_address(lb_config, i);
		const struct link *holder = address ? client_link_by_address(&network, address) :
						      NULL;

		if (!holder)
			continue;
		if (!cleared)
			buf_release(links);
		cleared = true;
		if (!client_link_by_subnet(&network, address))
			ranking_add_link(links, address, holder->name);
	}
}

/* Returns whether the route to the address uses an interface with a carrier. */
static bool client_link_is_routed(struct host_network *network, struct inet address)
{
	const struct link *link;
	struct route route;

	address.prefix = inet_bits(address.family);
	if (route_lookup(&network->netlink, &address, &route))
		return false;
	link = link_list_find(&network->links, route.ifindex);
	return link && link_has_carrier(link);
}

/* Returns whether the interface that the active director names for the address is usable here. */
static bool named_client_link_is_usable(struct host_network *network, const struct inet *address,
					const struct buf *others, size_t count)
{
	for (size_t i = 0; i < network->links.count; i++) {
		const struct link *link = &network->links.items[i];

		/* Packets for an address on the loopback arrive on some other interface. */
		if (link_has_carrier(link) &&
		    ranking_lists_link(others, count, address, link->name))
			return !(link->flags & IFF_LOOPBACK) ||
			       client_link_is_routed(network, *address);
	}
	return false;
}

bool client_link_is_up(const struct lb_config *lb_config, bool active, const struct buf *others,
		       size_t count)
{
	CLEANUP(host_network_release) struct host_network network = {.netlink = NETLINK_INIT};

	if (host_network_load(&network, lb_config))
		return active;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = distinct_service_address(lb_config, i);
		const struct link *link;

		if (!address)
			continue;
		link = client_link_by_subnet(&network, address);
		if (!link && active)
			link = client_link_by_address(&network, address);
		if (link ? !link_has_carrier(link) :
			   !active &&
				    !named_client_link_is_usable(&network, address, others, count))
			return false;
	}
	return true;
}
