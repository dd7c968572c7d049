/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameters `routes`, `rules` and `src`: routing state that is added and removed together with
 * the addresses. Resources may share routes and rules, which then stay until the last of them
 * stops. The source address of a route can be set by only one resource at a time.
 */
#pragma once

#include <stddef.h>

struct call;
struct net_snapshot;

enum routing_outcome {
	ROUTING_MISSING = 1,	    /* the fault names the missing route, rule or source address */
	ROUTING_NO_MORE_SRC_ROUTES, /* `src` has no further destination */
};

/*
 * Checks that this node defines the table names in `routes` and `rules`, and that no two routes in a table
 * exclude each other. Returns 0, or -errno with the call's fault set.
 */
int routing_check_tables(struct call *call, const void *config);

/*
 * Adds the routes and rules, after the addresses and under the node lock. Returns 0, or -errno with the
 * call's fault set; routing_remove() then rolls back.
 */
int routing_add(struct call *call, struct net_snapshot *snapshot);

/*
 * Sets the source address of the route to the n-th destination in `src`, and takes the node lock
 * for that. Fails if another active resource sets the source of the same route. Returns 0,
 * ROUTING_NO_MORE_SRC_ROUTES, or -errno with the call's fault set.
 */
int routing_set_prefsrc_if_unclaimed(struct call *call, struct net_snapshot *snapshot, size_t n);

/*
 * Restores the source addresses, and deletes the rules and routes that no other active resource uses.
 * Call it under the node lock, before deleting the addresses. Rereads the snapshot's addresses.
 * Returns 0, also if a route or rule is already missing, or -errno with the call's fault set.
 */
int routing_remove(struct call *call, struct net_snapshot *snapshot);

/* Checks that all routes, rules and source addresses exist. Returns 0, ROUTING_MISSING or -errno. */
int routing_verify(struct call *call, struct net_snapshot *snapshot);
