/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * One entry of a replicated directory, addressed by the descriptor of its parent and its name.
 *
 * Paths are resolved without following a symbolic link or crossing a mount (bind mounts included),
 * so an operation on an entry cannot reach anything outside the directory. Functions that return
 * int return 0 or -errno. Sources: openat2(2), statx(2), fcntl(2) "Leases".
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/attr.h"

struct entry {
	int parent;	  /* -1 if the parent directory cannot be reached */
	const char *path; /* borrowed; relative to the top directory */
	const char *name; /* borrowed; the name in the parent */
	struct statx st;  /* zero if the entry does not exist */
};

#define ENTRY_INIT ((struct entry){.parent = -1})

/*
 * Looks up a path. Returns 0, -ENOENT, -ENOTDIR if a parent is a file or a symbolic link, -EXDEV at
 * or below a mounted directory, -EBUSY for a mounted file, or another -errno.
 */
int entry_open(int top, const char *path, struct entry *entry);
int entry_stat(struct entry *entry); /* refreshes st; results as for entry_open() */
void entry_close(struct entry *entry);

/* Like entry_open(), but creates missing parents with the owner and mode they have below `model`. */
int entry_open_with_parents(int top, const char *path, int model, struct entry *entry);

/* Opens the directory at a path, "" for the top directory. Errors as for entry_open(). */
int entry_open_directory(int top, const char *path, int *ret_dir);

int entry_open_file(const struct entry *entry, int *ret_fd); /* a regular one, for reading */

bool entry_is_directory(const struct entry *entry);
bool entry_is_file(const struct entry *entry); /* true only for a regular file */
bool entry_is_link(const struct entry *entry);
bool entry_same_inode(const struct entry *a, const struct entry *b);

/*
 * Returns whether any process has the file open or mapped for writing; false on a filesystem
 * without leases.
 */
bool entry_has_writer(const struct entry *entry);

/* Returns whether two files or symbolic links are equal; false for files larger than 16 MiB. */
bool entry_same_content(const struct entry *a, const struct entry *b);

/*
 * Copies an entry other than a directory to an unused name, with its owner, mode and modification
 * time. With `durable`, a file is flushed to disk.
 */
int entry_copy(const struct entry *from, const struct entry *to, bool durable);

int64_t entry_time(struct statx_timestamp time); /* nanoseconds */
/*
 * Returns the current time in nanoseconds, from the clock used for file times: a file that changes
 * later never gets an earlier time.
 */
int64_t entry_now(void);

char *entry_parent_path(const char *path); /* "" at the top; the caller frees it */

/* Returns whether `path` equals `above` or lies below it. */
bool entry_is_within(const char *path, const char *above);

#define AUTO_ENTRY CLEANUP(entry_close)
