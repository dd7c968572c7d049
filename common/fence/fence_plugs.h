/* SPDX-License-Identifier: BSD-3-Clause */
/* The machines that one action of a fence agent addresses: their names, their identity and their power state. */
#pragma once

#include <stddef.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "fence/fence.h"

#define PLUGS_MAX 32
#define PLUG_NAME_MAX 128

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

/* Indexed by enum fence_power_state. */
extern const char *const power_state_names[];

/* Records a power-on for the plug. Call it before sending the request. */
void power_on_sent_marker_create(struct fence *fence, const char *plug);

void power_on_sent_marker_remove(struct fence *fence, const char *plug);

/* Returns whether a recorded power-on may still take effect. */
bool power_on_is_pending(struct fence *fence, const char *plug);

bool plug_selects_machine(const struct fence *fence);

/* Splits a list such as "p3,p4" into run->plugs, trimming whitespace. text may be NULL. */
int parse_plug_list(struct fence_run *run, const char *text);

int plug_not_found_error(struct fence_run *run, const struct plug_progress *plug);

/*
 * Reads the power state. A machine that the device does not know counts as off only if
 * missing_as_off is set and the confirm_plug_absent callback, if any, finds it nowhere else.
 */
int plug_read_state(struct fence_run *run, struct plug_progress *plug,
		    enum fence_power_state *ret_state);

/*
 * Verifies that the target node does not respond while all of its machines are off. If it does, it runs on another
 * machine, for example since it was replaced. Returns 0, or -EINVAL with the fault set.
 *
 * A machine that this action has switched off is not in doubt, and recovery does not wait for the check.
 */
int verify_off_is_plausible(const struct fence_run *run);
