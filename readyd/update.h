/* SPDX-License-Identifier: BSD-3-Clause */
/* Connects the daemon's sources of events to its update (watch.h). */
#pragma once

#include "readyd/watch.h"

/*
 * The caller has set the watch's loop, log and node. Without root's privileges, only the resources of other providers
 * are watched. Returns 0, or -errno with the fault set. Call watch_stop() in either case.
 */
int watch_start(struct watch *watch, struct fault *fault);

/* Leaves the node attributes and bans in place, for the next daemon. */
void watch_stop(struct watch *watch);

/* Returns whether there is no resource to check, none that has stopped after a failure, and no command or request in progress. */
bool watch_is_needless(const struct watch *watch);
