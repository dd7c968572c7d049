// SPDX-License-Identifier: BSD-3-Clause
/*
 * The actions of a fence agent: verifies the target, sends power requests, and polls for their
 * effect.
 */

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <sys/utsname.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/line.h"
#include "base/num.h"
#include "fence/fence.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/params.h"

#define PLUGS_MAX 32
#define PLUG_NAME_MAX 128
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
#define ENDPOINT_REQUESTS_MAX 6 /* limits the monitor of one endpoint, in units of shell_timeout */

static const char *const power_state_names[] = {
	[FENCE_ON] = "on",
	[FENCE_OFF] = "off",
	[FENCE_IN_TRANSITION] = "neither on nor off",
	[FENCE_NOT_FOUND] = "absent",
	[FENCE_PAUSED] = "paused",
};

enum power_goal {
	GOAL_POWER_ON,
	GOAL_POWER_OFF, /* the machine is off, and no power-on is pending */
	/* The machine no longer reports "off", so a later off action cannot overlook this power-on. */
	GOAL_ON_FOR_REBOOT,
};

struct plug_progress {
	char name[PLUG_NAME_MAX];
	bool goal_reached, machine_missing;
	enum fence_power_state last_state;
	bool identity_verified;	 /* see verify_target_identity() */
	bool seen_running;	 /* this action has seen the machine on */
	bool request_attempted;	 /* a request was attempted */
	bool off_sent_while_off; /* an off request was sent although the machine was off */
	enum fence_request_result request_result; /* answer to the last request */
	enum fence_power_state state_at_request;  /* state when the last request was sent */
	long long request_sent_at_ns; /* clock_ns(CLOCK_MONOTONIC) of the last request */
	long long resend_after_ms;    /* earliest repetition, counted from request_sent_at_ns */
	/* These counts determine the exponential back-off. */
	unsigned int accepted_requests, unconfirmed_requests, progress_queries;
	struct deadline next_progress_query;
	struct deadline must_stay_off_until; /* see POWER_OFF_CONFIRM_DELAY_MS */
};

struct fence_run {
	struct fence *fence;
	const struct fence_ops *ops;
	struct plug_progress plugs[PLUGS_MAX];
	size_t plug_count;
	struct fault last_power_error; /* the device's last reason for not accepting a change */
	long long status_latency_ms;
};

/*
 * Power-on requests whose effect has not been observed yet.
 *
 * A device may report "off" for a while after it has accepted a power-on. Each such request
 * therefore leaves a file in the run directory, named after the machine, and a later off action
 * does not trust a reported "off" state until that file is removed or expires. The file contains
 * the CLOCK_MONOTONIC time of the request, in nanoseconds.
 */

static bool power_on_sent_marker_path(struct fence *fence, const char *plug, char path[PATH_MAX])
{
	AUTO_BUF struct buf identity = BUF_INIT;

	if (fence->agent->fence_ops->append_machine_id)
		fence->agent->fence_ops->append_machine_id(fence, plug, &identity);
	return identity.length &&
	       snprintf(path, PATH_MAX, "%s/fence-%016" PRIx64 ".power-on", call_run_directory(),
			hash_text(identity.data)) < PATH_MAX;
}

/* Records a power-on for the plug. Call it before sending the request. */
static void power_on_sent_marker_create(struct fence *fence, const char *plug)
{
	char path[PATH_MAX], text[24];
	int r;

	if (!power_on_sent_marker_path(fence, plug, path))
		return;
	(void)snprintf(text, sizeof(text), "%lld", clock_ns(CLOCK_MONOTONIC));
	r = file_ensure_directory(call_run_directory());
	if (!r)
		r = file_replace(path, text, strlen(text));
	if (r)
		log_line_no_stderr(&fence->log, LOG_WARNING,
				   "cannot record the pending power-on request in %s: %s", path,
				   strerror(-r));
}

static void power_on_sent_marker_remove(struct fence *fence, const char *plug)
{
	char path[PATH_MAX];

	if (power_on_sent_marker_path(fence, plug, path))
		file_remove(path);
}

/* Returns whether a recorded power-on may still take effect. */
static bool power_on_is_pending(struct fence *fence, const char *plug)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[PATH_MAX];
	long long sent, now;

	if (!power_on_sent_marker_path(fence, plug, path) || file_read(path, 64, &text))
		return false;
	now = clock_ns(CLOCK_MONOTONIC);
	return !num_parse(text.data, now - PENDING_POWER_ON_TIMEOUT_MS * NS_PER_MS, now, &sent);
}

