/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Transient node attributes that an agent publishes.
 *
 * Setting an attribute runs attrd_updater, so the last value is cached in a file next to the run
 * record. A cached value counts only while the pacemaker-attrd process that accepted it is still
 * running, and never in a start or a probe. Publish the wanted value in every monitor: that forks
 * nothing while Pacemaker holds the value, and restores it when Pacemaker has lost it.
 * No other process may change such an attribute, because the cache would not notice.
 *
 * The cache has its own lock, so it stays correct while another process holds the instance lock.
 */
#pragma once

struct call;

#define ATTRIBUTE_UPDATE_SENT 1 /* attrd_updater ran and succeeded */

/*
 * Sets the attribute, or deletes it if the value is NULL or empty. Switches the process back to its
 * original network namespace, and removes secrets from the environment before it forks. Does not
 * change call->fault.
 *
 * Returns 0 if there was nothing to do, ATTRIBUTE_UPDATE_SENT, or -errno. A failure is logged as a warning,
 * is retried by the next call, and should not fail the operation.
 */
int cached_attribute_set(struct call *call, const char *name, const char *value);

/* Leaves the attribute, with its current value, to another process. */
void cached_attribute_forget(struct call *call, const char *name);

/* Marks the cached value as unreliable, so that the next value is sent even if it is unchanged. */
void cached_attribute_invalidate(struct call *call, const char *name);

/* Returns whether Pacemaker may hold a value that this instance has published since it started. */
bool cached_attribute_may_exist(const struct call *call, const char *name);

/* Removes the cache of a stopped instance. The attributes keep their values. */
void attribute_cache_unlink(const struct call *call);
