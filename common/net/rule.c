// SPDX-License-Identifier: BSD-3-Clause

#include "net/rule.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "net/netlink.h"

static const unsigned short rule_minimums[FRA_MAX + 1] = {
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
	if (NETLINK_SIZE(attr) != inet_size(family) || bits > inet_bits(family))
		return -EBADMSG;
	*ret_inet = inet_from_bytes(family, NETLINK_DATA(attr));
	ret_inet->prefix = bits;
	return 0;
}

static bool rule_is_plain(const struct nlattr *const *table, const struct fib_rule_hdr *header)
{
	return !table[FRA_TUN_ID] && !table[FRA_L3MDEV] &&
	       netlink_u32(table[FRA_SUPPRESS_IFGROUP], UINT32_MAX) == UINT32_MAX &&
	       (header->action == FR_ACT_TO_TBL ||
		(header->action >= FR_ACT_BLACKHOLE && header->action <= FR_ACT_PROHIBIT));
}

static void rule_read_bytes(const struct nlattr *attr, size_t size, void *ret_bytes)
{
	if (attr)
		memcpy(ret_bytes, NETLINK_DATA(attr), size);
}

static struct rule_selectors rule_read_selectors(const struct nlattr *const *table,
						 const struct fib_rule_hdr *header)
{
	struct rule_selectors s = {
		.invert = header->flags & FIB_RULE_INVERT,
		.tos = header->tos,
		.mark = netlink_u32(table[FRA_FWMARK], 0),
		.mask = netlink_u32(table[FRA_FWMASK], 0),
		.has_users = table[FRA_UID_RANGE],
		.min_prefix = netlink_u32(table[FRA_SUPPRESS_PREFIXLEN], UINT32_MAX) + 1,
	};

	if (table[FRA_IIFNAME])
		netlink_string(table[FRA_IIFNAME], sizeof(s.input), s.input);
	if (table[FRA_OIFNAME])
		netlink_string(table[FRA_OIFNAME], sizeof(s.output), s.output);
	rule_read_bytes(table[FRA_IP_PROTO], sizeof(s.ip_protocol), &s.ip_protocol);
	rule_read_bytes(table[FRA_SPORT_RANGE], sizeof(s.source_ports), &s.source_ports);
	rule_read_bytes(table[FRA_DPORT_RANGE], sizeof(s.destination_ports), &s.destination_ports);
	rule_read_bytes(table[FRA_UID_RANGE], sizeof(s.users), &s.users);
	return s;
}

int rule_read(const struct nlmsghdr *message, struct rule *ret_rule)
{
	const struct nlattr *table[FRA_MAX + 1];
	const struct fib_rule_hdr *header = NLMSG_DATA(message);
	struct rule rule = {.priority = 0};
	int error;

	if (message->nlmsg_type != RTM_NEWRULE)
		return -EBADMSG;
	error = netlink_attributes(message, sizeof(*header), rule_minimums, FRA_MAX, table);
	if (error)
		return error;
	if ((header->family != AF_INET && header->family != AF_INET6) ||
	    rule_read_inet(table[FRA_SRC], header->family, header->src_len, &rule.from) ||
	    rule_read_inet(table[FRA_DST], header->family, header->dst_len, &rule.to))
		return -EBADMSG;
	rule.family = header->family;
	rule.table = netlink_u32(table[FRA_TABLE], header->table);
	rule.priority = netlink_u32(table[FRA_PRIORITY], 0);
	rule.protocol = NETLINK_GET(table[FRA_PROTOCOL], uint8_t);
	rule.selectors = rule_read_selectors(table, header);
	rule.action = header->action == FR_ACT_TO_TBL ? 0 : header->action;
	rule.plain = rule_is_plain(table, header);
	*ret_rule = rule;
	return 0;
}

static int rule_list_take(const struct nlmsghdr *message, void *data)
{
	const struct fib_rule_hdr *header = NLMSG_DATA(message);
	struct rule_list *list = data;
	int error;

	/* If the requested family has no rule support, the kernel dumps the other families. */
	if (NLMSG_PAYLOAD(message, 0) >= sizeof(*header) && header->family != AF_INET &&
	    header->family != AF_INET6)
		return 0;
	error = netlink_grow(&list->items, list->count, sizeof(*list->items), &list->room);
	if (error)
		return error;
	error = rule_read(message, &list->items[list->count]);
	if (!error)
		list->count++;
	return error;
}

