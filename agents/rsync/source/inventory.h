/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What the source records about its files:
 *
 *  - Receipts (rsync/state/receipts.h) for those that it announces. When this node later follows
 *    another source, they show which of its files that source's history includes; only the others can
 *    become conflicts.
 *  - Where files have arrived with an old modification time (rsync/state/replaced.h).
 *
 * A full announcement lists no paths, so it starts a scan of the directory. The scan issues the missing
 * receipts and drops obsolete ones. After a time without events (before the source's start, or a queue
 * overflow), it also finds the replaced files by their ctimes.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/loop.h"
#include "rsync/state/path_times.h"
#include "rsync/state/replaced.h"
#include "rsync/state/walk.h"

struct setting;

struct inventory {
	const struct setting *setting;
	void (*found)(void *data); /* a scan has issued receipts, so some file has changed */
	void *data;
	int top; /* the directory, borrowed; -1 if there is none */
	/* Files that are open for writing get no receipt: a write through a mapping would not invalidate it. */
	bool final;

	struct replaced replaced;
	bool unsaved;
	struct path_times directories; /* when directories have appeared */

	struct loop_timer step; /* set during a scan */
	struct walk walk;
	int receipts;	   /* open during a scan */
	int64_t announced; /* entry_now() at the last full announcement */
	bool again, expires;
	bool completes; /* the scan completes `replaced` */
	bool unlisted;	/* the scan has issued a receipt */
	size_t entries; /* counted by the last scan */
	size_t issued;	/* receipts since the last expiry */
};

void inventory_open(struct inventory *inventory, const struct setting *setting,
		    void (*found)(void *data), void *data);
void inventory_close(struct inventory *inventory);

/* Starts with the saved record of a directory. Another one than the first has replaced everything. */
void inventory_enter(struct inventory *inventory, int top, bool first);
void inventory_leave(struct inventory *inventory); /* ends a scan */

/* Call with the watcher's events, before each announcement, and after it, respectively. */
void inventory_note_events(struct inventory *inventory, const struct changes *changes);
void inventory_save(struct inventory *inventory);
void inventory_note_announced(struct inventory *inventory, const struct changes *changes);
