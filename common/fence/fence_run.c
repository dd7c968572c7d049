// SPDX-License-Identifier: BSD-3-Clause
/* The actions of a fence agent: sends power requests, and polls for their effect. */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/line.h"
#include "fence/fence.h"
#include "fence/fence_monitor.h"
#include "fence/fence_plugs.h"
#include "fence/fence_race.h"
#include "ocf/agent.h"

#define FIRST_POLL_DELAY_MS 250 /* the time between two polls doubles, up to stonith_status_sleep */
#define LAST_POLL_MARGIN_MS 1000	   /* the final poll is this long before the deadline */
#define UNCONFIRMED_RESEND_FIRST_MS 1000LL /* first retry delay after a lost or failed request */
#define UNCONFIRMED_RESEND_MAX_MS 16000LL  /* the retry delay doubles up to this limit */
#define RESEND_AFTER_ACCEPT_BASE_MIN_MS                                                            \
	10000LL /* minimum wait before repeating an accepted request */
#define RESEND_AFTER_ACCEPT_BASE_MAX_MS 30000LL
#define PROGRESS_POLL_INTERVAL_FIRST_MS 500LL /* first interval between progress queries */
#define PROGRESS_POLL_INTERVAL_MAX_MS 5000LL  /* the interval doubles up to this limit */
/*
 * Timeout of the power-off request that is sent to a machine that is already off, beyond the
 * device's response time.
 */
#define REDUNDANT_POWER_OFF_TIMEOUT_MS 3000
/*
 * How long a machine must keep reporting "off" if the answer to a power-off request suggests that
 * another operation may be pending.
 */
#define POWER_OFF_CONFIRM_DELAY_MS 10000
#define REBOOT_POWER_ON_TIMEOUT_MIN_MS 5000  /* for a reboot's power-on, even past the deadline */
#define REBOOT_POWER_ON_TIMEOUT_MAX_MS 10000 /* its maximum time, unless the device is slower */
#define REFUSED_POWER_ON_RETRY_MAX_MS 60000  /* further time for it, within power_timeout */
#define WAITING_POLL_INTERVAL_MS 5000	     /* during a delay, and before a turn */
#define WAITING_POLL_MARGIN_MS                                                                     \
	1000 /* the last of these polls ends about this long before the request */

enum power_goal {
	GOAL_POWER_ON,
	GOAL_POWER_OFF, /* the machine is off, and no power-on is pending */
	/* The machine no longer reports "off", so a later off action cannot overlook this power-on. */
	GOAL_ON_FOR_REBOOT,
};

/* Sleeps. Returns false immediately if the deadline would pass. */
static bool fence_sleep(const struct fence *fence, long long milliseconds)
{
	const struct deadline until = deadline_in(milliseconds);

	if (deadline_left_ms(&fence->deadline) <= milliseconds)
		return false;
	while (!deadline_passed(&until))
		(void)poll(NULL, 0, deadline_left_ms(&until));
	return true;
}

static long long backoff_ms(long long first, unsigned int times, long long max_ms)
{
	return MIN(first << MIN(times, 8), max_ms);
}

/*
 * Returns how long to wait before repeating an accepted request. A repetition restarts the action
 * on some BMCs and consumes a cloud's quota, so the first request gets most of the remaining time.
 * The rest allows a retry if the device dropped the request.
 */
static long long accepted_resend_delay_ms(const struct fence_run *run, unsigned int accepted)
{
	const long long share = deadline_left_ms(&run->fence->deadline) * 2LL / 3;
	const long long first =
		MIN(MAX(share, RESEND_AFTER_ACCEPT_BASE_MIN_MS), RESEND_AFTER_ACCEPT_BASE_MAX_MS);

	return first << MIN(accepted, 4);
}

/* An attempt that the deadline has cut short says less about the cause than an earlier error. */
static void save_last_error(struct fence_run *run)
{
	if (run->fence->fault.kind &&
	    !(run->last_power_error.kind && deadline_passed(&run->fence->deadline)))
		run->last_power_error = run->fence->fault;
	run->fence->fault = FAULT_INIT;
}

