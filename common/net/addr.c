// SPDX-License-Identifier: BSD-3-Clause

#include "net/addr.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/if_addrlabel.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "base/fault.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/sysctl.h"

#define ADDR_EVENT_BUFFER_SIZE 8192

static const unsigned short addr_attr_min_sizes[IFA_FLAGS + 1] = {
	[IFA_CACHEINFO] = sizeof(struct ifa_cacheinfo),
	[IFA_FLAGS] = 4,
};

int addr_decode(const struct nlmsghdr *message, struct addr *ret_addr)
{
	const struct nlattr *table[IFA_FLAGS + 1];
	const struct ifaddrmsg *ifa = NLMSG_DATA(message);
	struct addr addr = ADDR_INIT;
	struct inet peer = {.family = 0};

	if ((message->nlmsg_type != RTM_NEWADDR && message->nlmsg_type != RTM_DELADDR) ||
	    netlink_parse_attrs(message, sizeof(*ifa), addr_attr_min_sizes, IFA_FLAGS, table))
		return -EBADMSG;
	if (ifa->ifa_family != AF_INET && ifa->ifa_family != AF_INET6)
		return -EBADMSG;
	/* IFA_ADDRESS is the peer if it differs from IFA_LOCAL, and otherwise the local address. */
	if (ifa->ifa_prefixlen > inet_address_bits(ifa->ifa_family) ||
	    nlattr_inet(table[IFA_LOCAL] ?: table[IFA_ADDRESS], ifa->ifa_family, &addr.inet) ||
	    nlattr_inet(table[IFA_ADDRESS], ifa->ifa_family, &peer) ||
	    nlattr_inet(table[IFA_BROADCAST], ifa->ifa_family, &addr.broadcast) ||
	    !addr.inet.family)
		return -EBADMSG;
	addr.inet.prefix = peer.prefix = ifa->ifa_prefixlen;
	if (peer.family && !inet_same_address(&addr.inet, &peer))
		addr.peer = peer;
	addr.ifindex = (int)ifa->ifa_index;
	addr.scope = ifa->ifa_scope;
	addr.flags = nlattr_u32(table[IFA_FLAGS], ifa->ifa_flags);
	nlattr_string(table[IFA_LABEL], sizeof(addr.label), addr.label);
	if (table[IFA_CACHEINFO]) {
		const struct ifa_cacheinfo *lifetimes = NLATTR_DATA(table[IFA_CACHEINFO]);

		addr.preferred_lft = lifetimes->ifa_prefered;
		addr.valid_lft = lifetimes->ifa_valid;
	}
	*ret_addr = addr;
	return 0;
}

static int parse_dump_item(const struct nlmsghdr *message, const void *filter, void *ret_item)
{
	const struct ifaddrmsg *header = NLMSG_DATA(message);

	/* A dump of all families also includes non-IP addresses, such as MCTP. */
	if (NLMSG_PAYLOAD(message, 0) >= sizeof(*header) && header->ifa_family != AF_INET &&
	    header->ifa_family != AF_INET6)
		return NETLINK_SKIP_ITEM;
	return addr_decode(message, ret_item);
}

int addr_list(struct netlink *netlink, int family, struct fault *fault, struct addr_list *ret_list)
{
	struct dump_collector array = {.item_size = sizeof(struct addr), .parse = parse_dump_item};
	struct ifaddrmsg *header = netlink_begin(netlink, RTM_GETADDR, 0, sizeof(*header));
	int error;

	header->ifa_family = (unsigned char)family;
	error = netlink_dump_array(netlink, &array, fault);
	if (error)
		fault_prepend(fault, "cannot list the addresses: ");
	*ret_list = (struct addr_list){.items = array.items, .count = array.count};
	return error;
}

void addr_list_release(struct addr_list *list)
{
	free(list->items);
	hash_index_release(&list->by_address);
	*list = ADDR_LIST_INIT;
}

void addr_list_build_index(struct addr_list *list)
{
	hash_index_allocate(&list->by_address, list->count);
	for (size_t i = list->count; i-- > 0;)
		hash_index_add(&list->by_address, inet_hash(&list->items[i].inet), i);
}

