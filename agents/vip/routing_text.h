/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses and formats routes and rules in the syntax of ip-route(8) and ip-rule(8), for the parameters
 * routes, rules and src. None of these functions performs I/O.
 */
#pragma once

#include "net/route.h"
#include "net/rule.h"

struct buf;

#define ROUTING_DEVICE_MAX 128

struct routing_route {
	struct route route;		 /* index is 0 until the device has been resolved */
	char device[ROUTING_DEVICE_MAX]; /* "" if not specified */
};

/*
 * Parses one route, such as "198.51.100.0/24 via 192.0.2.1 table 100". `family` is the address
 * family to assume for a "default" route without a gateway. Returns 0 or -EINVAL.
 */
int routing_read_route(const char *text, size_t length, int family,
		       struct routing_route *ret_route);

/* Parses one rule, such as "from 192.0.2.10 table 100". Returns 0 or -EINVAL. */
int routing_read_rule(const char *text, size_t length, struct rule *ret_rule);

/* Appends a route in a form that routing_read_route() parses to the same value. */
void routing_print_route(const struct routing_route *route, struct buf *text);
