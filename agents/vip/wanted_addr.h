/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The desired state of each configured address: its interface, prefix length, label and lifetimes.
 * The interface is the one named by `nic`, or else that of the best matching connected route.
 */
#pragma once

#include "net/addr.h"

struct fault;
struct net_snapshot;
struct vip_config;

struct wanted_addr_list {
	struct addr *items; /* owned; one per configured address, ready for addr_add() */
	size_t count;
	struct hash_index by_link; /* hash index of `items`, by interface index */
};

#define WANTED_ADDR_LIST_INIT ((struct wanted_addr_list){.items = NULL})

/* Returns whether routes are needed to determine the interface or prefix length of an address. */
bool wanted_addr_needs_route_lookup(const struct vip_config *config);

/*
 * Computes the desired state. Returns 0; -EINVAL if two interfaces match equally well or the label is
 * too long; -ENODEV (no such interface) or -ENETUNREACH (no connected route), which may be temporary;
 * or -ENOMEM. Errors set the fault.
 */
int wanted_addr_list_build(const struct vip_config *config, struct net_snapshot *snapshot,
			   struct fault *fault, struct wanted_addr_list *ret_list);
void wanted_addr_list_release(struct wanted_addr_list *list);

/* Returns the position of the first address on the same interface as the i-th. */
size_t wanted_addr_first_on_link(const struct wanted_addr_list *list, size_t i);

/* Returns the position of the next address on the same interface as the i-th, or count if none. */
size_t wanted_addr_next_on_link(const struct wanted_addr_list *list, size_t i);

/* Returns whether an existing address is usable and as desired, ignoring its lifetimes. */
bool wanted_addr_matches(const struct addr *wanted, const struct addr *existing);

/* Returns whether an existing address never expires and has the configured preferred lifetime. */
bool wanted_addr_lifetime_ok(const struct vip_config *config, const struct addr *existing);

#define AUTO_WANTED_ADDR_LIST CLEANUP(wanted_addr_list_release)
