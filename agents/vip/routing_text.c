// SPDX-License-Identifier: BSD-3-Clause

#include "vip/routing_text.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/num.h"
#include "vip/config.h"

#define ROUTE_OR_RULE_LENGTH_MAX 512
#define ROUTING_TABLE_NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* Each list of keywords ends with a NULL name. */
struct keyword {
	const char *name;
	unsigned char value;
};

static const struct keyword routing_table_keywords[] = {{"main", RT_TABLE_MAIN},
							{"default", RT_TABLE_DEFAULT},
							{"local", RT_TABLE_LOCAL},
							{NULL, 0}};
static const struct keyword scope_keywords[] = {{"global", RT_SCOPE_UNIVERSE},
						{"site", RT_SCOPE_SITE},
						{"link", RT_SCOPE_LINK},
						{"host", RT_SCOPE_HOST},
						{NULL, 0}};
static const struct keyword route_type_keywords[] = {
	{"blackhole", RTN_BLACKHOLE}, {"unreachable", RTN_UNREACHABLE},
	{"prohibit", RTN_PROHIBIT},   {"throw", RTN_THROW},
	{"local", RTN_LOCAL},	      {NULL, 0}};
static const struct keyword rule_action_keywords[] = {{"blackhole", FR_ACT_BLACKHOLE},
						      {"unreachable", FR_ACT_UNREACHABLE},
						      {"prohibit", FR_ACT_PROHIBIT},
						      {NULL, 0}};
static const struct keyword ipproto_keywords[] = {
	{"tcp", IPPROTO_TCP},	{"udp", IPPROTO_UDP},	       {"sctp", IPPROTO_SCTP},
	{"icmp", IPPROTO_ICMP}, {"ipv6-icmp", IPPROTO_ICMPV6}, {NULL, 0}};

static bool keyword_lookup(const struct keyword *table, const char *word, unsigned char *ret_value)
{
	while (table->name && strcmp(table->name, word))
		table++;
	if (table->name)
		*ret_value = table->value;
	return table->name;
}

/* Splits off the next word, in place. Returns it, or NULL at the end. */
static char *next_word(char **rest)
{
	return strtok_r(*rest, " \t\n", rest);
}

static int copy_to_parse_buffer(const char *text, size_t length,
				char copy[ROUTE_OR_RULE_LENGTH_MAX])
{
	if (length >= ROUTE_OR_RULE_LENGTH_MAX || memchr(text, '\0', length))
		return -EINVAL;
	memcpy(copy, text, length);
	copy[length] = '\0';
	return 0;
}

/* Parses a decimal or, after "0x", a hexadecimal number. Returns 0 or -EINVAL. */
static int parse_number(const char *word, uint32_t max, uint32_t *ret_number)
{
	long long number;

	if (word[0] == '0' && tolower((unsigned char)word[1]) == 'x' && word[2] &&
	    !word[2 + strspn(word + 2, "0123456789abcdefABCDEF")])
		number = strtoll(word, NULL, 16);
	else if (num_parse(word, 0, max, &number))
		return -EINVAL;
	if (number > max)
		return -EINVAL;
	*ret_number = (uint32_t)number;
	return 0;
}

/* Parses a number up to 255, or one of the keywords, which may be NULL. Returns 0 or -EINVAL. */
static int parse_byte(const char *word, const struct keyword *keywords, unsigned char *ret_byte)
{
	uint32_t number;

	if (keywords && keyword_lookup(keywords, word, ret_byte))
		return 0;
	if (parse_number(word, UINT8_MAX, &number))
		return -EINVAL;
	*ret_byte = (unsigned char)number;
	return 0;
}

