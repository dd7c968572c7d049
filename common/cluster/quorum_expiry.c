// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/quorum_expiry.h"

#include "base/attr.h"
#include "base/deadline.h"
#include "daemon/blocking_job.h"

#define COROSYNC_PING_INTERVAL_MS 500
#define RING_TIMING_REFRESH_INTERVAL_MS 60000
#define RING_TIMING_RETRY_DELAY_MS 1000 /* first retry delay after a failed read */
#define RING_TIMING_RETRY_DELAY_MAX_MS 30000

/* The data of a blocking job that pings corosync or reads its timeouts. */
struct corosync_query {
	struct quorum_grace_timer *grace_timer;
	struct ring_timing ring_timing;
	bool answered;
};

/* Returns whether the job runs. */
static bool corosync_query_start(struct quorum_grace_timer *expiry,
				 const struct blocking_job_ops *ops, struct blocking_job **ret_job)
{
	struct corosync_query *query = calloc(1, sizeof(*query));

	if (query)
		query->grace_timer = expiry;
	if (query && !blocking_job_start(expiry->expiry_timer.loop, ops, query, ret_job, NULL))
		return true;
	free(query);
	return false;
}

static void grace_expire_if_due(void *data)
{
	struct quorum_grace_timer *expiry = data;
	long long wait;

	if (!expiry->timer_running || expiry->has_expired)
		return;
	if (!quorum_unconfirmed_too_long(&expiry->ring_timing, &expiry->unconfirmed,
					 clock_ms(CLOCK_MONOTONIC), &wait)) {
		loop_timer_set(&expiry->expiry_timer, wait);
		return;
	}
	expiry->has_expired = true;
	blocking_job_abandon(&expiry->ping_job);
	loop_timer_clear(&expiry->ping_timer);
	expiry->on_expired(expiry->data);
}

/* Checking that corosync responds ---------------------------------------------------------- */

static void corosync_ping_run(void *data)
{
	((struct corosync_query *)data)->answered = corosync_responds();
}

static void on_corosync_ping_done(void *data)
{
	AUTO_FREE struct corosync_query *query = data;
	struct quorum_grace_timer *expiry = query->grace_timer;

	expiry->ping_job = NULL;
	if (query->answered) {
		expiry->unconfirmed.corosync_stalled |= stall_may_have_changed_ring(
			&expiry->ring_timing,
			clock_ms(CLOCK_MONOTONIC) - expiry->unconfirmed.pending_ping_sent_at);
		expiry->unconfirmed.pending_ping_sent_at = 0;
	}
	loop_timer_set(&expiry->ping_timer, COROSYNC_PING_INTERVAL_MS);
	grace_expire_if_due(expiry);
}

/* A check that cannot be started counts as unanswered. */
static void corosync_ping_start(void *data)
{
	static const struct blocking_job_ops ops = {corosync_ping_run, on_corosync_ping_done, free};
	struct quorum_grace_timer *expiry = data;

	if (!expiry->unconfirmed.pending_ping_sent_at)
		expiry->unconfirmed.pending_ping_sent_at = clock_ms(CLOCK_MONOTONIC);
	if (!corosync_query_start(expiry, &ops, &expiry->ping_job))
		loop_timer_set(&expiry->ping_timer, COROSYNC_PING_INTERVAL_MS);
	grace_expire_if_due(expiry);
}

/* Reading corosync's timeouts -------------------------------------------------------------- */

static void ring_timing_refresh_run(void *data)
{
	struct corosync_query *query = data;

	query->answered = ring_timing_read(&query->ring_timing);
}

static void on_ring_timing_refresh_done(void *data)
{
	AUTO_FREE struct corosync_query *query = data;
	struct quorum_grace_timer *expiry = query->grace_timer;

	expiry->ring_timing_job = NULL;
	if (!query->answered) {
		retry_later(&expiry->ring_timing_retry);
	} else {
		expiry->ring_timing = query->ring_timing;
		retry_reset(&expiry->ring_timing_retry);
		loop_timer_set(&expiry->ring_timing_retry.timer,
			       expiry->must_reread_timing ? 0 : RING_TIMING_REFRESH_INTERVAL_MS);
	}
	grace_expire_if_due(expiry);
}

static void ring_timing_refresh_start(void *data)
{
	static const struct blocking_job_ops ops = {ring_timing_refresh_run,
						    on_ring_timing_refresh_done, free};
	struct quorum_grace_timer *expiry = data;

	expiry->must_reread_timing = expiry->ring_timing_job != NULL;
	if (!expiry->must_reread_timing &&
	    !corosync_query_start(expiry, &ops, &expiry->ring_timing_job))
		retry_later(&expiry->ring_timing_retry);
}

void quorum_grace_timer_reread_timeouts(struct quorum_grace_timer *expiry)
{
	ring_timing_refresh_start(expiry);
}

/* Starting and stopping the timer ---------------------------------------------------------- */

void quorum_grace_timer_start(struct quorum_grace_timer *expiry, long long confirmed_at)
{
	if (expiry->timer_running)
		return;
	expiry->timer_running = true;
	expiry->unconfirmed = (struct unconfirmed_quorum){.confirmed_at = confirmed_at};
	quorum_grace_timer_reread_timeouts(expiry);
	/* Defer to the event loop, which first reports whether this process was stalled. */
	loop_timer_set(&expiry->ping_timer, 0);
}

void quorum_grace_timer_stop(struct quorum_grace_timer *expiry)
{
	expiry->timer_running = expiry->has_expired = false;
	blocking_job_abandon(&expiry->ping_job);
	loop_timer_clear(&expiry->ping_timer);
	loop_timer_clear(&expiry->expiry_timer);
}

void quorum_grace_timer_record_stall(struct quorum_grace_timer *expiry, long long milliseconds)
{
	expiry->unconfirmed.own_stall_ended_at = clock_ms(CLOCK_MONOTONIC);
	expiry->unconfirmed.corosync_stalled |=
		stall_may_have_changed_ring(&expiry->ring_timing, milliseconds);
}

void quorum_grace_timer_init(struct quorum_grace_timer *expiry, struct loop *loop,
			     void (*expired)(void *), void *data)
{
	*expiry = (struct quorum_grace_timer){
		.on_expired = expired, .data = data, .ring_timing = RING_TIMING_FALLBACK};
	loop_timer_init(&expiry->expiry_timer, loop, grace_expire_if_due, expiry);
	loop_timer_init(&expiry->ping_timer, loop, corosync_ping_start, expiry);
	retry_init(&expiry->ring_timing_retry, loop, RING_TIMING_RETRY_DELAY_MS,
		   RING_TIMING_RETRY_DELAY_MAX_MS, ring_timing_refresh_start, expiry);
}

void quorum_grace_timer_release(struct quorum_grace_timer *expiry)
{
	quorum_grace_timer_stop(expiry);
	blocking_job_abandon(&expiry->ring_timing_job);
	loop_timer_clear(&expiry->ring_timing_retry.timer);
}