static void rule_list_clear(void *data)
{
	((struct rule_list *)data)->count = 0;
}

int rule_list(struct netlink *netlink, int family, struct fault *fault, struct rule_list *ret_list)
{
	AUTO_RULE_LIST struct rule_list list = RULE_LIST_INIT;
	const struct netlink_sink sink = {rule_list_take, rule_list_clear, &list};
	struct fib_rule_hdr *header = netlink_begin(netlink, RTM_GETRULE, 0, sizeof(*header));
	int error;

	header->family = (unsigned char)family;
	error = netlink_dump(netlink, &sink, fault);
	if (error) {
		fault_prefix(fault, "cannot list the routing rules: ");
		return error;
	}
	*ret_list = list;
	list = RULE_LIST_INIT;
	return 0;
}

void rule_list_release(struct rule_list *list)
{
	free(list->items);
	*list = RULE_LIST_INIT;
}

static unsigned char rule_put_inet(struct nlmsghdr *message, uint16_t type, const struct inet *inet)
{
	if (!inet->family)
		return 0;
	netlink_put(message, type, inet_size(inet->family), inet->bytes);
	return (unsigned char)(inet->prefix == INET_NO_PREFIX ? inet_bits(inet->family) :
								inet->prefix);
}

static void rule_put_selectors(struct nlmsghdr *message, const struct rule_selectors *s)
{
	if (s->mark || s->mask) {
		NETLINK_PUT(message, FRA_FWMARK, uint32_t, s->mark);
		NETLINK_PUT(message, FRA_FWMASK, uint32_t, s->mask);
	}
	if (*s->input)
		netlink_put_string(message, FRA_IIFNAME, s->input);
	if (*s->output)
		netlink_put_string(message, FRA_OIFNAME, s->output);
	if (s->ip_protocol)
		NETLINK_PUT(message, FRA_IP_PROTO, uint8_t, s->ip_protocol);
	if (s->source_ports.start)
		netlink_put(message, FRA_SPORT_RANGE, sizeof(s->source_ports), &s->source_ports);
	if (s->destination_ports.start)
		netlink_put(message, FRA_DPORT_RANGE, sizeof(s->destination_ports),
			    &s->destination_ports);
	if (s->has_users)
		netlink_put(message, FRA_UID_RANGE, sizeof(s->users), &s->users);
	if (s->min_prefix)
		NETLINK_PUT(message, FRA_SUPPRESS_PREFIXLEN, uint32_t, s->min_prefix - 1);
}

static uint32_t rule_table(const struct rule *rule)
{
	return rule->table || rule->action ? rule->table : RT_TABLE_MAIN;
}

static void rule_begin(struct netlink *netlink, unsigned int type, unsigned int flags,
		       const struct rule *rule)
{
	struct fib_rule_hdr *header = netlink_begin(netlink, type, flags, sizeof(*header));
	struct nlmsghdr *message = netlink_message(netlink);

	header->family = (unsigned char)rule->family;
	header->action = rule->action ? rule->action : FR_ACT_TO_TBL;
	header->tos = rule->selectors.tos;
	header->flags = rule->selectors.invert ? FIB_RULE_INVERT : 0;
	header->src_len = rule_put_inet(message, FRA_SRC, &rule->from);
	header->dst_len = rule_put_inet(message, FRA_DST, &rule->to);
	rule_put_selectors(message, &rule->selectors);
	NETLINK_PUT(message, FRA_TABLE, uint32_t, rule_table(rule));
	if (rule->priority)
		NETLINK_PUT(message, FRA_PRIORITY, uint32_t, rule->priority);
	if (rule->protocol)
		NETLINK_PUT(message, FRA_PROTOCOL, uint8_t, rule->protocol);
}

