// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/history.h"

#include <stdint.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "daemon/blocking_job.h"

/* a deployment may add this many paths to a directory of any size */
#define DEPLOYMENT_EXTRA_PATHS_ALLOWED 10

void history_release(struct pass_history *history)
{
	path_times_release(&history->path_arrival_times);
	path_times_release(&history->wait_starts);
	path_times_release(&history->symlink_or_delete_grace_starts);
	changes_clear(&history->held_deletion_paths);
	changes_clear(&history->deferred_deletions);
	changes_clear(&history->content_unverified_files);
	changes_clear(&history->path_sample);
	blocking_job_abandon(&history->conflict_backup.job);
	trash_release(&history->trash);
}

void history_record_path_arrival(struct pass_history *history, const char *path)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);

	path_times_set(&history->path_arrival_times, path, now, now - DELETION_WINDOW_S);
}

bool history_path_arrived_recently(const struct pass_history *history, const char *path)
{
	const int64_t arrived = path_times_get(&history->path_arrival_times, path);

	return arrived && arrived >= clock_sec(CLOCK_MONOTONIC) - DELETION_WINDOW_S;
}

size_t history_count_recent_arrivals(const struct pass_history *history)
{
	return path_times_count_since(&history->path_arrival_times,
				      clock_sec(CLOCK_MONOTONIC) - DELETION_WINDOW_S);
}

size_t history_track_net_deletions(struct pass_history *history, size_t before, size_t after)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);
	size_t reference;

	if (!history->paths_when_deletions_held) {
		history->paths_when_deletions_held = before;
		history->deletions_held_since = now;
	}
	reference = history->paths_when_deletions_held;
	if (now - history->deletions_held_since > DEPLOYMENT_TIMEOUT_S ||
	    after > reference + reference / 4 + DEPLOYMENT_EXTRA_PATHS_ALLOWED)
		return SIZE_MAX;
	return reference > after ? reference - after : 0;
}

void recent_deletions_add(struct recent_deletions *r, long long now, size_t count)
{
	for (long long s = MAX(r->newest_second, now - DELETION_WINDOW_S) + 1; s <= now; s++)
		r->per_second[s % DELETION_WINDOW_S] = 0;
	r->newest_second = now;
	r->per_second[now % DELETION_WINDOW_S] += count;
}

size_t recent_deletions_sum(const struct recent_deletions *r, long long now)
{
	const long long last_expired = MAX(now, r->newest_second) - DELETION_WINDOW_S;
	size_t sum = 0;

	for (long long s = r->newest_second; s >= 0 && s > last_expired; s--)
		sum += r->per_second[s % DELETION_WINDOW_S];
	return sum;
}
