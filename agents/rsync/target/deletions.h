/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The deletion guard of a pass: expands confirmed deletions into single entries, counts the losses
 * among them, and approves or holds them.
 *
 * These are not losses: local files (they are saved as conflicts), renamed files, and paths that
 * arrived within the last minute. An old release, which is a directory whose files also exist in a
 * newer sibling, counts against max_delete_percent but not against max_delete.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "rsync/state/changes.h"
#include "rsync/state/walk.h"

struct install;
struct pass_order;

enum deletion_class {
	DELETION_FREE,
	DELETION_LOSS,
	DELETION_PRUNED, /* part of an old release */
	DELETION_HELD,	 /* waits for the administrator */
};

struct deletions {
	struct install *install;
	const struct pass_order *order;
	const struct changes *roots; /* CHANGE_FILE: a directory that gives way to a file */
	const struct changes *moved;
	bool count_local; /* receipts are new, so their absence does not prove a local origin */

	struct changes entries; /* parents before their children */
	struct buf classes;	/* one enum deletion_class per entry */
	size_t losses, pruned;	/* approved */
	size_t withheld;
	bool replaced;	  /* approved because a deployment has replaced the content */
	char reason[256]; /* why entries are withheld */

	struct walk walk;
	bool walking;
	size_t next_root, first; /* first: the current root's position in entries */
	size_t files, renamed;	 /* below the current root */
};

/* All arguments are borrowed. */
void deletions_init(struct deletions *deletions, struct install *install,
		    const struct pass_order *order, const struct changes *roots,
		    const struct changes *moved);
void deletions_release(struct deletions *deletions);

/* Adds one entry. Returns false when all roots are expanded; errors go to the installer. */
bool deletions_expand_step(struct deletions *deletions);

/* Approves a batch. Returns false if the decision requires a full comparison. */
bool deletions_judge_batch(struct deletions *deletions);

/* Decides after a full comparison, given the number of paths here (before the pass) and there. */
void deletions_judge_full(struct deletions *deletions, size_t here, size_t there);

/* Returns whether the path or anything below it is withheld. */
bool deletions_holds(const struct deletions *deletions, const char *path);