static void plug_schedule_resend(const struct fence_run *run, struct plug_progress *plug,
				 enum fence_request_result result)
{
	plug->request_result = result;
	plug->progress_queries = 0;
	plug->next_progress_query = deadline_in(PROGRESS_POLL_INTERVAL_FIRST_MS);
	if (result == FENCE_ACCEPTED)
		plug->resend_after_ms = accepted_resend_delay_ms(run, plug->accepted_requests++);
	else if (result == FENCE_UNCONFIRMED)
		plug->resend_after_ms = backoff_ms(UNCONFIRMED_RESEND_FIRST_MS,
						   plug->unconfirmed_requests++,
						   UNCONFIRMED_RESEND_MAX_MS);
	else
		plug->resend_after_ms = 0;
}

static int plug_request_power(struct fence_run *run, struct plug_progress *plug,
			      enum fence_power_state wanted, enum fence_power_state state)
{
	struct fence *fence = run->fence;
	const bool was_pending = wanted == FENCE_ON && power_on_is_pending(fence, plug->name);
	const bool repeats = plug->request_attempted && plug->request_result == FENCE_ACCEPTED &&
			     !plug->off_sent_while_off;
	int r;

	if (wanted == FENCE_ON)
		power_on_sent_marker_create(fence, plug->name);
	plug->request_attempted = true;
	plug->state_at_request = state;
	r = run->ops->set_power(fence, plug->name, wanted);
	if (wanted == FENCE_ON && !was_pending && (r < 0 || r == FENCE_BUSY))
		power_on_sent_marker_remove(fence, plug->name);
	if (r < 0)
		return r;
	save_last_error(run);
	fence_trace(fence, "%s: %s%s%s", *plug->name ? plug->name : "the machine",
		    r == FENCE_ACCEPTED ? "accepted" :
		    r == FENCE_BUSY	? "busy" :
					  "outcome unknown",
		    run->last_power_error.kind ? ": " : "", run->last_power_error.reason);
	plug->request_sent_at_ns = clock_ns(CLOCK_MONOTONIC);
	/* "busy" in reply to a repeat means that the accepted request is still running. */
	if (!repeats || r != FENCE_BUSY)
		plug_schedule_resend(run, plug, (enum fence_request_result)r);
	return 0;
}

static bool power_request_is_due(struct fence_run *run, struct plug_progress *plug,
				 enum fence_power_state state)
{
	const bool in_transition = state == FENCE_IN_TRANSITION &&
				   plug->state_at_request != FENCE_IN_TRANSITION;

	if (!plug->request_attempted)
		return true;
	/* The request arrived; only its response was lost. */
	if (plug->request_result == FENCE_UNCONFIRMED && in_transition)
		plug_schedule_resend(run, plug, FENCE_ACCEPTED);
	if (plug->request_result == FENCE_ACCEPTED && run->ops->query_progress &&
	    deadline_passed(&plug->next_progress_query)) {
		const enum fence_progress status = run->ops->query_progress(run->fence, plug->name);

		save_last_error(run);
		plug->next_progress_query = deadline_in(backoff_ms(PROGRESS_POLL_INTERVAL_FIRST_MS,
								   ++plug->progress_queries,
								   PROGRESS_POLL_INTERVAL_MAX_MS));
		if (status == FENCE_IN_PROGRESS)
			plug->request_sent_at_ns = clock_ns(CLOCK_MONOTONIC);
		if (status == FENCE_REQUEST_FAILED) {
			plug->state_at_request = FENCE_IN_TRANSITION;
			plug->accepted_requests--;
			plug_schedule_resend(run, plug, FENCE_UNCONFIRMED);
		}
	}
	return (clock_ns(CLOCK_MONOTONIC) - plug->request_sent_at_ns) / NS_PER_MS >=
	       plug->resend_after_ms * (in_transition ? 2 : 1);
}

/*
 * Returns whether a machine that reports "off" will stay off. Returns false while a power-on sent
 * by this node may still take effect. A power-on sent from elsewhere cannot be detected, so one
 * power-off request is sent to supersede it. If the answer suggests that another operation may be
 * pending, the machine must keep reporting "off" for a while.
 */
