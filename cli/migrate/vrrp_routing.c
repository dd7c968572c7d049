// SPDX-License-Identifier: BSD-3-Clause
/*
 * Translates virtual_routes and virtual_rules into the parameters of ocf:quorate:vip. Only keywords
 * are translated; the agent validates the values.
 *
 * An unsupported option is left out if the route or rule still applies to the same packets.
 * Otherwise the whole line is, and the conversion is incomplete.
 */

#include <string.h>

#include "base/inet.h"
#include "base/text.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/vrrp.h"
#include "command/json_members.h"
#include "command/memory.h"

#define FIRST_ROUTING_RULE_PRIORITY 16384 /* keepalived counts down for each family */

enum routing_option_kind {
	OPTION_TAKES_VALUE,   /* carried over with the next word */
	OPTION_TAKES_DEVICE,  /* the same, for an interface */
	OPTION_TAKES_NETWORK, /* the same, for a network */
	OPTION_FLAG,	      /* carried over */
	OPTION_ROUTE_TYPE,    /* of a route; precedes the destination */
	OPTION_IGNORED,	      /* has no effect, or only on the address family */
	OPTION_NEXTHOP,	      /* starts a next hop; only the first is carried over */
	OPTION_UNSUPPORTED_FLAG,
	OPTION_UNSUPPORTED_TAKES_VALUE,
};

/* Each list ends with NULL words. */
struct routing_option {
	const char *keepalived_spellings; /* keepalived's spellings, separated by spaces */
	enum routing_option_kind kind;
	const char *vip_keyword; /* the agent's keyword; NULL: the same */
};

static const struct routing_option route_options[] = {
	{"via gw", OPTION_TAKES_VALUE, "via"},
	{"metric priority preference", OPTION_TAKES_VALUE, "metric"},
	{"table src scope mtu", OPTION_TAKES_VALUE, NULL},
	{"dev oif", OPTION_TAKES_DEVICE, "dev"},
	{"onlink", OPTION_FLAG, NULL},
	{"blackhole unreachable prohibit throw local", OPTION_ROUTE_TYPE, NULL},
	{"to unicast inet inet6 add", OPTION_IGNORED, NULL},
	{"nexthop", OPTION_NEXTHOP, NULL},
	{"no_track prepend append", OPTION_UNSUPPORTED_FLAG, NULL},
	{"or weight protocol proto pref expires realms hoplimit advmss rtt rttvar reordering window cwnd"
	 " ssthresh rto_min initcwnd initrwnd features quickack congctl fastopen_no_cookie",
	 OPTION_UNSUPPORTED_TAKES_VALUE, NULL},
	{NULL, 0, NULL},
};

static const struct routing_option routing_rule_options[] = {
	{"from to", OPTION_TAKES_NETWORK, NULL},
	{"table lookup", OPTION_TAKES_VALUE, "table"},
	{"priority preference order pref", OPTION_TAKES_VALUE, "priority"},
	{"tos dsfield", OPTION_TAKES_VALUE, "tos"},
	{"suppress_prefixlength sup_pl", OPTION_TAKES_VALUE, "suppress_prefixlength"},
	{"fwmark ipproto sport dport uidrange", OPTION_TAKES_VALUE, NULL},
	{"iif dev", OPTION_TAKES_DEVICE, "iif"},
	{"oif", OPTION_TAKES_DEVICE, NULL},
	{"not blackhole unreachable prohibit", OPTION_FLAG, NULL},
	{"type inet inet6", OPTION_IGNORED, NULL},
	{"no_track", OPTION_UNSUPPORTED_FLAG, NULL},
	{"protocol realms", OPTION_UNSUPPORTED_TAKES_VALUE, NULL},
	{NULL, 0, NULL},
};

/* A route or rule while it is translated. The strings belong to the plan. */
struct routing_parser {
	struct plan *plan;
	const json_t *vrrp_instance, *line;
	const struct inet_list *instance_vips;
	size_t next_word_index;
	const char *route_type, *network, *options; /* as translated so far */
	const char *table, *metric, *via;	    /* NULL if absent */
	bool is_rule, has_nexthop;
};

/* keepalived assumes IPv4 unless the line contains an IPv6 address or says otherwise. */
static bool routing_is_ipv6(const json_t *line)
{
	struct inet address;
	const char *word;

	for (size_t i = 0; *(word = line_word(line, i)); i++)
		if (word_is_in(word, "inet6 default6") ||
		    (!inet_parse(word, &address) && address.family == AF_INET6))
			return true;
	return false;
}

