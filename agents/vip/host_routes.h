/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The host's routes on which the addresses depend: the default route and the connected IPv4 route of their
 * interface. Only routes that existed before the start count, because later ones may depend on the
 * addresses in turn. They are stored in the run record as route.NETWORK.
 *
 * Stop lists those that are missing in AGENT-RESOURCE.state.lost, so that the resource does not
 * restart on this node before they are back.
 */
#pragma once

struct call;
struct snapshot;
struct vip_config;
struct wanted_addr_list;

enum host_routes_outcome {
	HOST_ROUTES_LOST = 1, /* the call's fault names the route */
};

/* Stores the routes in the in-memory run record, and forgets the lost ones. Call it before a start. */
void host_routes_note(struct call *call, const struct vip_config *config, struct snapshot *snapshot,
		      const struct wanted_addr_list *wanted);

/* Checks the routes of a running resource. Returns 0 or HOST_ROUTES_LOST. */
int host_routes_verify(struct call *call, struct snapshot *snapshot);

/* Lists the missing routes as lost, and removes all from the in-memory run record. Call it in a stop. */
void host_routes_release(struct call *call, struct snapshot *snapshot);

/* Checks whether the lost routes are back. Returns 0 or HOST_ROUTES_LOST. */
int host_routes_verify_lost(struct call *call, struct snapshot *snapshot);

/* Allows a start without the lost routes. */
void host_routes_forget_lost(struct call *call);
