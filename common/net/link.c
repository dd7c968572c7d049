// SPDX-License-Identifier: BSD-3-Clause

#include "net/link.h"

#include <errno.h>
#include <net/if.h>
#include <linux/if.h>
#include <linux/if_link.h>
#include <linux/ipv6.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "net/netlink.h"

static const unsigned short link_attr_min_sizes[IFLA_LINK_NETNSID + 1] = {
	[IFLA_LINK] = 4,
	[IFLA_MASTER] = 4,
	[IFLA_OPERSTATE] = 1,
};

/* The IPv6 settings are an array (linux/ipv6.h) nested in the per-family attributes. */
static int link_read_ipv6_forwarding(const struct nlattr *families, bool *ret_forwarding)
{
	static const unsigned short min_sizes[IFLA_INET6_CONF + 1] = {
		[IFLA_INET6_CONF] = (DEVCONF_FORWARDING + 1) * sizeof(int),
	};
	const struct nlattr *family[AF_INET6 + 1], *nested[IFLA_INET6_CONF + 1];

	if (netlink_parse_nested(families, NULL, AF_INET6, family) ||
	    netlink_parse_nested(family[AF_INET6], min_sizes, IFLA_INET6_CONF, nested))
		return -EBADMSG;
	if (nested[IFLA_INET6_CONF])
		*ret_forwarding =
			((const int *)NLATTR_DATA(nested[IFLA_INET6_CONF]))[DEVCONF_FORWARDING];
	return 0;
}

static int link_read_macs(const struct nlattr *const *table, struct link *link)
{
	const struct nlattr *address = table[IFLA_ADDRESS], *broadcast = table[IFLA_BROADCAST];
	size_t length = address ? NLATTR_DATA_SIZE(address) : 0;

	if (length > LINK_ADDRESS_MAX)
		return -EBADMSG;
	link->mac_length = length;
	if (length)
		memcpy(link->mac, NLATTR_DATA(address), length);
	if (broadcast && NLATTR_DATA_SIZE(broadcast) == length)
		memcpy(link->broadcast_mac, NLATTR_DATA(broadcast), length);
	return 0;
}

static int link_read_vrf(const struct nlattr *info, struct link *link)
{
	const struct nlattr *nested[IFLA_INFO_SLAVE_KIND + 1];
	char kind[LINK_NAME_MAX], master_kind[LINK_NAME_MAX];

	if (netlink_parse_nested(info, NULL, IFLA_INFO_SLAVE_KIND, nested))
		return -EBADMSG;
	nlattr_string(nested[IFLA_INFO_KIND], sizeof(kind), kind);
	nlattr_string(nested[IFLA_INFO_SLAVE_KIND], sizeof(master_kind), master_kind);
	if (!strcmp(kind, "vrf"))
		link->vrf_index = link->index;
	else if (!strcmp(master_kind, "vrf"))
		link->vrf_index = link->master_index;
	return 0;
}

int link_decode(const struct nlmsghdr *message, struct link *ret_link)
{
	const struct nlattr *table[IFLA_LINK_NETNSID + 1];
	const struct ifinfomsg *header = NLMSG_DATA(message);
	struct link link = {.index = 0};

	if (message->nlmsg_type != RTM_NEWLINK ||
	    netlink_parse_attrs(message, sizeof(*header), link_attr_min_sizes, IFLA_LINK_NETNSID,
				table))
		return -EBADMSG;
	if (header->ifi_index <= 0)
		return -EBADMSG;
	link.index = header->ifi_index;
	link.flags = header->ifi_flags;
	link.arphrd_type = header->ifi_type;
	nlattr_string(table[IFLA_IFNAME], sizeof(link.name), link.name);
	link.master_index = (int)nlattr_u32(table[IFLA_MASTER], 0);
	link.parent_in_other_netns = table[IFLA_LINK_NETNSID];
	if (!link.parent_in_other_netns)
		link.parent_index = (int)nlattr_u32(table[IFLA_LINK], 0);
	if (link_read_macs(table, &link) || link_read_vrf(table[IFLA_LINKINFO], &link) ||
	    link_read_ipv6_forwarding(table[IFLA_AF_SPEC], &link.ipv6_forwarding))
		return -EBADMSG;
	*ret_link = link;
	return 0;
}

bool link_is_up(const struct link *link)
{
	return link->flags & IFF_UP;
}

bool link_has_carrier(const struct link *link)
{
	return link->flags & IFF_LOWER_UP;
}

static void link_begin_request(struct netlink *netlink, int index)
{
	struct ifinfomsg *header = netlink_begin(netlink, RTM_GETLINK, 0, sizeof(*header));

	header->ifi_index = index;
	NETLINK_PUT(netlink_current_request(netlink), IFLA_EXT_MASK, uint32_t,
		    RTEXT_FILTER_SKIP_STATS);
}

