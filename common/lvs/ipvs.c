// SPDX-License-Identifier: BSD-3-Clause

#include "lvs/ipvs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/hash.h"

uint64_t ipvs_key_hash(const struct ipvs_key *key)
{
	const uint32_t numbers[] = {key->fwmark, (uint32_t)key->protocol, key->port};

	return key->fwmark ? hash_update(HASH_SEED, numbers, sizeof(numbers[0])) :
			     hash_update(inet_hash(&key->address), numbers, sizeof(numbers));
}

uint64_t ipvs_server_hash(const struct inet *address, uint16_t port)
{
	return hash_update(inet_hash(address), &port, sizeof(port));
}

struct ipvs_service *ipvs_table_add(struct ipvs_table *table, const struct ipvs_service *service)
{
	struct hash_index *lookup = &table->service_hash_index;
	struct ipvs_service *added = ARRAY_APPEND(table->services, table->service_count);

	if (!added)
		return NULL;
	*added = *service;
	added->servers = NULL;
	added->server_count = 0;
	added->server_hash_index = HASH_INDEX_INIT;
	if (table->service_count <= lookup->capacity) {
		hash_index_add(lookup, ipvs_key_hash(&added->key), table->service_count - 1);
		return added;
	}
	hash_index_allocate(lookup, table->service_count);
	for (size_t i = table->service_count; lookup->capacity && i-- > 0;)
		hash_index_add(lookup, ipvs_key_hash(&table->services[i].key), i);
	return added;
}

int ipvs_table_add_services_except(struct ipvs_table *to, const struct ipvs_table *from,
				   const struct ipvs_table *known)
{
	for (size_t i = 0; i < from->service_count; i++)
		if (!ipvs_table_find(known, &from->services[i].key) &&
		    !ipvs_table_add(to, &from->services[i]))
			return -ENOMEM;
	return 0;
}

static uint64_t ipvs_server_hash_at_index(const struct ipvs_service *service, size_t i)
{
	return ipvs_server_hash(&service->servers[i].address, service->servers[i].port);
}

struct ipvs_server *ipvs_service_add_server(struct ipvs_service *service,
					    const struct ipvs_server *server)
{
	struct hash_index *lookup = &service->server_hash_index;
	struct ipvs_server *added = ARRAY_APPEND(service->servers, service->server_count);
	const bool rebuild = service->server_count > lookup->capacity;

	if (!added)
		return NULL;
	*added = *server;
	if (rebuild)
		hash_index_allocate(lookup, service->server_count);
	for (size_t i = rebuild ? 0 : service->server_count - 1;
	     lookup->capacity && i < service->server_count; i++)
		hash_index_add(lookup, ipvs_server_hash_at_index(service, i), i);
	return added;
}

void ipvs_service_remove_server(struct ipvs_service *service, struct ipvs_server *server)
{
	const size_t position = (size_t)(server - service->servers);

	hash_index_remove_and_shift(&service->server_hash_index,
				    ipvs_server_hash_at_index(service, position), position);
	memmove(server, server + 1, (--service->server_count - position) * sizeof(*server));
}

void ipvs_service_clear_servers(struct ipvs_service *service)
{
	free(TAKE_PTR(service->servers));
	service->server_count = 0;
	hash_index_release(&service->server_hash_index);
}

struct ipvs_service *ipvs_table_find(const struct ipvs_table *table, const struct ipvs_key *key)
{
	const struct hash_index *lookup = &table->service_hash_index;

	for (size_t i = hash_index_first(lookup, ipvs_key_hash(key)); i < table->service_count;
	     i = hash_index_next(lookup, i))
		if (ipvs_key_same(&table->services[i].key, key))
			return &table->services[i];
	return NULL;
}

struct ipvs_server *ipvs_service_find_server(const struct ipvs_service *service,
					     const struct inet *address, uint16_t port)
{
	const struct hash_index *lookup = &service->server_hash_index;

	for (size_t i = hash_index_first(lookup, ipvs_server_hash(address, port));
	     i < service->server_count; i = hash_index_next(lookup, i))
		if (service->servers[i].port == port &&
		    inet_same_address(&service->servers[i].address, address))
			return &service->servers[i];
	return NULL;
}

void ipvs_table_release(struct ipvs_table *table)
{
	for (size_t i = 0; i < table->service_count; i++)
		ipvs_service_clear_servers(&table->services[i]);
	free(table->services);
	hash_index_release(&table->service_hash_index);
	*table = IPVS_TABLE_INIT;
}

bool ipvs_key_same(const struct ipvs_key *a, const struct ipvs_key *b)
{
	if (a->family != b->family || a->fwmark != b->fwmark)
		return false;
	return a->fwmark || (a->protocol == b->protocol && a->port == b->port &&
			     inet_same_address(&a->address, &b->address));
}

static const char *ipvs_protocol_text(int protocol)
{
	if (protocol == IPPROTO_TCP)
		return "tcp";
	if (protocol == IPPROTO_UDP)
		return "udp";
	return protocol == IPPROTO_SCTP ? "sctp" : "?";
}

const char *ipvs_host_text(const struct inet *address, char text[INET_TEXT_MAX])
{
	char plain[INET_TEXT_MAX];

	if (address->family != AF_INET6)
		return inet_text_no_prefix(address, text);
	(void)snprintf(text, INET_TEXT_MAX, "[%.47s]", inet_text_no_prefix(address, plain));
	return text;
}

bool ipvs_parse_address(const char *text, size_t length, struct inet *ret_address)
{
	char copy[INET_TEXT_MAX] = "";

	if (length >= sizeof(copy) || memchr(text, '/', length))
		return false;
	memcpy(copy, text, length);
	return !inet_parse(copy, ret_address);
}

const char *ipvs_key_text(const struct ipvs_key *key, char text[IPVS_KEY_TEXT_MAX])
{
	char address[INET_TEXT_MAX];

	if (key->fwmark)
		(void)snprintf(text, IPVS_KEY_TEXT_MAX, "fwmark %u%s", key->fwmark,
			       key->family == AF_INET6 ? " (IPv6)" : "");
	else
		(void)snprintf(text, IPVS_KEY_TEXT_MAX, "%s %s:%u",
			       ipvs_protocol_text(key->protocol),
			       ipvs_host_text(&key->address, address), key->port);
	return text;
}

const char *ipvs_server_text(const struct ipvs_server *server, char text[IPVS_KEY_TEXT_MAX])
{
	char address[INET_TEXT_MAX];

	(void)snprintf(text, IPVS_KEY_TEXT_MAX, "%s:%u", ipvs_host_text(&server->address, address),
		       server->port);
	return text;
}
