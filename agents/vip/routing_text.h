/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses and formats routes and rules in the syntax of ip-route(8) and ip-rule(8), for the parameters
 * routes, rules and src. None of these functions performs I/O.
 */
#pragma once

#include "net/route.h"
#include "net/rule.h"

struct buf;
struct fault;
struct vip_config;

#define ROUTES_OR_RULES_MAX 64 /* maximum number of routes, and of rules */
#define ROUTING_DEVICE_NAME_MAX 128
#define ROUTING_TABLE_NAME_MAX 64 /* bytes of a table name, with its NUL */

struct configured_route {
	struct route route;		      /* ifindex is 0 until the device has been resolved */
	char device[ROUTING_DEVICE_NAME_MAX]; /* "" if not specified */
};

struct routes_and_rules {
	struct configured_route routes[ROUTES_OR_RULES_MAX];
	size_t route_count;
	struct rule rules[ROUTES_OR_RULES_MAX];
	size_t rule_count;
};

struct route_parse_context {
	int default_family; /* for a route or rule that contains no address */

	/* Translates a table's name, and returns 0 or -errno. NULL: only the syntax matters. */
	int (*resolve_table)(void *data, const char *name, uint32_t *ret_table);
	void *resolver_data;
};

/*
 * Parses one route, such as "198.51.100.0/24 via 192.0.2.1 table 100". Returns 0, -EINVAL, -EDOM if an
 * IPv4 destination has host bits set, or the error of context->resolve_table().
 */
int routing_parse_route(const char *text, size_t length, const struct route_parse_context *context,
			struct configured_route *ret_route);

/* Parses one rule, such as "from 192.0.2.10 table 100". Returns like routing_parse_route(). */
int routing_parse_rule(const char *text, size_t length, const struct route_parse_context *context,
		       struct rule *ret_rule);

/* Returns whether the route leads to an interface, unlike a blackhole route, for example. */
bool route_needs_link(const struct route *route);

/* Appends a route in a form that routing_parse_route() parses to the same value. */
void routing_print_route(const struct configured_route *route, struct buf *text);

/* Finds a name in text with the format of iproute2's rt_tables. Returns 0 or -ENOENT. */
int rt_tables_search_text(const char *text, const char *name, uint32_t *ret_table);

/*
 * Parses `routes` and `rules`. An item with an undefined table is left out of the list. Returns 0, -EINVAL,
 * or -ENOENT if there is such an item.
 */
int routing_parse(const struct vip_config *config, const struct route_parse_context *context,
		  struct routes_and_rules *list, struct fault *fault);

/*
 * Parses the n-th destination in the `src` parameter into a route whose source is the resource's
 * first address of that family. Returns 0, -ENOENT after the last destination, or -EINVAL.
 */
int routing_parse_src_param(const struct vip_config *config, size_t n,
			    struct configured_route *ret_route);

/* Validates the syntax of `routes`, `rules` and `src`. Returns 0, or -EINVAL with the fault set. */
int routing_check_syntax(const struct vip_config *config, struct fault *fault);