static bool send_off_and_check_stays_off(struct fence_run *run, struct plug_progress *plug)
{
	struct fence *fence = run->fence;
	const struct deadline outer = fence->deadline;

	if (plug->machine_missing)
		return true;
	if (power_on_is_pending(fence, plug->name)) {
		(void)fault_set(&run->last_power_error, FAULT_GENERIC, 0,
				"an earlier power-on request may still take effect");
		return false;
	}
	if (plug->off_sent_while_off) { /* our power-off request may be queued after a power-on */
		const bool queued =
			plug->request_result == FENCE_ACCEPTED && run->ops->query_progress &&
			run->ops->query_progress(fence, plug->name) == FENCE_IN_PROGRESS;

		save_last_error(run);
		return !queued && deadline_passed(&plug->must_stay_off_until);
	}
	if (plug->request_attempted && plug->request_result != FENCE_BUSY)
		return true;
	fence->deadline = deadline_capped(&outer, REDUNDANT_POWER_OFF_TIMEOUT_MS +
							  3 * run->status_latency_ms);
	plug->off_sent_while_off = true;
	fence->other_power_op_may_be_pending = false;
	/* Ignore an error: many devices reject a power-off request for a machine that is off. */
	if (plug_request_power(run, plug, FENCE_OFF, FENCE_OFF))
		fence->fault = FAULT_INIT;
	fence->deadline = outer;
	plug->must_stay_off_until =
		deadline_in(fence->other_power_op_may_be_pending ?
				    MIN(POWER_OFF_CONFIRM_DELAY_MS, deadline_left_ms(&outer) / 2) :
				    0);
	return false;
}

/* Once the device has accepted a request, the race is decided. */
static bool power_off_was_accepted(const struct fence_run *run)
{
	for (size_t i = 0; i < run->plug_count; i++)
		if (run->plugs[i].accepted_requests && !run->plugs[i].off_sent_while_off)
			return true;
	return false;
}

/*
 * Waits until this node may take the plug's machine down (fence/fence_race.h), or until that is off and so cannot be
 * fencing this node. Polls meanwhile to update *state and to notice an outage, but not if that could prolong the wait.
 */
static int await_permission(struct fence_run *run, struct plug_progress *plug,
			    enum fence_power_state *state)
{
	struct fence *fence = run->fence;
	int r = 0;

	while (!r && *state != FENCE_OFF && !power_off_was_accepted(run)) {
		const long long wait_ms = fence_race_wait_ms(fence);
		const long long spare_ms =
			wait_ms - WAITING_POLL_MARGIN_MS - 2 * run->status_latency_ms;
		const bool polls = spare_ms > fence->min_poll_ms;
		const long long interval_ms = MAX(WAITING_POLL_INTERVAL_MS, fence->min_poll_ms);

		if (wait_ms && !fence_sleep(fence, polls ? MIN(spare_ms, interval_ms) : wait_ms))
			return fault_set(&fence->fault, FAULT_TIMEOUT, -ETIMEDOUT,
					 "fencing was held up, and it is not yet this node's turn");
		if (!polls)
			break;
		r = plug_read_state(run, plug, state);
	}
	return r;
}

static enum fence_power_state power_goal_state(enum power_goal goal)
{
	return goal == GOAL_POWER_OFF ? FENCE_OFF : FENCE_ON;
}

/*
 * Polls one plug and sends the power request if that is due. Returns 1 if it sent one, 0 if not, or
 * -errno.
 */