static int parse_routing_table(const struct route_parse_context *context, const char *word,
			       uint32_t *ret_table)
{
	unsigned char known;

	if (keyword_lookup(routing_table_keywords, word, &known)) {
		*ret_table = known;
		return 0;
	}
	if (!parse_number(word, UINT32_MAX, ret_table))
		return 0;
	if (strlen(word) >= ROUTING_TABLE_NAME_MAX ||
	    word[strspn(word, ROUTING_TABLE_NAME_CHARS)] || !word[strspn(word, "-0123456789")])
		return -EINVAL;
	*ret_table = RT_TABLE_MAIN;
	return context->resolve_table ?
		       context->resolve_table(context->resolver_data, word, ret_table) :
		       0;
}

int rt_tables_search_text(const char *text, const char *name, uint32_t *ret_table)
{
	for (size_t length; *text; text += length + !!text[length]) {
		char copy[ROUTE_OR_RULE_LENGTH_MAX], *rest = copy;
		const char *number, *word;

		length = strcspn(text, "\n");
		if (copy_to_parse_buffer(text, strcspn(text, "#\r\n"), copy))
			continue;
		number = next_word(&rest);
		word = next_word(&rest);
		if (word && !strcmp(word, name) && !parse_number(number, UINT32_MAX, ret_table))
			return 0;
	}
	return -ENOENT;
}

static int parse_link_name(const char *word, size_t size, char *ret_name)
{
	return (size_t)snprintf(ret_name, size, "%s", word) < size ? 0 : -EINVAL;
}

/* Parses a network. Without a prefix length it is a single host. Returns 0 or -EINVAL. */
static int parse_network(const char *word, struct inet *ret_net)
{
	if (inet_parse(word, ret_net))
		return -EINVAL;
	if (ret_net->prefix == INET_NO_PREFIX)
		ret_net->prefix = inet_address_bits(ret_net->family);
	return 0;
}

static int parse_host_ip(const char *word, struct inet *ret_host)
{
	return inet_parse(word, ret_host) || ret_host->prefix != INET_NO_PREFIX ? -EINVAL : 0;
}

static int parse_route_option(const struct route_parse_context *context, struct configured_route *r,
			      const char *key, const char *value)
{
	if (!value)
		return -EINVAL;
	if (!strcmp(key, "via"))
		return parse_host_ip(value, &r->route.gateway);
	if (!strcmp(key, "src"))
		return parse_host_ip(value, &r->route.preferred_source);
	if (!strcmp(key, "table"))
		return parse_routing_table(context, value, &r->route.table);
	if (!strcmp(key, "metric"))
		return parse_number(value, UINT32_MAX, &r->route.metric);
	if (!strcmp(key, "mtu"))
		return parse_number(value, UINT16_MAX, &r->route.mtu);
	if (!strcmp(key, "dev"))
		return parse_link_name(value, sizeof(r->device), r->device);
	if (!strcmp(key, "scope"))
		return keyword_lookup(scope_keywords, value, &r->route.scope) ? 0 : -EINVAL;
	if (!strcmp(key, "proto"))
		return parse_byte(value, NULL, &r->route.protocol);
	return -EINVAL;
}

/* Returns the scope that ip-route(8) assumes. IPv6 routes have none. */
static unsigned char routing_default_scope(const struct route *route)
{
	if (route->to.family != AF_INET || route->gateway.family)
		return RT_SCOPE_UNIVERSE;
	if (route->type == RTN_LOCAL)
		return RT_SCOPE_HOST;
	return route->type == RTN_UNICAST ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
}

