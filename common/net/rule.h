/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Policy routing rules, which select a routing table by source and destination network
 * (linux/fib_rules.h).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct fault;
struct netlink;
struct nlmsghdr;

struct rule {
	int family;	  /* AF_INET or AF_INET6 */
	struct inet from; /* source network; family 0 matches any */
	struct inet to;	  /* destination network; family 0 matches any */
	uint32_t table;
	/*
	 * In a request, priority 0 lets the kernel choose. In a listing, it is the real priority of
	 * the rule for the local table.
	 */
	uint32_t priority;
	unsigned char protocol; /* origin, such as RTPROT_STATIC; 0: unknown */
	bool plain;		/* a table lookup with no selectors other than from and to */
};

struct rule_list {
	struct rule *items; /* owned */
	size_t count, room;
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

/*
 * Returns whether the list contains an equal rule without further selectors (see `plain`). A
 * priority or protocol of 0 matches any.
 */
bool rule_list_has(const struct rule_list *list, const struct rule *rule);

/* Parses one RTM_NEWRULE message, without I/O. Returns 0 or -EBADMSG. */
int rule_read(const struct nlmsghdr *message, struct rule *ret_rule);

#define AUTO_RULE_LIST CLEANUP(rule_list_release)
