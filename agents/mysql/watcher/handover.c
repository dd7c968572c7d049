// SPDX-License-Identifier: BSD-3-Clause
/*
 * Passes the shared writes between two primaries, by answering the start gate (ocf/start_gate.h) of the
 * addresses that follow them. Pacemaker starts an address only after it has stopped on the other node,
 * or that node is fenced. Nothing else is assumed about the order of actions or notifications.
 *
 * 1. This watcher sends a release request along with a query.
 * 2. The other ends the sessions that came through the address, and then reports its position.
 * 3. The address is admitted when that position is committed here.
 * 4. This watcher announces that, and both nodes store it as the authority (roles/dual_authority.c).
 *
 * The position is kept while the address waits, so writes to the other node's own address do not
 * prolong the wait. state/dual_state.h decides, also when the other node has failed.
 */

#include <errno.h>
#include <string.h>

#include "cluster/peers.h"
#include "mysql/watcher/private.h"

/* How long an address waits before the clients that block the applier are disconnected. */
#define UNBLOCK_APPLIER_AFTER_MS 5000
#define HANDOVER_MONITOR_INTERVAL_MS 500
#define ADDRESS_REQUEST_MAX_AGE_MS 5000

bool handover_needs_release(const struct watcher *w, long long waiting_since_ms)
{
	return w->handover.final_position_asked_at_ms < waiting_since_ms;
}

void handover_request_release(struct watcher *w, const struct peer_query *query)
{
	AUTO_BUF struct buf text = BUF_INIT;

	/* This node admits no address that moves, so the other need not release one. */
	if (w->server.poll_results.dual_facts.has_data_error)
		return;
	peer_release_request_print(query, &text);
	if (!buf_error(&text) && !peers_send(w->peers, text.data, text.length))
		w->handover.own_request = *query;
}

static const struct peer_entry *other_watcher(const struct watcher *w)
{
	for (size_t i = 0; i < w->reports.count; i++)
		if (strcmp(w->reports.entries[i].report.vote.node, w->local_node) != 0)
			return &w->reports.entries[i];
	return NULL;
}

static bool other_watcher_is_older(const struct watcher *w)
{
	return other_watcher(w) && !other_watcher(w)->announces_address;
}

static void store_authority(struct watcher *w, enum dual_authority authority)
{
	w->poll_scheduler.next_options.new_authority = authority;
	watcher_defer(w, TASK_POLL);
}

void handover_on_release_request(struct watcher *w, const struct peer_query *query)
{
	if (query->sender_id != peers_self(w->peers).nodeid)
		w->handover.peer_request = *query;
}

/* The sender also waits for the delivery, so that both nodes see the announcements in the same order. */
void handover_on_announcement(struct watcher *w, const struct peer_query *query)
{
	const bool is_own = query->sender_id == peers_self(w->peers).nodeid;

	if (!is_own)
		w->handover.peer_announced_at_ms = clock_ms(CLOCK_MONOTONIC);
	store_authority(w, is_own ? AUTHORITY_LOCAL : AUTHORITY_PEER);
}

static bool same_query(const struct peer_query *a, const struct peer_query *b)
{
	return a->sender_id == b->sender_id && a->query_id == b->query_id;
}

void handover_on_query(struct watcher *w, const struct peer_query *query)
{
	if (same_query(query, &w->handover.peer_request))
		w->poll_scheduler.next_options.end_abandoned_sessions = true;
}

/* After a failed poll, the position in the report is old, and any session may have remained. */
long long handover_abandoned_sessions(const struct watcher *w, const struct peer_query *query)
{
	if (!same_query(query, &w->handover.peer_request))
		return 0;
	return w->server.poll_error ? 1 : w->server.poll_results.abandoned_sessions;
}

/*
 * A watcher of 0.2.0 ignores the request, and reports its last position even if its server hangs.
 * The local relay log then supplies every commit that was acknowledged.
 */
void handover_on_report(struct watcher *w, const struct peer_report *report)
{
	struct handover *h = &w->handover;

	/* A watcher of 0.3.0 will not announce its admission. Only its answer to its own query shows that. */
	if (report->guards_address && !report->announces_address && h->peer_request.sender_id &&
	    same_query(&report->in_reply_to, &h->peer_request))
		store_authority(w, AUTHORITY_PEER);
	if (!h->own_request.sender_id || !same_query(&report->in_reply_to, &h->own_request) ||
	    !strcmp(report->vote.node, w->local_node) || report->state == STATE_DOWN)
		return;
	if (report->abandoned_sessions) {
		h->sessions_remained_at_ms = h->own_request.query_id;
		return;
	}
	h->final_position_asked_at_ms = 0;
	h->includes_relay_log = false;
	if (!gtid_copy(&h->final_position, &report->vote.received_gtids))
		h->final_position_asked_at_ms = h->own_request.query_id;
}

