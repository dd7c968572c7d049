// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_race.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "fence/fence.h"
#include "fence/fence_delay.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "fence/fence_priority.h"
#include "fence/fence_quorum.h"
#include "ocf/call.h"

#define ROUND_MS (2LL * (FENCE_TURN_MS + FENCE_TURN_PAUSE_MS))
#define ASSUMED_DELAY_MS 5000	/* the CIB may be unreadable, or have devices of other agents */
#define OUTAGE_MEMORY_MS 90000	/* after this long without an attempt, fencing starts afresh */
#define NEXT_ACTION_MS 2000	/* a queued action begins within this time after the previous one */
#define RETRY_PAUSE_MAX_MS 6000 /* between two connection attempts */

/* The contents of a file in the run directory. */
struct outage_record {
	long long first_attempt_at_ms, first_turn_at_ms, expires_at_ms;
};

static bool record_path(const char *kind, const char *name, char path[PATH_MAX])
{
	return snprintf(path, PATH_MAX, "%s/fence-%016" PRIx64 ".race", call_run_directory(),
			hash_update(hash_text(kind), name, strlen(name))) < PATH_MAX;
}

/* A monitor holds up only the actions of its own device. */
static bool monitor_record_path(const struct fence *fence, char path[PATH_MAX])
{
	const struct fence_map *map = fence->plug_map;

	for (size_t i = 0; map && i < map->device_count; i++)
		if (map->devices[i].is_current_device)
			return record_path("device ", map->devices[i].id.data, path);
	return record_path("device ", "", path);
}

static bool own_record_path(const struct fence *fence, char path[PATH_MAX])
{
	if (fence->race.is_monitor)
		return monitor_record_path(fence, path);
	return fence->race.rival && record_path("", fence->race.rival, path);
}

/* An error is ignored: it must not prevent fencing. */
static void outage_record_save(const char *path, const struct outage_record *record)
{
	char text[80];

	(void)snprintf(text, sizeof(text), "v2 %lld %lld %lld", record->first_attempt_at_ms,
		       record->first_turn_at_ms, record->expires_at_ms);
	if (!file_ensure_directory(call_run_directory()))
		(void)file_replace(path, text, strlen(text));
}

/* Returns false if the record is missing, invalid or expired. */
static bool outage_record_load(const char *path, struct outage_record *ret_record)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);
	AUTO_BUF struct buf text = BUF_INIT;
	const char *version, *first_attempt, *first_turn;
	char *rest;

	if (file_read(path, 80, &text))
		return false;
	rest = text.data;
	version = strsep(&rest, " ");
	first_attempt = strsep(&rest, " ");
	first_turn = strsep(&rest, " ");
	return rest && !strcmp(version, "v2") &&
	       !num_parse(first_attempt, 0, now, &ret_record->first_attempt_at_ms) &&
	       !num_parse(first_turn, 0, LLONG_MAX / 2, &ret_record->first_turn_at_ms) &&
	       !num_parse(rest, now, LLONG_MAX, &ret_record->expires_at_ms);
}

static void save_outage_for(const struct fence *fence, long long lifetime_ms)
{
	const struct outage_record record = {.first_attempt_at_ms = fence->race.first_attempt_at_ms,
					     .first_turn_at_ms = fence->race.first_turn_at_ms,
					     .expires_at_ms =
						     clock_ms(CLOCK_MONOTONIC) + lifetime_ms};
	char path[PATH_MAX];

	if (own_record_path(fence, path))
		outage_record_save(path, &record);
}

/*
 * Pacemaker may kill the agent at any time, so the record is kept current. Its delay precedes the next attempt. A monitor's
 * record is only for the action that it holds up, and can expire soon as long as further failures renew it.
 */
static void save_outage(const struct fence *fence)
{
	const struct fence_race *race = &fence->race;
	long long lifetime_ms = OUTAGE_MEMORY_MS;

	if (race->rival)
		lifetime_ms += fence_delay_upper_bound_ms(fence->plug_map, race->rival);
	else if (race->last_failure_at_ms)
		lifetime_ms = RETRY_PAUSE_MAX_MS + NEXT_ACTION_MS;
	save_outage_for(fence, lifetime_ms);
}