/* The agent would take the family of "default" from the resource's addresses. */
static const char *expand_default_network(const struct routing_parser *r, const char *word)
{
	if (!word_is_in(word, "default default6 all any"))
		return word;
	return routing_is_ipv6(r->line) ? "::/0" : "0.0.0.0/0";
}

const char *vrrp_resolve_vmac(struct plan *plan, const json_t *instance, const char *name)
{
	const json_t *vmac = block_find_line(instance, "use_vmac");
	const char *own = line_word(vmac, 1);

	if (vmac && !*own)
		own = plan_sprintf(plan, "vrrp.%s",
				   block_keyword_value(instance, "virtual_router_id"));
	return vmac && !strcmp(name, own) ? block_keyword_value(instance, "interface") : name;
}

void vrrp_report_unsupported_option(struct plan *plan, const json_t *line, const char *option)
{
	line_warnf(plan, line, "option %s is not carried over: ocf:quorate:vip does not support it",
		   option);
}

/* Returns the value of an option, without the family of a gateway or the "lock" of a route's metric. */
static const char *next_option_value(struct routing_parser *r)
{
	const char *value = line_word(r->line, r->next_word_index++);

	if (!strcmp(value, "lock"))
		vrrp_report_unsupported_option(r->plan, r->line, value);
	else if (!word_is_in(value, "inet inet6"))
		return value;
	return line_word(r->line, r->next_word_index++);
}

static void translate_routing_option(struct routing_parser *r, const struct routing_option *option,
				     const char *word)
{
	const char *value = NULL;

	switch (option->kind) {
	case OPTION_TAKES_VALUE:
		value = next_option_value(r);
		break;
	case OPTION_TAKES_DEVICE:
		value = vrrp_resolve_vmac(r->plan, r->vrrp_instance, next_option_value(r));
		break;
	case OPTION_TAKES_NETWORK:
		value = r->network = expand_default_network(r, next_option_value(r));
		break;
	case OPTION_FLAG:
		break;
	case OPTION_ROUTE_TYPE:
		r->route_type = word;
		return;
	case OPTION_IGNORED:
		return;
	case OPTION_NEXTHOP:
		if (r->has_nexthop) {
			line_warnf(
				r->plan, r->line,
				"only the first nexthop is carried over: ocf:quorate:vip does not support multipath routes");
			r->next_word_index = json_array_size(json_object_get(r->line, "words"));
		}
		r->has_nexthop = true;
		return;
	case OPTION_UNSUPPORTED_TAKES_VALUE:
		(void)next_option_value(r);
		/* fall through */
	case OPTION_UNSUPPORTED_FLAG:
		vrrp_report_unsupported_option(r->plan, r->line, word);
		return;
	}
	word = option->vip_keyword ? option->vip_keyword : word;
	if (!strcmp(word, "table"))
		r->table = value;
	else if (!strcmp(word, "metric"))
		r->metric = value;
	else if (!strcmp(word, "via"))
		r->via = value;
	else if (!strcmp(word, "priority") && value && !strcmp(value, "0"))
		line_warnf(
			r->plan, r->line,
			"priority 0 is not carried over: ocf:quorate:vip then lets the kernel choose a priority; use priority 1");
	r->options = plan_append_word(r->plan, r->options, word);
	if (value)
		r->options = plan_append_word(r->plan, r->options, value);
}

static const char *report_skipped_line(const struct routing_parser *r, const char *reason)
{
	plan_add_error(r->plan, "%s: the %s is not carried over: %s", line_file_position(r->line),
		       r->is_rule ? "rule" : "route", reason);
	return NULL;
}

/* Returns whether a host usually has a route with the same destination, table and metric. */
static bool may_duplicate_system_route(const struct routing_parser *r)
{
	const char *metric = r->metric ? r->metric : "0";
	struct inet net;

	if (inet_parse(r->network, &net) || net.prefix == INET_NO_PREFIX ||
	    net.prefix == inet_address_bits(net.family) || !strcmp(r->route_type, "local") ||
	    (r->table && !word_is_in(r->table, "main 254")))
		return false;
	/* In IPv6, the default metric is 1024, and that of a connected route is 256. */
	if (!net.prefix)
		return !strcmp(metric, "0") || (net.family == AF_INET6 && !strcmp(metric, "1024"));
	if (strcmp(metric, net.family == AF_INET6 ? "256" : "0"))
		return false;
	for (size_t i = 0; i < r->instance_vips->count; i++) {
		const struct inet *address = &r->instance_vips->items[i];

		/* The subnet of a host address is unknown, but it needs no gateway. */
		if (inet_in_net(address, &net, net.prefix) &&
		    (address->prefix == net.prefix ||
		     (address->prefix == inet_address_bits(net.family) && !r->via &&
		      !*r->route_type)))
			return true;
	}
	return false;
}

