/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * IP addresses of network interfaces (rtnetlink(7), linux/if_addr.h).
 *
 * The same address can exist several times: on different interfaces and, for IPv4, on one interface
 * with different prefix lengths. Each copy is a separate struct addr and is deleted separately.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/inet.h"

struct fault;
struct netlink;
struct nlmsghdr;

#define ADDR_IFLABEL_MAX 16	 /* IFNAMSIZ, including the NUL */
#define ADDR_FOREVER 0xffffffffU /* infinite lifetime */

struct addr {
	int ifindex;
	struct inet inet;	      /* the local address, with its prefix */
	struct inet peer;	      /* remote end of a point-to-point address; family 0: none */
	unsigned char scope;	      /* RT_SCOPE_UNIVERSE, RT_SCOPE_LINK, RT_SCOPE_HOST */
	uint32_t flags;		      /* IFA_F_TENTATIVE, IFA_F_DADFAILED, IFA_F_NODAD ... */
	char label[ADDR_IFLABEL_MAX]; /* IPv4 only; defaults to the interface name; "": none */
	struct inet broadcast;	      /* IPv4; family 0: none */
	/* Preferred lifetime in seconds, or ADDR_FOREVER; 0 marks the address as deprecated. */
	uint32_t preferred_lft;
	/* Valid lifetime in seconds, or ADDR_FOREVER; 0 in a request also means forever. */
	uint32_t valid_lft;
};

/* Initializer for addr_add(), with infinite lifetimes. */
#define ADDR_INIT ((struct addr){.preferred_lft = ADDR_FOREVER, .valid_lft = ADDR_FOREVER})

struct addr_list {
	struct addr *items; /* owned */
	size_t count;
	struct hash_index by_address; /* built by addr_list_build_index() */
};

#define ADDR_LIST_INIT ((struct addr_list){.items = NULL})

enum addr_outcome {
	ADDR_EXISTS = 1, /* already present, possibly with other attributes */
	ADDR_ABSENT = 2, /* not present */
};

/*
 * Lists the addresses of all interfaces. family is AF_INET, AF_INET6, or AF_UNSPEC for both. Returns 0,
 * or -errno with the fault set.
 */
int addr_list(struct netlink *netlink, int family, struct fault *fault, struct addr_list *ret_list);
void addr_list_release(struct addr_list *list);

/* Builds a hash index that speeds up addr_list_find_next(). Worthwhile for many lookups. */
void addr_list_build_index(struct addr_list *list);

/*
 * Iterates over the copies of an address, ignoring prefix lengths. `index` selects an interface, or
 * all if 0; `previous` is NULL for the first call. Returns the next copy, or NULL at the end.
 */
const struct addr *addr_list_find_next(const struct addr_list *list, const struct inet *inet,
				       int index, const struct addr *previous);

/* Returns whether it is the first IPv4 address of its subnet on its interface. The others are its secondaries. */
bool addr_is_ipv4_primary(const struct addr *addr);

/* Returns whether both are on the same interface and in the same subnet, with the same prefix length. */
bool addr_shares_subnet(const struct addr *addr, const struct addr *other);

/*
 * Adds an address with all attributes in addr. Returns 0, ADDR_EXISTS, or -errno with the kernel's
 * reason in the fault.
 */
int addr_add(struct netlink *netlink, const struct addr *addr, struct fault *fault);

/* Updates the lifetimes of an address, or adds it if it is missing. Returns 0 or -errno. */
int addr_add_or_replace(struct netlink *netlink, const struct addr *addr, struct fault *fault);

/*
 * Deletes the copy whose interface, address, prefix length, peer and label match. Returns 0,
 * ADDR_ABSENT if the address or its interface does not exist, or -errno.
 */
int addr_delete(struct netlink *netlink, const struct addr *addr, struct fault *fault);

/* Parses one RTM_NEWADDR or RTM_DELADDR message, without I/O. Returns 0 or -EBADMSG. */
int addr_decode(const struct nlmsghdr *message, struct addr *ret_addr);

/*
 * Adds the label of an IPv6 network, or deletes it whatever its value. The kernel prefers a source
 * address with the same label as the destination (RFC 6724, section 2.1). 0xffffffff is not a valid
 * label. Returns 0, ADDR_EXISTS, ADDR_ABSENT or -errno.
 */
int addrlabel_change(struct netlink *netlink, const struct inet *network, uint32_t label, bool add,
		     struct fault *fault);

/* Checks that an IPv6 address has its own (/128) label. Returns 0, ADDR_ABSENT or -errno. */
int addrlabel_check_host_entry(struct netlink *netlink, const struct inet *address,
			       struct fault *fault);

/*
 * Subscribes to changes of addresses, and to further multicast groups such as RTMGRP_LINK. Returns
 * a descriptor that is readable after a change, or -errno with the fault set.
 */
int addr_watch_open(unsigned int groups, struct fault *fault);

/*
 * Reads the pending events without blocking, and calls deleted(), which may be NULL, for each
 * deleted address. Returns 0, -ENOBUFS if the kernel has dropped events, or another -errno.
 */
int addr_watch_read(int fd, void (*deleted)(const struct addr *, void *), void *data);

#define AUTO_ADDR_LIST CLEANUP(addr_list_release)
