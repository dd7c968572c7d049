/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameter `src` for a default route that was learned from a router advertisement.
 *
 * Such a route must not be replaced. The kernel would no longer recognize it as its own, and would
 * ignore the prefixes in all further advertisements, so that the node's own addresses expire.
 * NetworkManager would undo the replacement at the next advertisement. The source address is therefore set on
 * a copy with a lower metric, which has no lifetime and its own protocol number.
 */
#pragma once

struct fault;
struct inet;
struct netlink;
struct route;

#define ADVERTISED_COPY_OUTDATED 1 /* a result of advertised_copy_verify() */

bool advertised_route_needs_copy(const struct route *route);
bool route_is_advertised_copy(const struct route *route);

/* Returns whether the route is a copy whose router no longer advertises the original. */
bool advertised_copy_is_orphaned(struct netlink *netlink, const struct route *copy);

/* Adds a copy of the route with this source address. Returns 0, or -errno with the fault set. */
int advertised_copy_add(struct netlink *netlink, const struct route *advertised,
			const struct inet *source, struct fault *fault);

/*
 * Checks the copy for `wanted`, a destination in `src` with its source address. Returns 0, also if there is
 * no copy; ADVERTISED_COPY_OUTDATED if it is orphaned and hides another default route; or -errno with the fault set.
 *
 * Without another default route, a restart would fail, and probably on every node. That case is a lost
 * route (prereq_routes.h), which moves the address only to a better node.
 */
int advertised_copy_verify(struct netlink *netlink, const struct route *wanted,
			   struct fault *fault);

/* Deletes the copy for `wanted`, if there is one. Returns 0, or -errno with the fault set. */
int advertised_copy_remove(struct netlink *netlink, const struct route *wanted,
			   struct fault *fault);