static int step_toward_goal(struct fence_run *run, struct plug_progress *plug, enum power_goal goal)
{
	/* A reboot has just seen the machine off, and a slow device leaves no time to read that again. */
	const bool known = goal == GOAL_ON_FOR_REBOOT && !plug->request_attempted &&
			   (plug->last_state == FENCE_OFF || plug->machine_missing);
	enum fence_power_state state = FENCE_OFF;
	int r = known ? 0 : plug_read_state(run, plug, &state);

	if (r)
		return r;
	if (state == power_goal_state(goal)) {
		plug->goal_reached = goal != GOAL_POWER_OFF ||
				     send_off_and_check_stays_off(run, plug);
		return 0;
	}
	if (plug->machine_missing)
		return plug_not_found_error(run, plug);
	if (goal == GOAL_ON_FOR_REBOOT && state == FENCE_IN_TRANSITION &&
	    plug->state_at_request == FENCE_OFF && plug->request_result != FENCE_BUSY) {
		plug->goal_reached = true;
		return 0;
	}
	if (goal == GOAL_POWER_OFF && state == FENCE_ON && plug->state_at_request == FENCE_OFF)
		plug->request_attempted = false; /* it powered on after reporting off */
	if (!power_request_is_due(run, plug, state))
		return 0;
	r = goal == GOAL_POWER_OFF ? await_permission(run, plug, &state) : 0;
	if (r || state == power_goal_state(goal))
		return r;
	r = plug_request_power(run, plug, power_goal_state(goal), state);
	return r ? r : 1;
}

static int power_timeout_error(struct fence_run *run, enum fence_power_state wanted)
{
	const char *name = "the machine";

	for (size_t i = run->plug_count; i-- > 0;) /* the first plug that is left */
		if (!run->plugs[i].goal_reached && *run->plugs[i].name)
			name = run->plugs[i].name;
	return fault_set(&run->fence->fault, FAULT_TIMEOUT, -ETIMEDOUT,
			 "timed out waiting for %.60s to go %s%s%.150s", name,
			 power_state_names[wanted], run->last_power_error.kind ? ": " : "",
			 run->last_power_error.reason);
}

static long long poll_interval_ms(const struct fence_run *run, unsigned int polls, bool sent)
{
	const struct fence_config *c = fence_config(run->fence);
	const long long last = deadline_left_ms(&run->fence->deadline) - LAST_POLL_MARGIN_MS;
	long long interval = backoff_ms(FIRST_POLL_DELAY_MS, polls, c->status_sleep_ms);

	if (polls && interval < run->fence->min_poll_ms && interval < last)
		interval = MIN(run->fence->min_poll_ms, last);
	return sent && c->power_wait > interval ? c->power_wait : interval;
}

/* Switches all plugs concurrently, and polls until each is in the power state that `goal` requires. */
static int switch_plugs_and_wait(struct fence_run *run, enum power_goal goal)
{
	run->last_power_error = FAULT_INIT;
	for (struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++) {
		p->goal_reached = p->request_attempted = p->off_sent_while_off = false;
		p->accepted_requests = p->unconfirmed_requests = 0;
		p->request_result = FENCE_BUSY;
	}
	for (unsigned int polls = 0;; polls++) {
		bool sent = false, all_reached = true;

		for (struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++) {
			const int r = p->goal_reached ? 0 : step_toward_goal(run, p, goal);

			if (r == -ETIMEDOUT && run->last_power_error.kind)
				return power_timeout_error(run, power_goal_state(goal));
			if (r < 0)
				return r;
			sent = sent || r;
			all_reached = all_reached && p->goal_reached;
		}
		if (all_reached)
			return goal == GOAL_POWER_OFF ? verify_off_is_plausible(run) : 0;
		/* a poll that cannot finish would only delay recovery */
		if (goal == GOAL_ON_FOR_REBOOT &&
		    deadline_left_ms(&run->fence->deadline) < run->status_latency_ms)
			return power_timeout_error(run, FENCE_ON);
		/* poll again immediately: recovery waits for this action */
		if (goal == GOAL_ON_FOR_REBOOT && !polls)
			continue;
		if (!fence_sleep(run->fence, poll_interval_ms(run, polls, sent)))
			return power_timeout_error(run, power_goal_state(goal));
	}
}

static int action_on_or_off(struct fence_run *run)
{
	const enum power_goal goal = strcmp(run->fence->action, "on") ? GOAL_POWER_OFF :
									GOAL_POWER_ON;
	const int r = switch_plugs_and_wait(run, goal);

	if (!r)
		(void)printf("Success: Powered %s\n", goal == GOAL_POWER_OFF ? "OFF" : "ON");
	return r;
}

