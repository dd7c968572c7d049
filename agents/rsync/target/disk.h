/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A target's free disk space, and its directories for unfinished large files. Each lane of
 * rsync/target/large_files.h has one in .quorate, "big0" or "big1", which passes do not empty.
 */
#pragma once

#include <stdint.h>

/* Removes the partial files that rsync has kept for resuming. */
void disk_drop_parts(const char *tree, const char *name);

/* Returns the size of the unfinished file. */
uint64_t disk_arrived(const char *tree, const char *name);

/* Returns the bytes available to root on the directory's filesystem, or UINT64_MAX if unknown. */
uint64_t disk_free(const char *tree);

/* Formats a size for a message, such as "12.3 GB". */
#define DISK_SIZE_MAX 16
const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_MAX]);
