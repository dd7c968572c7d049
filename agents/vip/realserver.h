/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Support for a node that is also an LVS-DR real server. While an address is not active on the node, it
 * is held on the loopback interface as a standby address. The node then accepts the packets that the
 * director forwards, but does not answer ARP requests for the address.
 */
#pragma once

struct call;
struct placement;
struct snapshot;
struct wanted_addr_list;
struct vip_config;

/*
 * Deletes the addresses from lo before they become active. A resource that is not a promotable
 * clone first notes them in its run record, so that the stop operation can restore them. The caller
 * holds the node lock. Returns 0 or -errno.
 */
int realserver_leave_loopback(struct call *call, const struct vip_config *config,
			      struct snapshot *snapshot);

/*
 * Restores the addresses on lo that realserver_leave_loopback() noted in the run record. Returns 0
 * or -errno.
 */
int realserver_return_to_loopback(struct call *call, const struct vip_config *config,
				  struct snapshot *snapshot);

/*
 * Sets up an unpromoted instance: raises the ARP settings of the addresses' interfaces
 * (vip/arp_settings.h), then adds the addresses to lo. Returns 0, or -errno with the call's fault set.
 */
int realserver_stand_by(struct call *call, const struct vip_config *config,
			struct snapshot *snapshot, const struct wanted_addr_list *wanted);

/*
 * Checks the ARP settings that an unpromoted instance depends on, whichever resource set them.
 * placements may be NULL. Returns 0, or 1 with the call's fault set if a setting is too low.
 */
int realserver_verify(struct call *call, const struct vip_config *config, struct snapshot *snapshot,
		      const struct placement *placements);