static bool plug_selects_machine(const struct fence *fence)
{
	const struct fence_ops *ops = fence->agent->fence_ops;

	return ops->selects_machine_by_plug ? ops->selects_machine_by_plug(fence) : ops->needs_plug;
}

static bool shares_our_plug_namespace(const struct fence_map *map, const struct fence_device *other)
{
	for (size_t i = 0; i < map->device_count; i++)
		if (map->devices[i].is_current_device &&
		    map->devices[i].plug_namespace_hash == other->plug_namespace_hash)
			return true;
	return false;
}

/* Returns whether pcmk_host_argument selects the machine by another parameter, such as its URI. */
static bool host_argument_selects_machine(const struct fence *fence,
					  const struct fence_device *device)
{
	const char *argument = fence_device_host_argument(device);

	return argument && strcmp(argument, "plug") != 0 && strcmp(argument, "port") != 0 &&
	       params_find(fence->agent, argument);
}

/* Returns whether fencing the mapping's node would switch this plug's machine. */
static bool mapping_uses_same_machine(struct fence *fence, const char *plug,
				      const struct plug_mapping *mapping)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *separators = fence_config(fence)->plug_separator ?: ",";
	AUTO_FREE char *plugs = strdup(mapping->plug);
	char *rest = plugs, *other;

	if (!plug_selects_machine(fence))
		return !host_argument_selects_machine(fence, mapping->device);
	while ((other = strsep(&rest, separators)))
		if (*other && (!strcmp(plug, other) ||
			       (ops->is_same_machine && ops->is_same_machine(fence, plug, other))))
			return true;
	return false;
}

static int verify_machine_not_shared(struct fence *fence, const char *node, const char *plug)
{
	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];

		if (!mapping->can_fence_node || !strcasecmp(mapping->node, node) ||
		    !shares_our_plug_namespace(fence->plug_map, mapping->device) ||
		    !mapping_uses_same_machine(fence, plug, mapping))
			continue;
		if (!plug_selects_machine(fence))
			return fault_set(
				&fence->fault, FAULT_CONFIGURED, -EINVAL,
				"cannot fence %.50s: the device would power off the same machine for %.50s; name one node in pcmk_host_list, or use port_as_ip and pcmk_host_map",
				node, mapping->node);
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: the device would power off the same machine (%.50s) for %.50s; correct plug or pcmk_host_map",
			node, plug, mapping->node);
	}
	return 0;
}

const char *fence_local_node(const struct fence *fence)
{
	struct utsname host;

	return uname(&host) ? NULL : fence_map_find_node(fence->plug_map, host.nodename);
}

/* The machine on which the agent runs must be that of the local node, and of no other. */
static int verify_local_machine(struct fence *fence, const char *node, const char *plug,
				bool only_plug)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *local = fence_local_node(fence);
	const int is_local = local && ops->is_local_machine ? ops->is_local_machine(fence, plug) :
							      -ENODATA;

	if (is_local > 0 && strcasecmp(node, local) != 0)
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is the machine of this node, %.50s; correct plug or pcmk_host_map",
			node, plug, local);
	if (!is_local && only_plug && !strcasecmp(node, local))
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.50s: '%.50s' is not the machine on which that node runs; correct pcmk_host_map, or the device's project, zone or group",
			node, plug);
	return 0;
}

/*
 * Verifies that a plug, whose status has been read, is the machine of fence->target_node. `only_plug`
 * means that the node has no other plug. Returns 0, or -EINVAL with the fault set.
 *
 * monitor applies this to every node of the device, and a power action to its target before it
 * trusts the state or sends a request. Only a contradiction is an error: what cannot be determined
 * does not prevent fencing.
 */
static int verify_target_identity(struct fence *fence, const char *plug, bool only_plug)
{
	const char *node = fence_map_find_node(fence->plug_map, fence->target_node) ?:
				   fence->target_node;
	const int r = verify_machine_not_shared(fence, node, plug);

	return r ? r : verify_local_machine(fence, node, plug, only_plug);
}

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