static void rule_print_selectors(const struct rule_selectors *s, struct buf *text)
{
	if (s->mark || s->mask)
		buf_addf(text, " fwmark %#x/%#x", s->mark, s->mask);
	if (*s->input)
		buf_addf(text, " iif %s", s->input);
	if (*s->output)
		buf_addf(text, " oif %s", s->output);
	if (s->tos)
		buf_addf(text, " tos %#x", s->tos);
	if (s->ip_protocol)
		buf_addf(text, " ipproto %u", s->ip_protocol);
	if (s->source_ports.start)
		buf_addf(text, " sport %u-%u", s->source_ports.start, s->source_ports.end);
	if (s->destination_ports.start)
		buf_addf(text, " dport %u-%u", s->destination_ports.start,
			 s->destination_ports.end);
	if (s->has_users)
		buf_addf(text, " uidrange %u-%u", s->users.start, s->users.end);
	if (s->min_prefix)
		buf_addf(text, " suppress_prefixlength %u", s->min_prefix - 1);
}

void rule_print(const struct rule *rule, struct buf *text)
{
	char address[INET_TEXT_MAX];

	buf_adds(text, rule->selectors.invert ? "not " : "");
	if (rule->from.family || !rule->to.family)
		buf_addf(text, "from %s%s",
			 rule->from.family ? inet_text(&rule->from, address) : "all",
			 rule->to.family ? " " : "");
	if (rule->to.family)
		buf_addf(text, "to %s", inet_text(&rule->to, address));
	rule_print_selectors(&rule->selectors, text);
	if (!rule->action)
		buf_addf(text, " table %u", rule_table(rule));
	else if (rule->action == FR_ACT_BLACKHOLE)
		buf_adds(text, " blackhole");
	else
		buf_adds(text, rule->action == FR_ACT_PROHIBIT ? " prohibit" : " unreachable");
}

static int rule_refused(struct fault *fault, const struct rule *rule, const char *doing, int error)
{
	AUTO_BUF struct buf text = BUF_INIT;

	rule_print(rule, &text);
	fault_prefix(fault, "the kernel refused to %s the rule %s: ", doing, text.data);
	return error;
}

int rule_add(struct netlink *netlink, const struct rule *rule, struct fault *fault)
{
	static const int exists[] = {EEXIST, 0};
	int error;

	rule_begin(netlink, RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, rule);
	error = netlink_attempt(netlink, exists, fault);
	if (error == NETLINK_DONE_ALREADY)
		return RULE_EXISTS;
	return error ? rule_refused(fault, rule, "add", error) : 0;
}

int rule_delete(struct netlink *netlink, const struct rule *rule, struct fault *fault)
{
	static const int absent[] = {ENOENT, 0};
	int error;

	rule_begin(netlink, RTM_DELRULE, 0, rule);
	error = netlink_attempt(netlink, absent, fault);
	if (error == NETLINK_DONE_ALREADY)
		return RULE_ABSENT;
	return error ? rule_refused(fault, rule, "delete", error) : 0;
}

static int rule_bits(const struct inet *inet)
{
	if (!inet->family)
		return 0;
	return inet->prefix == INET_NO_PREFIX ? inet_bits(inet->family) : inet->prefix;
}

static bool rule_same_net(const struct inet *a, const struct inet *b)
{
	if (rule_bits(a) != rule_bits(b))
		return false;
	return !rule_bits(a) || inet_same(a, b);
}

static bool rule_same_selectors(const struct rule_selectors *a, const struct rule_selectors *b)
{
	return a->invert == b->invert && a->tos == b->tos && a->ip_protocol == b->ip_protocol &&
	       a->mark == b->mark && a->mask == b->mask && !strcmp(a->input, b->input) &&
	       !strcmp(a->output, b->output) &&
	       !memcmp(&a->source_ports, &b->source_ports, sizeof(a->source_ports)) &&
	       !memcmp(&a->destination_ports, &b->destination_ports,
		       sizeof(a->destination_ports)) &&
	       a->has_users == b->has_users && !memcmp(&a->users, &b->users, sizeof(a->users)) &&
	       a->min_prefix == b->min_prefix;
}

bool rule_list_has(const struct rule_list *list, const struct rule *rule)
{
	size_t i;

	for (i = 0; i < list->count; i++) {
		const struct rule *item = &list->items[i];

		if (item->plain && item->family == rule->family && item->action == rule->action &&
		    item->table == rule_table(rule) &&
		    rule_same_selectors(&item->selectors, &rule->selectors) &&
		    rule_same_net(&item->from, &rule->from) &&
		    rule_same_net(&item->to, &rule->to) &&
		    (!rule->priority || item->priority == rule->priority) &&
		    (!rule->protocol || item->protocol == rule->protocol))
			return true;
	}
	return false;
}
