/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The entries of a replicated directory, each addressed by the descriptor of its parent and its name.
 *
 * Paths are resolved without following a symbolic link or crossing a mount (bind mounts included),
 * so an operation on an entry cannot reach anything outside the directory. Functions that return
 * int return 0 or -errno. Sources: openat2(2), statx(2), fcntl(2) "Leases".
 */
#pragma once

#include <dirent.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/buf.h"

struct fs_entry {
	int parent_fd;	  /* -1 if the parent directory cannot be reached */
	const char *path; /* borrowed; relative to the top directory */
	const char *name; /* borrowed; the name in the parent */
	struct statx st;  /* zero if the entry does not exist */
};

#define FS_ENTRY_INIT ((struct fs_entry){.parent_fd = -1})

/*
 * Looks up a path. Returns 0, -ENOENT, -ENOTDIR if a parent is a file or a symbolic link, -EXDEV at
 * or below a mounted directory, -EBUSY for a mounted file, or another -errno.
 */
int entry_open(int top_fd, const char *path, struct fs_entry *entry);
int entry_stat(struct fs_entry *entry); /* refreshes st; results as for entry_open() */
void entry_close(struct fs_entry *entry);

/* Like entry_open(), but creates missing parents with the owner and mode they have below `model`. */
int entry_open_creating_parents(int top_fd, const char *path, int model, struct fs_entry *entry);

/* Opens the directory at a path, "" for the top directory. Errors as for entry_open(). */
int entry_open_directory(int top_fd, const char *path, int *ret_dir);

int entry_open_file(const struct fs_entry *entry, int *ret_fd); /* a regular one, for reading */

bool entry_is_directory(const struct fs_entry *entry);
bool entry_is_file(const struct fs_entry *entry); /* true only for a regular file */
bool entry_is_symlink(const struct fs_entry *entry);
bool entry_same_inode(const struct fs_entry *a, const struct fs_entry *b);

/* A mapping for writing counts too. Returns false on a filesystem without leases. */
bool entry_is_open_for_writing(const struct fs_entry *entry);

/* The largest file that the next two functions compare, since they block the event loop. */
#define ENTRY_COMPARE_BYTES_MAX (16U << 20)

/* Compares the next block of two files. Returns 1 at the end of the first, 0 before it, or -1 if they differ. */
int entry_compare_next_block(int first_fd, int second_fd);

/* Returns whether the file `b` starts with the content of the file `a`; false if `a` exceeds 16 MiB. */
bool entry_is_prefix_of(const struct fs_entry *a, const struct fs_entry *b);

/* Returns whether two files or symbolic links are equal; false for files larger than 16 MiB. */
bool entry_same_content(const struct fs_entry *a, const struct fs_entry *b);

/*
 * Copies an entry other than a directory to an unused name, with its owner, mode and modification
 * time. With `durable`, a file is flushed to disk.
 */
int entry_copy(const struct fs_entry *from, const struct fs_entry *to, bool durable);

int64_t statx_time_ns(struct statx_timestamp time);
/* The clock of file times: a file that changes later never gets an earlier time. */
#define FILE_TIME_CLOCK CLOCK_REALTIME_COARSE

char *entry_parent_path(const char *path); /* "" at the top; the caller frees it */

/* Returns whether `path` equals `above` or lies below it. */
bool path_is_within(const char *path, const char *above);

#define AUTO_FS_ENTRY CLEANUP(entry_close)

/* Walking a directory -------------------------------------------------------------------------- */

/*
 * An iterator over everything below a directory, parents before their children. It yields one entry
 * per call, so that a caller can return to the event loop in between (rsync/state/slice.h).
 * Symbolic links are not followed; mounts and excluded directories are yielded but not entered.
 */

struct dir_walk {
	struct fs_entry entry; /* the current entry; valid until the next walk_next() */
	bool is_mount, excluded;
	bool descend;	     /* enter the current entry; the caller may clear it */
	bool skip_file_stat; /* set after walk_start(): for a regular file, entry.st has only the type */
	int error;	     /* the first -errno; if set, part of the directory was skipped */

	bool prefetched; /* `entry` is the next one, which walk_next() has not returned yet */
	int top_fd;
	const struct filter *filter;
	DIR *dir_stream;
	struct buf parent_path, path;
	struct buf pending_dirs; /* paths of directories still to be read, each preceded by a NUL */
};

#define DIR_WALK_INIT                                                                              \
	((struct dir_walk){.parent_path = BUF_INIT, .path = BUF_INIT, .pending_dirs = BUF_INIT})

/* Starts below the path, "" for the top. Borrows the descriptor and the filter, which may be NULL. */
void walk_start(struct dir_walk *walk, int top_fd, const char *path, const struct filter *filter);
/* Lists the types in one directory, whose descriptor it takes. The caller must clear `descend`. */
void walk_start_single_dir(struct dir_walk *walk, int directory, const char *path,
			   const struct filter *filter);
bool walk_next(struct dir_walk *walk);		  /* false at the end */
bool walk_next_replicated(struct dir_walk *walk); /* skips mounts and excluded paths */

/*
 * Empty directories and skipped entries can make one call of those two take long. A step therefore calls
 * the matching function here first. It reads one name, and returns true if the step must be repeated.
 */
bool walk_is_seeking(struct dir_walk *walk);
bool walk_is_seeking_replicated(struct dir_walk *walk);

void walk_release(struct dir_walk *walk);

#define AUTO_DIR_WALK CLEANUP(walk_release)
