/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects that all entries of the top directory have been deleted, since a deployment may empty and
 * refill it between two checks. It uses the watcher's events regardless of their order, because
 * fanotify merges the events of one name. The comparison is with the last baseline, a moment
 * without pending changes at which top_entries_rest() was called.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "rsync/state/path_times.h"

struct top_entries {
	/* maps each name to the number of the first baseline that includes it */
	struct path_times names;
	int64_t rest; /* number of the next baseline */
	/* number of all names, and of those that already existed at the last baseline */
	size_t count, old;
	size_t deleted;	  /* names of the last baseline that have been deleted */
	bool directories; /* one of the deleted names was a directory */
	/* `names` has overflowed, so top_entries_replaced() returns false */
	bool too_many;
};

#define TOP_ENTRIES_INIT ((struct top_entries){.rest = 1})

void top_entries_add(struct top_entries *entries,
		     const char *name); /* does nothing for a known name */
void top_entries_remove(struct top_entries *entries, const char *name, bool directory);

/*
 * Returns whether every entry of the last baseline has been deleted. A single file does not count,
 * because editors replace files that way.
 */
bool top_entries_replaced(const struct top_entries *entries);

void top_entries_rest(struct top_entries *entries);    /* makes the current entries the baseline */
void top_entries_release(struct top_entries *entries); /* resets it to the initial state */
