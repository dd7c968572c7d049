/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of one health check of one server: whether it is up, based on the outcomes of its
 * probes (rise, fall, weight), and when the next probe starts. Does no I/O; times are nanoseconds
 * of CLOCK_MONOTONIC.
 *
 * Probes are scheduled as follows:
 *  - In a steady state, one interval after the previous probe started.
 *  - An outcome that contradicts the state is rechecked after a quarter of retry_interval_ms, at
 *    most half a second, since waiting longer would not make a refusal more certain.
 *  - If a probe of a healthy server has taken a quarter of its timeout and four times the usual
 *    duration, further probes start in parallel, up to `fall`. Each has its full timeout, so a
 *    slow server gets as many chances as with sequential probes.
 *  - A success cancels all running probes.
 *  - A server that is down is probed once per interval but at least every DOWN_PROBE_INTERVAL_MAX_MS, in
 *    parallel if necessary, so that neither a long interval nor a long timeout prolongs an outage.
 *  - With fail_open, an unreachable server is probed more often, since that costs it nothing.
 */
#pragma once

#include <limits.h>
#include <stdint.h>

#include "ipvs/check/outcome.h"

struct lb_check;

#define RECHECK_DELAY_MAX_MS 500
#define DOWN_PROBE_INTERVAL_MAX_MS 10000
#define UNREACHABLE_PROBE_INTERVAL_MAX_MS 1000
#define PROBE_TIME_NEVER LLONG_MAX

/* The part of the state that the director reads, and that survives a reload. */
struct check_result {
	/*
	 * Whether the server's state has been determined. Until then, the first outcome decides;
	 * with check->needs_rise_at_start, it takes one failure or check->rise consecutive successes.
	 */
	bool state_known;
	bool alive;
	/* the server accepted the latest probe's connection or replied to its datagram, even wrongly */
	bool reachable;
	/* the probe that ended last had timed out, but then got the right response */
	bool answers_late;
	bool weight_is_percent;
	int weight; /* reported by the last successful probe (see struct probe_outcome) */
	enum outcome_code last_outcome;
	long long alive_changed_at;		     /* time of the last state change */
	long long probe_ended_at, probe_duration_ns; /* of the last probe */
	uint64_t probe_count, total_failures;
	char reason[OUTCOME_REASON_MAX];
};

/* The owner sets the first three members, and zeroes the others. */
struct check_state {
	const struct lb_check *check;
	struct check_result result;
	bool fails_open;     /* of the server's service */
	int rise_fall_count; /* number of consecutive outcomes that contradict result.alive */
	int running_probe_count;
	long long probe_started_at;	    /* start of the last probe */
	long long reached_at;		    /* when a probe last reached the server */
	long long mean_success_duration_ns; /* smoothed duration of a successful probe */
};

enum check_state_change {
	CHECK_STATE_SAME,
	CHECK_STATE_WEIGHT_CHANGED, /* still up, with a different weight */
	CHECK_STATE_REACH_CHANGED,  /* still not up, but `reachable` or `answers_late` changed */
	CHECK_STATE_CHANGED,	    /* went up or down, or became known */
};

int max_parallel_probes(const struct lb_check *check);

void check_state_probe_started(struct check_state *state, long long now);

/* Records that a running probe has reached the server. */
enum check_state_change check_state_server_reached(struct check_state *state, long long now);

/* Records the end of a probe whose timeout has been counted already. */
enum check_state_change check_state_late_probe_ended(struct check_state *state, bool succeeded);

/* After a success, the caller cancels the other probes. */
enum check_state_change check_state_update(struct check_state *state, long long now,
					   long long duration, const struct probe_outcome *outcome);

/*
 * Makes the next probe due now, if the state is not the expected one and is not being rechecked
 * already. Returns whether it did.
 */
bool check_state_advance_probe(struct check_state *state, bool expected_alive, long long now);

/*
 * Returns the start time of the next probe, possibly in the past, or PROBE_TIME_NEVER if that
 * depends on a pending outcome.
 */
long long check_state_next_probe_time(const struct check_state *state);

/* Returns the delay of the index-th check's first probe in milliseconds, at most one second. */
long long first_probe_delay_ms(unsigned int index);

/*
 * Returns the delay, in nanoseconds, before probing the index-th check once its state is known. The
 * delays are spread over check->stagger_period_ms (or the interval), so that checks do not all fire
 * together.
 */
long long check_state_stagger_delay_ns(const struct lb_check *check, unsigned int index);
