/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Keeps the host's own IPv4 address the primary one of its subnet, which the kernel uses as the source of new connections.
 *
 * If that address is deleted and added again, as systemd-networkd does around a carrier loss, the kernel promotes a virtual
 * address instead. The other nodes then refuse the host's connections, or never answer them if they hold the virtual address on lo.
 * Every address that no vip resource owns counts as the host's.
 */
#pragma once

struct call;
struct net_snapshot;
struct vip_config;

/* Returns whether one of the resource's addresses has displaced the host's. May reread the snapshot's addresses. */
bool address_order_is_wrong(struct call *call, struct net_snapshot *snapshot);

/*
 * Moves the resource's addresses to the end of those subnets, without interrupting them. If another resource's address is
 * next in line, its monitor does the same. Returns 0, or -errno with the call's fault set.
 */
int address_order_restore(struct call *call, const struct vip_config *config);
