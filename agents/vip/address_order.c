// SPDX-License-Identifier: BSD-3-Clause

#include "vip/address_order.h"

#include "base/fault.h"
#include "base/file.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/other_resource.h"
#include "vip/snapshot.h"

static bool is_ours(const struct net_snapshot *snapshot, const struct addr *addr)
{
	return inet_list_find(&snapshot->config->ip, &addr->inet);
}

static bool is_of_other_resource(const struct other_resources *others, const struct addr *addr)
{
	for (size_t i = 0; i < others->count; i++) {
		const struct vip_config *theirs = others->items[i].config_at_start;

		if (inet_list_find(&theirs->ip, &addr->inet))
			return true;
	}
	return false;
}

/* Returns a primary address of ours that has a secondary which is neither ours nor one of theirs, or NULL. */
static const struct addr *find_displacing_addr(const struct net_snapshot *snapshot,
					       const struct other_resources *others)
{
	const struct addr *first = snapshot->addrs.items, *end = first + snapshot->addrs.count;

	for (const struct addr *primary = first; primary < end; primary++) {
		if (!addr_is_ipv4_primary(primary) ||
		    primary->inet.prefix == inet_address_bits(AF_INET) ||
		    !is_ours(snapshot, primary))
			continue;
		for (const struct addr *addr = primary + 1; addr < end; addr++)
			if (addr_shares_subnet(addr, primary) && !is_ours(snapshot, addr) &&
			    !is_of_other_resource(others, addr))
				return primary;
	}
	return NULL;
}

bool address_order_is_wrong(struct call *call, struct net_snapshot *snapshot)
{
	AUTO_OTHER_RESOURCES struct other_resources others = OTHER_RESOURCES_INIT;

	/* The first search spares most monitors the other resources' records. */
	return find_displacing_addr(snapshot, &others) &&
	       !other_resources_list_active(call, snapshot, &others) &&
	       find_displacing_addr(snapshot, &others);
}

/* A copy with the full prefix length keeps the address local meanwhile, and with it the routes that use it as their source. */
static int move_to_end(struct net_snapshot *snapshot, const struct addr *addr, struct fault *fault)
{
	struct addr copy = ADDR_INIT;
	int r;

	copy.ifindex = addr->ifindex;
	copy.inet = addr->inet;
	copy.inet.prefix = inet_address_bits(AF_INET);
	r = addr_add(&snapshot->netlink, &copy, fault);
	if (r >= 0)
		r = addr_is_ipv4_primary(addr) ?
			    delete_primary_keep_secondaries(snapshot, addr, fault) :
			    addr_delete(&snapshot->netlink, addr, fault);
	if (r >= 0)
		r = addr_add(&snapshot->netlink, addr, fault);
	if (r >= 0)
		r = addr_delete(&snapshot->netlink, &copy, fault);
	return r < 0 ? r : 0;
}

/* The primary address goes last, so that the kernel promotes only once. */
static int yield_subnet(struct call *call, struct net_snapshot *snapshot,
			const struct addr *primary)
{
	const struct addr *end = snapshot->addrs.items + snapshot->addrs.count;
	char text[INET_TEXT_MAX];
	int r = 0;

	log_line(
		&call->log, LOG_NOTICE,
		"%s has become the source address of this node's connections; placing it after the node's own address",
		inet_text(&primary->inet, text));
	for (const struct addr *addr = primary + 1; !r && addr < end; addr++)
		if (addr_shares_subnet(addr, primary) && is_ours(snapshot, addr))
			r = move_to_end(snapshot, addr, &call->fault);
	return r ? r : move_to_end(snapshot, primary, &call->fault);
}

int address_order_restore(struct call *call, const struct vip_config *config)
{
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	AUTO_OTHER_RESOURCES struct other_resources others = OTHER_RESOURCES_INIT;
	const struct addr *primary;
	AUTO_CLOSE int lock = -1;
	int r = node_lock_take(call, &lock);

	if (!r)
		r = net_snapshot_take(&snapshot, call, config);
	if (!r)
		r = other_resources_list_active(call, &snapshot, &others);
	while (!r && (primary = find_displacing_addr(&snapshot, &others))) {
		r = yield_subnet(call, &snapshot, primary);
		if (!r)
			r = net_snapshot_reread_addrs(&snapshot, call);
	}
	return r;
}
