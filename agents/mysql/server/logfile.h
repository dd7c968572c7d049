/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Locates a server's binary and relay logs through their index. The server's user can replace these
 * files at any time, so each is opened only once, and only if that user could read it too
 * (base/owned_dir.h).
 */
#pragma once

#include <limits.h>
#include <sys/types.h>

#include "base/buf.h"

struct deadline;
struct fault;
struct sql;

enum logfile_kind {
	LOGFILE_BINARY,
	LOGFILE_RELAY,
};

struct logfile_set {
	const char *index; /* path of the index, which lists one file per line */
	uid_t user;	   /* the user that runs the server */
	enum logfile_kind kind;
	struct sql *sql; /* reads encrypted files; NULL if the server is stopped */
	const struct deadline *deadline;
	char path[PATH_MAX]; /* storage for `index` */
};

/* The entries of an index, oldest first. */
struct logfile_list {
	char **names;
	size_t count;
	struct buf text;
};

/* Reads the index into a zeroed list. Returns 0, or -errno with the fault set. */
int logfile_list_read(struct logfile_list *list, const struct logfile_set *set,
		      struct fault *fault);
void logfile_list_release(struct logfile_list *list);

/* Returns the position of the file with that base name, or list->count if it is not listed. */
size_t logfile_list_find(const struct logfile_list *list, const char *name);

#define AUTO_LOGFILE_LIST CLEANUP(logfile_list_release)

/*
 * Resolves an index entry, which is absolute or relative to the index's directory. Returns a path
 * that the caller frees, or NULL if out of memory.
 */
char *logfile_path(const struct logfile_set *set, const char *name);

/* Opens a file listed in the index for reading; the caller closes it. Returns 0 or -errno. */
int logfile_open(const struct logfile_set *set, const char *name, int *ret_fd);
