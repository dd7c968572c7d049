/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Policy routing rules, which select a routing table by properties of a packet (linux/fib_rules.h).
 */
#pragma once

#include <linux/fib_rules.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct buf;
struct fault;
struct netlink;
struct nlmsghdr;

#define RULE_IFNAME_MAX 16 /* IFNAMSIZ */

/* The selectors other than addresses. Those that are 0 or empty match every packet. */
struct rule_selectors {
	bool invert; /* the rule applies to the packets that do not match */
	unsigned char tos, ip_protocol;
	uint32_t mark, mark_mask;
	char iif[RULE_IFNAME_MAX], oif[RULE_IFNAME_MAX]; /* interface names */
	struct fib_rule_port_range source_ports, destination_ports;
	bool has_uid_range;
	struct fib_rule_uid_range uid_range;
	uint32_t min_route_prefixlen; /* for a route to be used: suppress_prefixlength + 1 */
};

struct rule {
	int family;	  /* AF_INET or AF_INET6 */
	struct inet from; /* source network; family 0 matches any */
	struct inet to;	  /* destination network; family 0 matches any */
	struct rule_selectors selectors;
	unsigned char action; /* FR_ACT_BLACKHOLE, _UNREACHABLE or _PROHIBIT; 0: look up `table` */
	uint32_t table;
	/*
	 * In a request, priority 0 lets the kernel choose. In a listing, it is the real priority of
	 * the rule for the local table.
	 */
	uint32_t priority;
	unsigned char protocol; /* origin, such as RTPROT_STATIC; 0: unknown */
	bool fully_parsed;	/* these fields describe the rule completely */
};

struct rule_list {
	struct rule *items; /* owned */
	size_t count;
};

#define RULE_LIST_INIT ((struct rule_list){.items = NULL})

enum rule_outcome {
	RULE_EXISTS = 1, /* rule_add(): already present */
	RULE_ABSENT = 2, /* rule_delete(): not present */
};

/* Lists the AF_INET or AF_INET6 rules. Returns 0, or -errno with the fault set. */
int rule_list(struct netlink *netlink, int family, struct fault *fault, struct rule_list *ret_list);
void rule_list_release(struct rule_list *list);

/* Adds a rule. Without a priority, each call adds another copy. Returns 0, RULE_EXISTS or -errno. */
int rule_add(struct netlink *netlink, const struct rule *rule, struct fault *fault);

/* Deletes the first matching rule; priority 0 matches any. Returns 0, RULE_ABSENT or -errno. */
int rule_delete(struct netlink *netlink, const struct rule *rule, struct fault *fault);

/* Counts the rules that are equal and fully parsed. A priority or protocol of 0 matches any. */
size_t rule_count_matches(const struct rule_list *list, const struct rule *rule);

/* Appends the selectors and the action in the syntax of ip-rule(8). */
void rule_format(const struct rule *rule, struct buf *text);

/* Parses one RTM_NEWRULE message, without I/O. Returns 0 or -EBADMSG. */
int rule_decode(const struct nlmsghdr *message, struct rule *ret_rule);

#define AUTO_RULE_LIST CLEANUP(rule_list_release)