/* Splits a list such as "p3,p4" into run->plugs, trimming whitespace. text may be NULL. */
static int parse_plug_list(struct fence_run *run, const char *text)
{
	const char *separators = fence_config(run->fence)->plug_separator ?: ",";

	run->plug_count = 0;
	while (text && *text) {
		const char *name = text + strspn(text, " \t");
		const char *end = text + strcspn(text, separators);
		struct plug_progress *plug = &run->plugs[run->plug_count];

		text = end + (*end != '\0');
		while (end > name && strchr(" \t", end[-1]))
			end--;
		if (end <= name)
			continue;
		if (run->plug_count == PLUGS_MAX || end - name >= PLUG_NAME_MAX)
			return fault_set(
				&run->fence->fault, FAULT_ARGS, -EINVAL,
				"plug lists too many machines, or one of its names is too long");
		*plug = (struct plug_progress){.identity_verified = false};
		(void)snprintf(plug->name, PLUG_NAME_MAX, "%.*s", (int)(end - name), name);
		run->plug_count++;
	}
	if (run->plug_count)
		return 0;
	if (run->ops->needs_plug)
		return fault_set(&run->fence->fault, FAULT_ARGS, -EINVAL,
				 "plug must be given: the name or ID of the machine to fence");
	run->plugs[0] = (struct plug_progress){.identity_verified = false};
	run->plug_count = 1;
	return 0;
}

static int plug_not_found_error(struct fence_run *run, const struct plug_progress *plug)
{
	return fault_set(&run->fence->fault, FAULT_GENERIC, -ENOENT,
			 "cannot find a machine with the name or ID '%.60s'", plug->name);
}

/*
 * Reads the power state. A machine that the device does not know counts as off only if
 * missing_as_off is set and the confirm_plug_absent callback, if any, finds it nowhere else.
 */
static int plug_read_state(struct fence_run *run, struct plug_progress *plug,
			   enum fence_power_state *ret_state)
{
	struct fence *fence = run->fence;
	const long long started_at = clock_ns(CLOCK_MONOTONIC);
	int r = run->ops->read_power(fence, plug->name, ret_state);

	run->status_latency_ms = (clock_ns(CLOCK_MONOTONIC) - started_at) / NS_PER_MS;
	if (!r && fence->target_node && !plug->identity_verified)
		r = verify_target_identity(fence, plug->name, run->plug_count == 1);
	if (r)
		return r;
	plug->identity_verified = true;
	plug->last_state = *ret_state;
	fence_trace(fence, "%s is %s", *plug->name ? plug->name : "the machine",
		    power_state_names[*ret_state]);
	if (*ret_state == FENCE_ON)
		power_on_sent_marker_remove(fence, plug->name);
	plug->machine_missing = *ret_state == FENCE_NOT_FOUND;
	plug->seen_running |= *ret_state == FENCE_ON;
	if (!plug->machine_missing)
		return 0;
	if (!fence_config(fence)->missing_as_off || !strcmp(fence->action, "monitor"))
		return plug_not_found_error(run, plug);
	*ret_state = FENCE_OFF;
	return run->ops->confirm_plug_absent ? run->ops->confirm_plug_absent(fence, plug->name) : 0;
}

/*
 * Verifies that the target node does not respond while all of its machines are off. If it does, it runs on another
 * machine, for example since it was replaced. Returns 0, or -EINVAL with the fault set.
 *
 * A machine that this action has switched off is not in doubt, and recovery does not wait for the check.
 */
static int verify_off_is_plausible(const struct fence_run *run)
{
	struct fence *fence = run->fence;

	for (const struct plug_progress *p = run->plugs; p < run->plugs + run->plug_count; p++)
		if (p->seen_running || (p->last_state != FENCE_OFF && !p->machine_missing))
			return 0;
	if (!fence->target_node || !fence_peer_responds(fence->target_node, &fence->deadline))
		return 0;
	return fault_set(
		&fence->fault, FAULT_CONFIGURED, -EINVAL,
		"cannot fence %.50s: it is running, but the device reports its machine as off; correct pcmk_host_map, plug or ip",
		fence->target_node);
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

/* The action with which Pacemaker would fence a machine. */
enum fencing_action {
	FENCED_BY_NOTHING, /* the device lists the machine, but is never used for it */
	FENCED_BY_OFF,
	FENCED_BY_REBOOT,
	FENCED_BY_UNKNOWN_ACTION,
};

/* Returns -errno with the fault set if the device shows that it would refuse that action. */
static int verify_action_is_possible(struct fence *fence, const char *plug,
				     enum fencing_action action)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const bool may_cycle = fence_config(fence)->method == FENCE_METHOD_CYCLE &&
			       ops->check_power_cycle && action != FENCED_BY_OFF;
	int r;

	if (action == FENCED_BY_NOTHING || !ops->check_power_off)
		return 0;
	if (!may_cycle)
		return ops->check_power_off(fence, plug);
	r = ops->check_power_cycle(fence, plug);
	if (!r || action == FENCED_BY_REBOOT || ops->check_power_off(fence, plug))
		return r;
	fence_warn(fence, "off would work, but not reboot: %s", fence->fault.reason);
	fence->fault = FAULT_INIT;
	return 0;
}

