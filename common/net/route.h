/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Kernel routes (rtnetlink(7), linux/rtnetlink.h), and the selection of an interface for an address
 * from the connected routes.
 */
#pragma once

#include <linux/rtnetlink.h>
#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/inet.h"

struct buf;
struct fault;
struct netlink;
struct nlmsghdr;

#define ROUTE_METRIC_ANY (-1LL)
#define ROUTE_PROTOCOL_ANY (-1)

#define ROUTE_SNAPSHOT_BYTES_MAX 8192

struct route {
	struct inet to; /* destination; its prefix length is 0 for the default route */
	/*
	 * The gateway has family 0 if the destination is directly connected. Its family may differ
	 * from that of `to` (RFC 5549).
	 */
	struct inet gateway;
	struct inet preferred_source; /* preferred source address; family 0: none */
	int ifindex;		      /* outgoing interface (of the first next hop), or 0 */
	uint32_t metric;	      /* 0: unspecified, for which IPv6 uses 1024 */
	uint32_t table;		      /* table ID; 0 in a request means the main table */
	uint32_t nexthop_id;	      /* ID of its next hop object (ip-nexthop(8)), or 0 */
	uint32_t lifetime_s;	      /* remaining seconds (IPv6); 0: never expires */
	unsigned char protocol;	      /* RTPROT_KERNEL, RTPROT_STATIC ... */
	unsigned char scope;	      /* RT_SCOPE_UNIVERSE, RT_SCOPE_LINK ... */
	unsigned char type;	      /* RTN_UNICAST, RTN_LOCAL, RTN_UNREACHABLE ... */
	bool expired;		      /* no longer used, but listed until the kernel deletes it */
	uint32_t mtu;		      /* 0: that of the interface */
	/* For route_add() only: the gateway is on the link, although no connected route contains it. */
	bool onlink;
};

#define ROUTE_INIT ((struct route){.type = RTN_UNICAST, .protocol = RTPROT_STATIC})

struct route_list {
	struct route *items; /* owned */
	size_t count;
};

#define ROUTE_LIST_INIT ((struct route_list){.items = NULL})

/*
 * Lists the AF_INET or AF_INET6 routes of one table, or of all if table is 0. Returns 0, or -errno with
 * the fault set.
 */
int route_list(struct netlink *netlink, int family, uint32_t table, struct fault *fault,
	       struct route_list *ret_list);
void route_list_release(struct route_list *list);

/*
 * Like route_list(), restricted to the family and table of `pattern`, and to its interface and protocol
 * unless those are 0. Kernels before 4.20 may return additional routes.
 */
int route_list_matching(struct netlink *netlink, const struct route *pattern, struct fault *fault,
			struct route_list *ret_list);

/*
 * Looks up the route that the kernel would use for the first address of a network; a prefix length of 0
 * looks up the default route. The cost does not depend on the size of the table. Returns 0, or -errno
 * on failure or if there is no route.
 */
int route_lookup(struct netlink *netlink, const struct inet *to, struct route *ret_route);

/*
 * Like route_lookup(), for a socket that is bound to an interface or VRF; an index of 0 means none.
 * A multipath route matches if any of its next hops uses the interface.
 */
int route_lookup_with_oif(struct netlink *netlink, const struct inet *to, int index,
			  struct route *ret_route);

enum route_outcome {
	ROUTE_EXISTS = 1,    /* route_add(): one with this destination, table and metric exists */
	ROUTE_ABSENT = 2,    /* route_delete(): not present */
	ROUTE_NO_MATCH = 3,  /* route_choose_link(): no connected route contains the address */
	ROUTE_AMBIGUOUS = 4, /* route_choose_link(): two interfaces match equally well */
};

/* Adds a route. Returns 0, ROUTE_EXISTS, or -errno with the kernel's reason in the fault. */
int route_add(struct netlink *netlink, const struct route *route, struct fault *fault);

/*
 * Deletes the first matching route; fields that are 0 match anything. Returns 0, ROUTE_ABSENT or
 * -errno.
 */
int route_delete(struct netlink *netlink, const struct route *route, struct fault *fault);

