/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Netlink requests to IPVS in the caller's network namespace.
 *
 * A connection can be reused for many requests. Opening it loads the ip_vs module. Functions return
 * 0, or -errno with the fault set. The fault is FAULT_INSTALLED if the kernel lacks IPVS, a
 * scheduler or a persistence engine.
 *
 * Source: linux/ip_vs.h; net/netfilter/ipvs/ip_vs_ctl.c, ip_vs_sync.c.
 */
#pragma once

#include "lvs/ipvs_change.h"
#include "net/netlink.h"

struct ipvs_socket {
	struct netlink netlink;
	int genl_family; /* generic netlink family id */
};

#define IPVS_SOCKET_INIT ((struct ipvs_socket){.netlink = NETLINK_INIT})

int ipvs_open(struct ipvs_socket *ipvs, const struct deadline *deadline, struct fault *fault);
void ipvs_close(struct ipvs_socket *ipvs);

/* Reads all services and their servers. The caller releases the table, even after an error. */
int ipvs_dump(struct ipvs_socket *ipvs, struct fault *fault, struct ipvs_table *ret_table);

/*
 * Applies the changes, up to NETLINK_BATCH_MAX per sendmsg(2). It tolerates concurrent changes by
 * other programs: adding an existing entry updates it, and removing a missing one succeeds. All
 * changes are attempted. Returns 0, or the first error with the fault set.
 */
int ipvs_apply_changes(struct ipvs_socket *ipvs, struct ipvs_changes *changes, struct fault *fault);

/* Reads the settings of the sync daemon of that role. Its interface is empty if none runs. */
int ipvs_sync_read_settings(struct ipvs_socket *ipvs, enum ipvs_sync_role role,
			    struct ipvs_sync_daemon *ret_sync, struct fault *fault);

/* Starting replaces any sync daemon of the same role. Stopping succeeds if none runs. */
int ipvs_sync_start(struct ipvs_socket *ipvs, const struct ipvs_sync_daemon *sync,
		    struct fault *fault);
int ipvs_sync_stop(struct ipvs_socket *ipvs, enum ipvs_sync_role role, struct fault *fault);

/* Returns "master" or "backup". */
const char *ipvs_sync_role_text(enum ipvs_sync_role role);

/* In `wanted`, 0 stands for the kernel's default. */
bool ipvs_sync_matches_config(const struct ipvs_sync_daemon *running,
			      const struct ipvs_sync_daemon *wanted);

/* Returns whether two requested daemons have the same settings, whatever their roles. */
bool ipvs_sync_same_settings(const struct ipvs_sync_daemon *a, const struct ipvs_sync_daemon *b);

int ipvs_get_timeouts(struct ipvs_socket *ipvs, struct ipvs_timeouts *ret_timeouts,
		      struct fault *fault);
int ipvs_set_timeouts(struct ipvs_socket *ipvs, const struct ipvs_timeouts *timeouts,
		      struct fault *fault);

#define AUTO_IPVS_SOCKET CLEANUP(ipvs_close)
