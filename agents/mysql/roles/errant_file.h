/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Creates the files that preserve errant transactions (DATADIR/quorate.errant-TIME.*, owned by
 * root, mode 0600), and locates the binary log that they are extracted from.
 *
 * Unless noted otherwise, functions return 0, or -errno with the fault set.
 */
#pragma once

#include <sys/types.h>

#include "mysql/server/logfile.h"

struct buf;
struct context;

struct errant_home {
	int dir; /* the data directory */
	gid_t group;
	struct logfile_set logs; /* the binary logs */
};

#define ERRANT_HOME_INIT ((struct errant_home){.dir = -1})

/* Opens the data directory. Its owner can replace any file, so all access is by descriptor. */
int errant_open(struct context *ctx, struct errant_home *home);
void errant_close(struct errant_home *home);

/* Creates a new file; the caller frees the path and closes the descriptor. */
int errant_create(struct context *ctx, const struct errant_home *home, const char *suffix,
		  char **ret_path, int *ret_fd);

/* Stores the path of the binary log index for use while the server is stopped. */
int errant_prepare(struct context *ctx);

/*
 * Reads the path that errant_prepare() stored into `index`, which home->logs then points to.
 * Returns -ENOENT without a fault if this node was never the primary.
 */
int errant_find_logs(struct context *ctx, struct errant_home *home, struct buf *index);

/* Set the fault for a file error or a failed allocation, and return the error. */
int errant_failed(struct context *ctx, const char *path, int error);
int errant_no_memory(struct context *ctx);

#define AUTO_ERRANT_HOME CLEANUP(errant_close)
