// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/path_times.h"

#include <errno.h>
#include <stdlib.h>

#include "base/hash.h"

#define PATH_TIMES_INITIAL_SLOTS 1024
#define REFUSED_INSERTS_PER_REBUILD 4096

static uint64_t path_times_hash(const char *path)
{
	const uint64_t hash = hash_text(path);

	return hash ? hash : 1;
}

/* Returns the hash's slot, or the free slot where it would go. At least half of the slots are free. */
static struct path_time *path_times_find_slot(const struct path_times *times, uint64_t hash)
{
	size_t at = hash & (times->slot_count - 1);

	while (times->slots[at].hash && times->slots[at].hash != hash)
		at = (at + 1) & (times->slot_count - 1);
	return &times->slots[at];
}

/* Rebuilds the table without expired entries, and enlarges it if it is crowded. */
static int path_times_rebuild(struct path_times *times, int64_t oldest)
{
	const size_t live = path_times_count_since(times, oldest);
	struct path_times renewed = {.slot_count = PATH_TIMES_INITIAL_SLOTS};

	if (live >= PATH_TIMES_ENTRIES_MAX)
		return -ENOSPC;
	while (renewed.slot_count < live * 4)
		renewed.slot_count *= 2;
	renewed.slots = calloc(renewed.slot_count, sizeof(*renewed.slots));
	if (!renewed.slots)
		return -ENOMEM;
	for (size_t i = 0; i < times->slot_count; i++)
		if (times->slots[i].time >= oldest && times->slots[i].time) {
			*path_times_find_slot(&renewed, times->slots[i].hash) = times->slots[i];
			renewed.used_slots++;
		}
	free(times->slots);
	*times = renewed;
	return 0;
}

void path_times_set(struct path_times *times, const char *path, int64_t time, int64_t oldest)
{
	const uint64_t hash = path_times_hash(path);
	struct path_time *slot;

	/* If nothing expires, rebuilding a full table at every call would be slow. */
	if (times->used_slots * 2 >= times->slot_count &&
	    (times->refused_inserts++ % REFUSED_INSERTS_PER_REBUILD ||
	     path_times_rebuild(times, oldest)))
		return;
	slot = path_times_find_slot(times, hash);
	times->used_slots += !slot->hash;
	*slot = (struct path_time){.hash = hash, .time = time};
}

int64_t path_times_get(const struct path_times *times, const char *path)
{
	return times->slot_count ? path_times_find_slot(times, path_times_hash(path))->time : 0;
}

void path_times_drop(struct path_times *times, const char *path)
{
	if (times->slot_count)
		path_times_find_slot(times, path_times_hash(path))->time = 0;
}

size_t path_times_count_since(const struct path_times *times, int64_t oldest)
{
	size_t count = 0;

	for (size_t i = 0; i < times->slot_count; i++)
		count += times->slots[i].time && times->slots[i].time >= oldest;
	return count;
}

void path_times_release(struct path_times *times)
{
	free(times->slots);
	*times = (struct path_times){.slots = NULL};
}