/* Fills in the defaults. Returns 0, or -EINVAL or -EDOM for a route that no kernel accepts. */
static int routing_apply_defaults(struct configured_route *r, int family)
{
	struct route *route = &r->route;
	const struct inet unspecified = {.family = route->gateway.family};
	struct inet network;

	if (!route->to.family)
		route->to.family = route->gateway.family ? route->gateway.family : family;
	if (route->gateway.family == AF_INET && route->to.family != AF_INET)
		return -EINVAL; /* the reverse, IPv4 via IPv6, is valid (RFC 5549) */
	/* The route must equal the one that the kernel lists, or monitor and stop cannot find it. */
	if (inet_same_address(&route->gateway, &unspecified))
		route->gateway.family = 0;
	network = inet_subnet(&route->to, route->to.prefix);
	if (network.family == AF_INET && !inet_same_address(&network, &route->to))
		return -EDOM;
	route->to = network;
	if (route->scope == RT_SCOPE_NOWHERE || route->to.family != AF_INET)
		route->scope = routing_default_scope(route);
	if (route->gateway.family ? route->type != RTN_UNICAST || route->scope >= RT_SCOPE_LINK :
				    route->onlink)
		return -EINVAL;
	if (route->type == RTN_LOCAL && !route->table)
		route->table = RT_TABLE_LOCAL;
	return *r->device && !route_needs_link(route) ? -EINVAL : 0;
}

bool route_needs_link(const struct route *route)
{
	return route->type == RTN_UNICAST || route->type == RTN_LOCAL;
}

int routing_parse_route(const char *text, size_t length, const struct route_parse_context *context,
			struct configured_route *ret_route)
{
	struct configured_route route = {.route = ROUTE_INIT};
	char copy[ROUTE_OR_RULE_LENGTH_MAX], *rest = copy, *key;
	int r = 0;

	if (copy_to_parse_buffer(text, length, copy))
		return -EINVAL;
	key = next_word(&rest);
	if (key && keyword_lookup(route_type_keywords, key, &route.route.type))
		key = next_word(&rest);
	if (!key || (strcmp(key, "default") && parse_network(key, &route.route.to)))
		return -EINVAL;
	route.route.scope = RT_SCOPE_NOWHERE; /* not specified */
	while (!r && (key = next_word(&rest)))
		if (!strcmp(key, "onlink"))
			route.route.onlink = true;
		else
			r = parse_route_option(context, &route, key, next_word(&rest));
	if (!r)
		r = routing_apply_defaults(&route, context->default_family);
	if (!r)
		*ret_route = route;
	return r;
}

static void keyword_print(struct buf *text, const char *before, const struct keyword *keywords,
			  unsigned char value, const char *after)
{
	for (; keywords->name; keywords++)
		if (keywords->value == value)
			buf_addf(text, "%s%s%s", before, keywords->name, after);
}

void routing_print_route(const struct configured_route *r, struct buf *text)
{
	/* "default" takes its family from the gateway. Without one, write the explicit prefix. */
	const bool plain = !r->route.to.prefix && r->route.gateway.family == r->route.to.family;
	char address[INET_TEXT_MAX];

	keyword_print(text, "", route_type_keywords, r->route.type, " ");
	buf_adds(text, plain ? "default" : inet_text(&r->route.to, address));
	if (r->route.gateway.family)
		buf_addf(text, " via %s", inet_text_no_prefix(&r->route.gateway, address));
	if (*r->device)
		buf_addf(text, " dev %s", r->device);
	if (r->route.table)
		buf_addf(text, " table %u", r->route.table);
	if (r->route.metric)
		buf_addf(text, " metric %u", r->route.metric);
	if (r->route.preferred_source.family)
		buf_addf(text, " src %s", inet_text_no_prefix(&r->route.preferred_source, address));
	if (r->route.scope != routing_default_scope(&r->route))
		keyword_print(text, " scope ", scope_keywords, r->route.scope, "");
	if (r->route.mtu)
		buf_addf(text, " mtu %u", r->route.mtu);
	buf_adds(text, r->route.onlink ? " onlink" : "");
	buf_addf(text, " proto %u", r->route.protocol);
}

/* Parses "MARK" or "MARK/MASK". Returns 0 or -EINVAL. */
static int parse_fwmark(char *word, struct rule_selectors *s)
{
	if (parse_number(strsep(&word, "/"), UINT32_MAX, &s->mark))
		return -EINVAL;
	s->mark_mask = s->mark ? UINT32_MAX : 0; /* the kernel's default */
	return word ? parse_number(word, UINT32_MAX, &s->mark_mask) : 0;
}

