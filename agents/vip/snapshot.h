/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A snapshot of the addresses and interfaces in the network namespace.
 *
 * net_snapshot_take() reads only what a monitor needs: the configured interface and the list of addresses.
 * Functions that return int return 0, or -errno with the call's fault set.
 */
#pragma once

#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/route.h"

struct call;
struct vip_config;

#define LOOPBACK_LINK_INDEX 1 /* index of lo in every network namespace (LOOPBACK_IFINDEX) */

struct net_snapshot {
	struct netlink netlink; /* open until the snapshot is released */
	const struct vip_config *config;
	/* Addresses of all interfaces, in the configured address families, except those below. */
	struct addr_list addrs;
	/*
	 * Addresses that equal a configured one but are not this resource's: link-local on another
	 * interface, in another VRF, or on another interface where another resource has added them.
	 */
	struct addr_list unowned_on_other_links;
	struct link_list links;		    /* only the interfaces queried so far */
	struct route_list routes4, routes6; /* read only by a start */
	int nic_index; /* interface index of the `nic` parameter; 0: not set; -1: does not exist */
};

#define NET_SNAPSHOT_INIT ((struct net_snapshot){.netlink = NETLINK_INIT})

/* Takes the snapshot. It is not an error if the interface named by `nic` does not exist. */
int net_snapshot_take(struct net_snapshot *snapshot, struct call *call,
		      const struct vip_config *config);

/* Rereads the addresses, of both families. This invalidates pointers into addrs. */
int net_snapshot_reread_addrs(struct net_snapshot *snapshot, struct call *call);

/* Returns the interface with this index, or NULL if there is none. Queries the kernel only once. */
const struct link *net_snapshot_link(struct net_snapshot *snapshot, int index);

/*
 * Determines the index and VRF of the interface on which an address belongs: `nic`, or else the one that
 * start recorded. Returns whether it is known.
 */
bool net_snapshot_get_expected_link(struct net_snapshot *snapshot, const struct call *call,
				    const struct inet *address, struct link *ret_link);

/* Like net_snapshot_link(), but also adds the parent device and the VRF to snapshot->links. */
const struct link *net_snapshot_load_link_and_parent(struct net_snapshot *snapshot, int index);

const struct link *net_snapshot_link_by_name(struct net_snapshot *snapshot, const char *name);

/*
 * Deletes a primary IPv4 address. The kernel deletes its secondaries too unless the sysctl promote_secondaries is set,
 * so this sets it temporarily. The caller holds the node lock. Returns as addr_delete() does.
 */
int delete_primary_keep_secondaries(struct net_snapshot *snapshot, const struct addr *addr,
				    struct fault *fault);

/*
 * Deletes exactly the addresses that the array parallel to `addrs` selects, and adds their number to
 * *count unless that is NULL. The caller holds the node lock. Returns 0, or -errno with the fault set.
 */
int delete_selected_addrs(struct net_snapshot *snapshot, const bool *selected, struct fault *fault,
			  size_t *count);

void net_snapshot_release(struct net_snapshot *snapshot);

#define AUTO_NET_SNAPSHOT CLEANUP(net_snapshot_release)
