/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A resource's files in /var/lib/quorate, named mysql-RESOURCE.SUFFIX. They are outside the data
 * directory so that restoring the data does not restore them. QUORATE_STATEDIR overrides the place.
 *
 * `instance` is OCF_RESOURCE_INSTANCE. All functions return 0 or -errno.
 */
#pragma once

#include <stdbool.h>

struct buf;
struct deadline;

int node_files_read(const char *instance, const char *suffix, struct buf *text);

/* Replaces the file atomically. If `durable` is set, the file is on disk when this returns. */
int node_files_write(const char *instance, const char *suffix, const struct buf *text,
		     bool durable);

/*
 * Takes a lock that serializes updates by processes that do not hold the instance lock. Closing the
 * descriptor unlocks.
 */
int node_files_lock(const char *instance, const struct deadline *deadline, int *ret_fd);