/* Parses "NUMBER" or "FIRST-LAST". Returns 0 or -EINVAL. */
static int parse_range(char *word, uint32_t max, struct fib_rule_uid_range *ret_range)
{
	const char *first = strsep(&word, "-");

	if (parse_number(first, max, &ret_range->start) ||
	    parse_number(word ? word : first, max, &ret_range->end))
		return -EINVAL;
	return ret_range->start <= ret_range->end ? 0 : -EINVAL;
}

static int parse_ports(char *word, struct fib_rule_port_range *ret_ports)
{
	struct fib_rule_uid_range range;

	if (parse_range(word, UINT16_MAX - 1, &range) || !range.start)
		return -EINVAL;
	*ret_ports = (struct fib_rule_port_range){(uint16_t)range.start, (uint16_t)range.end};
	return 0;
}

static int parse_rule_selector(struct rule *rule, const char *key, char *value)
{
	struct rule_selectors *s = &rule->selectors;

	if (!strcmp(key, "from"))
		return strcmp(value, "all") ? parse_network(value, &rule->from) : 0;
	if (!strcmp(key, "to"))
		return strcmp(value, "all") ? parse_network(value, &rule->to) : 0;
	if (!strcmp(key, "fwmark"))
		return parse_fwmark(value, s);
	if (!strcmp(key, "iif"))
		return parse_link_name(value, sizeof(s->iif), s->iif);
	if (!strcmp(key, "oif"))
		return parse_link_name(value, sizeof(s->oif), s->oif);
	if (!strcmp(key, "tos"))
		return parse_byte(value, NULL, &s->tos);
	if (!strcmp(key, "ipproto"))
		return parse_byte(value, ipproto_keywords, &s->ip_protocol);
	if (!strcmp(key, "sport"))
		return parse_ports(value, &s->source_ports);
	if (!strcmp(key, "dport"))
		return parse_ports(value, &s->destination_ports);
	if (!strcmp(key, "uidrange")) {
		s->has_uid_range = true;
		return parse_range(value, UINT32_MAX - 1, &s->uid_range);
	}
	if (strcmp(key, "suppress_prefixlength") ||
	    parse_number(value, 128, &s->min_route_prefixlen))
		return -EINVAL;
	s->min_route_prefixlen++;
	return 0;
}

/* Returns 0, 1 for a selector, or -errno. */
static int parse_rule_option(const struct route_parse_context *context, struct rule *rule,
			     const char *key, char *value)
{
	if (!value)
		return -EINVAL;
	if (!strcmp(key, "table") || !strcmp(key, "lookup"))
		return parse_routing_table(context, value, &rule->table);
	if (!strcmp(key, "priority") || !strcmp(key, "pref") || !strcmp(key, "preference"))
		return parse_number(value, UINT32_MAX, &rule->priority);
	return parse_rule_selector(rule, key, value) ? -EINVAL : 1;
}

/* A rule for all packets must say "from all", so that a forgotten selector does not divert them. */
int routing_parse_rule(const char *text, size_t length, const struct route_parse_context *context,
		       struct rule *ret_rule)
{
	struct rule rule = {.protocol = RTPROT_STATIC, .fully_parsed = true};
	char copy[ROUTE_OR_RULE_LENGTH_MAX], *rest = copy, *key;
	bool selects = false;
	int r = copy_to_parse_buffer(text, length, copy);

	while (r >= 0 && (key = next_word(&rest))) {
		if (!strcmp(key, "not"))
			rule.selectors.invert = true;
		else if (!keyword_lookup(rule_action_keywords, key, &rule.action))
			r = parse_rule_option(context, &rule, key, next_word(&rest));
		selects = selects || r > 0;
	}
	if (r < 0)
		return r;
	rule.family = rule.from.family ? rule.from.family : rule.to.family;
	if (!selects || !rule.table == !rule.action ||
	    (rule.to.family && rule.to.family != rule.family))
		return -EINVAL;
	if (!rule.family)
		rule.family = context->default_family;
	*ret_rule = rule;
	return 0;
}

