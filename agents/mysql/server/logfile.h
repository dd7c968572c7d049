/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A server's binary and relay logs, found by their index. The server's user can replace these files
 * at any moment, so each is opened once, and only if that user could read it, too
 * (base/owned_dir.h).
 */
#pragma once

#include <sys/types.h>

struct buf;
struct fault;

struct logfile_set {
	const char *index; /* the path of the index, which names one file a line */
	uid_t user;	   /* the server's */
};

/* 0, or -errno with the fault set. */
int logfile_read_index(const struct logfile_set *set, struct buf *text, struct fault *fault);

/*
 * The path of a file by its name in the index, absolute or beside the index; to be freed, NULL
 * without memory.
 */
char *logfile_path(const struct logfile_set *set, const char *name);

/* Opens a file listed in the index for reading; the caller closes it. Returns 0 or -errno. */
int logfile_open(const struct logfile_set *set, const char *name, int *ret_fd);
