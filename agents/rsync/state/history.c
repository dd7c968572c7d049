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

	if (history)
		path_times_set(&history->arrivals, path, now, now - HISTORY_ARRIVAL_S);
}

void history_drop_arrival(struct history *history, const char *path)
{
	if (history)
		path_times_drop(&history->arrivals, path);
}

bool history_is_arrival(const struct history *history, const char *path)
{
	const int64_t came = history ? path_times_get(&history->arrivals, path) : 0;

	return came && came >= history_now() - HISTORY_ARRIVAL_S;
}

size_t history_count_arrivals(const struct history *history)
{
	return history ? path_times_count(&history->arrivals, history_now() - HISTORY_ARRIVAL_S) :
			 0;
}

size_t history_shrinks(struct history *history, size_t before, size_t after)
{
	const long long now = history_now();
	size_t reference;

	if (!history)
		return SIZE_MAX;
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

void history_end_waiting(struct history *history)
{
	if (history)
		history->before_waiting = 0;
}

void history_note_unverified(struct history *history, const char *path)
{
	if (!history)
		return;
	history->unverified.limit = CHANGES_UNLIMITED;
	changes_add(&history->unverified, CHANGE_FILE, path);
}

bool history_is_unverified(const struct history *history, const char *path)
{
	return history && changes_find(&history->unverified, path);
}

void history_note_link(struct history *history, const char *path)
{
	const long long now = deadline_now();

	if (history)
		path_times_set(&history->links, path, now, now - HISTORY_REPLACED_S * 1000000000LL);
}

long long history_link_noted(const struct history *history, const char *path)
{
	return history ? path_times_get(&history->links, path) : 0;
}

void history_drop_link(struct history *history, const char *path)
{
	if (history)
		path_times_drop(&history->links, path);
}

void history_approve(struct history *history, const char *path)
{
	if (!history)
		return;
	history->approved.limit = CHANGES_UNLIMITED;
	changes_add(&history->approved, CHANGE_GONE, path);
}

bool history_is_approved(const struct history *history, const char *path)
{
	return history && changes_find(&history->approved, path);
}

void history_clear_approvals(struct history *history)
{
	if (history)
		changes_clear(&history->approved);
}

void history_find_conflicts(struct history *history, const struct rsync_config *config)
{
	conflicts_find_newest(config, history->copies);
}
