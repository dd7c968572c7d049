// SPDX-License-Identifier: BSD-3-Clause

#include "vip/wanted_addr.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "vip/config.h"
#include "vip/snapshot.h"

#define BROADCAST_PREFIX_LENGTH_MAX 30 /* longer IPv4 prefixes have no broadcast (RFC 3021) */
#define LOOPBACK_NET_PREFIX_LENGTH 8   /* 127.0.0.0/8 */

/*
 * Derives the prefix length from another address on the interface. This is needed while the interface
 * is down, because it then has addresses but no routes. Returns the length or INET_NO_PREFIX.
 */
static int wanted_addr_infer_prefix(const struct net_snapshot *snapshot, const struct addr *wanted)
{
	int bits = INET_NO_PREFIX;

	for (size_t i = 0; i < snapshot->addrs.count; i++) {
		const struct addr *addr = &snapshot->addrs.items[i];

		if (addr->ifindex == wanted->ifindex && addr->inet.prefix > bits &&
		    addr->inet.prefix < inet_address_bits(addr->inet.family) &&
		    !inet_same_address(&addr->inet, &wanted->inet) &&
		    inet_in_net(&wanted->inet, &addr->inet, addr->inet.prefix))
			bits = addr->inet.prefix;
	}
	return bits;
}

/* Places a loopback address on lo. The main table has no route from which to derive that. */
static void wanted_addr_place_on_loopback(const struct net_snapshot *snapshot, struct addr *wanted)
{
	wanted->ifindex = LOOPBACK_LINK_INDEX;
	if (wanted->inet.prefix == INET_NO_PREFIX)
		wanted->inet.prefix = wanted_addr_infer_prefix(snapshot, wanted);
	if (wanted->inet.prefix == INET_NO_PREFIX)
		wanted->inet.prefix = wanted->inet.family == AF_INET ? LOOPBACK_NET_PREFIX_LENGTH :
								       inet_address_bits(AF_INET6);
}

static int wanted_addr_place_by_route(const struct vip_config *config,
				      struct net_snapshot *snapshot, struct addr *wanted,
				      struct fault *fault)
{
	const struct route_list *routes = wanted->inet.family == AF_INET ? &snapshot->routes4 :
									   &snapshot->routes6;
	struct route_filter filter = {
		.ifindex = snapshot->nic_index,
		.protocol = vip_route_protocol(config),
		.metric = config->metric == PARAM_UNSET ? ROUTE_METRIC_ANY : config->metric,
	};
	struct route_link_choice choice;
	char name[INET_TEXT_MAX], link_name[LINK_NAME_MAX + 8], other_name[LINK_NAME_MAX + 8];
	int r = route_choose_link(routes, &wanted->inet, &filter, &choice);

	if (r == ROUTE_NO_MATCH && snapshot->nic_index) {
		wanted->inet.prefix = wanted_addr_infer_prefix(snapshot, wanted);
		if (wanted->inet.prefix != INET_NO_PREFIX)
			return 0;
	}
	(void)inet_text_no_prefix(&wanted->inet, name);
	if (r == ROUTE_AMBIGUOUS)
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"nic must be given: the routes to %s through %s and %s match equally well",
			name, ifindex_to_name(choice.ifindex, link_name),
			ifindex_to_name(choice.rival_ifindex, other_name));
	if (r == ROUTE_NO_MATCH && snapshot->nic_index)
		return fault_set(fault, FAULT_GENERIC, -ENETUNREACH,
				 "cidr_netmask must be given: no connected route of %s contains %s",
				 ifindex_to_name(snapshot->nic_index, link_name), name);
	if (r == ROUTE_NO_MATCH)
		return fault_set(fault, FAULT_GENERIC, -ENETUNREACH,
				 "nic must be given: no connected route contains %s", name);
	wanted->ifindex = choice.ifindex;
	if (wanted->inet.prefix == INET_NO_PREFIX)
		wanted->inet.prefix = choice.prefix_length;
	return 0;
}

static void wanted_addr_set_attributes(const struct vip_config *config, struct addr *wanted)
{
	const char *broadcast = config->broadcast ? config->broadcast : "+";

	wanted->valid_lft = ADDR_FOREVER;
	wanted->preferred_lft = ADDR_FOREVER;
	if (wanted->ifindex == LOOPBACK_LINK_INDEX)
		wanted->scope = RT_SCOPE_HOST;
	if (config->noprefixroute)
		wanted->flags |= IFA_F_NOPREFIXROUTE;
	if (wanted->inet.family == AF_INET6) {
		wanted->flags |= IFA_F_NODAD;
		wanted->preferred_lft = vip_preferred_lft(config);
		return;
	}
	if (!strcmp(broadcast, "-") || wanted->ifindex == LOOPBACK_LINK_INDEX)
		return;
	if (strcmp(broadcast, "+"))
		(void)inet_parse(broadcast, &wanted->broadcast);
	else if (wanted->inet.prefix <= BROADCAST_PREFIX_LENGTH_MAX)
		wanted->broadcast = inet_broadcast(&wanted->inet);
}

