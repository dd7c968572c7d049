/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The host's routes on which the addresses depend: the default route and the connected IPv4 route of their
 * interface. Only routes that existed before the start count, because later ones may depend on the
 * addresses in turn. They are stored in the run record as route.NETWORK. The subnet of an IPv6 /128, which
 * the monitor does not check, is stored as start.route.NETWORK.
 *
 * While the resource is stopped, AGENT-RESOURCE.state.lost lists the routes that its next start requires:
 * those that were missing at the stop and, in a cluster, those seen at the stop or a probe that a start
 * could not restore.
 * A node that serves without them, as the last resort, renames that file to AGENT-RESOURCE.state.waived.
 * These files are in the format of ocf/record.h, with version=1.
 */
#pragma once

#include <stdbool.h>

struct call;
struct net_snapshot;
struct vip_config;
struct wanted_addr_list;

#define PREREQ_ROUTE_LOST 1 /* the call's fault names the route */

/* Stores the routes in the in-memory run record, and forgets the lost ones. Call it before a start. */
void prereq_routes_record_at_start(struct call *call, struct net_snapshot *snapshot,
				   const struct wanted_addr_list *wanted);

/* Checks the routes of a running resource. Returns 0 or PREREQ_ROUTE_LOST. */
int prereq_routes_verify_recorded(struct call *call, struct net_snapshot *snapshot);

/* Lists the routes that the next start requires, and removes all from the in-memory run record. For a stop or probe. */
void prereq_routes_save_for_next_start(struct call *call, struct net_snapshot *snapshot);

/* Replaces the routes in the in-memory run record with the present ones. */
void prereq_routes_record_current(struct call *call, struct net_snapshot *snapshot,
				  const struct wanted_addr_list *wanted);

/*
 * Checks the routes that a start requires. Returns 0, PREREQ_ROUTE_LOST, or -ENETDOWN if the interface of a
 * default route is down: bringing it up would not restore that route.
 */
int prereq_routes_verify_for_start(struct call *call, const struct vip_config *config,
				   struct net_snapshot *snapshot);

/* Allows the resource to run without the lost routes, or requires them again. */
void prereq_routes_ignore_lost(struct call *call, bool ignore);

/* Returns whether an ignored route is still missing, other than one that the addresses create. */
bool prereq_routes_ignored_still_lost(struct call *call, const struct vip_config *config);
