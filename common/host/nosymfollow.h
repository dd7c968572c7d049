/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Makes the kernel refuse to follow symbolic links below a process's working directory. It protects
 * a server that reads, as root and by path, a directory in which another user can create links.
 *
 * The process gets a mount namespace of its own, and a bind mount with the option nosymfollow as its
 * working directory. Links can still be read, and absolute paths work as before. This needs Linux
 * 5.14 and CAP_SYS_ADMIN. Sources: mount_namespaces(7), mount_setattr(2).
 */
#pragma once

/*
 * Returns whether mounts propagate to a new namespace, as they do under systemd. Otherwise that
 * namespace would keep filesystems in use after the administrator has unmounted them.
 */
bool nosymfollow_root_mount_is_shared(void);

/* Restricts the calling process, if the kernel permits it. Async-signal-safe. */
void nosymfollow_restrict_cwd(void);

/* Returns whether links are refused on the mount that contains the path. */
bool nosymfollow_is_active(const char *path);