const struct addr *addr_list_find_next(const struct addr_list *list, const struct inet *inet,
				       int index, const struct addr *previous)
{
	const struct hash_index *lookup = &list->by_address;
	size_t i = previous ? hash_index_next(lookup, (size_t)(previous - list->items)) :
			      hash_index_first(lookup, inet_hash(inet));

	for (; i < list->count; i = hash_index_next(lookup, i)) {
		const struct addr *addr = &list->items[i];

		if (inet_same_address(&addr->inet, inet) && (!index || addr->ifindex == index))
			return addr;
	}
	return NULL;
}

/* Appends the attributes that do not identify the address, which a deletion therefore omits. */
static void addr_put_optional_attrs(struct nlmsghdr *message, const struct addr *addr)
{
	const struct ifa_cacheinfo lifetimes = {
		.ifa_prefered = addr->preferred_lft,
		.ifa_valid = addr->valid_lft ? addr->valid_lft : ADDR_FOREVER,
	};

	netlink_put_inet_get_prefix(message, IFA_BROADCAST, &addr->broadcast);
	if (addr->flags)
		NETLINK_PUT(message, IFA_FLAGS, uint32_t, addr->flags);
	if (lifetimes.ifa_prefered != ADDR_FOREVER || lifetimes.ifa_valid != ADDR_FOREVER)
		netlink_put(message, IFA_CACHEINFO, sizeof(lifetimes), &lifetimes);
}

static int addr_change(struct netlink *netlink, unsigned int type, unsigned int flags,
		       const struct addr *addr, struct fault *fault)
{
	static const int exists[] = {EEXIST, 0}, absent[] = {EADDRNOTAVAIL, ENODEV, ENXIO, 0};
	const bool add = type == RTM_NEWADDR;
	struct ifaddrmsg *header = netlink_begin(netlink, type, flags, sizeof(*header));
	struct nlmsghdr *message = netlink_current_request(netlink);
	char link[LINK_NAME_MAX + 8], text[INET_TEXT_MAX];
	int error, disabled = 0;

	header->ifa_family = (unsigned char)addr->inet.family;
	header->ifa_scope = addr->scope;
	header->ifa_index = (unsigned int)addr->ifindex;
	header->ifa_prefixlen = netlink_put_inet_get_prefix(message, IFA_LOCAL, &addr->inet);
	netlink_put_inet_get_prefix(message, IFA_ADDRESS,
				    addr->peer.family ? &addr->peer : &addr->inet);
	if (addr->label[0])
		netlink_put_string(message, IFA_LABEL, addr->label);
	if (add)
		addr_put_optional_attrs(message, addr);
	error = netlink_request_idempotent(netlink, add ? exists : absent,
					   add ? ADDR_EXISTS : ADDR_ABSENT, fault);
	if (error >= 0)
		return error;
	(void)ifindex_to_name(addr->ifindex, link);
	/* The kernel only reports EACCES, which would suggest a missing privilege. */
	if (add && error == -EACCES && addr->inet.family == AF_INET6)
		(void)sysctl_link_read(AF_INET6, link, "disable_ipv6", NULL, &disabled);
	if (disabled)
		return fault_set(
			fault, FAULT_GENERIC, error,
			"cannot add %s: IPv6 is disabled, net.ipv6.conf.%s.disable_ipv6 is %d",
			inet_text(&addr->inet, text), link, disabled);
	fault_prepend(fault, "%s: the kernel refused to %s %s: ", link, add ? "add" : "delete",
		      inet_text(&addr->inet, text));
	return error;
}

bool addr_is_ipv4_primary(const struct addr *addr)
{
	return addr->inet.family == AF_INET && !(addr->flags & IFA_F_SECONDARY);
}

bool addr_shares_subnet(const struct addr *addr, const struct addr *other)
{
	return addr->ifindex == other->ifindex && addr->inet.prefix == other->inet.prefix &&
	       inet_in_net(&addr->inet, &other->inet, other->inet.prefix);
}

int addr_add(struct netlink *netlink, const struct addr *addr, struct fault *fault)
{
	return addr_change(netlink, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, addr, fault);
}

