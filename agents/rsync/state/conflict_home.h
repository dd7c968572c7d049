/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The default place of the conflict store with mode=live. A conflict is the only copy of a file, so it is kept outside
 * the replicated directory, where `git clean -fdx`, `rsync --delete` or a deployment could remove it.
 *
 * The home is BASE/conflicts-v1/HASH. BASE is the state directory or, if that is on another mount, .quorate in the
 * highest parent on the directory's mount other than "/". HASH is that of the configured path. While the home
 * exists, .quorate/conflicts is a symbolic link to it, which only the administrator follows.
 *
 * Without a home, .quorate/conflicts is itself the store: while there are no conflicts, as releases up to
 * 0.3.0 have left it, and if no home is possible because the directory is a mount point.
 *
 * The functions take the replicated directory, and those that return int return 0 or -errno.
 */
#pragma once

#include <stdbool.h>

int conflict_home_open(const char *directory, int *ret_fd); /* -ENOENT or -EXDEV if there is none */

/*
 * Moves the conflicts in .quorate/conflicts, and those that only release 0.3.0's backup still has, to the home. Restores
 * the link. With `create`, it makes a home even if there are no conflicts. It is cheap if there is nothing to do.
 */
int conflict_home_update(const char *directory, bool create);

/* Replaces an empty home and its link with an empty .quorate/conflicts. Call it only while no installer is open. */
void conflict_home_remove_if_empty(const char *directory);

/* Renames the store, wherever it is, to a name in another directory. */
void conflict_home_move_store(const char *directory, int to_fd, const char *name);
