/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The subcommands "conflicts" and "restore". They work directly on the conflict store
 * (rsync/state/conflicts.h) or the trash (rsync/state/trash.h).
 */
#pragma once

#include <stdbool.h>

struct fault;
struct rsync_config;

struct cli_selection {
	bool trash;
	const char *since; /* the start of a set's name; earlier sets are skipped. May be NULL. */
	/* SET or SET/PATH; with `since`, PATH or "." in all those sets. NULL selects everything. */
	const char *name;
	const char *destination; /* NULL: only list the files */
};

/*
 * Lists the selected files, or moves them to their original paths below the destination. Of several
 * versions the oldest is restored. Never overwrites: a file whose path is taken stays in the store.
 * Returns 0, or -errno with the fault set.
 */
int cli_conflicts_run(const struct rsync_config *config, const struct cli_selection *selection,
		      struct fault *fault);
