/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * IPv4 and IPv6 addresses with an optional prefix length, and lists of them.
 *
 * bytes is in network order. Only the first inet_address_size() bytes are used and the rest are 0,
 * so whole arrays can be compared. The text form is that of inet_pton(3) (no leading zeros in IPv4)
 * and inet_ntop(3) (RFC 5952).
 */
#pragma once

#include <netinet/in.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/hash.h"

#define INET_NO_PREFIX (-1)
#define INET_TEXT_MAX (INET6_ADDRSTRLEN + 4)

struct inet {
	int family; /* AF_INET or AF_INET6 */
	unsigned char bytes[16];
	int prefix; /* bits, or INET_NO_PREFIX */
};

struct inet_list {
	struct inet *items; /* owned */
	size_t count;
	struct hash_index by_address;
};

#define INET_LIST_INIT ((struct inet_list){.items = NULL})

/* Parses "192.0.2.1", "192.0.2.1/24" or "2001:db8::1/64". Returns 0 or -EINVAL. */
int inet_parse(const char *text, struct inet *ret_inet);

/*
 * Parses addresses separated by whitespace or commas; empty text gives an empty list. Returns 0,
 * -ENOMEM, or -EINVAL with *ret_at and *ret_length marking the invalid item.
 */
int inet_list_parse(const char *text, struct inet_list *ret_list, const char **ret_at,
		    size_t *ret_length);
void inet_list_release(struct inet_list *list);

/* Returns the first item with the same address, or NULL. */
const struct inet *inet_list_find(const struct inet_list *list, const struct inet *inet);

/* Returns a hash of the address, ignoring the prefix. */
uint64_t inet_hash(const struct inet *inet);

/* Returns the address, without a prefix, for 4 or 16 bytes in network order. */
struct inet inet_from_bytes(int family, const void *bytes);

/* Fills in a socket address. Returns its length. */
socklen_t sockaddr_from_inet(const struct inet *address, uint16_t port,
			     struct sockaddr_storage *name);

/* Returns false if `name` is NULL, or neither IPv4 nor IPv6. */
bool inet_from_sockaddr(const struct sockaddr *name, struct inet *ret_address);

size_t inet_address_size(int family); /* bytes: 4 or 16 */
int inet_address_bits(int family);    /* 32 or 128 */

/* Returns whether the addresses are equal, ignoring the prefixes. */
bool inet_same_address(const struct inet *a, const struct inet *b);

/* Returns whether both addresses have the same family and the same leading bits. */
bool inet_in_net(const struct inet *address, const struct inet *net, int bits);

/* Returns whether it is a private IPv4 address (RFC 1918), or in the shared address space (RFC 6598). */
bool inet_is_private(const struct inet *address);

/* Returns the network with this prefix length that contains the address. */
struct inet inet_subnet(const struct inet *address, int bits);

/* Returns the directed broadcast address. inet must be IPv4 with a prefix. */
struct inet inet_broadcast(const struct inet *inet);

bool inet_is_ipv6_link_local(const struct inet *inet);
bool inet_is_loopback(const struct inet *inet); /* 127.0.0.0/8, ::1 */

/* Formats the address, with "/prefix" if it has one. Returns text. */
const char *inet_text(const struct inet *inet, char text[INET_TEXT_MAX]);

/* Like inet_text(), without the prefix. */
const char *inet_text_no_prefix(const struct inet *inet, char text[INET_TEXT_MAX]);

/* Parses "255.255.255.0" or "24". Returns 0, or -EINVAL if non-contiguous or out of range. */
int inet_prefix_parse(const char *text, int family, int *ret_bits);

#define AUTO_INET_LIST CLEANUP(inet_list_release)