/*
 * MariaDB logs a replicated transaction, and makes it visible only when the other node has acknowledged
 * that. gtid_slave_pos advances after the commit.
 */
static bool final_position_is_committed(const struct watcher *w)
{
	const struct server_status *status = &w->server.status;
	const struct gtid_set *final = &w->handover.final_position;
	const uint32_t peer_domain =
		config_dual_primary_id(&w->ocf_call, &w->health.nodes, w->local_node) == 1 ? 2 : 1;

	if (!gtid_contains(&status->executed_gtids, final))
		return false;
	return final->flavour != GTID_MARIADB || !status->has_source ||
	       gtid_last_in_domain(&status->slave_pos, peer_domain).to >=
		       gtid_last_in_domain(final, peer_domain).to;
}

static enum dual_handover observe_handover(struct watcher *w, long long waiting_since_ms)
{
	struct handover *h = &w->handover;
	const long long waited_ms = clock_ms(CLOCK_MONOTONIC) - waiting_since_ms;

	if (handover_needs_release(w, waiting_since_ms))
		return h->sessions_remained_at_ms == w->query_round.query_id ?
			       HANDOVER_SESSIONS_REMAIN :
			       HANDOVER_UNANSWERED;
	if (!h->includes_relay_log)
		h->includes_relay_log =
			!gtid_merge(&h->final_position, &w->server.status.received_gtids);
	if (h->includes_relay_log && final_position_is_committed(w))
		return HANDOVER_COMPLETE;
	if (w->server.status.applier_stalled && waited_ms >= UNBLOCK_APPLIER_AFTER_MS)
		return HANDOVER_STALLED;
	return HANDOVER_APPLYING;
}

/* This node's copy of the replication state may not show that yet. */
static bool peer_has_continued_alone(const struct watcher *w)
{
	for (size_t i = 0; i < w->reports.count; i++) {
		const struct peer_report *report = &w->reports.entries[i].report;

		if (report->state == STATE_PRIMARY &&
		    !node_names_has(&report->sync_set, w->local_node))
			return true;
	}
	return false;
}

static bool local_server_has_answered(const struct watcher *w)
{
	const struct peer_entry *own = peer_reports_find(&w->reports, w->local_node);

	return own && own->last_answered_query_id == w->query_round.query_id &&
	       w->server.has_status && !w->server.poll_error;
}

static void announce_admission(struct watcher *w, long long waiting_since_ms)
{
	const struct peer_query query = {peers_self(w->peers).nodeid, clock_ms(CLOCK_MONOTONIC)};
	AUTO_BUF struct buf text = BUF_INIT;

	/* The request may be from a wait that Pacemaker has ended since, to start the address elsewhere. */
	if (waiting_since_ms <= w->handover.peer_announced_at_ms)
		return;
	peer_announcement_print(&query, &text);
	if (other_watcher_is_older(w) || buf_error(&text) ||
	    peers_send(w->peers, text.data, text.length))
		store_authority(w, AUTHORITY_LOCAL);
}

static void run_monitor_soon(struct watcher *w)
{
	const long long elapsed_ms =
		clock_ms(CLOCK_MONOTONIC) - w->background_monitor.started_at_ms;

	background_monitor_schedule(w);
	if (elapsed_ms >= HANDOVER_MONITOR_INTERVAL_MS && !w->exclusive_server_job)
		background_monitor_tick(w);
}

void handover_on_address_request(struct watcher *w)
{
	w->handover.address_waits_until = deadline_in(ADDRESS_REQUEST_MAX_AGE_MS);
}

bool handover_address_is_waiting(const struct watcher *w)
{
	return !deadline_passed(&w->handover.address_waits_until);
}

void handover_answer(struct watcher *w, struct control_request *request, long long waiting_since_ms)
{
	struct dual_facts facts = w->server.poll_results.dual_facts;
	struct dual_transition transition;

	if (!local_server_has_answered(w)) {
		control_send_answer(request, -EAGAIN, "the server on this node does not answer");
		return;
	}
	facts.is_primary &= !peer_has_continued_alone(w);
	facts.handover = observe_handover(w, waiting_since_ms);
	transition = dual_transition(DUAL_ON_ADDRESS, &facts);
	if (transition.step == DUAL_STEP_RUN_MONITOR)
		run_monitor_soon(w);
	if (transition.step == DUAL_STEP_START_APPLIER)
		w->poll_scheduler.next_options.start_applier = true;
	if (transition.step == DUAL_STEP_UNBLOCK_APPLIER)
		w->poll_scheduler.next_options.unblock_applier = true;
	if (transition.step != DUAL_STEP_ADMIT) {
		control_send_answer(request, -EAGAIN, transition.obstacle);
		return;
	}
	announce_admission(w, waiting_since_ms);
	w->handover.address_waits_until = deadline_in(0);
	control_send_answer(request, 0, "");
}
