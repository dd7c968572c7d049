/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Semi-synchronous replication of the local server: whether its commits wait for a replica, and
 * whether it acknowledges those of another.
 */
#pragma once

#include <stdbool.h>

struct context;

/*
 * Sets the wait point, the timeout and related variables so that no commit returns without an
 * acknowledgement. Returns 0, or -errno with the fault set.
 */
int semisync_configure_writer(struct context *ctx);

/*
 * Sets whether commits wait indefinitely for a replica. Pass false if the primary is the only
 * member of the in-sync set. Returns 0, or -errno with the fault set.
 */
int semisync_set_writer(struct context *ctx, bool waits);

/* Disables the plugin on a former primary, where it would block the applier. */
int semisync_end_writer(struct context *ctx);

/* Sets whether this replica acknowledges commits. */
int semisync_set_replica(struct context *ctx, bool acknowledges);
