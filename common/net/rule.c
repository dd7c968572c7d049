// SPDX-License-Identifier: BSD-3-Clause

#include "net/rule.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "net/netlink.h"

static const unsigned short rule_attr_min_sizes[FRA_MAX + 1] = {
	[FRA_PRIORITY] = 4,
	[FRA_TABLE] = 4,
	[FRA_PROTOCOL] = 1,
	[FRA_FWMARK] = 4,
	[FRA_FWMASK] = 4,
	[FRA_IP_PROTO] = 1,
	[FRA_SUPPRESS_PREFIXLEN] = 4,
	[FRA_SUPPRESS_IFGROUP] = 4,
	[FRA_SPORT_RANGE] = sizeof(struct fib_rule_port_range),
	[FRA_DPORT_RANGE] = sizeof(struct fib_rule_port_range),
	[FRA_UID_RANGE] = sizeof(struct fib_rule_uid_range),
};

static int rule_read_inet(const struct nlattr *attr, int family, int bits, struct inet *ret_inet)
{
	/* A prefix length of 0 has no address attribute and matches everything. */
	if (!attr)
		return bits ? -EBADMSG : 0;
	if (bits > inet_address_bits(family) || nlattr_inet(attr, family, ret_inet))
		return -EBADMSG;
	ret_inet->prefix = bits;
	return 0;
}

static void copy_attribute(const struct nlattr *attr, size_t size, void *ret_bytes)
{
	if (attr)
		memcpy(ret_bytes, NLATTR_DATA(attr), size);
}

static struct rule_selectors rule_read_selectors(const struct nlattr *const *table,
						 const struct fib_rule_hdr *header)
{
	struct rule_selectors s = {
		.invert = header->flags & FIB_RULE_INVERT,
		.tos = header->tos,
		.mark = nlattr_u32(table[FRA_FWMARK], 0),
		.mark_mask = nlattr_u32(table[FRA_FWMASK], 0),
		.has_uid_range = table[FRA_UID_RANGE],
		.min_route_prefixlen = nlattr_u32(table[FRA_SUPPRESS_PREFIXLEN], UINT32_MAX) + 1,
	};

	nlattr_string(table[FRA_IIFNAME], sizeof(s.iif), s.iif);
	nlattr_string(table[FRA_OIFNAME], sizeof(s.oif), s.oif);
	copy_attribute(table[FRA_IP_PROTO], sizeof(s.ip_protocol), &s.ip_protocol);
	copy_attribute(table[FRA_SPORT_RANGE], sizeof(s.source_ports), &s.source_ports);
	copy_attribute(table[FRA_DPORT_RANGE], sizeof(s.destination_ports), &s.destination_ports);
	copy_attribute(table[FRA_UID_RANGE], sizeof(s.uid_range), &s.uid_range);
	return s;
}

int rule_decode(const struct nlmsghdr *message, struct rule *ret_rule)
{
	const struct nlattr *table[FRA_MAX + 1];
	const struct fib_rule_hdr *header = NLMSG_DATA(message);
	struct rule rule = {.priority = 0};

	if (message->nlmsg_type != RTM_NEWRULE ||
	    netlink_parse_attrs(message, sizeof(*header), rule_attr_min_sizes, FRA_MAX, table))
		return -EBADMSG;
	if ((header->family != AF_INET && header->family != AF_INET6) ||
	    rule_read_inet(table[FRA_SRC], header->family, header->src_len, &rule.from) ||
	    rule_read_inet(table[FRA_DST], header->family, header->dst_len, &rule.to))
		return -EBADMSG;
	rule.family = header->family;
	rule.table = nlattr_u32(table[FRA_TABLE], header->table);
	rule.priority = nlattr_u32(table[FRA_PRIORITY], 0);
	rule.protocol = NLATTR_GET(table[FRA_PROTOCOL], uint8_t);
	rule.selectors = rule_read_selectors(table, header);
	rule.action = header->action == FR_ACT_TO_TBL ? 0 : header->action;
	rule.fully_parsed =
		!table[FRA_TUN_ID] && !table[FRA_L3MDEV] &&
		nlattr_u32(table[FRA_SUPPRESS_IFGROUP], UINT32_MAX) == UINT32_MAX &&
		(header->action == FR_ACT_TO_TBL ||
		 (header->action >= FR_ACT_BLACKHOLE && header->action <= FR_ACT_PROHIBIT));
	*ret_rule = rule;
	return 0;
}

