/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A bounded map from paths to times, for facts that matter for a few minutes. It stores a 64-bit hash
 * instead of the path, and drops expired entries when it grows.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define PATH_TIMES_ENTRIES_MAX 65536 /* maximum number of paths; further ones are refused */

struct path_time {
	uint64_t hash; /* 0: a free slot */
	int64_t time;  /* 0: the entry was removed */
};

struct path_times {
	struct path_time *slots; /* owned */
	size_t slot_count, used_slots;
	size_t refused_inserts; /* insertions refused since the table became full */
};

/* Sets a path's time, which must be above 0. Entries before `oldest` may be dropped. */
void path_times_set(struct path_times *times, const char *path, int64_t time, int64_t oldest);
int64_t path_times_get(const struct path_times *times, const char *path); /* 0: not known */
void path_times_drop(struct path_times *times, const char *path);
size_t path_times_count_since(const struct path_times *times, int64_t oldest); /* inclusive */
void path_times_release(struct path_times *times); /* resets it to the initial state */
