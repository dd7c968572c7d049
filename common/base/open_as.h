/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Opening a file with another user's permissions, so that the kernel checks every directory and
 * symbolic link on the path as it would for that user.
 */
#pragma once

#include <sys/types.h>

/*
 * Opens `path` as `user`, by temporarily switching the file system identity of the calling thread
 * only. A caller that is not root uses its own permissions. Links such as /proc/self/fd/N are not
 * followed for another user. Returns 0, or -errno: -EACCES if the user has no access.
 */
int open_as(uid_t user, const char *path, int flags, int *ret_fd);
