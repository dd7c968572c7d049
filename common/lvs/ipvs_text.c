// SPDX-License-Identifier: BSD-3-Clause

#include "lvs/ipvs_text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/line.h"

#define IPVS_TABLE_FILE_SIZE_MAX (64U << 20) /* bytes; enough for a million servers */
#define ADDRESS_SCAN_FORMAT "%45s"

/*
 * A service line stores the persistence mask as a prefix length. A non-contiguous mask cannot be
 * written that way, so it is appended in this named field.
 */
#define PERSISTENCE_MASK_FIELD " host_mask="

int ipvs_persistence_prefix_length(const struct ipvs_service *service)
{
	if (service->key.family == AF_INET6)
		return 128 - (int)service->persistence_wildcard_mask;
	return 32 - __builtin_popcount(service->persistence_wildcard_mask);
}

uint32_t ipvs_prefix_to_persistence_wildcard(int family, int bits)
{
	if (family == AF_INET6)
		return 128U - (unsigned)bits;
	return bits < 32 ? UINT32_MAX >> bits : 0;
}

void ipvs_table_serialize(const struct ipvs_table *table, struct buf *text)
{
	char address[INET_TEXT_MAX];

	for (size_t i = 0; i < table->service_count; i++) {
		const struct ipvs_service *s = &table->services[i];
		const struct ipvs_key *k = &s->key;
		const int bits = ipvs_persistence_prefix_length(s);

		buf_addf(text, "service %d %" PRIu32 " %d %s %u %s %s %" PRIx32 " %" PRIu32 " %d",
			 k->family == AF_INET6 ? 6 : 4, k->fwmark, k->protocol,
			 k->fwmark ? "-" : inet_text_no_prefix(&k->address, address), k->port,
			 s->scheduler, s->persistence_engine[0] ? s->persistence_engine : "-",
			 s->flags, s->persistence_timeout_s, bits);
		if (s->persistence_wildcard_mask !=
		    ipvs_prefix_to_persistence_wildcard(k->family, bits))
			buf_addf(text, PERSISTENCE_MASK_FIELD "%08" PRIx32,
				 s->persistence_wildcard_mask);
		buf_adds(text, "\n");
		for (size_t n = 0; n < s->server_count; n++) {
			const struct ipvs_server *d = &s->servers[n];

			buf_addf(text, "server %s %u %d %d %" PRIu32 " %" PRIu32 " %u %u %u\n",
				 inet_text_no_prefix(&d->address, address), d->port,
				 d->forward_method, d->weight, d->upper_threshold,
				 d->lower_threshold, d->tunnel_type, d->tunnel_port,
				 d->tunnel_flags);
		}
	}
}

/* Returns whether only named fields, which a later release may add, follow the positional ones. */
static bool is_empty_or_key_value_list(const char *rest)
{
	return !*rest || (*rest == ' ' && rest[1] && line_is_key_value_list(rest + 1));
}

static int deserialize_service(const char *line, struct ipvs_table *table)
{
	struct ipvs_service s = {.servers = NULL};
	char address[INET_TEXT_MAX];
	const char *mask;
	int family, bits, end = 0;

	if (sscanf(line,
		   "service %d %" SCNu32 " %d " ADDRESS_SCAN_FORMAT " %" SCNu16
		   " %15s %15s %" SCNx32 " %" SCNu32 " %d%n",
		   &family, &s.key.fwmark, &s.key.protocol, address, &s.key.port, s.scheduler,
		   s.persistence_engine, &s.flags, &s.persistence_timeout_s, &bits, &end) != 10 ||
	    !is_empty_or_key_value_list(line + end) || (family != 4 && family != 6))
		return -EINVAL;
	s.key.family = family == 6 ? AF_INET6 : AF_INET;
	if (bits < 0 || bits > inet_address_bits(s.key.family) ||
	    s.flags & ~(uint32_t)IPVS_CONFIGURABLE_FLAGS)
		return -EINVAL;
	s.persistence_wildcard_mask = ipvs_prefix_to_persistence_wildcard(s.key.family, bits);
	mask = family == 4 ? strstr(line + end, PERSISTENCE_MASK_FIELD) : NULL;
	if (mask &&
	    sscanf(mask, PERSISTENCE_MASK_FIELD "%8" SCNx32, &s.persistence_wildcard_mask) != 1)
		return -EINVAL;
	if (!s.key.fwmark && (!ipvs_parse_address(address, strlen(address), &s.key.address) ||
			      s.key.address.family != s.key.family))
		return -EINVAL;
	if (!strcmp(s.persistence_engine, "-"))
		s.persistence_engine[0] = '\0';
	return ipvs_table_add(table, &s) ? 0 : -ENOMEM;
}

static int deserialize_server(const char *line, struct ipvs_table *table)
{
	struct ipvs_server d = {.port = 0};
	char address[INET_TEXT_MAX];
	int forward, end = 0;

	if (sscanf(line,
		   "server " ADDRESS_SCAN_FORMAT " %" SCNu16 " %d %d %" SCNu32 " %" SCNu32
		   " %" SCNu8 " %" SCNu16 " %" SCNu16 "%n",
		   address, &d.port, &forward, &d.weight, &d.upper_threshold, &d.lower_threshold,
		   &d.tunnel_type, &d.tunnel_port, &d.tunnel_flags, &end) != 9 ||
	    !is_empty_or_key_value_list(line + end) || !table->service_count ||
	    forward < IPVS_MASQ || forward > IPVS_DIRECT ||
	    !ipvs_parse_address(address, strlen(address), &d.address))
		return -EINVAL;
	d.forward_method = (enum ipvs_forward_method)forward;
	return ipvs_service_add_server(&table->services[table->service_count - 1], &d) ? 0 :
											 -ENOMEM;
}

int ipvs_table_parse(const char *text, struct ipvs_table *ret_table)
{
	*ret_table = IPVS_TABLE_INIT;
	while (*text) {
		size_t length = strcspn(text, "\n");
		char line[256];
		int r;

		if (length >= sizeof(line) || text[length] != '\n')
			return -EINVAL;
		memcpy(line, text, length);
		line[length] = '\0';
		r = strncmp(line, "service ", 8) ? deserialize_server(line, ret_table) :
						   deserialize_service(line, ret_table);
		if (r)
			return r;
		text += length + 1;
	}
	return 0;
}

int ipvs_table_load(const char *path, struct ipvs_table *table)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = file_read(path, IPVS_TABLE_FILE_SIZE_MAX, &text);

	return r ? r : ipvs_table_parse(text.data, table);
}