static int parse_dump_item(const struct nlmsghdr *message, const void *filter, void *ret_item)
{
	const struct fib_rule_hdr *header = NLMSG_DATA(message);

	/* If the requested family has no rule support, the kernel dumps the other families. */
	if (NLMSG_PAYLOAD(message, 0) >= sizeof(*header) && header->family != AF_INET &&
	    header->family != AF_INET6)
		return NETLINK_SKIP_ITEM;
	return rule_decode(message, ret_item);
}

int rule_list(struct netlink *netlink, int family, struct fault *fault, struct rule_list *ret_list)
{
	struct dump_collector array = {.item_size = sizeof(struct rule), .parse = parse_dump_item};
	struct fib_rule_hdr *header = netlink_begin(netlink, RTM_GETRULE, 0, sizeof(*header));
	int error;

	header->family = (unsigned char)family;
	error = netlink_dump_array(netlink, &array, fault);
	if (error)
		fault_prepend(fault, "cannot list the routing rules: ");
	*ret_list = (struct rule_list){.items = array.items, .count = array.count};
	return error;
}

void rule_list_release(struct rule_list *list)
{
	free(list->items);
	*list = RULE_LIST_INIT;
}

static uint32_t rule_effective_table(const struct rule *rule)
{
	return rule->table || rule->action ? rule->table : RT_TABLE_MAIN;
}

void rule_format(const struct rule *rule, struct buf *text)
{
	const struct rule_selectors *s = &rule->selectors;
	char address[INET_TEXT_MAX];

	buf_adds(text, rule->selectors.invert ? "not " : "");
	if (rule->from.family || !rule->to.family)
		buf_addf(text, "from %s%s",
			 rule->from.family ? inet_text(&rule->from, address) : "all",
			 rule->to.family ? " " : "");
	if (rule->to.family)
		buf_addf(text, "to %s", inet_text(&rule->to, address));
	if (s->mark || s->mark_mask)
		buf_addf(text, " fwmark %#x/%#x", s->mark, s->mark_mask);
	if (*s->iif)
		buf_addf(text, " iif %s", s->iif);
	if (*s->oif)
		buf_addf(text, " oif %s", s->oif);
	if (s->tos)
		buf_addf(text, " tos %#x", s->tos);
	if (s->ip_protocol)
		buf_addf(text, " ipproto %u", s->ip_protocol);
	if (s->source_ports.start)
		buf_addf(text, " sport %u-%u", s->source_ports.start, s->source_ports.end);
	if (s->destination_ports.start)
		buf_addf(text, " dport %u-%u", s->destination_ports.start,
			 s->destination_ports.end);
	if (s->has_uid_range)
		buf_addf(text, " uidrange %u-%u", s->uid_range.start, s->uid_range.end);
	if (s->min_route_prefixlen)
		buf_addf(text, " suppress_prefixlength %u", s->min_route_prefixlen - 1);
	if (!rule->action)
		buf_addf(text, " table %u", rule_effective_table(rule));
	else if (rule->action == FR_ACT_BLACKHOLE)
		buf_adds(text, " blackhole");
	else
		buf_adds(text, rule->action == FR_ACT_PROHIBIT ? " prohibit" : " unreachable");
}

static void rule_put_selectors(struct nlmsghdr *message, const struct rule_selectors *s)
{
	if (s->mark || s->mark_mask) {
		NETLINK_PUT(message, FRA_FWMARK, uint32_t, s->mark);
		NETLINK_PUT(message, FRA_FWMASK, uint32_t, s->mark_mask);
	}
	if (*s->iif)
		netlink_put_string(message, FRA_IIFNAME, s->iif);
	if (*s->oif)
		netlink_put_string(message, FRA_OIFNAME, s->oif);
	if (s->ip_protocol)
		NETLINK_PUT(message, FRA_IP_PROTO, uint8_t, s->ip_protocol);
	if (s->source_ports.start)
		netlink_put(message, FRA_SPORT_RANGE, sizeof(s->source_ports), &s->source_ports);
	if (s->destination_ports.start)
		netlink_put(message, FRA_DPORT_RANGE, sizeof(s->destination_ports),
			    &s->destination_ports);
	if (s->has_uid_range)
		netlink_put(message, FRA_UID_RANGE, sizeof(s->uid_range), &s->uid_range);
	if (s->min_route_prefixlen)
		NETLINK_PUT(message, FRA_SUPPRESS_PREFIXLEN, uint32_t, s->min_route_prefixlen - 1);
}