struct route_filter {
	int ifindex;	  /* interface index, or 0 for any */
	int protocol;	  /* routing protocol, or ROUTE_PROTOCOL_ANY */
	long long metric; /* route metric, or ROUTE_METRIC_ANY */
};

struct route_link_choice {
	int ifindex;
	int rival_ifindex; /* with ROUTE_AMBIGUOUS, the competing interface; otherwise 0 */
	int prefix_length;
	uint32_t metric;
};

/*
 * Selects the interface whose connected network contains the address, without I/O. The longest prefix
 * wins, then the lowest metric.
 *
 * Only unicast routes without a gateway count; for IPv4 they must have link scope or use a next hop
 * object. Default routes are ignored, as is the /128 route that the kernel creates for an existing IPv6
 * address.
 *
 * Returns 0, ROUTE_NO_MATCH, or ROUTE_AMBIGUOUS with *ret_choice filled in.
 */
int route_choose_link(const struct route_list *list, const struct inet *address,
		      const struct route_filter *filter, struct route_link_choice *ret_choice);

/* Parses one RTM_NEWROUTE or RTM_DELROUTE message, without I/O. Returns 0 or -EBADMSG. */
int route_decode(const struct nlmsghdr *message, struct route *ret_route);

#define AUTO_ROUTE_LIST CLEANUP(route_list_release)

/* A next hop object, which routes refer to by its ID (ip-nexthop(8), linux/nexthop.h). */
struct nexthop {
	uint32_t id;
	int ifindex;		  /* outgoing interface; 0 for a group or a blackhole */
	struct inet gateway;	  /* family 0: directly connected */
	uint32_t first_member_id; /* id of a group's first member, or 0 */
};

/* Returns the object with this ID (for a group, its first member), or NULL. */
const struct nexthop *nexthop_find_or_first_member(const struct nexthop *hops, size_t count,
						   uint32_t id);

/* Parses one RTM_NEWNEXTHOP message, without I/O. Returns 0 or -EBADMSG. */
int nexthop_decode(const struct nlmsghdr *message, struct nexthop *ret_nexthop);

/*
 * A route snapshot is a complete copy of a kernel route, including its metrics, next hops and flags. It
 * allows restoring the route, or changing its source address, without losing any attribute.
 *
 * The snapshot is the kernel's RTM_NEWROUTE message. It refers to interfaces by index, so it is
 * valid only while they exist. A route learned from a router advertisement expires: a caller that
 * stores its snapshot must subtract the elapsed time from the lifetime.
 */
struct route_snapshot {
	void *netlink_message; /* owned; a struct nlmsghdr and its payload */
	struct route route;    /* parsed from it; route_snapshot_restore() applies its lifetime */
};

#define ROUTE_SNAPSHOT_INIT ((struct route_snapshot){.netlink_message = NULL})

/*
 * Takes the snapshot of a route returned by route_list(). Returns 0, -ENOENT if the route no longer
 * exists, -EMSGSIZE if it exceeds ROUTE_SNAPSHOT_BYTES_MAX, or another -errno.
 */
int route_snapshot_take(struct netlink *netlink, const struct route *route, struct fault *fault,
			struct route_snapshot *ret_snapshot);

/*
 * Installs the snapshot, replacing any route with the same destination, table and metric. source
 * overrides the snapshot's source address: NULL keeps it, and family 0 removes it. Returns 0, or
 * -errno with the kernel's reason in the fault.
 */
int route_snapshot_restore(struct netlink *netlink, const struct route_snapshot *snapshot,
			   const struct inet *source, struct fault *fault);

/* Appends the snapshot, for storing in a file. The caller checks buf_error(). */
void route_snapshot_to_hex(const struct route_snapshot *snapshot, struct buf *text);

/* Parses the output of route_snapshot_to_hex(). Returns 0, -EINVAL or -ENOMEM. */
int route_snapshot_from_hex(const char *text, struct route_snapshot *ret_snapshot);

void route_snapshot_release(struct route_snapshot *snapshot);

#define AUTO_ROUTE_SNAPSHOT CLEANUP(route_snapshot_release)
