// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/source_address.h"

#include <linux/if_addr.h>
#include <linux/netlink.h>
#include <sys/socket.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "net/netlink.h"

#define SOURCE_ADDRESS_CACHE_TTL_NS NS_PER_SEC
#define SOURCE_ADDRESS_QUERY_TIMEOUT_MS 1000
#define UNUSABLE_ADDRESS_FLAGS                                                                     \
	(IFA_F_TENTATIVE | IFA_F_DADFAILED | IFA_F_DEPRECATED | IFA_F_TEMPORARY)

const struct inet *source_address_choose_override(const struct addr_list *list,
						  const struct inet *chosen,
						  const struct inet *virtual)
{
	const struct addr *current = addr_list_find_next(list, chosen, 0, NULL);
	const struct inet *other_subnet = NULL;

	/* The kernel lists an interface's addresses of one scope from newest to oldest. */
	for (size_t i = list->count; current && i-- > 0;) {
		const struct addr *addr = &list->items[i];

		if (addr->ifindex != current->ifindex || addr->scope != current->scope ||
		    (addr->flags & UNUSABLE_ADDRESS_FLAGS) ||
		    inet_same_address(&addr->inet, virtual))
			continue;
		if (inet_in_net(chosen, &addr->inet, addr->inet.prefix))
			return addr == current ? NULL : &addr->inet;
		if (!other_subnet)
			other_subnet = &addr->inet;
	}
	return inet_same_address(chosen, virtual) ? other_subnet : NULL;
}

/* Connecting a UDP socket selects a source address and sends nothing. */
static bool kernel_source_address(const struct inet *destination, struct inet *ret_source)
{
	AUTO_CLOSE int fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_storage name;
	socklen_t length = sockaddr_from_inet(destination, 1, &name);

	if (fd < 0 || connect(fd, (const struct sockaddr *)&name, length) < 0 ||
	    getsockname(fd, (struct sockaddr *)&name, &length) < 0)
		return false;
	return inet_from_sockaddr((const struct sockaddr *)&name, ret_source);
}

const struct inet *source_address_find_override(struct source_address_cache *cache,
						const struct inet *destination,
						const struct inet *virtual)
{
	const struct deadline deadline = deadline_in(SOURCE_ADDRESS_QUERY_TIMEOUT_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct inet chosen;

	if (!kernel_source_address(destination, &chosen) || inet_same_address(&chosen, destination))
		return NULL;
	if (clock_ns(CLOCK_MONOTONIC) - cache->read_at > SOURCE_ADDRESS_CACHE_TTL_NS ||
	    !addr_list_find_next(&cache->host_ipv6_addresses, &chosen, 0, NULL)) {
		addr_list_release(&cache->host_ipv6_addresses);
		cache->read_at = clock_ns(CLOCK_MONOTONIC);
		if (!netlink_open(&netlink, NETLINK_ROUTE, &deadline, NULL))
			(void)addr_list(&netlink, AF_INET6, NULL, &cache->host_ipv6_addresses);
	}
	return source_address_choose_override(&cache->host_ipv6_addresses, &chosen, virtual);
}