/*
 * Sends each plug a request that needs no polling. The state is read only to verify the target, and to skip a delay.
 * With `takes_node_down`, the request waits as a power-off does.
 */
static int request_for_each_plug(struct fence_run *run, bool takes_node_down,
				 int (*request)(struct fence *fence, const char *plug))
{
	const bool reads_state = run->fence->target_node ||
				 (takes_node_down && fence_config(run->fence)->delay);
	int r = 0;

	for (size_t i = 0; !r && i < run->plug_count; i++) {
		enum fence_power_state state = FENCE_ON;

		if (reads_state)
			r = plug_read_state(run, &run->plugs[i], &state);
		/* One wait covers all plugs, so that the node is not left half reset. */
		if (!r && takes_node_down && state != FENCE_OFF) {
			r = await_permission(run, &run->plugs[i], &state);
			takes_node_down = false;
		}
		if (!r)
			r = request(run->fence, run->plugs[i].name);
	}
	return r;
}

static bool any_plug_is(const struct fence_run *run, enum fence_power_state state)
{
	for (size_t i = 0; i < run->plug_count; i++)
		if (run->plugs[i].last_state == state)
			return true;
	return false;
}

static bool all_plugs_are_on(const struct fence_run *run)
{
	for (size_t i = 0; i < run->plug_count; i++)
		if (run->plugs[i].last_state != FENCE_ON)
			return false;
	return true;
}

static bool power_on_was_refused(const struct fence_run *run)
{
	for (size_t i = 0; i < run->plug_count; i++)
		if (!run->plugs[i].goal_reached && run->plugs[i].request_result != FENCE_ACCEPTED)
			return true;
	return false;
}

/*
 * Powers the node on after the power-off phase of a reboot. The node is already fenced, and
 * Pacemaker delays recovery until this action ends, so the time limit is short. Some BMCs refuse a
 * power-on for up to a minute. Waiting for that is safe only within a configured power_timeout,
 * because the agent does not know when Pacemaker would end it and count the fencing as failed.
 */
static int power_back_on(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct deadline outer = fence->deadline;
	const struct deadline earliest = deadline_in(REBOOT_POWER_ON_TIMEOUT_MIN_MS);
	int r;

	fence->deadline = deadline_capped(&outer, MAX(REBOOT_POWER_ON_TIMEOUT_MAX_MS,
						      run->status_latency_ms * 3 / 2));
	if (fence->deadline.at_ns < earliest.at_ns)
		fence->deadline = earliest;
	r = switch_plugs_and_wait(run, GOAL_ON_FOR_REBOOT);
	if (r == -ETIMEDOUT && fence->power_timeout_is_set && power_on_was_refused(run) &&
	    deadline_left_ms(&outer) > REBOOT_POWER_ON_TIMEOUT_MIN_MS) {
		fence->fault = FAULT_INIT;
		fence->deadline = deadline_capped(&outer, REFUSED_POWER_ON_RETRY_MAX_MS);
		r = switch_plugs_and_wait(run, GOAL_ON_FOR_REBOOT);
	}
	if (r) {
		fault_prepend(&fence->fault,
			      "the node is fenced, but power-on was not confirmed: ");
		log_line_no_stderr(&fence->log, LOG_WARNING, "%s", fence->fault.reason);
	}
	return r;
}

/* Reads the states after a power cycle, briefly. The node is already fenced, so an error is ignored. */
static void read_states_after_cycle(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct deadline outer = fence->deadline;
	enum fence_power_state state;

	fence->deadline = deadline_capped(&outer, REBOOT_POWER_ON_TIMEOUT_MIN_MS);
	for (struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++)
		if (plug_read_state(run, p, &state))
			p->last_state = FENCE_IN_TRANSITION;
	fence->fault = FAULT_INIT;
	fence->deadline = outer;
}