/* Verifies that the machines exist, and that the action can fence them. */
static int verify_plugs(struct fence_run *run, const char *text, enum fencing_action action)
{
	enum fence_power_state state;
	int r = parse_plug_list(run, text);

	for (size_t i = 0; !r && i < run->plug_count; i++) {
		r = plug_read_state(run, &run->plugs[i], &state);
		if (!r)
			r = verify_action_is_possible(run->fence, run->plugs[i].name, action);
	}
	return r ? r : verify_off_is_plausible(run);
}

static enum fencing_action action_for_mapping(const struct fence_map *map,
					      const struct plug_mapping *mapping)
{
	if (!mapping->can_fence_node)
		return FENCED_BY_NOTHING;
	return fence_mapping_reboots(map, mapping) ? FENCED_BY_REBOOT : FENCED_BY_OFF;
}

/*
 * Looks up and verifies the machine of one node. Without a static list, Pacemaker uses a device
 * whose plug selects the machine only for the nodes that it can find.
 */
static int verify_plug_mapping(struct fence_run *run, const struct plug_mapping *mapping)
{
	struct fence *fence = run->fence;
	const bool selects = plug_selects_machine(fence);
	const bool optional = !mapping->is_statically_listed && selects &&
			      !fence_config(fence)->plug;
	int r;

	if (selects && !*mapping->plug)
		return fault_set(
			&fence->fault, FAULT_CONFIGURED, -EINVAL,
			"cannot fence %.60s: Pacemaker would pass no plug; remove pcmk_host_argument",
			mapping->node);
	if (optional && !run->ops->list_plugs)
		return 0;
	fence->target_node = mapping->can_fence_node ? mapping->node : NULL;
	r = verify_plugs(run, mapping->plug, action_for_mapping(fence->plug_map, mapping));
	fence->target_node = NULL;
	if (!r || !optional || !run->plugs[0].machine_missing)
		return r;
	fence->fault = FAULT_INIT;
	return 0;
}

static bool mapping_is_monitored(const struct plug_mapping *mapping)
{
	return mapping->device->is_current_device &&
	       (mapping->is_statically_listed || mapping->can_fence_node);
}

static bool monitors_several_endpoints(const struct fence *fence)
{
	size_t count = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++)
		count += mapping_is_monitored(&fence->plug_map->mappings[i]);
	return count > 1 && fence->agent->fence_ops->has_endpoint_per_plug &&
	       plug_selects_machine(fence);
}

/* Verifies a mapping, but gives up on an endpoint that stays silent for so long, to leave time for the others. */
static int verify_endpoint(struct fence_run *run, const struct plug_mapping *mapping,
			   long long silence_ms)
{
	struct fence *fence = run->fence;
	const struct deadline outer = fence->deadline;
	int r;

	if (fence_config(fence)->shell_timeout && silence_ms) {
		fence->endpoint_deadline = deadline_capped(
			&outer, ENDPOINT_REQUESTS_MAX * fence_config(fence)->shell_timeout);
		fence->deadline = deadline_capped(&outer, silence_ms);
	}
	r = verify_plug_mapping(run, mapping);
	fence->endpoint_deadline = (struct deadline){.at_ns = 0};
	fence->deadline = outer;
	if (r && fence->fault.kind != FAULT_CONFIGURED)
		fault_prepend(&fence->fault, "%.60s: ", mapping->plug);
	return r;
}

/*
 * Verifies the nodes of a device that has an endpoint for each. A faulty endpoint affects only its own node, so
 * the monitor succeeds if another one works and the fault has been published.
 */
