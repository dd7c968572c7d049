// SPDX-License-Identifier: BSD-3-Clause

#include "vip/snapshot.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/fault.h"
#include "ocf/call.h"
#include "vip/config.h"

static int snapshot_find_nic(struct snapshot *snapshot, struct call *call,
			     const struct vip_config *config)
{
	struct fault fault = FAULT_INIT;
	struct link link;
	char name[128];
	int r;

	if (!vip_nic(config, name))
		return 0;
	r = link_by_name(&snapshot->netlink, name, &fault, &link);
	if (r == -ENODEV) {
		snapshot->nic = -1;
		return 0;
	}
	if (r) {
		call->fault = fault;
		return r;
	}
	snapshot->nic = link.index;
	return link_list_add(&snapshot->links, &link);
}

/*
 * Builds a hash index of the kernel's addresses if many addresses are configured, because each of
 * those is looked up several times.
 */
static void snapshot_index(struct snapshot *snapshot, const struct vip_config *config)
{
	if (config->ip.count >= HASH_INDEX_LEAST)
		addr_list_index(&snapshot->addrs);
}

static int snapshot_family(const struct vip_config *config)
{
	for (size_t i = 1; i < config->ip.count; i++)
		if (config->ip.items[i].family != config->ip.items[0].family)
			return AF_UNSPEC;
	return config->ip.items[0].family;
}

int snapshot_take(struct snapshot *snapshot, struct call *call, const struct vip_config *config)
{
	int r = netlink_open(&snapshot->netlink, NETLINK_ROUTE, &call->deadline, &call->fault);

	if (!r)
		r = snapshot_find_nic(snapshot, call, config);
	if (!r)
		r = addr_list(&snapshot->netlink, snapshot_family(config), &call->fault,
			      &snapshot->addrs);
	if (!r)
		snapshot_index(snapshot, config);
	return r;
}

int snapshot_routes(struct snapshot *snapshot, struct call *call, const struct vip_config *config)
{
	uint32_t table = config->table == PARAM_UNSET ? RT_TABLE_MAIN : (uint32_t)config->table;
	int r = route_list(&snapshot->netlink, AF_INET, table, &call->fault, &snapshot->v4);

	return r ? r : route_list(&snapshot->netlink, AF_INET6, table, &call->fault, &snapshot->v6);
}

int snapshot_all_links(struct snapshot *snapshot, struct call *call)
{
	link_list_release(&snapshot->links);
	return link_list(&snapshot->netlink, &call->fault, &snapshot->links);
}

static void snapshot_drop(void *view)
{
	snapshot_release(view);
	free(view);
}

void snapshot_keep(struct snapshot *snapshot, struct call *call)
{
	struct snapshot *view = malloc(sizeof(*view));

	if (!view)
		return;
	*view = *snapshot;
	*snapshot = SNAPSHOT_INIT;
	call_drop_view(call);
	call->view = view;
	call->release_view = snapshot_drop;
}

bool snapshot_recall(struct snapshot *snapshot, struct call *call)
{
	struct snapshot *view = call->view;

	if (!view)
		return false;
	*snapshot = *view;
	*view = SNAPSHOT_INIT;
	call_drop_view(call);
	return true;
}

struct snapshot *snapshot_kept(const struct call *call)
{
	return call->view;
}

int snapshot_addresses_again(struct snapshot *snapshot, struct call *call)
{
	int r;

	addr_list_release(&snapshot->addrs);
	r = addr_list(&snapshot->netlink, AF_UNSPEC, &call->fault, &snapshot->addrs);
	if (!r && snapshot->addrs.count >= HASH_INDEX_LEAST)
		addr_list_index(&snapshot->addrs);
	return r;
}

const struct link *snapshot_link(struct snapshot *snapshot, int index)
{
	const struct link *known = link_list_find(&snapshot->links, index);
	struct link link;

	if (known || index <= 0)
		return known;
	if (link_by_index(&snapshot->netlink, index, NULL, &link) ||
	    link_list_add(&snapshot->links, &link))
		return NULL;
	return link_list_find(&snapshot->links, index);
}

void snapshot_link_named(struct snapshot *snapshot, const char *name)
{
	struct link link;

	for (size_t i = 0; i < snapshot->links.count; i++)
		if (!strcmp(snapshot->links.items[i].name, name))
			return;
	if (!link_by_name(&snapshot->netlink, name, NULL, &link))
		(void)link_list_add(&snapshot->links, &link);
}

void snapshot_release(struct snapshot *snapshot)
{
	netlink_close(&snapshot->netlink);
	addr_list_release(&snapshot->addrs);
	link_list_release(&snapshot->links);
	route_list_release(&snapshot->v4);
	route_list_release(&snapshot->v6);
}