static int action_reboot(struct fence_run *run)
{
	const bool cycle = fence_config(run->fence)->method == FENCE_METHOD_CYCLE &&
			   run->ops->power_cycle;
	int r = cycle ? request_for_each_plug(run, true, run->ops->power_cycle) : -ENOTSUP;
	const bool was_reset = !r;

	if (r == -ENOTSUP) {
		run->fence->fault = FAULT_INIT;
		r = switch_plugs_and_wait(run, GOAL_POWER_OFF);
	}
	if (r)
		return r;
	if (was_reset)
		read_states_after_cycle(run);
	if ((!was_reset || any_plug_is(run, FENCE_OFF)) && power_back_on(run))
		(void)printf("Success: Powered OFF; power-on was not confirmed\n");
	else if (all_plugs_are_on(run))
		(void)printf("Success: Rebooted\n");
	else
		(void)printf("Success: Power cycled; the machine is not reported as on yet\n");
	return 0;
}

/* Reports "on" if any of the plugs is on. */
static int action_status(struct fence_run *run)
{
	bool any_on = false;

	for (struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++) {
		enum fence_power_state state;
		const int r = plug_read_state(run, p, &state);

		if (r)
			return r;
		if (state == FENCE_IN_TRANSITION)
			return fault_set(&run->fence->fault, FAULT_GENERIC, -EBUSY, "%.60s is %s",
					 *p->name ? p->name : "the machine",
					 power_state_names[state]);
		any_on = any_on || state != FENCE_OFF;
	}
	(void)printf("Status: %s\n", any_on ? "ON" : "OFF");
	return any_on ? FENCE_EXIT_OK : FENCE_EXIT_STATUS_OFF;
}

static int action_diag(struct fence_run *run)
{
	return request_for_each_plug(run, false, run->ops->send_nmi);
}

static void print_listed_plug(const char *plug, const char *alias, enum fence_power_state state,
			      void *data)
{
	const struct fence_run *run = data;
	const char *separator = fence_config(run->fence)->list_separator ?: ",";
	char left[256], right[256];

	(void)snprintf(left, sizeof(left), "%s", plug);
	(void)snprintf(right, sizeof(right), "%s", alias);
	line_sanitize(left);
	line_sanitize(right);
	(void)printf("%s%s%s", left, separator, right);
	if (!strcmp(run->fence->action, "list-status"))
		(void)printf("%s%s", separator,
			     state == FENCE_ON || state == FENCE_PAUSED ? "on" :
			     state == FENCE_OFF				? "off" :
									  "unknown");
	(void)printf("\n");
}

static int action_list(struct fence_run *run)
{
	return run->ops->list_plugs(run->fence, print_listed_plug, run);
}

static const struct fence_action {
	const char *name;
	int (*run)(struct fence_run *run); /* NULL if fence_main.c implements it */
} fence_actions[] = {
	{"on", action_on_or_off},   {"off", action_on_or_off}, {"reboot", action_reboot},
	{"status", action_status},  {"list", action_list},     {"list-status", action_list},
	{"monitor", fence_monitor}, {"diag", action_diag},     {"metadata", NULL},
	{"manpage", NULL},	    {"validate-all", NULL},
};

const char *fence_action_name(const struct fence_ops *ops, size_t n)
{
	for (size_t i = 0; i < ARRAY_SIZE(fence_actions); i++) {
		const struct fence_action *action = &fence_actions[i];

		if ((action->run == action_list && !ops->list_plugs) ||
		    (action->run == action_diag && !ops->send_nmi))
			continue;
		if (!n--)
			return action->name;
	}
	return NULL;
}

int fence_run_action(struct fence *fence)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	struct fence_run run = {.fence = fence, .ops = ops};
	int r;

	fence_race_begin(fence);
	r = ops->open ? ops->open(fence) : 0;
	if (!r && strcmp(fence->action, "monitor") != 0 && strncmp(fence->action, "list", 4) != 0)
		r = parse_plug_list(&run, fence_config(fence)->plug);
	for (size_t i = 0; !r && i < ARRAY_SIZE(fence_actions); i++)
		if (!strcmp(fence_actions[i].name, fence->action))
			r = fence_actions[i].run(&run);
	if (ops->close)
		ops->close(fence);
	fence_race_end(fence, !r);
	if (r == -ETIMEDOUT)
		fence->fault.kind = FAULT_TIMEOUT;
	return r < 0 ? FENCE_EXIT_FAILED : r;
}
