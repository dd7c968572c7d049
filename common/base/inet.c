// SPDX-License-Identifier: BSD-3-Clause

#include "base/inet.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/line.h"
#include "base/num.h"

size_t inet_address_size(int family)
{
	return family == AF_INET ? 4 : 16;
}

int inet_address_bits(int family)
{
	return family == AF_INET ? 32 : 128;
}

struct inet inet_from_bytes(int family, const void *bytes)
{
	struct inet inet = {.family = family, .prefix = INET_NO_PREFIX};

	memcpy(inet.bytes, bytes, inet_address_size(family));
	return inet;
}

static int inet_parse_span(const char *text, size_t length, struct inet *ret_inet)
{
	char copy[INET_TEXT_MAX];
	struct inet inet = {.family = AF_INET, .prefix = INET_NO_PREFIX};
	long long bits;
	char *slash;

	if (length >= sizeof(copy))
		return -EINVAL;
	memcpy(copy, text, length);
	copy[length] = '\0';
	slash = strchr(copy, '/');
	if (slash)
		*slash = '\0';
	if (strchr(copy, ':'))
		inet.family = AF_INET6;
	if (inet_pton(inet.family, copy, inet.bytes) != 1)
		return -EINVAL;
	if (slash) {
		if (num_parse(slash + 1, 0, inet_address_bits(inet.family), &bits))
			return -EINVAL;
		inet.prefix = (int)bits;
	}
	*ret_inet = inet;
	return 0;
}

int inet_parse(const char *text, struct inet *ret_inet)
{
	return inet_parse_span(text, strlen(text), ret_inet);
}

int inet_list_parse(const char *text, struct inet_list *ret_list, const char **ret_at,
		    size_t *ret_length)
{
	AUTO_INET_LIST struct inet_list list = INET_LIST_INIT;

	for (size_t length; *text; text += length ?: 1) {
		/* strcspn(3) would cost every monitor a page fault. */
		for (length = 0; !strchr(" ,\t\n", text[length]);)
			length++;
		if (!length)
			continue;
		if (!ARRAY_APPEND(list.items, list.count))
			return -ENOMEM;
		if (inet_parse_span(text, length, &list.items[list.count - 1])) {
			*ret_at = text;
			*ret_length = length;
			return -EINVAL;
		}
	}
	hash_index_allocate(&list.by_address, list.count);
	for (size_t i = list.count; i-- > 0;)
		hash_index_add(&list.by_address, inet_hash(&list.items[i]), i);
	*ret_list = list;
	list = INET_LIST_INIT;
	return 0;
}

void inet_list_release(struct inet_list *list)
{
	free(list->items);
	hash_index_release(&list->by_address);
	*list = INET_LIST_INIT;
}

const struct inet *inet_list_find(const struct inet_list *list, const struct inet *inet)
{
	const struct hash_index *lookup = &list->by_address;

	for (size_t i = hash_index_first(lookup, inet_hash(inet)); i < list->count;
	     i = hash_index_next(lookup, i))
		if (inet_same_address(&list->items[i], inet))
			return &list->items[i];
	return NULL;
}

uint64_t inet_hash(const struct inet *inet)
{
	return hash_update(HASH_SEED, inet->bytes, inet_address_size(inet->family));
}

bool inet_same_address(const struct inet *a, const struct inet *b)
{
	return a->family == b->family && !memcmp(a->bytes, b->bytes, sizeof(a->bytes));
}

bool inet_in_net(const struct inet *address, const struct inet *net, int bits)
{
	int full_bytes = bits / 8, rest = bits % 8;
	unsigned char mask;

	if (address->family != net->family || bits < 0 || bits > inet_address_bits(net->family))
		return false;
	mask = (unsigned char)(0xff00 >> rest);
	if (memcmp(address->bytes, net->bytes, (size_t)full_bytes))
		return false;
	return !rest || !((address->bytes[full_bytes] ^ net->bytes[full_bytes]) & mask);
}

bool inet_is_private(const struct inet *address)
{
	static const char *const ranges[] = {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16",
					     "100.64.0.0/10"};
	struct inet net;

	for (size_t i = 0; i < ARRAY_SIZE(ranges); i++)
		if (!inet_parse(ranges[i], &net) && inet_in_net(address, &net, net.prefix))
			return true;
	return false;
}