int addr_add_or_replace(struct netlink *netlink, const struct addr *addr, struct fault *fault)
{
	return addr_change(netlink, RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE, addr, fault);
}

int addr_delete(struct netlink *netlink, const struct addr *addr, struct fault *fault)
{
	return addr_change(netlink, RTM_DELADDR, 0, addr, fault);
}

int addrlabel_change(struct netlink *netlink, const struct inet *network, uint32_t label, bool add,
		     struct fault *fault)
{
	static const int exists[] = {EEXIST, 0}, absent[] = {ESRCH, ENOENT, 0};
	struct ifaddrlblmsg *header =
		netlink_begin(netlink, add ? RTM_NEWADDRLABEL : RTM_DELADDRLABEL,
			      add ? NLM_F_CREATE | NLM_F_EXCL : 0, sizeof(*header));
	struct nlmsghdr *message = netlink_current_request(netlink);
	char text[INET_TEXT_MAX];
	int error;

	header->ifal_family = AF_INET6;
	header->ifal_prefixlen = netlink_put_inet_get_prefix(message, IFAL_ADDRESS, network);
	NETLINK_PUT(message, IFAL_LABEL, uint32_t, label);
	error = netlink_request_idempotent(netlink, add ? exists : absent,
					   add ? ADDR_EXISTS : ADDR_ABSENT, fault);
	if (error < 0)
		fault_prepend(fault, "the kernel refused to %s the address label %u of %s: ",
			      add ? "add" : "delete", label, inet_text(network, text));
	return error;
}

static int addrlabel_read_prefixlen(const struct nlmsghdr *message, void *data)
{
	const struct ifaddrlblmsg *header = NLMSG_DATA(message);

	if (NLMSG_PAYLOAD(message, 0) < sizeof(*header))
		return -EBADMSG;
	*(int *)data = header->ifal_prefixlen;
	return 0;
}

int addrlabel_check_host_entry(struct netlink *netlink, const struct inet *address,
			       struct fault *fault)
{
	int prefix = 0, error;
	const struct netlink_reply_handler handler = {.on_message = addrlabel_read_prefixlen,
						      .data = &prefix};
	struct ifaddrlblmsg *header = netlink_begin(netlink, RTM_GETADDRLABEL, 0, sizeof(*header));

	/* The kernel replies with the longest matching entry. */
	header->ifal_family = AF_INET6;
	header->ifal_prefixlen = (unsigned char)inet_address_bits(AF_INET6);
	netlink_put(netlink_current_request(netlink), IFAL_ADDRESS, 16, address->bytes);
	error = netlink_query(netlink, &handler, fault);
	if (error && error != -ESRCH) {
		fault_prepend(fault, "cannot query the address labels: ");
		return error;
	}
	return prefix == inet_address_bits(AF_INET6) ? 0 : ADDR_ABSENT;
}

int addr_watch_open(unsigned int groups, struct fault *fault)
{
	struct sockaddr_nl name = {.nl_family = AF_NETLINK,
				   .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | groups};
	AUTO_CLOSE int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);

	if (fd < 0 || bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		return fault_set_errno(fault, -errno, "cannot subscribe to network changes");
	return TAKE_FD(fd);
}

int addr_watch_read(int fd, void (*deleted)(const struct addr *, void *), void *data)
{
	alignas(NLMSG_ALIGNTO) unsigned char bytes[ADDR_EVENT_BUFFER_SIZE];

	for (;;) {
		struct sockaddr_nl from = {.nl_family = AF_UNSPEC};
		socklen_t from_length = sizeof(from);
		ssize_t n = TEMP_FAILURE_RETRY(recvfrom(fd, bytes, sizeof(bytes), MSG_DONTWAIT,
							(struct sockaddr *)&from, &from_length));
		struct netlink_iter iter = {bytes, (size_t)n};
		const struct nlmsghdr *message;
		struct addr addr;

		if (n < 0)
			return errno == EAGAIN ? 0 : -errno;
		while (deleted && from.nl_pid == 0 && (message = netlink_next_message(&iter)))
			if (message->nlmsg_type == RTM_DELADDR && !addr_decode(message, &addr))
				deleted(&addr, data);
	}
}
