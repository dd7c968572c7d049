/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watermark is the GTID position that this node's data directory is known to have reached. It
 * is stored outside that directory, so that restored or replaced data can be detected.
 *
 * It is exact after a clean stop, and any directory that contains the position is then accepted.
 * Otherwise it is a lower bound, and the directory must also consist of the same files.
 *
 * The file (ledger/node_files.h) consists of key=value lines, with the members below as keys, and
 * "boot".
 */
#pragma once

#include <stdbool.h>

#include "ocf/record.h"

struct deadline;

#define WATERMARK_FILES_MAX 64

struct watermark {
	long long epoch; /* the epoch in which the node last replicated or was the primary */
	/* MySQL: number of transactions that originated on this server, excluding errant ones. */
	long long own;
	const char *files;    /* the result of watermark_identify(), or "" after a clean stop */
	const char *position; /* NULL if there is no watermark */
	const char *durable;  /* the part of `position` that survives a power failure */
	struct record loaded; /* owns the strings of a loaded watermark */
};

/*
 * Loads the watermark; after a reboot, `position` is set to `durable`. A damaged file counts as
 * missing.
 */
void watermark_load(struct watermark *mark, const char *instance);
void watermark_release(struct watermark *mark);

/*
 * Stores the watermark. If `previous` is not NULL, the file is replaced only if it still contains
 * `previous`, and is not synced to disk. Returns 0 or -errno.
 */
int watermark_save(const struct watermark *mark, const struct watermark *previous,
		   const char *instance, const struct deadline *deadline);

/*
 * Builds an identifier for the data files from an inode number and birth time, which no copy
 * preserves.
 */
void watermark_identify(const char *datadir, char files[WATERMARK_FILES_MAX]);
