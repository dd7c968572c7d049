// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/path.h"

#include <string.h>
#include <sys/param.h>

#include "base/attr.h"

#define SERVING_INTERVAL_MS 400
#define IDLE_INTERVAL_MS 1000
#define SEARCH_INTERVAL_MS 400 /* while no witness answers */
#define FAST_SEARCH_PROBES (2 * PATH_SILENT_AFTER_PROBES)
#define NEIGHBOR_RETRIES 2 /* before other neighbors are probed, or it may be replaced */
#define TRIAL_STEPS (PATH_TRIAL_PROBES + 3) /* a router's answers can be slow */
#define TRIAL_MIN_MS ((PATH_TRIAL_PROBES - 1LL) * PATH_FAST_INTERVAL_MS)
#define FAILED_TRIAL_PROBES (PATH_TRIAL_PROBES - 1)

#define GAP_PROBES 3	  /* unanswered in a row, which is rare with ordinary packet loss */
#define STEADY_ANSWERS 60 /* in a row, after which the pace increases again */

/* By backoff. The second pace only tolerates longer gaps, so that a limit that persists causes no silence. */
static const struct pace {
	long long routine_ms, retry_ms, trial_ms;
} paces[] = {
	{SERVING_INTERVAL_MS, PATH_FAST_INTERVAL_MS, PATH_FAST_INTERVAL_MS},
	{SERVING_INTERVAL_MS, 300, 1250},
	{1250, 300, 1250},
	{2500, 600, 1250},
	{5000, 1200, 1250},
};

static struct witness *find_witness(struct path *path, const struct inet *address)
{
	for (size_t i = 0; i < path->witness_count; i++)
		if (inet_same_address(&path->witnesses[i].address, address))
			return &path->witnesses[i];
	return NULL;
}

void path_remove_witness(struct path *path, size_t index)
{
	path->witness_count--;
	memmove(&path->witnesses[index], &path->witnesses[index + 1],
		(path->witness_count - index) * sizeof(*path->witnesses));
	if (!index)
		path->has_gateway = false;
}

void path_set_gateway(struct path *path, const struct inet *gateway)
{
	const struct witness *known = find_witness(path, gateway);

	if (path->has_gateway && known == path->witnesses)
		return;
	if (known)
		path_remove_witness(path, (size_t)(known - path->witnesses));
	path->has_gateway = gateway->family;
	path->gateway_has_answered = false;
	if (!path->has_gateway)
		return;
	if (path->witness_count < PATH_WITNESSES_MAX)
		path->witness_count++;
	memmove(&path->witnesses[1], &path->witnesses[0],
		(path->witness_count - 1) * sizeof(*path->witnesses));
	path->witnesses[0] = (struct witness){.address = *gateway};
}

bool path_add_witness(struct path *path, const struct inet *address)
{
	struct witness *place = NULL;

	if (find_witness(path, address))
		return true;
	if (path->witness_count < PATH_WITNESSES_MAX)
		place = &path->witnesses[path->witness_count++];
	for (size_t i = path->witness_count; !place && i-- > path->has_gateway;)
		if (path->witnesses[i].unanswered >= NEIGHBOR_RETRIES &&
		    !inet_same_address(&path->witnesses[i].address, &path->trial.witness))
			place = &path->witnesses[i];
	if (place)
		*place = (struct witness){.address = *address};
	return place;
}

static bool gateway_may_answer(const struct path *path)
{
	return path->has_gateway && path->witnesses[0].unanswered < PATH_SILENT_AFTER_PROBES;
}

static struct witness *next_routine_witness(struct path *path)
{
	struct witness *last = find_witness(path, &path->last_answer);

	if (!path->witness_count)
		return NULL;
	if (gateway_may_answer(path) || (path->has_gateway && !path->unanswered))
		return &path->witnesses[0];
	if (last && path->unanswered < NEIGHBOR_RETRIES)
		return last;
	return &path->witnesses[path->probe_turn++ % path->witness_count];
}

