/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Waits for an interface, its connected route or the default route to return while a network service
 * restarts. After a failed start Pacemaker bans the resource from the node (start-failure-is-fatal), so
 * restarting that service on each node in turn would otherwise leave the resource nowhere to run.
 */
#pragma once

#include "base/deadline.h"
#include "net/watch.h"

struct call;
struct vip_config;

struct network_wait {
	struct watch watch;
	struct deadline until;
};

#define NETWORK_WAIT_INIT ((struct network_wait){.watch = WATCH_INIT})

/*
 * Waits for a network change after an attempt that failed with `error`. Returns true if the caller
 * should try again. Returns false once the time set by the `network_wait` parameter has elapsed.
 * Returns false without waiting unless the error is -ENODEV or -ENETUNREACH and the action is start
 * or promote.
 */
bool network_wait_again(struct network_wait *wait, const struct call *call,
			const struct vip_config *config, int error);

void network_wait_release(struct network_wait *wait);

#define AUTO_NETWORK_WAIT CLEANUP(network_wait_release)
