/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Network interfaces ("links") of the current network namespace (rtnetlink(7), linux/if_link.h).
 *
 * A struct link is a snapshot and owns no memory.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "base/hash.h"

struct fault;
struct netlink;
struct nlmsghdr;

#define LINK_NAME_MAX 16	 /* IFNAMSIZ, including the NUL */
#define LINK_ADDRESS_MAX 32	 /* MAX_ADDR_LEN; Ethernet uses 6 bytes, InfiniBand 20 */
#define LINK_ADDRESS_TEXT_MAX 96 /* three characters per address byte */

struct link {
	int index;
	char name[LINK_NAME_MAX]; /* primary name, even if found by an alternative one */
	unsigned int flags;	  /* IFF_UP, IFF_LOWER_UP (carrier), IFF_LOOPBACK, IFF_NOARP ... */
	unsigned short arphrd_type; /* ARPHRD_ETHER, ARPHRD_INFINIBAND ... of linux/if_arp.h */
	int parent_index;	    /* index of the parent device or veth peer, or 0 */
	/* The parent or peer is in another network namespace; `parent_index` is then 0. */
	bool parent_in_other_netns;
	int master_index; /* index of the bridge, bond or VRF that it belongs to, or 0 */
	int vrf_index;	  /* index of the VRF that it is or belongs to, or 0 */
	bool ipv6_forwarding;
	/* Bytes used in `mac` and `broadcast_mac`; 0 without a hardware address. */
	size_t mac_length;
	unsigned char mac[LINK_ADDRESS_MAX];
	unsigned char broadcast_mac[LINK_ADDRESS_MAX];
};

struct link_list {
	struct link *items; /* owned */
	size_t count;
	struct hash_index by_ifindex; /* maintained by link_list_add() */
};

#define LINK_LIST_INIT ((struct link_list){.items = NULL})

bool link_is_up(const struct link *link); /* administratively */
bool link_has_carrier(const struct link *link);

/*
 * Looks up an interface by its name or an alternative name. Returns 0, -ENODEV if it does not exist, or
 * another -errno.
 */
int link_by_name(struct netlink *netlink, const char *name, struct fault *fault,
		 struct link *ret_link);

/* Looks up an interface by its index. Returns 0, -ENODEV if it does not exist, or another -errno. */
int link_by_index(struct netlink *netlink, int index, struct link *ret_link);

/* Lists all interfaces. Returns 0, or -errno with the fault set. */
int link_list(struct netlink *netlink, struct fault *fault, struct link_list *ret_list);

/* Returns the list's entry with this interface index, or NULL. */
const struct link *link_list_find(const struct link_list *list, int index);

/* Appends a copy of link. This invalidates pointers into the list. Returns 0 or -ENOMEM. */
int link_list_add(struct link_list *list, const struct link *link);
void link_list_release(struct link_list *list);

/* Brings the interface up, if it is not up already. Returns 0 or -errno. */
int link_bring_up(struct netlink *netlink, const struct link *link, struct fault *fault);

/* Parses one RTM_NEWLINK message, without I/O. Returns 0 or -EBADMSG. */
int link_decode(const struct nlmsghdr *message, struct link *ret_link);

/*
 * Queries the name of an interface, for use in messages. Returns text, which has the form "link 7" if
 * the interface no longer exists.
 */
const char *ifindex_to_name(int index, char text[LINK_NAME_MAX + 8]);

/* Formats a hardware address as colon-separated hexadecimal bytes. Returns text. */
const char *link_mac_text(const unsigned char *address, size_t length,
			  char text[LINK_ADDRESS_TEXT_MAX]);

#define AUTO_LINK_LIST CLEANUP(link_list_release)
