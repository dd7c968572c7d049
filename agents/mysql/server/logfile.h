/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Locates a server's binary and relay logs through their index. The server's user can replace these
 * files at any time, so each is opened only once, and only if that user could read it too
 * (base/owned_dir.h).
 */
#pragma once

#include <sys/types.h>

struct buf;
struct fault;

struct logfile_set {
	const char *index; /* path of the index, which lists one file per line */
	uid_t user;	   /* the user that runs the server */
};

/* Appends the contents of the index to text. Returns 0, or -errno with the fault set. */
int logfile_read_index(const struct logfile_set *set, struct buf *text, struct fault *fault);

/*
 * Resolves an index entry, which is absolute or relative to the index's directory. Returns a path
 * that the caller frees, or NULL if out of memory.
 */
char *logfile_path(const struct logfile_set *set, const char *name);

/* Opens a file listed in the index for reading; the caller closes it. Returns 0 or -errno. */
int logfile_open(const struct logfile_set *set, const char *name, int *ret_fd);
