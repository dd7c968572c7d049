// SPDX-License-Identifier: BSD-3-Clause

#include "net/nexthop.h"

#include <errno.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/fault.h"
#include "net/netlink.h"

static const unsigned short nexthop_minimums[NHA_GATEWAY + 1] = {
	[NHA_ID] = 4,
	[NHA_OIF] = 4,
};

int nexthop_read(const struct nlmsghdr *message, struct nexthop *ret_nexthop)
{
	const struct nlattr *table[NHA_GATEWAY + 1], *gateway, *group;
	const struct nhmsg *header = NLMSG_DATA(message);
	struct nexthop hop = {.id = 0};
	int error;

	if (message->nlmsg_type != RTM_NEWNEXTHOP)
		return -EBADMSG;
	error = netlink_attributes(message, sizeof(*header), nexthop_minimums, NHA_GATEWAY, table);
	if (error)
		return error;
	hop.id = netlink_u32(table[NHA_ID], 0);
	hop.index = (int)netlink_u32(table[NHA_OIF], 0);
	gateway = table[NHA_GATEWAY];
	group = table[NHA_GROUP];
	if (group && NETLINK_SIZE(group) >= sizeof(struct nexthop_grp))
		hop.first = ((const struct nexthop_grp *)NETLINK_DATA(group))->id;
	if (gateway && header->nh_family != AF_INET && header->nh_family != AF_INET6)
		return -EBADMSG;
	if (gateway && NETLINK_SIZE(gateway) != inet_size(header->nh_family))
		return -EBADMSG;
	if (gateway)
		hop.gateway = inet_from_bytes(header->nh_family, NETLINK_DATA(gateway));
	*ret_nexthop = hop;
	return 0;
}

static int nexthop_list_take(const struct nlmsghdr *message, void *data)
{
	struct nexthop_list *list = data;
	int error = netlink_grow(&list->items, list->count, sizeof(*list->items), &list->room);

	if (!error)
		error = nexthop_read(message, &list->items[list->count]);
	if (!error)
		list->count++;
	return error;
}

static void nexthop_list_clear(void *data)
{
	((struct nexthop_list *)data)->count = 0;
}

int nexthop_list(struct netlink *netlink, struct fault *fault, struct nexthop_list *ret_list)
{
	AUTO_NEXTHOP_LIST struct nexthop_list list = NEXTHOP_LIST_INIT;
	const struct netlink_sink sink = {nexthop_list_take, nexthop_list_clear, &list};
	int error;

	(void)netlink_begin(netlink, RTM_GETNEXTHOP, 0, sizeof(struct nhmsg));
	error = netlink_dump(netlink, &sink, fault);
	if (error) {
		fault_prefix(fault, "cannot list the next hops: ");
		return error;
	}
	*ret_list = list;
	list = NEXTHOP_LIST_INIT;
	return 0;
}

void nexthop_list_release(struct nexthop_list *list)
{
	free(list->items);
	*list = NEXTHOP_LIST_INIT;
}

static const struct nexthop *nexthop_list_seek(const struct nexthop_list *list, uint32_t id)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].id == id)
			return &list->items[i];
	return NULL;
}

/* The kernel does not allow nested groups. */
const struct nexthop *nexthop_list_find(const struct nexthop_list *list, uint32_t id)
{
	const struct nexthop *hop = nexthop_list_seek(list, id);

	return hop && hop->first ? nexthop_list_seek(list, hop->first) : hop;
}
