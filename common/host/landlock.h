/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Restricts where a program may write, using the kernel's Landlock. It protects rsync, which runs
 * as root in a directory whose owner could replace a subdirectory with a symbolic link.
 *
 * The program and its descendants can create, open for writing, rename and remove files only below
 * the given paths. Reading, executing and changing modes, owners or times are not restricted.
 * Kernels without Landlock, or older than 5.19, enforce nothing.
 */
#pragma once

/*
 * Creates a ruleset for a NULL-terminated list of paths, skipping those that do not exist.
 * *ret_rules is its descriptor, or -1 if the kernel lacks support. Returns 0 or -errno.
 */
int landlock_build_ruleset(const char *const *writable_paths, int *ret_rules);

/* Permanently confines the calling process. Async-signal-safe. Returns 0 or -errno. */
int landlock_apply_ruleset(int rules);
