// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/history.h"

#include <stdint.h>

#include "base/deadline.h"

#define HISTORY_MORE 10 /* a deployment may add this many paths to a directory of any size */

static long long history_now(void)
{
	return deadline_now() / 1000000000;
}

void history_release(struct history *history)
{
	path_times_release(&history->arrivals);
	path_times_release(&history->links);
	changes_release(&history->held);
	changes_release(&history->approved);
	changes_release(&history->unverified);
	trash_close(&history->trash);
}

void history_note_arrival(struct history *history, const char *path)
{
	const long long now = history_now();

	path_times_set(&history->arrivals, path, now, now - HISTORY_ARRIVAL_S);
}

bool history_is_arrival(const struct history *history, const char *path)
{
	const int64_t came = path_times_get(&history->arrivals, path);

	return came && came >= history_now() - HISTORY_ARRIVAL_S;
}

size_t history_count_arrivals(const struct history *history)
{
	return path_times_count(&history->arrivals, history_now() - HISTORY_ARRIVAL_S);
}

size_t history_shrinks(struct history *history, size_t before, size_t after)
{
	const long long now = history_now();
	size_t reference;

	if (!history->before_waiting) {
		history->before_waiting = before;
		history->waiting_since = now;
	}
	reference = history->before_waiting;
	if (now - history->waiting_since > HISTORY_REPLACED_S ||
	    after > reference + reference / 4 + HISTORY_MORE)
		return SIZE_MAX;
	return reference > after ? reference - after : 0;
}

void history_find_conflicts(struct history *history, const struct rsync_config *config)
{
	conflicts_find_newest(config, history->copies);
}
