// SPDX-License-Identifier: BSD-3-Clause

#include "vip/snapshot.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "net/sysctl.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/placement.h"

static int net_snapshot_find_nic(struct net_snapshot *snapshot, struct call *call)
{
	struct fault fault = FAULT_INIT;
	struct link link;
	char name[128];
	int r;

	if (!vip_nic_name(snapshot->config, name))
		return 0;
	r = link_by_name(&snapshot->netlink, name, &fault, &link);
	if (r && r != -ENODEV) {
		call->fault = fault;
		return r;
	}
	snapshot->nic_index = r ? -1 : link.index;
	return r ? 0 : link_list_add(&snapshot->links, &link);
}

bool net_snapshot_get_expected_link(struct net_snapshot *snapshot, const struct call *call,
				    const struct inet *address, struct link *ret_link)
{
	const struct link *nic = net_snapshot_link(snapshot, snapshot->nic_index);

	if (!nic)
		return placement_read_link_ids(
			&call->run_record,
			placement_of_address(&call->run_record, address).link_name, ret_link);
	*ret_link = *nic;
	return true;
}

static bool is_unowned_on_other_link(struct net_snapshot *snapshot, const struct call *call,
				     const struct addr *addr)
{
	const struct vip_config *config = snapshot->config;
	struct link expected = {.vrf_index = 0}, link;

	if (addr->ifindex == snapshot->nic_index || !inet_list_find(&config->ip, &addr->inet) ||
	    (addr->ifindex == LOOPBACK_LINK_INDEX && config->lvs_support) ||
	    !net_snapshot_link(snapshot, addr->ifindex))
		return false;
	link = *net_snapshot_link(snapshot, addr->ifindex);
	if (placement_uses_interface(&call->run_record, &addr->inet, &link))
		return false;
	/* Without `nic` and `table`, start selects no interface in a VRF. */
	if (!net_snapshot_get_expected_link(snapshot, call, &addr->inet, &expected) &&
	    !snapshot->nic_index)
		return link.vrf_index && config->table == PARAM_UNSET;
	return inet_is_ipv6_link_local(&addr->inet) || link.vrf_index != expected.vrf_index ||
	       placed_by_other_resource(call, config, &addr->inet, &link);
}

static int net_snapshot_read_addrs(struct net_snapshot *snapshot, struct call *call, int family)
{
	struct addr_list *addrs = &snapshot->addrs, *others = &snapshot->unowned_on_other_links;
	size_t kept = 0;
	int r;

	addr_list_release(addrs);
	addr_list_release(others);
	r = addr_list(&snapshot->netlink, family, &call->fault, addrs);
	for (size_t i = 0; !r && i < addrs->count; i++) {
		if (!is_unowned_on_other_link(snapshot, call, &addrs->items[i]))
			addrs->items[kept++] = addrs->items[i];
		else if (ARRAY_APPEND(others->items, others->count))
			others->items[others->count - 1] = addrs->items[i];
		else
			r = -ENOMEM;
	}
	addrs->count = kept;
	addr_list_build_index(addrs);
	return r;
}

int net_snapshot_take(struct net_snapshot *snapshot, struct call *call,
		      const struct vip_config *config)
{
	int family = config->ip.items[0].family;
	int r = netlink_open(&snapshot->netlink, NETLINK_ROUTE, &call->deadline, &call->fault);

	snapshot->config = config;
	for (size_t i = 1; i < config->ip.count; i++)
		if (config->ip.items[i].family != family)
			family = AF_UNSPEC;
	if (!r)
		r = net_snapshot_find_nic(snapshot, call);
	return r ? r : net_snapshot_read_addrs(snapshot, call, family);
}

int net_snapshot_reread_addrs(struct net_snapshot *snapshot, struct call *call)
{
	return net_snapshot_read_addrs(snapshot, call, AF_UNSPEC);
}

const struct link *net_snapshot_link(struct net_snapshot *snapshot, int index)
{
	const struct link *known = link_list_find(&snapshot->links, index);
	struct link link;

	if (known || index <= 0)
		return known;
	if (link_by_index(&snapshot->netlink, index, &link) ||
	    link_list_add(&snapshot->links, &link))
		return NULL;
	return link_list_find(&snapshot->links, index);
}

