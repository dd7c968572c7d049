/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The timer that triggers QUORUM_GRACE_EXPIRED (cluster/quorum.h). cluster/ring_timing.h defines
 * how long a daemon may continue without confirmed quorum; this module collects the input and runs
 * the timers.
 *
 * Once a ping is late, corosync is polled to see whether it responds. Its timeouts are read at that
 * moment, on membership changes, and once a minute, because "corosync-cfgtool -R" can change them
 * at any time. No function here blocks.
 */
#pragma once

#include "cluster/ring_timing.h"
#include "daemon/retry.h"

struct blocking_job;

struct quorum_grace_timer {
	void (*on_expired)(void *data);
	void *data;
	struct ring_timing ring_timeouts;
	struct unconfirmed_quorum unconfirmed;
	bool timer_running;	   /* quorum is unconfirmed */
	bool has_expired;	   /* the time limit for that has passed */
	bool must_reread_timeouts; /* after the read of ring_timeouts that is in progress */
	struct blocking_job *cs_ping_job, *read_timeouts_job;
	struct loop_timer expiry_timer, cs_ping_timer;
	struct retry read_timeouts_retry;
};

/* expired() is called from the event loop, at most once per quorum_grace_timer_start(). */
void quorum_grace_timer_init(struct quorum_grace_timer *grace, struct loop *loop,
			     void (*expired)(void *), void *data);
void quorum_grace_timer_release(struct quorum_grace_timer *grace);

/*
 * Starts the timer, unless it is running. `last_confirm_at_ms` is the time at which quorum was last
 * confirmed, in milliseconds of CLOCK_MONOTONIC.
 */
void quorum_grace_timer_start(struct quorum_grace_timer *grace, long long confirmed_at);
void quorum_grace_timer_stop(struct quorum_grace_timer *grace);

void quorum_grace_timer_record_stall(struct quorum_grace_timer *grace, long long milliseconds);

/* Rereads corosync's timeouts, which depend on the membership. */
void quorum_grace_timer_reread_timeouts(struct quorum_grace_timer *grace);
