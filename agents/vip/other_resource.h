/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Coordination with the other vip resources on this node.
 *
 * Their records in the run directory describe them. A record may be stale, so it counts only if the
 * kernel confirms that the resource's address is present.
 *
 * Pacemaker runs operations of different resources concurrently. The node lock serializes their
 * changes to shared kernel state: the addresses of a subnet, routes, rules and sysctls. An
 * operation never waits for the network while it holds the lock. Monitors take it only for a repair.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct call;
struct net_snapshot;

struct other_resources {
	/* Owned; only `instance`, `run_record`, `record_path` and `config_at_start` are loaded. */
	struct call *items;
	size_t count;
};

#define OTHER_RESOURCES_INIT ((struct other_resources){.items = NULL})

/*
 * Lists the other resources that are active in our network namespace, and rereads the snapshot's
 * addresses to do so. A caller that acts on the list holds the node lock. Returns 0, or -errno with the call's fault set.
 */
int other_resources_list_active(struct call *call, struct net_snapshot *snapshot,
				struct other_resources *others);
void other_resources_release(struct other_resources *others);

#define AUTO_OTHER_RESOURCES CLEANUP(other_resources_release)

/*
 * Takes the lock, waiting for at most half of the operation's remaining time. The caller releases it by
 * closing *ret_fd. Returns 0, or -errno with the call's fault set.
 */
int node_lock_take(struct call *call, int *ret_fd);
