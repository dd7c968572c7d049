// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/quorum_grace_timer.h"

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
	struct ring_timing ring_timeouts;
	bool answered;
};

/* Returns whether the job runs. */
static bool corosync_query_start(struct quorum_grace_timer *grace,
				 const struct blocking_job_ops *ops, struct blocking_job **ret_job)
{
	struct corosync_query *query = calloc(1, sizeof(*query));

	if (query)
		query->grace_timer = grace;
	if (query && !blocking_job_start(grace->expiry_timer.loop, ops, query, ret_job))
		return true;
	free(query);
	return false;
}

static void grace_expire_if_due(void *data)
{
	struct quorum_grace_timer *grace = data;
	long long wait;

	if (!grace->timer_running || grace->has_expired)
		return;
	if (!quorum_unconfirmed_too_long(&grace->ring_timeouts, &grace->unconfirmed,
					 clock_ms(CLOCK_MONOTONIC), &wait)) {
		loop_timer_set(&grace->expiry_timer, wait);
		return;
	}
	grace->has_expired = true;
	blocking_job_abandon(&grace->cs_ping_job);
	loop_timer_clear(&grace->cs_ping_timer);
	grace->on_expired(grace->data);
}

/* Checking that corosync responds ---------------------------------------------------------- */

static void corosync_ping_run(void *data)
{
	((struct corosync_query *)data)->answered = corosync_responds();
}

static void on_corosync_ping_done(void *data)
{
	AUTO_FREE struct corosync_query *query = data;
	struct quorum_grace_timer *grace = query->grace_timer;

	grace->cs_ping_job = NULL;
	if (query->answered) {
		grace->unconfirmed.corosync_stalled_too_long |= stall_may_have_changed_ring(
			&grace->ring_timeouts,
			clock_ms(CLOCK_MONOTONIC) - grace->unconfirmed.pending_ping_sent_at_ms);
		grace->unconfirmed.pending_ping_sent_at_ms = 0;
	}
	loop_timer_set(&grace->cs_ping_timer, COROSYNC_PING_INTERVAL_MS);
	grace_expire_if_due(grace);
}

/* A check that cannot be started counts as unanswered. */
static void corosync_ping_start(void *data)
{
	static const struct blocking_job_ops ops = {corosync_ping_run, on_corosync_ping_done, free};
	struct quorum_grace_timer *grace = data;

	if (!grace->unconfirmed.pending_ping_sent_at_ms)
		grace->unconfirmed.pending_ping_sent_at_ms = clock_ms(CLOCK_MONOTONIC);
	if (!corosync_query_start(grace, &ops, &grace->cs_ping_job))
		loop_timer_set(&grace->cs_ping_timer, COROSYNC_PING_INTERVAL_MS);
	grace_expire_if_due(grace);
}

/* Reading corosync's timeouts -------------------------------------------------------------- */

static void ring_timing_refresh_run(void *data)
{
	struct corosync_query *query = data;

	query->answered = ring_timing_read_config(&query->ring_timeouts);
}

static void on_ring_timing_refresh_done(void *data)
{
	AUTO_FREE struct corosync_query *query = data;
	struct quorum_grace_timer *grace = query->grace_timer;

	grace->read_timeouts_job = NULL;
	if (!query->answered) {
		retry_later(&grace->read_timeouts_retry);
	} else {
		grace->ring_timeouts = query->ring_timeouts;
		retry_reset(&grace->read_timeouts_retry);
		loop_timer_set(&grace->read_timeouts_retry.timer,
			       grace->must_reread_timeouts ? 0 : RING_TIMING_REFRESH_INTERVAL_MS);
	}
	grace_expire_if_due(grace);
}

static void ring_timing_refresh_start(void *data)
{
	static const struct blocking_job_ops ops = {ring_timing_refresh_run,
						    on_ring_timing_refresh_done, free};
	struct quorum_grace_timer *grace = data;

	grace->must_reread_timeouts = grace->read_timeouts_job != NULL;
	if (!grace->must_reread_timeouts &&
	    !corosync_query_start(grace, &ops, &grace->read_timeouts_job))
		retry_later(&grace->read_timeouts_retry);
}

void quorum_grace_timer_reread_timeouts(struct quorum_grace_timer *grace)
{
	ring_timing_refresh_start(grace);
}

/* Starting and stopping the timer ---------------------------------------------------------- */

void quorum_grace_timer_start(struct quorum_grace_timer *grace, long long confirmed_at)
{
	if (grace->timer_running)
		return;
	grace->timer_running = true;
	grace->unconfirmed = (struct unconfirmed_quorum){.last_confirm_at_ms = confirmed_at};
	quorum_grace_timer_reread_timeouts(grace);
	/* Defer to the event loop, which first reports whether this process was stalled. */
	loop_timer_set(&grace->cs_ping_timer, 0);
}

void quorum_grace_timer_stop(struct quorum_grace_timer *grace)
{
	grace->timer_running = grace->has_expired = false;
	blocking_job_abandon(&grace->cs_ping_job);
	loop_timer_clear(&grace->cs_ping_timer);
	loop_timer_clear(&grace->expiry_timer);
}

void quorum_grace_timer_record_stall(struct quorum_grace_timer *grace, long long milliseconds)
{
	grace->unconfirmed.own_stall_ended_at_ms = clock_ms(CLOCK_MONOTONIC);
	grace->unconfirmed.corosync_stalled_too_long |=
		stall_may_have_changed_ring(&grace->ring_timeouts, milliseconds);
}

void quorum_grace_timer_init(struct quorum_grace_timer *grace, struct loop *loop,
			     void (*expired)(void *), void *data)
{
	*grace = (struct quorum_grace_timer){
		.on_expired = expired, .data = data, .ring_timeouts = RING_TIMING_FALLBACK};
	loop_timer_init(&grace->expiry_timer, loop, grace_expire_if_due, grace);
	loop_timer_init(&grace->cs_ping_timer, loop, corosync_ping_start, grace);
	retry_init(&grace->read_timeouts_retry, loop, RING_TIMING_RETRY_DELAY_MS,
		   RING_TIMING_RETRY_DELAY_MAX_MS, ring_timing_refresh_start, grace);
}

void quorum_grace_timer_release(struct quorum_grace_timer *grace)
{
	quorum_grace_timer_stop(grace);
	blocking_job_abandon(&grace->read_timeouts_job);
	loop_timer_clear(&grace->read_timeouts_retry.timer);
}
