// SPDX-License-Identifier: BSD-3-Clause

#include "floatip/local_address.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "floatip/config.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "ocf/call.h"

static struct addr local_address_addr(const struct floatip_config *config, int index)
{
	struct addr addr = ADDR_INIT;

	addr.index = index;
	addr.inet = config->ip;
	addr.inet.prefix = inet_bits(config->ip.family);
	addr.flags = config->ip.family == AF_INET6 ? IFA_F_NODAD : 0;
	if (config->iflabel && config->ip.family == AF_INET)
		(void)snprintf(addr.label, sizeof(addr.label), "%s:%s", floatip_interface(config),
			       config->iflabel);
	return addr;
}

int local_address_add(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct link link = {.index = 0};
	struct addr addr;
	int r;

	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = link_by_name(&netlink, floatip_interface(config), &call->fault, &link);
	if (!r) {
		addr = local_address_addr(config, link.index);
		r = addr_add(&netlink, &addr, &call->fault);
	}
	return r < 0 ? r : 0;
}

int local_address_check(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct link link = {.index = 0};
	int r;

	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = link_by_name(&netlink, floatip_interface(config), &call->fault, &link);
	if (r)
		fault_prefix(&call->fault, "interface: ");
	else if (!(link.flags & IFF_UP))
		r = fault_set(&call->fault, FAULT_GENERIC, -ENETDOWN,
			      "interface %s is down, so traffic for the address cannot arrive",
			      link.name);
	return r;
}

const char *local_address_mac(const struct call *call, const struct floatip_config *config,
			      char mac[LINK_ADDRESS_TEXT_MAX])
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct fault fault = FAULT_INIT;
	struct link link = {.index = 0};

	if (!floatip_interface(config) ||
	    netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &fault) ||
	    link_by_name(&netlink, floatip_interface(config), &fault, &link) ||
	    !link.address_length)
		return NULL;
	(void)link_address_text(link.address, link.address_length, mac);
	return mac[strspn(mac, "0:")] ? mac : NULL;
}

int local_address_remove(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	const struct addr *a = NULL;
	int r;

	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = addr_list(&netlink, config->ip.family, &call->fault, &list);
	while (r >= 0 && (a = addr_list_next(&list, &config->ip, 0, a)))
		r = addr_delete(&netlink, a, &call->fault);
	return r < 0 ? r : 0;
}

int local_address_find(struct call *call, const struct floatip_config *config, bool *ret_there)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	int r;

	*ret_there = true;
	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = addr_list(&netlink, config->ip.family, &call->fault, &list);
	if (!r)
		*ret_there = addr_list_next(&list, &config->ip, 0, NULL) != NULL;
	return r;
}