/* Returns a witness that has not been probed since its last answer, or NULL. */
static struct witness *find_untried_witness(struct path *path)
{
	for (size_t i = 0; i < path->witness_count; i++)
		if (!path->witnesses[i].unanswered)
			return &path->witnesses[i];
	return NULL;
}

/*
 * Silence is a matter of time, so a delayed retry counts for those that were due meanwhile. The last one before the
 * verdict is never skipped.
 */
static unsigned int count_probe(unsigned int unanswered, long long due_count)
{
	if (!unanswered || unanswered >= PATH_SILENT_AFTER_PROBES - 1)
		return unanswered + 1;
	return (unsigned int)MIN(unanswered + MAX(due_count, 1), PATH_SILENT_AFTER_PROBES - 1);
}

static void back_off(struct path *path)
{
	path->backoff = MIN(path->backoff + 1, ARRAY_SIZE(paces) - 1);
}

/* A limit also shows in a witness that stops answering after the first probes. */
static void end_trial(struct path *path)
{
	const struct witness *witness = find_witness(path, &path->trial.witness);

	path->trial.is_running = false;
	if (path->trial.answers && witness && witness->unanswered && !path->backoff)
		back_off(path);
}

/* A single answer between two gaps is the mark of a rate limit. After an outage, the answers continue. */
static void note_missed_answer(struct path *path, struct witness *witness)
{
	if (witness->answered_late)
		back_off(path);
	witness->answered_late = false;
	if (inet_same_address(&witness->address, &path->last_answer))
		path->steady_answers = 0;
}

const struct witness *path_next_probe(struct path *path, long long now_ms)
{
	const long long due_count = (now_ms - path->stepped_ms) / paces[path->backoff].retry_ms;
	const bool is_silent = path->unanswered >= PATH_SILENT_AFTER_PROBES;
	struct trial *trial = &path->trial;
	struct witness *witness = NULL;

	path->stepped_ms = now_ms;
	trial->awaited_ms = trial->probed_ms;
	if (trial->is_running && trial->steps++ == TRIAL_STEPS)
		end_trial(path);
	if (!trial->is_running) {
		witness = next_routine_witness(path);
	} else if (trial->probes < PATH_TRIAL_PROBES) {
		/* The gateway of a node that asks may be unknown here. */
		(void)path_add_witness(path, &trial->witness);
		witness = find_witness(path, &trial->witness);
		trial->probes += witness != NULL;
	} else if (!inet_same_address(&path->last_answer, &trial->witness) || is_silent) {
		/* Trials can follow each other without a pause, and the other witnesses must be probed too. */
		witness = find_untried_witness(path);
	}
	if (!witness)
		return NULL;
	if (is_silent && !find_untried_witness(path))
		path->has_tried_all = true;
	path->retries_gateway = false;
	if (inet_same_address(&witness->address, &trial->witness))
		trial->probed_ms = now_ms;
	if (witness->unanswered)
		note_missed_answer(path, witness);
	witness->unanswered = count_probe(witness->unanswered, due_count);
	path->unanswered = count_probe(path->unanswered, due_count);
	return witness;
}

static long long interval_ms(const struct path *path)
{
	const struct pace *pace = &paces[path->backoff];
	const unsigned int unanswered = gateway_may_answer(path) ? path->witnesses[0].unanswered :
								   path->unanswered;

	if (path->trial.is_running)
		return pace->trial_ms;
	if (path->retries_gateway)
		return PATH_FAST_INTERVAL_MS;
	if (!path->witness_count)
		return IDLE_INTERVAL_MS;
	if (unanswered)
		return MAX(pace->retry_ms,
			   unanswered < FAST_SEARCH_PROBES ? 0 : SEARCH_INTERVAL_MS);
	return MAX(pace->routine_ms, path->is_serving ? 0 : IDLE_INTERVAL_MS);
}

long long path_due_ms(const struct path *path)
{
	return path->stepped_ms + interval_ms(path);
}

