// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/quorum.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/quorum.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "cluster/peers.h"
#include "cluster/quorum_grace_timer.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"
#include "daemon/retry.h"

#define QUORUM_RECONNECT_DELAY_MS 1000 /* same back-off as in peers.c */
#define QUORUM_RECONNECT_DELAY_MAX_MS 5000
#define RING_SEQ_INCREMENT 4 /* corosync's ring sequence increment per new membership */

struct quorum_connect_job {
	struct quorum *quorum;
	cs_error_t error;
	bool owns_handle; /* the handle must be finalized */
	quorum_handle_t handle;
	int fd;
};

struct quorum {
	struct loop *loop;
	struct peers *peers;
	const struct quorum_ops *ops;
	void *ops_data;
	struct blocking_job *connect_job; /* set while connecting */
	struct retry connect_retry;
	quorum_handle_t handle;
	int fd; /* -1 while disconnected */
	struct quorum_status status;
	enum peers_cpg_state last_cpg_state;
	unsigned unreported_event_mask; /* enum quorum_event bits for the next on_changed() */
	bool was_confirmed_by_ping;	/* quorum_is_confirmed() at the last on_changed() */
	struct quorum_grace_timer grace_timer;
};

/* The state -------------------------------------------------------------------------------- */

static bool quorate_in_current_ring(const struct quorum *quorum)
{
	uint32_t node;
	uint64_t seq;

	if (!quorum->status.connected || !quorum->status.quorate)
		return false;
	peers_get_ring_id(quorum->peers, &node, &seq);
#ifndef LIBQUORUM_V0
	if (node != quorum->status.ring_nodeid)
		return false;
#endif
	return peers_cpg_state(quorum->peers) == PEERS_JOINED && seq == quorum->status.ring_seq;
}

bool quorum_is_confirmed(const struct quorum *quorum)
{
	return !quorum->grace_timer.has_expired && quorate_in_current_ring(quorum);
}

bool quorum_grace_is_expired(const struct quorum *quorum)
{
	return quorum->grace_timer.has_expired;
}

const struct quorum_status *quorum_status(const struct quorum *quorum)
{
	return &quorum->status;
}

const char *quorum_events_text(unsigned quorum_events, char text[128])
{
	/* All these phrases together, with separators, must fit into `text`. */
	static const char *const words[] = {"quorate=0",	"members left",
					    "cpg ping timeout", "corosync down",
					    "process stalled",	"quorum confirmed",
					    "members joined",	"quorum unconfirmed"};
	size_t used = 0;

	text[0] = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (quorum_events & 1U << i)
			used += (size_t)snprintf(text + used, 128 - used, "%s%s", used ? ", " : "",
						 words[i]);
	return text;
}

/*
 * Runs the timer for QUORUM_GRACE_EXPIRED while quorum is unconfirmed. A late ping echo starts the
 * timer even before QUORUM_PING_TIMEOUT is reported.
 */
static void quorum_update_grace_timer(struct quorum *quorum)
{
	long long confirmed_at;

	if (peers_ping_is_on_time(quorum->peers, &confirmed_at) && quorate_in_current_ring(quorum))
		quorum_grace_timer_stop(&quorum->grace_timer);
	else
		quorum_grace_timer_start(&quorum->grace_timer,
					 confirmed_at ? confirmed_at : clock_ms(CLOCK_MONOTONIC));
}

static void quorum_report_events(struct quorum *quorum)
{
	unsigned quorum_events = quorum->unreported_event_mask;
	bool confirmed;

	quorum_update_grace_timer(quorum);
	confirmed = quorum_is_confirmed(quorum);
	if (confirmed && !quorum->was_confirmed_by_ping)
		quorum_events |= QUORUM_CONFIRMED;
	if (quorum_events & (QUORUM_MEMBERS_LEFT | QUORUM_MEMBERS_JOINED | QUORUM_CONFIRMED))
		quorum_grace_timer_reread_timeouts(&quorum->grace_timer);
	quorum->unreported_event_mask = 0;
	quorum->was_confirmed_by_ping = confirmed;
	if (quorum_events)
		quorum->ops->on_changed(quorum_events, &quorum->status, quorum->ops_data);
}

/* Corosync's events ------------------------------------------------------------------------ */

static struct quorum *quorum_from_handle(quorum_handle_t handle)
{
	const void *context = NULL;

	if (quorum_context_get(handle, &context) != CS_OK)
		return NULL;
	return (struct quorum *)(uintptr_t)context;
}

static void set_members(struct quorum_status *status, const uint32_t *members, uint32_t count)
{
	status->member_count = count < COROSYNC_NODES_MAX ? count : COROSYNC_NODES_MAX;
	if (count)
		memcpy(status->member_nodeids, members, status->member_count * sizeof(*members));
}

