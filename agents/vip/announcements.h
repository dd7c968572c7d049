/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Announces the addresses on their interfaces, immediately and then repeatedly.
 *
 * The first announcement is synchronous, and its failure fails the start. A detached child process
 * sends the repeats. It stops announcing an address when the kernel reports its deletion, and exits
 * after the last repeat or when no address is left.
 */
#pragma once

struct call;
struct net_snapshot;
struct vip_config;
struct wanted_addr_list;

/*
 * Sends the first announcement, and the others in the background, or before returning if
 * arp_bg=false. Returns 0, or -errno with the call's fault set.
 */
int announcements_send(struct call *call, struct net_snapshot *snapshot,
		       const struct wanted_addr_list *wanted);

/* Returns the time of the n-th announcement (counted from 0), in milliseconds after the first. */
long long announcement_offset_ms(const struct vip_config *config, long n);
