/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Resolves the configured paths: the replicated directory, its snapshots and conflict_dir. Their
 * parents may belong to the web server's user, so a symbolic link is followed only if it gives that
 * user no new access:
 *
 * - only root can change the directories that lead to it; or
 * - root owns it. If another user can rename it, its times must show that no user has, or it must lead
 *   to a directory that this user can write to, or to one that is already replicated; or
 * - the path ends in a directory that the link's owner owns and can reach; or
 * - it is the link of mode=snapshot, which grants no more than renaming the snapshot would.
 *
 * Everything below the result is accessed by descriptor (rsync/state/entry.h). The functions that
 * return int return 0, or -errno with the fault (may be NULL) set; -ELOOP for a refused link.
 */
#pragma once

struct fault;

#define SNAPSHOTS_DIR_SUFFIX ".snapshots"
#define SNAPSHOT_CONFLICTS_NAME ".conflicts" /* the default conflict store in that directory */

/* Opens a directory for reading. */
int trusted_path_open(const char *path, int *ret_dir, struct fault *fault);

/* Opens the directory that contains the last component of an absolute path. */
int trusted_path_open_parent(const char *path, int *ret_dir, struct fault *fault);

/* Opens a directory, after creating it and its missing parents with mode 0755. */
int trusted_path_mkdirs(const char *path, int *ret_dir, struct fault *fault);

/* Returns the directory's path without symbolic links, which the caller frees, or NULL. */
char *trusted_path_resolve(const char *path);

/* The private directory ------------------------------------------------------------------------ */

/*
 * Access to .quorate, the agent's private directory inside the replicated one.
 *
 * The replicated directory may belong to the web server's user, who can replace .quorate or a directory in
 * it with a symbolic link at any time. It is therefore opened by descriptor (base/untrusted_dir.h), without
 * following links.
 */

/* `path` is below .quorate, or "" for .quorate itself. */
int private_dir_open(const char *directory, const char *path, int *ret_dir, struct fault *fault);

#define GIT_IGNORE_FILE ".gitignore"

/* Makes git ignore everything in a directory, unless it has a GIT_IGNORE_FILE already. */
void private_dir_hide_from_git(int dir);

/* Opens .quorate, and creates it and its GIT_IGNORE_FILE if they are missing. */
int private_dir_make(const char *directory, int *ret_dir, struct fault *fault);

/*
 * Opens a subdirectory, creating it if necessary, and makes it root's with mode 0700. That also
 * locks out a user who has it open. Returns 0 or -errno.
 */
int private_dir_make_subdir(int parent, const char *name, int *ret_dir);

/* Restores the owner and mode 0700 of .quorate, if it exists. */
void private_dir_restore_permissions(const char *directory);

/* Sets the fault for an error at a path below .quorate. Returns the error, which may be 0. */
int private_dir_set_fault(const char *directory, const char *path, int error, struct fault *fault);
