/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watermark: what this node's data directory is known to have contained, kept outside it.
 *
 * It is exact after a clean stop, and any directory that contains the position is then accepted.
 * Otherwise it is a lower bound, and the directory must also consist of the same files.
 *
 * The file (ledger/node_files.h) is a record with the members below as keys, and "boot".
 */
#pragma once

#include <stdbool.h>

#include "ocf/record.h"

struct deadline;

#define WATERMARK_FILES_MAX 64

struct watermark {
	long long epoch;      /* in which the node last replicated or was the primary */
	long long own;	      /* view.own without errant transactions */
	const char *files;    /* watermark_identify(), or "" after a clean stop */
	const char *position; /* NULL if there is no watermark */
	const char *durable;  /* the part of position that survives a power failure */
	struct record loaded; /* owns the strings of a loaded watermark */
};

/* Loads the watermark; after a reboot, position is the durable one. A damaged file counts as none. */
void watermark_load(struct watermark *mark, const char *instance);
void watermark_release(struct watermark *mark);

/*
 * Stores the watermark. With previous, it does so only if that is still the stored one, and does not
 * wait for the disk. Returns 0 or -errno.
 */
int watermark_save(const struct watermark *mark, const struct watermark *previous,
		   const char *instance, const struct deadline *deadline);

/* Identifies the files by inode and birth time, which no copy preserves. */
void watermark_identify(const char *datadir, char files[WATERMARK_FILES_MAX]);