static void quorum_set_state(struct quorum *quorum, uint32_t quorate, uint32_t count,
			     const uint32_t *members)
{
	set_members(&quorum->status, members, count);
	if (quorum->status.quorate && !quorate)
		quorum->unreported_event_mask |= QUORUM_LOST;
	quorum->status.quorate = quorate != 0;
	quorum->status.connected = true;
}

#ifdef LIBQUORUM_V0

/*
 * Before corosync 3.1, libquorum reports only the sequence number of a ring. That is enough to
 * match cpg's ring: both come from the local corosync, which enters a ring only if its number is
 * higher than that of the previous one.
 *
 * It does not report which nodes left or joined, and comparing member lists would miss a node that
 * left and rejoined. Every new ring therefore counts as both.
 */
static void quorum_on_notification(quorum_handle_t handle, uint32_t quorate, uint64_t seq,
				   uint32_t count, uint32_t *members)
{
	struct quorum *quorum = quorum_from_handle(handle);

	if (!quorum)
		return;
	if (quorum->status.connected && seq != quorum->status.ring_seq)
		quorum->unreported_event_mask |= QUORUM_MEMBERS_LEFT | QUORUM_MEMBERS_JOINED;
	quorum->status.ring_seq = seq;
	quorum_set_state(quorum, quorate, count, members);
}

static cs_error_t quorum_new_handle(quorum_handle_t *ret_handle, uint32_t *ret_type)
{
	quorum_callbacks_t callbacks = {.quorum_notify_fn = quorum_on_notification};

	return quorum_initialize(ret_handle, &callbacks, ret_type);
}

#else

static void quorum_set_ring(struct quorum *quorum, struct quorum_ring_id ring)
{
	struct quorum_status *status = &quorum->status;

	if (status->connected && ring.seq > status->ring_seq + RING_SEQ_INCREMENT)
		quorum->unreported_event_mask |= QUORUM_MEMBERS_LEFT;
	status->ring_nodeid = ring.nodeid;
	status->ring_seq = ring.seq;
}

static void quorum_on_notification(quorum_handle_t handle, uint32_t quorate,
				   struct quorum_ring_id ring, uint32_t count,
				   const uint32_t *members)
{
	struct quorum *quorum = quorum_from_handle(handle);

	if (!quorum)
		return;
	quorum_set_ring(quorum, ring);
	quorum_set_state(quorum, quorate, count, members);
}

static void quorum_on_nodelist(quorum_handle_t handle, struct quorum_ring_id ring, uint32_t count,
			       const uint32_t *members, uint32_t joined_count,
			       const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	struct quorum *quorum = quorum_from_handle(handle);

	if (!quorum)
		return;
	quorum_set_ring(quorum, ring);
	set_members(&quorum->status, members, count);
	if (left_count)
		quorum->unreported_event_mask |= QUORUM_MEMBERS_LEFT;
	if (joined_count)
		quorum->unreported_event_mask |= QUORUM_MEMBERS_JOINED;
}

static cs_error_t quorum_new_handle(quorum_handle_t *ret_handle, uint32_t *ret_type)
{
	quorum_model_v1_data_t callbacks = {.model = QUORUM_MODEL_V1,
					    .quorum_notify_fn = quorum_on_notification,
					    .nodelist_notify_fn = quorum_on_nodelist};

	return quorum_model_initialize(ret_handle, QUORUM_MODEL_V1,
				       (quorum_model_data_t *)&callbacks, ret_type, NULL);
}

#endif

static void quorum_disconnect(struct quorum *quorum)
{
	loop_unwatch(quorum->loop, quorum->fd);
	quorum->fd = -1;
	(void)quorum_finalize(quorum->handle); /* does not block: it sends no request */
	quorum->status = (struct quorum_status){.connected = false};
	quorum->unreported_event_mask |= QUORUM_DISCONNECTED;
	retry_reset(&quorum->connect_retry);
	retry_later(&quorum->connect_retry);
}

static void quorum_on_readable(int fd, short events, void *data)
{
	struct quorum *quorum = data;
	cs_error_t error = quorum_dispatch(quorum->handle, CS_DISPATCH_ALL);

	if (error != CS_OK && error != CS_ERR_TRY_AGAIN)
		quorum_disconnect(quorum);
	quorum_report_events(quorum);
}

/* Connecting ------------------------------------------------------------------------------- */

static void quorum_connect_job_run(void *data)
{
	struct quorum_connect_job *connect = data;
	uint32_t type = QUORUM_FREE;

	connect->error = quorum_new_handle(&connect->handle, &type);
	connect->owns_handle = connect->error == CS_OK;
	if (connect->owns_handle && type != QUORUM_SET)
		connect->error = CS_ERR_NOT_SUPPORTED; /* no quorum provider is configured */
	if (connect->error == CS_OK)
		connect->error = quorum_fd_get(connect->handle, &connect->fd);
	if (connect->error == CS_OK)
		connect->error =
			quorum_trackstart(connect->handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES);
}