static int monitor_endpoints(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct fence_config *c = fence_config(fence);
	AUTO_BUF struct buf unfenceable = BUF_INIT;
	struct fault first_fault = FAULT_INIT;
	bool any_works = false;
	int first_error = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];
		int r;

		if (!mapping_is_monitored(mapping))
			continue;
		r = verify_endpoint(run, mapping,
				    first_error ? c->login_timeout : c->shell_timeout);
		any_works = any_works || (!r && run->plug_count);
		if (r && (fence->fault.kind == FAULT_CONFIGURED || r == -EINTR))
			return r;
		if (r)
			buf_addf(&unfenceable, "%s%s", first_error ? " " : "", mapping->node);
		if (r && !first_error) {
			first_error = r;
			first_fault = fence->fault;
		}
		fence->fault = FAULT_INIT;
	}
	fence->fault = first_fault;
	if (first_error)
		fault_prepend(&fence->fault, "cannot fence %.60s: ", unfenceable.data);
	if (fence_publish_unfenceable(fence, unfenceable.data, first_fault.reason) && any_works)
		return 0;
	return first_error;
}

/* Returns 1 for the local node, 0 for another, or -ENODATA if neither the host name nor the device shows that. */
static int mapping_is_local(struct fence *fence, const struct plug_mapping *mapping)
{
	const struct fence_ops *ops = fence->agent->fence_ops;
	const char *local = fence_local_node(fence);

	if (local)
		return !strcasecmp(local, mapping->node);
	return ops->is_local_machine ? ops->is_local_machine(fence, mapping->plug) : -ENODATA;
}

/*
 * Verifies the nodes of a device that has one endpoint, and sets *ret_queried if it has sent a request.
 *
 * Credentials may be limited to the machines that this node would fence. If they work for one node, a denial is
 * therefore tolerated for a node that the device never fences, and for one that may be the local node.
 */
static int monitor_mappings(struct fence_run *run, bool *ret_queried)
{
	struct fence *fence = run->fence;
	struct fault denial = FAULT_INIT;
	size_t working = 0, presumably_local = 0;

	for (size_t i = 0; i < fence->plug_map->mapping_count; i++) {
		const struct plug_mapping *mapping = &fence->plug_map->mappings[i];
		int r;

		if (!mapping_is_monitored(mapping))
			continue;
		r = verify_plug_mapping(run, mapping);
		*ret_queried = *ret_queried || run->plug_count;
		if (r && r != -EACCES)
			return r;
		if (mapping->can_fence_node) {
			const int is_local = mapping_is_local(fence, mapping);

			if (r && !is_local)
				return r;
			presumably_local += r || is_local > 0;
			working += !r && run->plug_count && !run->plugs[0].machine_missing;
		}
		if (r) {
			denial = fence->fault;
			fence->fault = FAULT_INIT;
		}
	}
	if (!denial.kind)
		return 0;
	if (!working || presumably_local > 1) {
		fence->fault = denial;
		return -EACCES;
	}
	fence_warn(fence, "%s; that is harmless only if this node never fences that machine",
		   denial.reason);
	return 0;
}

/* Detects a node that the device cannot fence, or only by hitting another, before that is needed. */
static int action_monitor(struct fence_run *run)
{
	struct fence *fence = run->fence;
	const struct fence_map *map = fence->plug_map;
	bool queried = false;
	int r = 0;

	for (size_t i = 0; map && i < map->device_count; i++)
		if (map->devices[i].is_current_device && map->devices[i].host_map_error.kind) {
			fence->fault = map->devices[i].host_map_error;
			return -EINVAL;
		}
	if (map && monitors_several_endpoints(fence))
		return monitor_endpoints(run);
	if (map)
		r = monitor_mappings(run, &queried);
	/* The device may have had more nodes in its last monitor. */
	if (map && run->ops->has_endpoint_per_plug)
		(void)fence_publish_unfenceable(fence, "", "");
	if (r || queried)
		return r;
	if (!fence_config(fence)->plug)
		return run->ops->check_access(fence);
	/* Under Pacemaker, the CIB was unreadable or does not show this device. */
	return verify_plugs(run, fence_config(fence)->plug,
			    fence->is_run_by_pacemaker ? FENCED_BY_UNKNOWN_ACTION :
							 FENCED_BY_REBOOT);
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
	{"on", action_on_or_off},    {"off", action_on_or_off}, {"reboot", action_reboot},
	{"status", action_status},   {"list", action_list},	{"list-status", action_list},
	{"monitor", action_monitor}, {"diag", action_diag},	{"metadata", NULL},
	{"manpage", NULL},	     {"validate-all", NULL},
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