static int rule_add_or_delete(struct netlink *netlink, const struct rule *rule, bool add,
			      struct fault *fault)
{
	static const int exists[] = {EEXIST, 0}, absent[] = {ENOENT, 0};
	struct fib_rule_hdr *header = netlink_begin(netlink, add ? RTM_NEWRULE : RTM_DELRULE,
						    add ? NLM_F_CREATE | NLM_F_EXCL : 0,
						    sizeof(*header));
	struct nlmsghdr *message = netlink_current_request(netlink);
	AUTO_BUF struct buf text = BUF_INIT;
	int error;

	header->family = (unsigned char)rule->family;
	header->action = rule->action ? rule->action : FR_ACT_TO_TBL;
	header->tos = rule->selectors.tos;
	header->flags = rule->selectors.invert ? FIB_RULE_INVERT : 0;
	header->src_len = netlink_put_inet_get_prefix(message, FRA_SRC, &rule->from);
	header->dst_len = netlink_put_inet_get_prefix(message, FRA_DST, &rule->to);
	rule_put_selectors(message, &rule->selectors);
	NETLINK_PUT(message, FRA_TABLE, uint32_t, rule_effective_table(rule));
	if (rule->priority)
		NETLINK_PUT(message, FRA_PRIORITY, uint32_t, rule->priority);
	if (rule->protocol)
		NETLINK_PUT(message, FRA_PROTOCOL, uint8_t, rule->protocol);
	error = netlink_request_idempotent(netlink, add ? exists : absent,
					   add ? RULE_EXISTS : RULE_ABSENT, fault);
	if (error < 0) {
		rule_format(rule, &text);
		fault_prepend(fault,
			      "the kernel refused to %s the rule %s: ", add ? "add" : "delete",
			      text.data);
	}
	return error;
}

int rule_add(struct netlink *netlink, const struct rule *rule, struct fault *fault)
{
	return rule_add_or_delete(netlink, rule, true, fault);
}

int rule_delete(struct netlink *netlink, const struct rule *rule, struct fault *fault)
{
	return rule_add_or_delete(netlink, rule, false, fault);
}

static int rule_prefix_length(const struct inet *inet)
{
	if (!inet->family)
		return 0;
	return inet->prefix == INET_NO_PREFIX ? inet_address_bits(inet->family) : inet->prefix;
}

static bool rule_same_net(const struct inet *a, const struct inet *b)
{
	return rule_prefix_length(a) == rule_prefix_length(b) &&
	       (!rule_prefix_length(a) || inet_same_address(a, b));
}

static bool rule_same_selectors(const struct rule_selectors *a, const struct rule_selectors *b)
{
	return a->invert == b->invert && a->tos == b->tos && a->ip_protocol == b->ip_protocol &&
	       a->mark == b->mark && a->mark_mask == b->mark_mask && !strcmp(a->iif, b->iif) &&
	       !strcmp(a->oif, b->oif) &&
	       !memcmp(&a->source_ports, &b->source_ports, sizeof(a->source_ports)) &&
	       !memcmp(&a->destination_ports, &b->destination_ports,
		       sizeof(a->destination_ports)) &&
	       a->has_uid_range == b->has_uid_range &&
	       !memcmp(&a->uid_range, &b->uid_range, sizeof(a->uid_range)) &&
	       a->min_route_prefixlen == b->min_route_prefixlen;
}

size_t rule_count_matches(const struct rule_list *list, const struct rule *rule)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct rule *item = &list->items[i];

		if (item->fully_parsed && item->family == rule->family &&
		    item->action == rule->action && item->table == rule_effective_table(rule) &&
		    rule_same_selectors(&item->selectors, &rule->selectors) &&
		    rule_same_net(&item->from, &rule->from) &&
		    rule_same_net(&item->to, &rule->to) &&
		    (!rule->priority || item->priority == rule->priority) &&
		    (!rule->protocol || item->protocol == rule->protocol))
			count++;
	}
	return count;
}