static int routing_syntax_error(struct fault *fault, const char *name, const char *at,
				size_t length, const char *syntax)
{
	return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s: '%.*s' is not of the form %s", name,
			 (int)(length < 60 ? length : 60), at, syntax);
}

/*
 * Advances to the next item of a list. *length is the length of the previous item on input, and of the
 * new one on output. Returns the item, or NULL at the end.
 */
static const char *next_list_item(const char *text, const char *separators, size_t *length)
{
	text += *length;
	text += strspn(text, ", \t\n");
	*length = strcspn(text, separators);
	return *length ? text : NULL;
}

int routing_parse(const struct vip_config *config, const struct route_parse_context *context,
		  struct routes_and_rules *list, struct fault *fault)
{
	const char *at;
	size_t length;
	int r, outcome = 0;

	list->route_count = list->rule_count = 0;
	for (at = config->routes, length = 0; at && (at = next_list_item(at, ",", &length));) {
		r = list->route_count == ROUTES_OR_RULES_MAX ?
			    -EINVAL :
			    routing_parse_route(at, length, context,
						&list->routes[list->route_count]);
		if (r == -EDOM)
			return fault_set(
				fault, FAULT_CONFIGURED, -EINVAL,
				"routes: the destination of '%.*s' has host bits set; use the network's address, or /32",
				(int)(length < 60 ? length : 60), at);
		if (r == -EINVAL)
			return routing_syntax_error(
				fault, "routes", at, length,
				"[TYPE] NET [via IP [onlink]] [dev NIC] [table TABLE] [metric N] [src IP] [scope SCOPE] [mtu N]");
		list->route_count += !r;
		outcome = r ? r : outcome;
	}
	for (at = config->rules, length = 0; at && (at = next_list_item(at, ",", &length));) {
		r = list->rule_count == ROUTES_OR_RULES_MAX ?
			    -EINVAL :
			    routing_parse_rule(at, length, context, &list->rules[list->rule_count]);
		if (r == -EINVAL)
			return routing_syntax_error(fault, "rules", at, length,
						    "[not] SELECTOR... table TABLE [priority N]");
		list->rule_count += !r;
		outcome = r ? r : outcome;
	}
	return outcome;
}

int routing_parse_src_param(const struct vip_config *config, size_t n,
			    struct configured_route *ret_route)
{
	const struct route_parse_context context = {.default_family = config->ip.items[0].family};
	const char *at = config->src;
	size_t length = 0;

	while (at && (at = next_list_item(at, ", \t\n", &length)) && n)
		n--;
	if (!at)
		return -ENOENT;
	if (routing_parse_route(at, length, &context, ret_route))
		return -EINVAL;
	for (size_t i = 0; i < config->ip.count; i++) {
		ret_route->route.preferred_source = config->ip.items[i];
		ret_route->route.preferred_source.prefix = INET_NO_PREFIX;
		if (config->ip.items[i].family == ret_route->route.to.family)
			return 0;
	}
	return -EINVAL;
}

int routing_check_syntax(const struct vip_config *config, struct fault *fault)
{
	const struct route_parse_context context = {.default_family = config->ip.items[0].family};
	struct routes_and_rules list;
	struct configured_route route;
	int r = routing_parse(config, &context, &list, fault);

	for (size_t n = 0; !r && (r = routing_parse_src_param(config, n, &route)) != -ENOENT; n++)
		if (r)
			return routing_syntax_error(
				fault, "src", config->src, strlen(config->src),
				"default or NET, in an address family that ip contains");
	return r == -ENOENT ? 0 : r;
}
