// SPDX-License-Identifier: BSD-3-Clause

#include "vip/connection_list.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"

#define CONNECTION_LIST_VERSION 1

int connection_list_add(struct connection_list *list, const struct socket_endpoints *connection)
{
	if (list->count == CONNECTION_LIST_MAX) {
		list->overflow_count++;
		return 0;
	}
	if (!ARRAY_APPEND(list->items, list->count))
		return -ENOMEM;
	list->items[list->count - 1] = *connection;
	return 0;
}

void connection_list_release(struct connection_list *list)
{
	free(list->items);
	*list = CONNECTION_LIST_INIT;
}

void connection_list_encode(const struct connection_list *list, struct buf *message)
{
	const unsigned char version = CONNECTION_LIST_VERSION;

	buf_add(message, &version, 1);
	for (size_t i = 0; i < list->count; i++) {
		const struct socket_endpoints *c = &list->items[i];
		const unsigned char ip_version = c->local.family == AF_INET ? 4 : 6;
		const uint16_t ports[] = {htons(c->local_port), htons(c->remote_port)};

		buf_add(message, &ip_version, 1);
		buf_add(message, c->local.bytes, inet_address_size(c->local.family));
		buf_add(message, c->remote.bytes, inet_address_size(c->local.family));
		buf_add(message, ports, sizeof(ports));
	}
}

int connection_list_decode(const void *bytes, size_t length, struct connection_list *list)
{
	AUTO_CONNECTION_LIST struct connection_list decoded = CONNECTION_LIST_INIT;
	const unsigned char *message = bytes;

	if (!length || message[0] != CONNECTION_LIST_VERSION)
		return -EBADMSG;
	for (size_t at = 1; at < length;) {
		const unsigned char ip_version = message[at], *addresses = message + at + 1;
		const int family = ip_version == 4 ? AF_INET : AF_INET6;
		const size_t size = inet_address_size(family);
		struct socket_endpoints connection;
		uint16_t ports[2];

		at += 1 + 2 * size + sizeof(ports);
		if ((ip_version != 4 && ip_version != 6) || at > length ||
		    decoded.count == CONNECTION_LIST_MAX)
			return -EBADMSG;
		memcpy(ports, addresses + 2 * size, sizeof(ports));
		connection.local = inet_from_bytes(family, addresses);
		connection.remote = inet_from_bytes(family, addresses + size);
		connection.local_port = ntohs(ports[0]);
		connection.remote_port = ntohs(ports[1]);
		if (connection_list_add(&decoded, &connection))
			return -ENOMEM;
	}
	connection_list_release(list);
	*list = decoded;
	decoded = CONNECTION_LIST_INIT;
	return 0;
}
