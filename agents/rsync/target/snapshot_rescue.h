/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Saves local files that exist only in an old snapshot: programs keep writing to the current one
 * while its successor is being prepared, and later through directories that they hold open. Each
 * snapshot is searched when it stops being the current one, and again before it is pruned.
 */
#pragma once

#include <stdbool.h>

#include "rsync/state/walk.h"

struct install;

struct snapshot_rescue {
	struct install *install; /* the installer of the current snapshot; receives the errors */
	int top;		 /* descriptor of the old snapshot; -1 if no search is running */
	bool pruning;
	int64_t created_since; /* files created before this time (ns) are skipped; 0 skips none */
	struct walk walk;
};

#define SNAPSHOT_RESCUE_INIT ((struct snapshot_rescue){.top = -1, .walk = WALK_INIT})

void snapshot_rescue_start(struct snapshot_rescue *rescue, struct install *install,
			   const char *snapshot, bool pruning);
bool snapshot_rescue_step(
	struct snapshot_rescue *rescue); /* handles one entry; false when finished */
void snapshot_rescue_release(struct snapshot_rescue *rescue);