/* Returns the translation, or NULL. */
static const char *format_route(struct routing_parser *r)
{
	const char *word;

	if (!r->network)
		return report_skipped_line(r, "it has no destination");
	if (may_duplicate_system_route(r))
		plan_warn(
			r->plan, line_file_position(r->line),
			"ocf:quorate:vip does not start on a node that already has a route to %s with the same metric, while keepalived adds a second one; give the route a different metric or, if it only selects the source address, replace it with the parameter src=%s",
			r->network, r->network);
	word = plan_append_word(r->plan, r->route_type, r->network);
	return *r->options ? plan_append_word(r->plan, word, r->options) : word;
}

static const char *format_routing_rule(struct routing_parser *r)
{
	const json_t *priority = json_object_get(r->line, "priority");

	if (!r->network)
		r->options = plan_sprintf(r->plan, "from %s %s", expand_default_network(r, "all"),
					  r->options);
	return priority ? plan_sprintf(r->plan, "%s priority %d", r->options,
				       (int)json_integer_value(priority)) :
			  r->options;
}

/* Returns the translation, or NULL. A route's destination may appear anywhere between its options. */
static const char *routing_translate(struct routing_parser *r)
{
	struct inet address;
	const char *word;

	while (*(word = line_word(r->line, r->next_word_index++))) {
		const struct routing_option *option = r->is_rule ? routing_rule_options :
								   route_options;

		while (option->keepalived_spellings &&
		       !word_is_in(word, option->keepalived_spellings))
			option++;
		if (option->keepalived_spellings)
			translate_routing_option(r, option, word);
		else if (!r->is_rule && !r->network &&
			 !inet_parse(expand_default_network(r, word), &address))
			r->network = expand_default_network(r, word);
		else
			return report_skipped_line(
				r, plan_sprintf(r->plan, "ocf:quorate:vip does not support '%s'",
						word));
	}
	return r->is_rule ? format_routing_rule(r) : format_route(r);
}

static void convert_routes_or_rules(struct plan *plan, const json_t *instance,
				    const struct inet_list *addresses, bool rules,
				    struct plan_resource *resource)
{
	AUTO_JSON json_t *lines =
		concat_block_contents(instance, rules ? "virtual_rules" : "virtual_routes");
	AUTO_BUF struct buf list = BUF_INIT;

	JSON_EACH(line, lines) {
		const char *item;

		mark_line_converted(line);
		item = routing_translate(&(struct routing_parser){.plan = plan,
								  .vrrp_instance = instance,
								  .line = line,
								  .instance_vips = addresses,
								  .is_rule = rules,
								  .route_type = "",
								  .options = ""});
		if (item)
			buf_addf(&list, "%s%s", list.length ? ", " : "", item);
	}
	plan_add_parameter(plan, resource, rules ? "rules" : "routes", buf_text_or_exit(&list));
}

void vrrp_routing_convert(struct plan *plan, const json_t *instance,
			  const struct inet_list *addresses, struct plan_resource *resource)
{
	convert_routes_or_rules(plan, instance, addresses, false, resource);
	convert_routes_or_rules(plan, instance, addresses, true, resource);
}

static void assign_rule_priorities(const json_t *block, int priorities[2])
{
	JSON_EACH(line, block_children(block))
		if (!line_word_after(line, "priority") && !line_word_after(line, "preference") &&
		    !line_word_after(line, "order") && !line_word_after(line, "pref"))
			json_object_set_new((json_t *)line, "priority",
					    json_integer(priorities[routing_is_ipv6(line)]--));
}

void vrrp_assign_rule_priorities(const json_t *lines)
{
	int priorities[2] = {FIRST_ROUTING_RULE_PRIORITY, FIRST_ROUTING_RULE_PRIORITY};

	JSON_EACH(line, lines) {
		if (line_keyword_is(line, "static_rules"))
			assign_rule_priorities(line, priorities);
		JSON_EACH(block,
			  line_keyword_is(line, "vrrp_instance") ? block_children(line) : NULL)
			if (line_keyword_is(block, "virtual_rules"))
				assign_rule_priorities(block, priorities);
	}
}
