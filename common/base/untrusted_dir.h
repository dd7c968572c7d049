/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Safe access to files in a directory that another user owns, such as a database's data directory.
 * That user can replace any entry with a symbolic link, a FIFO or another directory at any time.
 *
 * The directory is therefore opened once, and entries are accessed relative to that descriptor.
 * Symbolic links are never followed, and only regular files are read. All functions return 0 or
 * -errno; -ELOOP means that the entry is a symbolic link.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/buf.h"

/* Opens the directory. This path is trusted (the administrator sets it), so links are followed. */
int untrusted_dir_open(const char *path, int *ret_dir);

/* Opens a directory below dir, rejecting symbolic links anywhere in path. */
int untrusted_dir_open_subdir(int dir, const char *path, int *ret_dir);

/* Opens a subdirectory, creating it with mode 0700 if necessary. */
int untrusted_dir_make_subdir(int dir, const char *name, int *ret_dir);

/* Appends the contents of a regular file; -EFBIG if they exceed limit. */
int untrusted_dir_read_file(int dir, const char *name, size_t limit, struct buf *buf);

/* Creates a file with mode 0600, open for reading and writing; -EEXIST if the name exists. */
int untrusted_dir_create_file(int dir, const char *name, int *ret_fd);

/* Atomically replaces the file, with mode 0600, and syncs both the file and the directory. */
int untrusted_dir_replace_file(int dir, const char *name, const void *bytes, size_t length);

/* Removes all files in dir, but not subdirectories. */
int untrusted_dir_remove_files(int dir);

/* Removes a file or a directory tree, staying on one file system. Succeeds if it does not exist. */
int untrusted_dir_remove_entry(int dir, const char *name);

/*
 * Opens a regular file for reading, at a path that `user` controls. Returns -EPERM unless the user
 * can open that path, and the file is the user's own or world-readable.
 */
int file_open_as_user(const char *path, uid_t user, int *ret_fd);
