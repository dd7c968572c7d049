/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Files in a directory that another user owns, such as a database's data directory: that user may
 * exchange any name in it for a symbolic link, a pipe or another directory, at any moment.
 *
 * So the directory is opened once, and what is in it is named by that descriptor and one name. A
 * symbolic link at the name is never followed, and what is read is a regular file. All functions
 * return 0 or -errno; -ELOOP is a symbolic link.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/buf.h"

/* The directory itself may be named by a link: its path is the administrator's. */
int owned_dir_open(const char *path, int *ret_dir);

/* A directory below it, with no symbolic link on the way. */
int owned_dir_enter(int dir, const char *path, int *ret_dir);

/* A directory in it, made with mode 0700 when there is none. */
int owned_dir_make(int dir, const char *name, int *ret_dir);

/* What an existing regular file holds; -EFBIG beyond the limit. */
int owned_dir_read(int dir, const char *name, size_t limit, struct buf *buf);

/* A new file, mode 0600, for reading and writing; -EEXIST when the name is taken. */
int owned_dir_create(int dir, const char *name, int *ret_fd);

/* Replaces the file in one rename(2), mode 0600; bytes and name are on the disk when it returns. */
int owned_dir_replace(int dir, const char *name, const void *bytes, size_t length);

/* Removes the files in it; directories stay. */
int owned_dir_sweep(int dir);

/* The file or the directory with all that is in it, on its own file system; 0 when there is none. */
int owned_dir_remove(int dir, const char *name);

/*
 * Opens a regular file for reading, at a path that the user controls. Returns -EPERM unless the user
 * can open that path, and the file is the user's own or world-readable.
 */
int owned_file_open(const char *path, uid_t user, int *ret_fd);