static void inherit_outage(struct fence *fence)
{
	struct fence_race *race = &fence->race;
	struct outage_record record;
	char path[PATH_MAX];

	if (own_record_path(fence, path) && outage_record_load(path, &record)) {
		race->first_attempt_at_ms = record.first_attempt_at_ms;
		race->first_turn_at_ms = record.first_turn_at_ms;
	} else if (!monitor_record_path(fence, path) || !outage_record_load(path, &record)) {
		return;
	}
	race->outage = FENCE_OUTAGE_INHERITED;
	save_outage(fence);
}

void fence_race_begin(struct fence *fence)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);
	const bool fences_node = !strcmp(fence->action, "off") || !strcmp(fence->action, "reboot");
	struct fence_race *race = &fence->race;

	*race = (struct fence_race){.is_monitor = fence->is_run_by_pacemaker &&
						  !strcmp(fence->action, "monitor"),
				    .started_at_ms = now,
				    .first_attempt_at_ms = now};
	if (fences_node && fence->plug_map && fence->target_node && !uname(&race->host))
		race->local = fence_map_name_for_rival(fence->plug_map, fence->target_node,
						       race->host.nodename);
	if (!race->local)
		return;
	race->rival = fence->target_node;
	inherit_outage(fence);
}

void fence_race_end(struct fence *fence, bool succeeded)
{
	char path[PATH_MAX];

	if (fence->race.is_monitor && fence->race.outage)
		save_outage_for(fence, NEXT_ACTION_MS);
	else if (fence->race.rival && succeeded && own_record_path(fence, path))
		file_remove(path);
}

void fence_race_note_connection_failure(long long attempted_at_ms, void *data)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);
	struct fence *fence = data;
	struct fence_race *race = &fence->race;

	race->unreachable_ms += now - (race->last_failure_at_ms ?: attempted_at_ms);
	race->last_failure_at_ms = now;
	if (!race->outage && race->unreachable_ms >= FENCE_OUTAGE_MIN_MS)
		race->outage = FENCE_OUTAGE_IN_THIS_ACTION;
	if (race->outage)
		save_outage(fence);
}

void fence_race_note_connection(void *data)
{
	struct fence *fence = data;

	fence->race.last_failure_at_ms = 0;
	if (fence->race.outage)
		save_outage(fence);
}

static bool has_second_turn(const struct fence_race *race)
{
	return strcasecmp(race->local, race->rival) > 0;
}

/*
 * Without an active node, priority_delay favours the first name, so that the nodes still agree. That is unnecessary
 * for a target that is in contact, such as one whose stop has failed.
 */
static enum fence_active_node choose_favoured_node(struct fence *fence,
						   enum fence_active_node active)
{
	if (active != FENCE_ACTIVE_UNKNOWN || !fence_config(fence)->priority_delay)
		return active;
	if (!has_second_turn(&fence->race))
		return FENCE_ACTIVE_LOCAL;
	return fence_peer_responds(fence->race.rival, &fence->deadline) ? FENCE_ACTIVE_UNKNOWN :
									  FENCE_ACTIVE_TARGET;
}

static enum fence_active_node find_active_node(struct fence *fence)
{
	return fence_find_active_node(fence->race.local, fence->race.rival, &fence->deadline);
}

/* The delay begins after the login and the queries, which the rival needs as well. */
static void start_delay(struct fence *fence)
{
	const struct fence_config *c = fence_config(fence);
	const long long now = clock_ms(CLOCK_MONOTONIC);
	struct fence_race *race = &fence->race;
	long long delay_ms = c->delay;

	race->preparation_ms = now - race->started_at_ms - race->unreachable_ms;
	if (race->rival && c->priority_delay) {
		race->active = find_active_node(fence);
		race->favoured = choose_favoured_node(fence, race->active);
	}
	if (race->favoured == FENCE_ACTIVE_TARGET)
		delay_ms += c->priority_delay;
	race->delay_ms = delay_ms;
	race->delay_ends_at_ms = clock_ms(CLOCK_MONOTONIC) + delay_ms;
	if (delay_ms)
		fence->deadline = deadline_in(deadline_left_ms(&fence->deadline) + delay_ms);
}

static bool must_take_turns(struct fence *fence)
{
	struct fence_race *race = &fence->race;

	if (!race->rival || !race->outage)
		return false;
	if (!race->has_asked_for_quorum)
		race->quorum_decides = fence_quorum_decides_split(&fence->deadline);
	race->has_asked_for_quorum = true;
	return !race->quorum_decides;
}

