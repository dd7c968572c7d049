/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The sysctls arp_ignore and arp_announce, which keep an LVS-DR real server from answering ARP requests
 * for the addresses on its loopback interface.
 *
 * The settings belong to an interface, so all resources share them. They are needed by the standby
 * addresses (IPv4 addresses of host scope on lo, other than 127.0.0.0/8) and by the promoted
 * instances with lvs_support. The original values are stored in one file per network namespace, and
 * restored when nothing needs the settings any more. Callers that change the settings hold the node
 * lock (vip/node_lock.h).
 */
#pragma once

struct call;
struct snapshot;
struct vip_config;

/*
 * Raises arp_ignore and arp_announce of an interface where they are too low, after saving the
 * original values. Returns 0, or -errno with the call's fault set.
 */
int arp_settings_raise(struct call *call, const struct vip_config *config, const char *link);

/*
 * Restores the original sysctl values unless a standby address or another resource still needs the
 * raised ones. Rereads the snapshot's addresses. Errors are only logged, because they must not fail
 * a stop.
 */
void arp_settings_release(struct call *call, const struct vip_config *config,
			  struct snapshot *snapshot);

/*
 * Checks arp_ignore and arp_announce of an interface. Returns 0, or 1 with the call's fault set if
 * one is too low.
 */
int arp_settings_verify(struct call *call, const char *link);