static int link_on_reply(const struct nlmsghdr *message, void *data)
{
	return link_decode(message, data);
}

static int link_query(struct netlink *netlink, struct fault *fault, struct link *ret_link)
{
	struct link link = {.index = 0};
	const struct netlink_reply_handler handler = {.on_message = link_on_reply, .data = &link};
	int error = netlink_query(netlink, &handler, fault);

	if (error == -ENODEV || (!error && !link.index))
		return fault_set(fault, FAULT_GENERIC, -ENODEV, "no such network interface");
	if (!error)
		*ret_link = link;
	return error;
}

int link_by_name(struct netlink *netlink, const char *name, struct fault *fault,
		 struct link *ret_link)
{
	size_t length = strlen(name);
	int error;

	if (!length || length >= ALTIFNAMSIZ)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"\"%.40s\" is not a valid interface name: it must have 1 to %d characters",
			name, ALTIFNAMSIZ - 1);
	link_begin_request(netlink, 0);
	/*
	 * Both attributes match primary and alternative names, but kernels before 5.5 know only
	 * IFLA_IFNAME.
	 */
	netlink_put_string(netlink_current_request(netlink),
			   length < LINK_NAME_MAX ? IFLA_IFNAME : IFLA_ALT_IFNAME, name);
	error = link_query(netlink, fault, ret_link);
	if (error)
		fault_prepend(fault, "%s: ", name);
	return error;
}

int link_by_index(struct netlink *netlink, int index, struct link *ret_link)
{
	link_begin_request(netlink, index);
	return link_query(netlink, NULL, ret_link);
}

static void link_list_build_index(struct link_list *list)
{
	hash_index_allocate(&list->by_ifindex, list->count);
	for (size_t i = list->count; i-- > 0;)
		hash_index_add(&list->by_ifindex, (uint64_t)list->items[i].index, i);
}

int link_list_add(struct link_list *list, const struct link *link)
{
	if (!ARRAY_APPEND(list->items, list->count))
		return -ENOMEM;
	list->items[list->count - 1] = *link;
	if (list->count > list->by_ifindex.capacity)
		link_list_build_index(list);
	else
		hash_index_add(&list->by_ifindex, (uint64_t)link->index, list->count - 1);
	return 0;
}

static int parse_dump_item(const struct nlmsghdr *message, const void *filter, void *ret_item)
{
	return link_decode(message, ret_item);
}

int link_list(struct netlink *netlink, struct fault *fault, struct link_list *ret_list)
{
	struct dump_collector array = {.item_size = sizeof(struct link), .parse = parse_dump_item};
	int error;

	link_begin_request(netlink, 0);
	error = netlink_dump_array(netlink, &array, fault);
	if (error)
		fault_prepend(fault, "cannot list the network interfaces: ");
	*ret_list = (struct link_list){.items = array.items, .count = array.count};
	link_list_build_index(ret_list);
	return error;
}

const struct link *link_list_find(const struct link_list *list, int index)
{
	const struct hash_index *lookup = &list->by_ifindex;

	for (size_t i = hash_index_first(lookup, (uint64_t)index); i < list->count;
	     i = hash_index_next(lookup, i))
		if (list->items[i].index == index)
			return &list->items[i];
	return NULL;
}

void link_list_release(struct link_list *list)
{
	free(list->items);
	hash_index_release(&list->by_ifindex);
	*list = LINK_LIST_INIT;
}

int link_bring_up(struct netlink *netlink, const struct link *link, struct fault *fault)
{
	struct ifinfomsg *header = netlink_begin(netlink, RTM_NEWLINK, 0, sizeof(*header));
	int error;

	header->ifi_index = link->index;
	header->ifi_flags = IFF_UP;
	header->ifi_change = IFF_UP;
	error = netlink_request_with_ack(netlink, fault);
	if (error)
		fault_prepend(fault,
			      "%s: the kernel refused to bring the interface up: ", link->name);
	return error;
}

const char *ifindex_to_name(int index, char text[LINK_NAME_MAX + 8])
{
	if (index <= 0 || !if_indextoname((unsigned int)index, text))
		(void)snprintf(text, LINK_NAME_MAX + 8, "link %d", index);
	return text;
}

const char *link_mac_text(const unsigned char *address, size_t length,
			  char text[LINK_ADDRESS_TEXT_MAX])
{
	static const char digits[] = "0123456789abcdef";
	char *at = text;

	/* A vip monitor calls this, and snprintf() would add about 100 KiB to its memory. */
	for (size_t i = 0; i < length && i < LINK_ADDRESS_MAX; i++) {
		if (i)
			*at++ = ':';
		*at++ = digits[address[i] >> 4];
		*at++ = digits[address[i] & 15];
	}
	*at = '\0';
	return text;
}