/* Returns the head start that this node certainly has, or the negated one of the rival, or 0. */
static long long find_lead_ms(struct fence *fence)
{
	struct fence_race *race = &fence->race;
	const struct fence_map *map = fence->plug_map;
	struct fence_delay own, rivals;

	if (map->priority_delay_ms && race->active == FENCE_ACTIVE_UNKNOWN)
		race->active = find_active_node(fence);
	own = fence_delay_of_target(map, race->rival, race->active == FENCE_ACTIVE_TARGET,
				    race->favoured == FENCE_ACTIVE_TARGET);
	rivals = fence_delay_of_target(map, race->local, race->active == FENCE_ACTIVE_LOCAL,
				       race->favoured == FENCE_ACTIVE_LOCAL);
	/* The map lacks the agent's own delay if the CIB cannot be read. */
	own.shortest_ms = MAX(own.shortest_ms, race->delay_ms);
	own.longest_ms = MAX(own.longest_ms, race->delay_ms);
	return fence_delay_lead_ms(own, rivals);
}

/* Returns the time before which this node uses no turn. */
static long long plan_first_turn(const struct fence *fence, long long lead_ms)
{
	const struct fence_race *race = &fence->race;
	const long long longest_delay_ms =
		MAX(MAX(fence_delay_upper_bound_ms(fence->plug_map, race->rival),
			fence_delay_upper_bound_ms(fence->plug_map, race->local)),
		    MAX(race->delay_ms, ASSUMED_DELAY_MS));
	/* A rival that has seen no outage ignores the turns. A head start covers its lateness and the power-off. */
	const long long rival_wins_within_ms =
		longest_delay_ms + MAX(longest_delay_ms, FENCE_HEAD_START_ADVISED_MS);
	const long long now = clock_ms(CLOCK_MONOTONIC);

	if (lead_ms >= 0)
		return MAX(now,
			   race->first_attempt_at_ms + race->preparation_ms + rival_wins_within_ms);
	/*
	 * The rival's head start counts from its first turn. If a monitor has held its agent up until now, it first waits as
	 * above, and then for most of a round.
	 */
	return now + rival_wins_within_ms + ROUND_MS - FENCE_TURN_MS - lead_ms;
}

static long long time_until_turn_ms(const struct fence_race *race)
{
	const long long wait = MAX(race->first_turn_at_ms - clock_ms(CLOCK_MONOTONIC), 0);
	const long long offset = has_second_turn(race) ? ROUND_MS / 2 : 0;
	const long long phase = (clock_ms(CLOCK_REALTIME) + wait + offset) % ROUND_MS;

	return phase < FENCE_TURN_MS ? wait : wait + ROUND_MS - phase;
}

static long long time_until_delay_ends_ms(const struct fence_race *race)
{
	return MAX(race->delay_ends_at_ms - clock_ms(CLOCK_MONOTONIC), 0);
}

/* An inherited outage has lasted for an unknown time. */
static bool head_start_outlasts_outage(const struct fence_race *race, long long lead_ms)
{
	const long long sends_at = clock_ms(CLOCK_MONOTONIC) + time_until_delay_ends_ms(race);

	return race->outage == FENCE_OUTAGE_IN_THIS_ACTION &&
	       sends_at + FENCE_TURN_PAUSE_MS <= race->started_at_ms + lead_ms;
}

long long fence_race_wait_ms(struct fence *fence)
{
	struct fence_race *race = &fence->race;

	if (!race->delay_ends_at_ms)
		start_delay(fence);
	if (!must_take_turns(fence))
		return time_until_delay_ends_ms(race);
	if (!race->first_turn_at_ms) {
		const long long lead_ms = find_lead_ms(fence);

		if (head_start_outlasts_outage(race, lead_ms))
			return time_until_delay_ends_ms(race);
		race->first_turn_at_ms = plan_first_turn(fence, lead_ms);
		log_line_no_stderr(
			&fence->log, LOG_NOTICE,
			"fencing was held up, and %s may be fencing this node: waiting %lld s for this node's turn",
			race->rival, (time_until_turn_ms(race) + 999) / 1000);
	}
	save_outage(fence);
	return time_until_turn_ms(race);
}
