// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/forwarding.h"

#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>

#include "base/fault.h"
#include "lvs/ipvs.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/route.h"
#include "net/sysctl.h"

#define FORWARDING_KEY "forwarding"

static bool forwarding_is_off(const char *link)
{
	struct fault fault = FAULT_INIT;
	int value;

	return !sysctl_link_read(AF_INET, link, FORWARDING_KEY, &fault, &value) && !value;
}

/* Adds the interface that leads to the server, unless the server is local or has no route. */
static int forwarding_add_link(struct netlink *netlink, struct inet server, struct link_list *links)
{
	struct fault fault = FAULT_INIT;
	struct route route;
	struct link link;

	server.prefix = inet_bits(AF_INET);
	if (route_leading_to(netlink, &server, &route) || route.type != RTN_UNICAST ||
	    link_list_find(links, route.index) ||
	    link_by_index(netlink, route.index, &fault, &link))
		return 0;
	return link_list_add(links, &link);
}

/* Lists the interfaces that lead to the table's NAT real servers. Returns 0, or -errno with the fault set. */
static int forwarding_links(const struct ipvs_table *table, const struct deadline *deadline,
			    struct link_list *links, struct fault *fault)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	const int r = netlink_open(&netlink, NETLINK_ROUTE, deadline, fault);

	for (size_t i = 0; !r && i < table->count; i++)
		for (size_t n = 0; n < table->services[i].count; n++) {
			const struct ipvs_server *server = &table->services[i].servers[n];

			if (server->forward == IPVS_MASQ && server->address.family == AF_INET &&
			    forwarding_add_link(&netlink, server->address, links))
				return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
		}
	return r;
}

void forwarding_check(const struct ipvs_table *table, const struct deadline *deadline,
		      struct fault *finding)
{
	AUTO_LINK_LIST struct link_list links = LINK_LIST_INIT;
	struct fault fault = FAULT_INIT;

	/* conf/all/forwarding is another name of ip_forward. */
	if (forwarding_is_off("all") || forwarding_links(table, deadline, &links, &fault))
		return;
	for (size_t i = 0; i < links.count; i++)
		if (forwarding_is_off(links.items[i].name)) {
			(void)fault_set(
				finding, FAULT_GENERIC, 0,
				"/proc/sys/net/ipv4/conf/%s/forwarding is 0 and should be 1 for the replies of NAT real servers",
				links.items[i].name);
			return;
		}
}

int forwarding_enable(const struct ipvs_table *table, const struct deadline *deadline,
		      struct fault *fault)
{
	AUTO_LINK_LIST struct link_list links = LINK_LIST_INIT;
	int r = forwarding_links(table, deadline, &links, fault);

	for (size_t i = 0; !r && i < links.count; i++)
		if (forwarding_is_off(links.items[i].name))
			r = sysctl_link_write(AF_INET, links.items[i].name, FORWARDING_KEY, 1,
					      fault);
	return r;
}