const struct link *net_snapshot_load_link_and_parent(struct net_snapshot *snapshot, int index)
{
	const struct link *link = net_snapshot_link(snapshot, index);
	const int lower = link ? link->parent_index : 0, vrf = link ? link->vrf_index : 0;

	(void)net_snapshot_link(snapshot, lower);
	(void)net_snapshot_link(snapshot, vrf);
	return link_list_find(&snapshot->links, index);
}

const struct link *net_snapshot_link_by_name(struct net_snapshot *snapshot, const char *name)
{
	struct link link;

	for (size_t i = 0; i < snapshot->links.count; i++)
		if (!strcmp(snapshot->links.items[i].name, name))
			return &snapshot->links.items[i];
	if (link_by_name(&snapshot->netlink, name, NULL, &link) ||
	    link_list_add(&snapshot->links, &link))
		return NULL;
	return link_list_find(&snapshot->links, link.index);
}

static uint64_t subnet_and_link_hash(const struct addr *addr)
{
	const struct inet subnet = inet_subnet(&addr->inet, addr->inet.prefix);

	return hash_update(inet_hash(&subnet), &addr->ifindex, sizeof(addr->ifindex));
}

/* Returns whether this primary address has secondaries that must remain. */
static bool has_remaining_secondaries(const struct addr_list *addrs, const bool *selected,
				      const struct hash_index *subnets, const struct addr *addr)
{
	size_t i = hash_index_first(subnets, subnet_and_link_hash(addr));

	for (; i < addrs->count; i = hash_index_next(subnets, i))
		if (!selected[i] && addr_shares_subnet(&addrs->items[i], addr))
			return true;
	return false;
}

int delete_primary_keep_secondaries(struct net_snapshot *snapshot, const struct addr *addr,
				    struct fault *fault)
{
	const struct link *link = net_snapshot_link(snapshot, addr->ifindex);
	int all = 0, own = 0;
	int r = link ? sysctl_link_read(AF_INET, "all", "promote_secondaries", fault, &all) : 0;
	bool overridden;

	if (!r && link)
		r = sysctl_link_read(AF_INET, link->name, "promote_secondaries", fault, &own);
	overridden = !r && link && !all && !own;
	if (overridden)
		r = sysctl_link_write(AF_INET, link->name, "promote_secondaries", 1, fault);
	if (r)
		return r;
	r = addr_delete(&snapshot->netlink, addr, fault);
	if (overridden)
		(void)sysctl_link_write(AF_INET, link->name, "promote_secondaries", 0, NULL);
	return r;
}

/*
 * Primary addresses are deleted last. Otherwise each deletion would promote a secondary, and the kernel
 * would recreate the routes of all remaining addresses in the subnet each time.
 */
int delete_selected_addrs(struct net_snapshot *snapshot, const bool *selected, struct fault *fault,
			  size_t *count)
{
	const struct addr_list *addrs = &snapshot->addrs;
	AUTO_HASH_INDEX struct hash_index subnets = HASH_INDEX_INIT; /* of those that remain */
	int r = 0;

	hash_index_allocate(&subnets, addrs->count);
	for (size_t i = 0; i < addrs->count; i++)
		if (!selected[i] && addrs->items[i].inet.family == AF_INET)
			hash_index_add(&subnets, subnet_and_link_hash(&addrs->items[i]), i);
	for (int primaries = 0; primaries <= 1; primaries++)
		for (size_t i = 0; r >= 0 && i < addrs->count; i++) {
			const struct addr *addr = &addrs->items[i];
			const bool primary = addr_is_ipv4_primary(addr);

			if (!selected[i] || primary != primaries)
				continue;
			if (primary && has_remaining_secondaries(addrs, selected, &subnets, addr))
				r = delete_primary_keep_secondaries(snapshot, addr, fault);
			else
				r = addr_delete(&snapshot->netlink, addr, fault);
			if (!r && count)
				++*count;
		}
	return r < 0 ? r : 0;
}

void net_snapshot_release(struct net_snapshot *snapshot)
{
	netlink_close(&snapshot->netlink);
	addr_list_release(&snapshot->addrs);
	addr_list_release(&snapshot->unowned_on_other_links);
	link_list_release(&snapshot->links);
	route_list_release(&snapshot->routes4);
	route_list_release(&snapshot->routes6);
}
