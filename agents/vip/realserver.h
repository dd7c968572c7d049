/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Support for a node that is also an LVS-DR real server. While an address is not active on the node, it
 * is held on the loopback interface as a standby address. The node then accepts the packets that the
 * director forwards, but does not answer ARP requests for the address.
 */
#pragma once

struct call;
struct inet;
struct addr_placement;
struct net_snapshot;

/*
 * Deletes the addresses from lo before they become active. A resource that is not a promotable
 * clone first notes them in its run record, so that the stop operation can restore them. The caller
 * holds the node lock. Returns 0 or -errno.
 */
int realserver_remove_from_lo(struct call *call, struct net_snapshot *snapshot);

/*
 * Restores the addresses on lo that realserver_remove_from_lo() noted in the run record. Returns 0
 * or -errno.
 */
int realserver_restore_on_lo(struct call *call, struct net_snapshot *snapshot);

/*
 * Sets up an unpromoted instance: raises the ARP settings of the recorded interfaces, then adds
 * the addresses to lo. Returns 0, or -errno with the call's fault set.
 */
int realserver_set_up_lo_and_arp(struct call *call, struct net_snapshot *snapshot);

/*
 * Checks the ARP settings that an unpromoted instance depends on, whichever resource set them.
 * placements may be NULL. Returns 0, or 1 with the call's fault set if a setting is too low.
 */
int realserver_verify_arp(struct call *call, struct net_snapshot *snapshot,
			  const struct addr_placement *placements);

/*
 * Restores the original sysctl values unless a standby address or another resource still needs the
 * raised ones. Rereads the snapshot's addresses. Errors are only logged, because they must not fail
 * a stop.
 */
void arp_settings_restore_if_unused(struct call *call, struct net_snapshot *snapshot);

/*
 * The address labels that keep the kernel from choosing a virtual IPv6 address as the source of outgoing
 * connections.
 *
 * With lvs_ipv6_addrlabel=true the resource owns the label of each address. If the parameter is not
 * set, lvs_support implies labels, and the resource owns only those that its run record lists as
 * added. It therefore never deletes the administrator's labels, and a monitor does not expect
 * labels on an instance that an earlier release started.
 */

/* Labels one address if the parameters call for that. Returns 0, or -errno with the call's fault set. */
int ipv6_addrlabel_add(struct call *call, struct net_snapshot *snapshot,
		       const struct inet *address);

/* Deletes the resource's labels. A failure is only logged. */
void ipv6_addrlabel_remove(struct call *call, struct net_snapshot *snapshot);

/* Checks the resource's labels. Returns 0, 1 with the call's fault set if one is missing, or -errno. */
int ipv6_addrlabel_verify(struct call *call, struct net_snapshot *snapshot);