static int wanted_addr_build(const struct vip_config *config, struct net_snapshot *snapshot,
			     const struct inet *address, struct addr *wanted, struct fault *fault)
{
	const char *label = vip_iflabel(config);
	const struct link *link;
	int r = 0;

	*wanted = (struct addr){.ifindex = snapshot->nic_index, .inet = *address};
	wanted->inet.prefix = vip_prefix_length(config, address);
	if (!wanted->ifindex && inet_is_loopback(address))
		wanted_addr_place_on_loopback(snapshot, wanted);
	if (!wanted->ifindex || wanted->inet.prefix == INET_NO_PREFIX)
		r = wanted_addr_place_by_route(config, snapshot, wanted, fault);
	if (r)
		return r;
	link = net_snapshot_link(snapshot, wanted->ifindex);
	if (!link)
		return fault_set(fault, FAULT_GENERIC, -ENODEV, "interface %d no longer exists",
				 wanted->ifindex);
	wanted_addr_set_attributes(config, wanted);
	if (address->family == AF_INET && STR_CONCAT(wanted->label, link->name, label ? ":" : NULL,
						     label) >= sizeof(wanted->label))
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "iflabel: '%s:%.40s' is longer than %d characters", link->name,
				 label, ADDR_IFLABEL_MAX - 1);
	return 0;
}

bool wanted_addr_needs_route_lookup(const struct vip_config *config)
{
	for (size_t i = 0; i < config->ip.count; i++)
		if (vip_prefix_length(config, &config->ip.items[i]) == INET_NO_PREFIX)
			return true;
	return !config->nic;
}

int wanted_addr_list_build(const struct vip_config *config, struct net_snapshot *snapshot,
			   struct fault *fault, struct wanted_addr_list *ret_list)
{
	AUTO_WANTED_ADDR_LIST struct wanted_addr_list list = {
		.items = calloc(config->ip.count, sizeof(*list.items))};
	int r = 0;

	if (!list.items)
		return fault_no_memory(fault);
	if (snapshot->nic_index < 0)
		return fault_set(fault, FAULT_GENERIC, -ENODEV,
				 "nic: network interface '%.40s' does not exist on this node",
				 config->nic);
	for (; !r && list.count < config->ip.count; list.count++)
		r = wanted_addr_build(config, snapshot, &config->ip.items[list.count],
				      &list.items[list.count], fault);
	if (r)
		return r;
	hash_index_allocate(&list.by_link, list.count);
	for (size_t i = list.count; i-- > 0;)
		hash_index_add(&list.by_link, (uint64_t)list.items[i].ifindex, i);
	*ret_list = list;
	list = WANTED_ADDR_LIST_INIT;
	return 0;
}

void wanted_addr_list_release(struct wanted_addr_list *list)
{
	free(list->items);
	hash_index_release(&list->by_link);
	*list = WANTED_ADDR_LIST_INIT;
}

static size_t find_on_link(const struct wanted_addr_list *list, int index, size_t from)
{
	while (from < list->count && list->items[from].ifindex != index)
		from = hash_index_next(&list->by_link, from);
	return from < list->count ? from : list->count;
}

size_t wanted_addr_first_on_link(const struct wanted_addr_list *list, size_t i)
{
	const int index = list->items[i].ifindex;

	return find_on_link(list, index, hash_index_first(&list->by_link, (uint64_t)index));
}

size_t wanted_addr_next_on_link(const struct wanted_addr_list *list, size_t i)
{
	return find_on_link(list, list->items[i].ifindex, hash_index_next(&list->by_link, i));
}

bool wanted_addr_lifetime_ok(const struct vip_config *config, const struct addr *existing)
{
	const uint32_t wanted = existing->inet.family == AF_INET6 ? vip_preferred_lft(config) :
								    ADDR_FOREVER;

	if (existing->valid_lft != ADDR_FOREVER)
		return false;
	if (!wanted || wanted == ADDR_FOREVER)
		return existing->preferred_lft == wanted;
	return existing->preferred_lft && existing->preferred_lft <= wanted;
}

bool wanted_addr_matches(const struct addr *wanted, const struct addr *existing)
{
	return inet_same_address(&wanted->inet, &existing->inet) &&
	       wanted->ifindex == existing->ifindex &&
	       wanted->inet.prefix == existing->inet.prefix &&
	       (wanted->inet.family == AF_INET6 || !strcmp(wanted->label, existing->label)) &&
	       !(existing->flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE));
}
