// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_race.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "ocf/call.h"

#define ROUND_MS (2LL * (FENCE_TURN_MS + FENCE_TURN_PAUSE_MS))
#define HOLD_UP_TOLERANCE_MS 2000 /* a head start outlasts a hold-up of this length */
#define HEAD_START_MIN_MS 5000	  /* also assumed if the CIB cannot be read */
#define RIVAL_LATENESS_MS 5000	  /* the rival may first have to elect itself as controller */
#define RACE_MEMORY_MS 90000	  /* after this long without an attempt, fencing starts afresh */
#define NEXT_ACTION_MS 2000 /* a queued action starts within this time after the previous one */
#define MONITOR_KEY ""	    /* the other keys are the names of targets */

/* The contents of a file in the run directory. */
struct time_span {
	long long start_ms, end_ms;
};

static bool span_path(const char *key, char path[PATH_MAX])
{
	return snprintf(path, PATH_MAX, "%s/fence-%016" PRIx64 ".race", call_run_directory(),
			hash_text(key)) < PATH_MAX;
}

/* An error is ignored: it must not prevent fencing. */
static void span_save(const char *key, long long start_ms, long long end_ms)
{
	char path[PATH_MAX], text[64];

	(void)snprintf(text, sizeof(text), "v1 %lld %lld", start_ms, end_ms);
	if (span_path(key, path) && !file_ensure_directory(call_run_directory()))
		(void)file_replace(path, text, strlen(text));
}

static bool span_load(const char *key, struct time_span *ret_span)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const char *version, *start;
	char path[PATH_MAX], *rest;

	if (!span_path(key, path) || file_read(path, 64, &text))
		return false;
	rest = text.data;
	version = strsep(&rest, " ");
	start = strsep(&rest, " ");
	return rest && !strcmp(version, "v1") &&
	       !num_parse(start, 0, clock_ms(CLOCK_MONOTONIC), &ret_span->start_ms) &&
	       !num_parse(rest, ret_span->start_ms, LLONG_MAX, &ret_span->end_ms);
}

static void race_save(const struct fence_race *race)
{
	span_save(race->rival, race->started_at_ms, clock_ms(CLOCK_MONOTONIC));
}

/* Takes over the start of an attempt that has just failed. Returns whether there was one. */
static bool race_resume(struct fence_race *race)
{
	struct time_span attempts;

	if (!span_load(race->rival, &attempts) ||
	    attempts.end_ms < clock_ms(CLOCK_MONOTONIC) - RACE_MEMORY_MS)
		return false;
	race->started_at_ms = attempts.start_ms;
	return true;
}

/* A monitor that Pacemaker kills cannot record its end. */
long long fence_race_monitor_begin(void)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);

	span_save(MONITOR_KEY, now, now + RACE_MEMORY_MS);
	return now;
}

void fence_race_monitor_end(long long started_at_ms)
{
	span_save(MONITOR_KEY, started_at_ms, clock_ms(CLOCK_MONOTONIC));
}

static bool follows_long_monitor(void)
{
	struct time_span monitor;

	return span_load(MONITOR_KEY, &monitor) &&
	       monitor.end_ms - monitor.start_ms > HOLD_UP_TOLERANCE_MS &&
	       monitor.end_ms > clock_ms(CLOCK_MONOTONIC) - NEXT_ACTION_MS;
}

void fence_race_begin(struct fence_race *race, const char *target, const char *local,
		      long long longest_delay_ms)
{
	*race = (struct fence_race){.rival = NULL};
	if (!local)
		return;
	race->rival = target;
	race->local = local;
	race->head_start_ms = MAX(longest_delay_ms, HEAD_START_MIN_MS);
	race->started_at_ms = clock_ms(CLOCK_MONOTONIC);
	race->is_held_up = race_resume(race) || follows_long_monitor();
	race_save(race);
}

/* A slow device delays both nodes alike, so only the network is timed, and not the responses. */
void fence_race_note_connection(struct fence_race *race, long long connected_at_ms)
{
	if (!race->rival || race->reached_at_ms)
		return;
	race->reached_at_ms = connected_at_ms;
	if (connected_at_ms - race->started_at_ms >= HOLD_UP_TOLERANCE_MS)
		race->is_held_up = true;
}

void fence_race_note_request(struct fence_race *race, bool failed)
{
	const long long now = clock_ms(CLOCK_MONOTONIC);

	if (!race->rival)
		return;
	if (failed) {
		race->reached_at_ms = 0;
		race->is_held_up |= now - race->started_at_ms > HOLD_UP_TOLERANCE_MS;
	} else {
		fence_race_note_connection(race, now); /* it may have reused a connection */
	}
	if (race->is_held_up)
		race_save(race);
}

static long long time_until_turn_ms(const struct fence_race *race)
{
	const long long rival_has_won_at = race->started_at_ms + race->head_start_ms +
					   RIVAL_LATENESS_MS + race->preparation_ms +
					   FENCE_TURN_PAUSE_MS;
	const long long wait = MAX(rival_has_won_at - clock_ms(CLOCK_MONOTONIC), 0);
	const bool has_second_turn = strcasecmp(race->local, race->rival) > 0;
	const long long offset = has_second_turn ? ROUND_MS / 2 : 0;
	const long long phase = (clock_ms(CLOCK_REALTIME) + wait + offset) % ROUND_MS;

	return phase < FENCE_TURN_MS ? wait : wait + ROUND_MS - phase;
}

long long fence_race_wait_ms(struct fence_race *race)
{
	if (!race->preparation_ms && race->reached_at_ms)
		race->preparation_ms = MAX(clock_ms(CLOCK_MONOTONIC) - race->reached_at_ms, 1);
	return race->is_held_up ? time_until_turn_ms(race) : 0;
}

void fence_race_end(struct fence_race *race)
{
	char path[PATH_MAX];

	if (race->rival && span_path(race->rival, path))
		file_remove(path);
	*race = (struct fence_race){.rival = NULL};
}
