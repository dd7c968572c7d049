/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Waits for an interface, its connected route or the default route to return while a network service
 * restarts.
 *
 * A waiting action occupies one of Pacemaker's job slots and delays the next transition, and with it the
 * failover of every other resource. So if a failure only moves the resource (on-fail=restart), the
 * time counts from the first action on this node that found the network missing.
 *
 * That time is stored in vip.wait in the run directory, in the format of ocf/record.h: version=1, and `since`
 * and `expires` in milliseconds of the monotonic clock.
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
 * should try again. Returns false once the permitted time, at most `network_wait`, has elapsed.
 * Returns false without waiting unless the error is -ENODEV or -ENETUNREACH and the action is start
 * or promote.
 */
bool network_wait_again(struct network_wait *wait, const struct call *call,
			const struct vip_config *config, int error);

void network_wait_release(struct network_wait *wait);

#define AUTO_NETWORK_WAIT CLEANUP(network_wait_release)
