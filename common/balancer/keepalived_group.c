// SPDX-License-Identifier: BSD-3-Clause
/*
 * Parses virtual_server_group entries: "ADDRESS PORT", "ADDRESS-END PORT", "NET/LENGTH PORT" and
 * "fwmark N inet6".
 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/keepalived_block.h"
#include "balancer/keepalived_parts.h"
#include "balancer/memory.h"

#define GROUP_ADDRESSES_MAX 4096

static int group_add(struct ka *ka, struct ka_group *group, const struct ipvs_key *key)
{
	if (group->key_count == GROUP_ADDRESSES_MAX)
		return reading_fault(
			ka->at,
			"a group of more than %d addresses is not supported: use one fwmark service for all of them",
			GROUP_ADDRESSES_MAX);
	if (memory_grow(ka->at->intent, &group->keys, group->key_count, sizeof(*key)))
		return -ENOMEM;
	group->keys[group->key_count++] = *key;
	return 0;
}

static int group_mark(struct ka *ka, struct ka_group *group, const struct ka_line *line)
{
	static const struct ka_key mark_key = {.name = "fwmark"};
	const char *value = line->count > 1 ? line->words[1] : "";
	const char *family = line->count > 2 ? line->words[2] : "";
	struct ipvs_key key = {.family = !strcmp(family, "inet6") ? AF_INET6 :
					 *family		  ? AF_INET :
								    0};
	long long mark;

	if (!ka_number(ka, &mark_key, value, 1, UINT32_MAX, &mark))
		return 0;
	key.fwmark = (uint32_t)mark;
	return group_add(ka, group, &key);
}

/* Parses the end of a range: a full address, or only its last component. */
static bool group_end(const char *text, const struct inet *first, struct inet *ret_last)
{
	const bool six = first->family == AF_INET6;
	char *end;
	unsigned long number;

	if (strchr(text, six ? ':' : '.'))
		return !inet_parse(text, ret_last) && ret_last->family == first->family;
	number = strtoul(text, &end, six ? 16 : 10);
	if (end == text || *end || number > (six ? 0xffff : 0xff))
		return false;
	*ret_last = *first;
	if (six)
		ret_last->bytes[14] = (unsigned char)(number >> 8);
	ret_last->bytes[six ? 15 : 3] = (unsigned char)number;
	return true;
}

/*
 * Computes the last address of a network. Returns false if the address `first` has host bits set.
 */
static bool group_net(const char *text, const struct inet *first, struct inet *ret_last)
{
	const size_t size = inet_size(first->family);
	int bits;

	if (inet_prefix_parse(text, first->family, &bits) || !bits)
		return false;
	*ret_last = *first;
	for (size_t i = 0; i < size; i++) {
		const int left = bits - (int)i * 8;
		const unsigned char host = left >= 8 ? 0 : left <= 0 ? 0xff : 0xff >> left;

		if (first->bytes[i] & host)
			return false;
		ret_last->bytes[i] |= host;
	}
	return true;
}

static int group_range(struct ka *ka, struct ka_group *group, struct ipvs_key *key,
		       const struct inet *last)
{
	const size_t size = inet_size(last->family);
	int r = 0;

	while (!r) {
		r = group_add(ka, group, key);
		if (!memcmp(key->address.bytes, last->bytes, size))
			break;
		for (size_t i = size; i-- && !++key->address.bytes[i];)
			;
	}
	return r;
}

static int group_entry(struct ka *ka, struct ka_group *group, const struct ka_line *line)
{
	const char *text = line->words[0];
	const char *more = text + strcspn(text, "-/");
	struct ipvs_key key = {.family = 0};
	struct inet last;
	bool fits;

	if (!strcmp(text, "fwmark"))
		return group_mark(ka, group, line);
	fits = ka_address(text, &key.address) && ka_port(ka, line->words[1], &key.port);
	last = key.address;
	if (fits && *more)
		fits = *more == '-' ? group_end(more + 1, &key.address, &last) :
				      group_net(more + 1, &key.address, &last);
	if (!fits || memcmp(key.address.bytes, last.bytes, sizeof(last.bytes)) > 0) {
		reading_remark(
			ka->at,
			"'%.60s%s%.10s' is ignored: it must be ADDRESS PORT, ADDRESS-END PORT, NET/LENGTH PORT or fwmark N",
			text, line->count > 1 ? " " : "", line->count > 1 ? line->words[1] : "");
		return 0;
	}
	key.family = key.address.family;
	return group_range(ka, group, &key, &last);
}

int ka_read_group(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	const char *name = ka_value(ka, line);
	struct ka_group *group;
	int r = 0;

	if (!name)
		return -EINVAL;
	if (memory_grow(ka->at->intent, &ka->groups, ka->group_count, sizeof(*group)))
		return -ENOMEM;
	group = &ka->groups[ka->group_count++];
	*group = (struct ka_group){.name = name};
	if (!line->opens)
		reading_remark(ka->at, "virtual_server_group %.40s is not followed by a block",
			       name);
	while (!r && line->opens) {
		const struct ka_line *entry = ka_next_value(ka);

		if (!entry)
			break;
		r = reading_go_on(ka->at, group_entry(ka, group, entry));
	}
	return r;
}
