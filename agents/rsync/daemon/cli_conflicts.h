/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The subcommands "conflicts" and "restore". They work on the conflict store directly
 * (rsync/state/conflicts.h), print their results, and return 0 or -errno with the fault set.
 */
#pragma once

struct fault;
struct rsync_config;

int cli_conflicts_list(const struct rsync_config *config, struct fault *fault);

/*
 * Moves the files at or below `name` (SET or SET/PATH) to their original paths below the
 * destination. Never overwrites: a file whose path is taken stays in the store.
 */
int cli_conflicts_restore(const struct rsync_config *config, const char *name,
			  const char *destination, struct fault *fault);
