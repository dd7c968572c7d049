// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/check_state.h"

#include <string.h>
#include <sys/param.h>

#include "balancer/check.h"
#include "base/deadline.h"

#define RECHECK_DELAY_MIN_MS 20
#define PARALLEL_PROBES_WHILE_DOWN_MAX 12

void check_state_probe_started(struct check_state *state, long long now)
{
	state->probe_started_at = now;
	state->running_probe_count++;
}

static int rise_or_fall_threshold(const struct check_state *state)
{
	const int needed = state->result.alive ? state->check->fall : state->check->rise;

	return (state->result.state_known || state->check->needs_rise_at_start) && needed > 1 ?
		       needed :
		       1;
}

static enum check_state_change set_reachable(struct check_result *result, bool reachable)
{
	const bool changed = reachable != result->reachable;

	result->reachable = reachable;
	return changed && !result->alive ? CHECK_STATE_REACH_CHANGED : CHECK_STATE_SAME;
}

enum check_state_change check_state_server_reached(struct check_state *state, long long now)
{
	state->reached_at = now;
	return set_reachable(&state->result, true);
}

enum check_state_change check_state_late_probe_ended(struct check_state *state, bool succeeded)
{
	const bool changed = succeeded != state->result.answers_late;

	state->result.answers_late = succeeded;
	return changed && !state->result.alive ? CHECK_STATE_REACH_CHANGED : CHECK_STATE_SAME;
}

static enum check_state_change count_outcome(struct check_state *state, long long now,
					     long long duration,
					     const struct probe_outcome *outcome)
{
	struct check_result *result = &state->result;
	const bool alive = outcome->code == OUTCOME_OK;
	const bool weight_changed = alive &&
				    (outcome->weight != result->weight ||
				     outcome->weight_is_percent != result->weight_is_percent);

	result->last_outcome = outcome->code;
	memcpy(result->reason, outcome->reason, sizeof(result->reason));
	result->probe_ended_at = now;
	result->probe_duration_ns = duration;
	result->probe_count++;
	result->total_failures += !alive;
	state->running_probe_count = alive ? 0 : state->running_probe_count - 1;
	if (outcome->code == OUTCOME_NONE)
		return CHECK_STATE_SAME;
	if (alive) {
		state->mean_success_duration_ns += (duration - state->mean_success_duration_ns) /
						   (state->mean_success_duration_ns ? 8 : 1);
		result->weight = outcome->weight;
		result->weight_is_percent = outcome->weight_is_percent;
	}
	if (result->state_known && alive == result->alive) {
		state->rise_fall_count = 0;
		return weight_changed ? CHECK_STATE_WEIGHT_CHANGED : CHECK_STATE_SAME;
	}
	/* A server in an unknown state is marked down by its first failure. */
	if (++state->rise_fall_count <
	    (result->state_known || alive ? rise_or_fall_threshold(state) : 1))
		return CHECK_STATE_SAME;
	state->rise_fall_count = 0;
	result->state_known = true;
	result->alive = alive;
	result->alive_changed_at = now;
	return CHECK_STATE_CHANGED;
}

enum check_state_change check_state_update(struct check_state *state, long long now,
					   long long duration, const struct probe_outcome *outcome)
{
	const enum check_state_change change = count_outcome(state, now, duration, outcome);
	enum check_state_change reach = CHECK_STATE_SAME;

	/* Probes overlap. A failure proves nothing if any of them reached the server meanwhile. */
	if (outcome->code != OUTCOME_OK && outcome->code != OUTCOME_NONE &&
	    state->reached_at < now - duration)
		reach = set_reachable(&state->result, false);
	if (outcome->code != OUTCOME_TIMEOUT && outcome->code != OUTCOME_NONE &&
	    check_state_late_probe_ended(state, false) != CHECK_STATE_SAME)
		reach = CHECK_STATE_REACH_CHANGED;
	return change == CHECK_STATE_SAME ? reach : change;
}

bool check_state_advance_probe(struct check_state *state, bool expected_alive, long long now)
{
	if (!state->result.state_known || state->result.alive == expected_alive ||
	    state->running_probe_count || state->rise_fall_count)
		return false;
	state->probe_started_at = now - state->check->interval_ms * NS_PER_MS;
	return true;
}

static int parallel_probes_while_down(const struct lb_check *check)
{
	return (int)MIN(1 + (check->timeout_ms - 1) / DOWN_PROBE_INTERVAL_MAX_MS,
			PARALLEL_PROBES_WHILE_DOWN_MAX);
}

int max_parallel_probes(const struct lb_check *check)
{
	return MAX(check->fall, parallel_probes_while_down(check));
}

static long long probe_period_ms(const struct check_state *state)
{
	if (state->result.alive)
		return state->check->interval_ms;
	if (state->fails_open && !state->result.reachable)
		return MIN(state->check->interval_ms, UNREACHABLE_PROBE_INTERVAL_MAX_MS);
	return MIN(state->check->interval_ms, DOWN_PROBE_INTERVAL_MAX_MS);
}

long long check_state_next_probe_time(const struct check_state *state)
{
	const struct lb_check *check = state->check;
	const long long interval = state->probe_started_at + probe_period_ms(state) * NS_PER_MS;
	const long long overdue =
		MAX(check->timeout_ms * NS_PER_MS / 4, 4 * state->mean_success_duration_ns);
	const long long recheck_ms =
		MAX(MIN(check->retry_interval_ms / 4, RECHECK_DELAY_MAX_MS), RECHECK_DELAY_MIN_MS);

	if (!state->probe_started_at)
		return 0;
	if (state->running_probe_count && !state->result.alive)
		return state->running_probe_count < parallel_probes_while_down(check) ?
			       state->probe_started_at + DOWN_PROBE_INTERVAL_MAX_MS * NS_PER_MS :
			       PROBE_TIME_NEVER;
	if (state->running_probe_count &&
	    state->running_probe_count + state->rise_fall_count >= rise_or_fall_threshold(state))
		return PROBE_TIME_NEVER;
	if (state->running_probe_count)
		return MIN(interval, state->probe_started_at + overdue);
	if (state->rise_fall_count)
		return MIN(interval, state->result.probe_ended_at + recheck_ms * NS_PER_MS);
	return interval;
}

long long first_probe_delay_ms(unsigned int index)
{
	return index < 500 ? index * 2LL : 1000;
}

long long check_state_stagger_delay_ns(const struct lb_check *check, unsigned int index)
{
	/* Multiples of the golden ratio modulo 1 are evenly spread, for any number of them. */
	const unsigned long long part = (index * 2654435769U) & 0xffffffffU;
	const long long range = check->stagger_period_ms ? check->stagger_period_ms :
							   check->interval_ms;

	return (long long)((unsigned long long)range * NS_PER_MS / 4096 * (part >> 20));
}
