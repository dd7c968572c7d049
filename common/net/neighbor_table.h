/* SPDX-License-Identifier: BSD-3-Clause */
/* The kernel's ARP and neighbor discovery caches (rtnetlink(7), linux/neighbour.h). */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "base/inet.h"

struct fault;
struct netlink;
struct nlmsghdr;

/* The kernel creates an entry with this age, so an older one may never have been confirmed. */
#define NEIGHBOR_INITIAL_AGE_MS 60000

struct neighbor {
	struct inet address;
	int ifindex;
	unsigned int state; /* NUD_REACHABLE, NUD_STALE, NUD_FAILED ... */
	long long
		confirmed_age_ms; /* since a reply, or a TCP acknowledgement, proved it reachable */
	bool is_static; /* configured or learned by a program, so the kernel never probes it */
};

struct neighbor_list {
	struct neighbor *items; /* owned */
	size_t count;
};

#define NEIGHBOR_LIST_INIT ((struct neighbor_list){.items = NULL})

/* Lists the IPv4 and IPv6 entries of an interface. Returns 0, or -errno with the fault set. */
int neighbor_list(struct netlink *netlink, int ifindex, struct fault *fault,
		  struct neighbor_list *ret_list);
void neighbor_list_release(struct neighbor_list *list);

bool neighbor_has_hardware_address(const struct neighbor *neighbor);

/* Parses one RTM_NEWNEIGH message, without I/O. Returns 0 or -EBADMSG. */
int neighbor_decode(const struct nlmsghdr *message, struct neighbor *ret_neighbor);

#define AUTO_NEIGHBOR_LIST CLEANUP(neighbor_list_release)
