/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The host's routes on which the addresses depend: the default route and the connected IPv4 route of their
 * interface. Only routes that existed before the start count, because later ones may depend on the
 * addresses in turn. They are stored in the run record as route.NETWORK. The subnet of an IPv6 /128, which
 * the monitor does not check, is stored as start.route.NETWORK.
 *
 * AGENT-RESOURCE.state.lost lists the further routes that this node needs in order to be ready: those that it
 * has lost and, in a cluster, those seen while the resource was stopped that a start could not restore. The
 * file is in the format of ocf/record.h, with version=1. Release 0.2.0 kept some of them in
 * AGENT-RESOURCE.state.waived, which is merged into it.
 */
#pragma once

struct call;
struct net_snapshot;
struct readiness;
struct wanted_addr_list;

/* Stores the present routes in the in-memory run record, and lists only the lost ones. Call it before a start. */
void prereq_routes_record_at_start(struct call *call, struct net_snapshot *snapshot,
				   const struct wanted_addr_list *wanted);

/* Lists the routes that the next start requires, and removes all from the in-memory run record. For a stop or probe. */
void prereq_routes_save_for_next_start(struct call *call, struct net_snapshot *snapshot);

/* Replaces the routes in the in-memory run record with the present ones. */
void prereq_routes_record_current(struct call *call, struct net_snapshot *snapshot,
				  const struct wanted_addr_list *wanted);

/* Lists the default routes that have appeared on a node that does not serve. `ifindexes` is by address. */
void prereq_routes_learn_defaults(struct call *call, struct net_snapshot *snapshot,
				  const int *ifindexes);

/*
 * Adds a problem for each missing route that a start would not create. The node is unable if the interface
 * of a default route is down: bringing it up would not restore that route. With `starting`, routes that a
 * running instance has lost do not count: the kernel deletes those of `src` with the address, and the start
 * restores both.
 */
void prereq_routes_check(struct call *call, struct net_snapshot *snapshot, bool starting,
			 struct readiness *readiness);
