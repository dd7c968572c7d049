/* SPDX-License-Identifier: BSD-3-Clause */
/* Derives the resource's state and exit reason from a snapshot of the kernel state, without I/O. */
#pragma once

#include "net/addr.h"
#include "net/link.h"
#include "ocf/role.h"

struct fault;
struct addr_placement;
struct vip_config;

struct health_input {
	const struct addr_list *addrs;
	const struct link_list *links; /* interfaces of the addresses, and their parent devices */
	int nic_index;		       /* as in struct net_snapshot */
	const struct addr_placement *placements; /* one per address; NULL: unknown */
	bool lo_addr_is_standby;		 /* an address on lo is not misplaced */
	bool recorded_as_unpromoted;		 /* in the run record */
	bool promotable; /* a promotable clone, which adds the addresses to lo itself */
};

/*
 * Evaluates the addresses, and describes the first problem found in the fault.
 *
 * Returns ROLE_ACTIVE if all are correct, ROLE_ABSENT if none is present, and ROLE_STANDBY if they are
 * standby addresses on lo. Returns ROLE_FAILED if an address is missing, misplaced, misconfigured or
 * unusable, or if its interface is down; a lost carrier is a matter of readiness (vip/readiness.h).
 * Returns ROLE_ACTIVE_DEGRADED if an address expires or is deprecated
 * contrary to the configuration.
 */
enum role_state health_of_resource(const struct vip_config *config,
				   const struct health_input *input, struct fault *fault);

/*
 * Evaluates an interface and the parent device and VRF that `links` contains. Returns ROLE_ACTIVE,
 * also if link is NULL, or ROLE_FAILED with the fault set.
 */
enum role_state health_of_link(const struct vip_config *config, const struct link_list *links,
			       const struct link *link, struct fault *fault);