static void quorum_connect_job_free(void *data)
{
	struct quorum_connect_job *connect = data;

	if (connect->owns_handle)
		(void)quorum_finalize(connect->handle);
	free(connect);
}

static void quorum_connect_job_done(void *data)
{
	struct quorum_connect_job *connect = data;
	struct quorum *quorum = connect->quorum;

	quorum->connect_job = NULL;
	if (connect->error != CS_OK ||
	    loop_watch(quorum->loop, connect->fd, POLLIN, quorum_on_readable, quorum)) {
		retry_later(&quorum->connect_retry);
	} else {
		quorum->handle = connect->handle;
		quorum->fd = connect->fd;
		connect->owns_handle = false; /* struct quorum now owns the handle */
		(void)quorum_context_set(quorum->handle, quorum);
	}
	quorum_connect_job_free(connect);
}

static void quorum_try_connect(void *data)
{
	static const struct blocking_job_ops ops = {quorum_connect_job_run, quorum_connect_job_done,
						    quorum_connect_job_free};
	struct quorum *quorum = data;
	struct quorum_connect_job *connect = calloc(1, sizeof(*connect));

	if (connect)
		connect->quorum = quorum;
	if (!connect || blocking_job_start(quorum->loop, &ops, connect, &quorum->connect_job)) {
		free(connect);
		retry_later(&quorum->connect_retry);
	}
}

/* Other events ----------------------------------------------------------------------------- */

static void on_stall(long long milliseconds, void *data)
{
	struct quorum *quorum = data;

	quorum->unreported_event_mask |= QUORUM_PROCESS_STALLED;
	quorum_grace_timer_record_stall(&quorum->grace_timer, milliseconds);
	quorum_report_events(quorum);
}

static void quorum_on_grace_expired(void *data)
{
	struct quorum *quorum = data;

	quorum->unreported_event_mask |= QUORUM_GRACE_EXPIRED;
	quorum_report_events(quorum);
}

static void quorum_on_cpg_status_changed(void *data)
{
	struct quorum *quorum = data;
	const enum peers_cpg_state state = peers_cpg_state(quorum->peers),
				   before = quorum->last_cpg_state;

	quorum->last_cpg_state = state;
	if (state == PEERS_JOINED_NO_PING_ECHO && before == PEERS_JOINED)
		quorum->unreported_event_mask |= QUORUM_PING_TIMEOUT;
	if (state == PEERS_DISCONNECTED && before != PEERS_DISCONNECTED)
		quorum->unreported_event_mask |= QUORUM_DISCONNECTED;
	quorum_report_events(quorum);
}

int quorum_open(struct loop *loop, struct peers *peers, const struct quorum_ops *ops, void *data,
		struct quorum **ret_quorum, struct fault *fault)
{
	struct quorum *quorum = calloc(1, sizeof(*quorum));

	if (!quorum ||
	    loop_add_stall_handler(loop, QUORUM_PROCESS_STALL_MIN_MS, on_stall, quorum)) {
		free(quorum);
		return fault_set_errno(fault, -ENOMEM, "cannot track quorum");
	}
	*quorum = (struct quorum){
		.loop = loop, .peers = peers, .ops = ops, .ops_data = data, .fd = -1};
	retry_init(&quorum->connect_retry, loop, QUORUM_RECONNECT_DELAY_MS,
		   QUORUM_RECONNECT_DELAY_MAX_MS, quorum_try_connect, quorum);
	quorum->last_cpg_state = peers_cpg_state(peers);
	peers_set_quorum_listener(peers, quorum_on_cpg_status_changed, quorum);
	quorum_grace_timer_init(&quorum->grace_timer, loop, quorum_on_grace_expired, quorum);
	quorum_update_grace_timer(quorum);
	quorum_try_connect(quorum);
	*ret_quorum = quorum;
	return 0;
}

void quorum_close(struct quorum **quorum)
{
	struct quorum *self = TAKE_PTR(*quorum);

	if (!self)
		return;
	blocking_job_abandon(&self->connect_job);
	loop_remove_stall_handler(self->loop, self);
	loop_timer_clear(&self->connect_retry.timer);
	quorum_grace_timer_release(&self->grace_timer);
	peers_set_quorum_listener(self->peers, NULL, NULL);
	if (self->fd >= 0) {
		loop_unwatch(self->loop, self->fd);
		(void)quorum_finalize(self->handle);
	}
	free(self);
}
