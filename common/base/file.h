/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reading and writing small files in one piece.
 *
 * Unless noted otherwise, functions return 0 or -errno.
 */
#pragma once

#include "base/buf.h"

struct stat;

/* Appends the contents of a file or pipe, up to its end. -EFBIG if they exceed limit. */
int file_read(const char *path, size_t limit, struct buf *buf);
int file_read_fd(int fd, size_t limit, struct buf *buf);
int file_write_fd(int fd, const char *bytes, size_t length); /* writes all the bytes */

/*
 * Like file_read(), but normalizes the encoding and line endings (base/encoding.h). Returns -EILSEQ
 * if the file is not text. file_decode_text() does the same for bytes that are already read.
 */
int file_read_text(const char *path, size_t limit, struct buf *buf);
int file_decode_text(const struct buf *raw, struct buf *buf);

#define FILE_ERROR_TEXT_MAX 56

/*
 * Returns the description of a read error, to follow the path in a message. `limit` is the size
 * limit that the read used, in bytes.
 */
const char *file_error_text(int error, size_t limit, char text[FILE_ERROR_TEXT_MAX]);

/*
 * Creates the file with mode 0600; -EEXIST if it exists. Not atomic: a reader may find it empty,
 * permanently if the writer is killed.
 */
int file_create_exclusive(const char *path, const void *bytes, size_t length);

#define FILE_TEMP_SUFFIX ".new"

/*
 * Atomically replaces the file, with mode 0600. The data is first written to the path plus
 * FILE_TEMP_SUFFIX, so a killed writer leaves at most one stray file. Writers of the same file must be
 * serialized.
 */
int file_replace(const char *path, const void *bytes, size_t length);

/* Removes the file and any temporary file left by file_replace(), if they exist. */
void file_remove(const char *path);

/* Writes text to an existing file in a single write(2), as /proc/sys requires. */
int file_write_existing(const char *path, const char *text);

/* Creates the directory with mode 0755, unless it exists. */
int file_ensure_directory(const char *path);

/*
 * Returns whether a file is safe for secrets: regular, owned by root or the current user, and
 * without group or other permissions.
 */
bool file_is_private(const struct stat *st);
