// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes routes and rules, as written in the vip agent's parameters and record. Whatever is accepted
 * must survive a round trip; a route, whichever address family the parser would assume.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "vip/routing_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static int find_table(void *data, const char *name, uint32_t *ret_table)
{
	demand(strlen(name) < ROUTING_TABLE_NAME_MAX);
	return rt_tables_search_text("100 isp1\n", name, ret_table);
}

static const struct route_parse_context ipv4 = {AF_INET, find_table, NULL},
					ipv6 = {AF_INET6, find_table, NULL};

static void fuzz_route(const char *text, size_t size, const struct route_parse_context *context)
{
	AUTO_BUF struct buf first = BUF_INIT, second = BUF_INIT;
	struct configured_route route, again;

	if (routing_parse_route(text, size, context, &route))
		return;
	demand(route.route.to.family == AF_INET || route.route.to.family == AF_INET6);
	demand(route.route.to.prefix >= 0 &&
	       route.route.to.prefix <= inet_address_bits(route.route.to.family));
	routing_print_route(&route, &first);
	demand(!routing_parse_route(first.data, first.length, context == &ipv4 ? &ipv6 : &ipv4,
				    &again));
	demand(again.route.to.family == route.route.to.family);
	demand(again.route.scope == route.route.scope);
	routing_print_route(&again, &second);
	demand(!strcmp(first.data, second.data));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct rule rule, again;
	uint32_t table;

	buf_add(&text, data, size);
	(void)rt_tables_search_text(text.data, "isp1", &table);
	fuzz_route((const char *)data, size, &ipv4);
	fuzz_route((const char *)data, size, &ipv6);
	if (routing_parse_rule((const char *)data, size, &ipv4, &rule))
		return 0;
	demand(rule.family == AF_INET || rule.family == AF_INET6);
	demand(!rule.table != !rule.action);
	buf_clear(&text);
	rule_format(&rule, &text);
	demand(!routing_parse_rule(text.data, text.length, &ipv4, &again));
	demand(rule_count_matches(&(struct rule_list){.items = &rule, .count = 1}, &again));
	demand(!rule.from.family || rule.from.family == rule.family);
	demand(!rule.to.family || rule.to.family == rule.family);
	return 0;
}