struct inet inet_subnet(const struct inet *address, int bits)
{
	struct inet network = *address;

	network.prefix = bits;
	for (int bit = bits; bit < inet_address_bits(network.family); bit++)
		network.bytes[bit / 8] &= (unsigned char)~(0x80U >> (bit % 8));
	return network;
}

socklen_t sockaddr_from_inet(const struct inet *address, uint16_t port,
			     struct sockaddr_storage *name)
{
	struct sockaddr_in6 *ipv6 = (struct sockaddr_in6 *)name;
	struct sockaddr_in *ipv4 = (struct sockaddr_in *)name;

	memset(name, 0, sizeof(*name));
	name->ss_family = (sa_family_t)address->family;
	if (address->family == AF_INET) {
		ipv4->sin_port = htons(port);
		memcpy(&ipv4->sin_addr, address->bytes, sizeof(ipv4->sin_addr));
		return sizeof(*ipv4);
	}
	ipv6->sin6_port = htons(port);
	memcpy(&ipv6->sin6_addr, address->bytes, sizeof(ipv6->sin6_addr));
	return sizeof(*ipv6);
}

bool inet_from_sockaddr(const struct sockaddr *name, struct inet *ret_address)
{
	const struct sockaddr_in6 *ipv6 = (const void *)name;
	const struct sockaddr_in *ipv4 = (const void *)name;

	if (name && name->sa_family == AF_INET)
		*ret_address = inet_from_bytes(AF_INET, &ipv4->sin_addr);
	else if (name && name->sa_family == AF_INET6)
		*ret_address = inet_from_bytes(AF_INET6, &ipv6->sin6_addr);
	else
		return false;
	return true;
}

struct inet inet_broadcast(const struct inet *inet)
{
	struct inet broadcast = inet_from_bytes(AF_INET, inet->bytes);

	for (int bit = inet->prefix; bit < 32; bit++)
		broadcast.bytes[bit / 8] |= (unsigned char)(0x80U >> (bit % 8));
	return broadcast;
}

bool inet_is_ipv6_link_local(const struct inet *inet)
{
	return inet->family == AF_INET6 && inet->bytes[0] == 0xfe &&
	       (inet->bytes[1] & 0xc0) == 0x80;
}

bool inet_is_loopback(const struct inet *inet)
{
	static const struct inet loopback6 = {.family = AF_INET6, .bytes[15] = 1};

	return inet->family == AF_INET ? inet->bytes[0] == 127 :
					 inet_same_address(inet, &loopback6);
}

/* Formats an IPv4 address without inet_ntop(3), which calls sprintf(3); see str_concat(). */
const char *inet_text_no_prefix(const struct inet *inet, char text[INET_TEXT_MAX])
{
	char n[4][24];
	const char *const ipv4[] = {n[0], ".", n[1], ".", n[2], ".", n[3], NULL};

	if (inet->family == AF_INET) {
		for (size_t i = 0; i < ARRAY_SIZE(n); i++)
			(void)num_format(inet->bytes[i], n[i]);
		(void)str_concat(text, INET_TEXT_MAX, ipv4);
	} else if (!inet_ntop(inet->family, inet->bytes, text, INET_TEXT_MAX)) {
		text[0] = '\0';
	}
	return text;
}

const char *inet_text(const struct inet *inet, char text[INET_TEXT_MAX])
{
	size_t used = strlen(inet_text_no_prefix(inet, text));

	if (inet->prefix != INET_NO_PREFIX)
		(void)snprintf(text + used, INET_TEXT_MAX - used, "/%d", inet->prefix);
	return text;
}

int inet_prefix_parse(const char *text, int family, int *ret_bits)
{
	struct in_addr mask;
	long long bits;
	uint32_t word;

	if (!num_parse(text, 0, inet_address_bits(family), &bits)) {
		*ret_bits = (int)bits;
		return 0;
	}
	if (family != AF_INET || inet_pton(AF_INET, text, &mask) != 1)
		return -EINVAL;
	word = ntohl(mask.s_addr);
	if (~word & (~word + 1))
		return -EINVAL;
	*ret_bits = __builtin_popcount(word);
	return 0;
}