void path_record_answer(struct path *path, const struct inet *address)
{
	struct witness *witness = find_witness(path, address);
	struct trial *trial = &path->trial;
	const bool is_on_trial = inet_same_address(address, &trial->witness);

	/* In a trial, the answers to several probes can arrive together. */
	if (!witness || (!witness->unanswered && !(is_on_trial && trial->answers < trial->probes)))
		return;
	path->retries_gateway = path->has_gateway && witness != path->witnesses &&
				path->has_tried_all;
	witness->answered_late = witness->unanswered > GAP_PROBES;
	if (path->backoff && ++path->steady_answers == STEADY_ANSWERS) {
		path->backoff--;
		path->steady_answers = 0;
	}
	witness->unanswered = 0;
	path->unanswered = 0;
	path->has_tried_all = false;
	path->last_answer = *address;
	if (path->has_gateway && witness == path->witnesses)
		path->gateway_has_answered = true;
	if (is_on_trial && ++trial->answers == PATH_TRIAL_PROBES && trial->is_running) {
		trial->has_passed = true;
		trial->is_running = false;
	}
}

enum path_state path_state(const struct path *path)
{
	if (!path->witness_count)
		return PATH_UNTESTED;
	if (gateway_may_answer(path))
		return path->gateway_has_answered ? PATH_FORWARDS : PATH_UNTESTED;
	if (path->unanswered >= PATH_SILENT_AFTER_PROBES)
		return PATH_SILENT;
	if (!path->last_answer.family)
		return PATH_UNTESTED;
	return path->has_gateway ? PATH_NO_GATEWAY : PATH_FORWARDS;
}

bool path_is_pending(const struct path *path)
{
	const enum path_state state = path_state(path);

	return state == PATH_SILENT ? !path->has_tried_all :
				      state == PATH_UNTESTED && path->witness_count;
}

void path_start_trial(struct path *path, const struct inet *witness)
{
	if (!path->trial.is_running)
		path->trial = (struct trial){.witness = *witness, .is_running = true};
}

void path_start_own_trial(struct path *path)
{
	const enum path_state state = path_state(path);
	const size_t neighbor_count = path->witness_count - path->has_gateway;
	/* A neighbor's silence counts only if no other one answers. */
	const bool doubts_neighbors = state == PATH_SILENT && neighbor_count &&
				      (path->has_tried_all || !path->has_gateway);
	const struct witness *last = find_witness(path, &path->last_answer);
	size_t turn;

	if (path->trial.is_running || (state != PATH_SILENT && state != PATH_NO_GATEWAY))
		return;
	/* The witness that has answered most recently is the most likely to exist. */
	if (path->trial.answers || !path->trial.witness.family)
		path->trial_turn = last && !path->has_gateway ? (size_t)(last - path->witnesses) :
								0;
	turn = path->trial_turn++;
	if (!path->has_gateway)
		path_start_trial(path, &path->witnesses[turn % neighbor_count].address);
	else if (doubts_neighbors && turn % 2)
		path_start_trial(path, &path->witnesses[1 + turn / 2 % neighbor_count].address);
	else
		path_start_trial(path, &path->witnesses[0].address);
}

void path_align_trial(struct path *path, long long now_ms)
{
	struct trial *trial = &path->trial;

	if (!trial->witness.family || trial->answers || trial->awaited_ms >= now_ms - TRIAL_MIN_MS)
		return;
	/* The first of two more probes has had time for its answer when the second is sent. */
	trial->steps = trial->probes = MIN(trial->probes, FAILED_TRIAL_PROBES - 2);
	trial->is_running = true;
}

bool path_has_failed_trial(const struct path *path)
{
	return path->trial.probes >= FAILED_TRIAL_PROBES && !path->trial.answers;
}

bool path_awaits_trial(const struct path *path)
{
	return path->trial.is_running && !path->trial.answers && !path_has_failed_trial(path);
}
