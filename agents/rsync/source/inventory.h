/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Issues receipts (rsync/state/receipts.h) for the files that the source announces. When this node
 * later follows another source, they show which of its files that source's history includes; only the
 * others can become conflicts.
 *
 * Announced paths get their receipts immediately. A full announcement lists no paths, so it starts a
 * scan of the directory. Scans also drop the receipts of versions that no longer exist.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/loop.h"
#include "rsync/state/walk.h"

struct changes;
struct lineage;
struct setting;

struct inventory {
	const struct setting *setting;
	const struct lineage *lineage;
	void (*found)(void *data); /* a scan has issued receipts, so some file has changed */
	void *data;

	struct loop_timer step; /* set during a scan */
	struct walk walk;
	int top, receipts;
	int64_t announced; /* entry_now() at the last full announcement */
	bool again, expires, final;
	bool unlisted;	/* the scan has issued a receipt */
	size_t entries; /* counted by the last scan */
	size_t issued;	/* receipts since the last expiry */
};

/* Call after setting the first four fields. */
void inventory_open(struct inventory *inventory);
void inventory_stop(struct inventory *inventory); /* ends a scan, and closes the directory */

/*
 * Call after each announcement, with the history at its position. With `final`, files that are open
 * for writing get no receipt, because a write through a mapping would not invalidate it.
 */
void inventory_note(struct inventory *inventory, const struct changes *changes, bool final);
