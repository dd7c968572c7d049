// SPDX-License-Identifier: BSD-3-Clause
/*
 * Handles the requests on the control socket, from the agent (watcher_client.h) and quorate-mysql.
 * "votes", "status" and "admit" ask the watchers of all nodes for new reports first.
 */

#include <errno.h>
#include <string.h>

#include "base/num.h"
#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "mysql/watcher/private.h"
#include "ocf/start_gate.h"

#define ADMIT_PREFIX START_GATE_REQUEST " "
#define PEER_REPORTS_TIMEOUT_MS 1000
#define RECOVERY_JOB_TIMEOUT_MS 3600000

static void requests_answer_text(struct control_request *request, const struct buf *text)
{
	control_send_answer(request, buf_error(text),
			    buf_error(text) ? strerror(ENOMEM) : text->data);
}

static void requests_answer_position(struct control_request *request,
				     const struct gtid_set *position)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, "");
	if (position->range_count)
		gtid_print(position, &text);
	requests_answer_text(request, &text);
}

static bool local_node_is_quorate(const struct watcher *w)
{
	return w->quorum && quorum_is_confirmed(w->quorum);
}

static void requests_answer_status(struct watcher *w, const struct waiting_request *waiting)
{
	AUTO_BUF struct buf copy = BUF_INIT, text = BUF_INIT;
	struct cluster_status status = {
		.resource = w->resource,
		.local_node = w->local_node,
		.nodes = &w->health.nodes,
		.reports = &w->reports,
		.first_peer_query_id = waiting->first_completed_query_id,
		.last_peer_query_id = waiting->first_completed_query_id ? w->query_round.query_id :
									  0,
		.uses_elections = w->uses_elections,
		.quorate = local_node_is_quorate(w),
		.write_fenced = w->write_fence.fenced,
		.server_exited_at_unix = w->server.exited_at_unix,
		.poll_error = w->server.poll_error ? w->server.poll_fault.reason : "",
		.incoming_copy = w->copy_jobs.joiner.transferring ? &w->copy_jobs.joiner.status :
								    NULL,
	};

	copy_jobs_print_progress(&w->copy_jobs, &copy);
	status.copy_progress_text = copy.data;
	if (waiting->reply_format == REPLY_WITH_STATUS)
		cluster_status_print(&status, &text);
	else
		cluster_status_print_json(&status, &text);
	requests_answer_text(waiting->request, &text);
}

/* Replies with one report per line. Only an answer from the current membership is a vote. */
static void requests_answer_votes(struct watcher *w, struct control_request *request)
{
	AUTO_BUF struct buf text = BUF_INIT;
	uint32_t ring_node;
	uint64_t ring_seq;

	peers_get_ring_id(w->peers, &ring_node, &ring_seq);
	for (size_t i = 0; i < w->reports.count; i++) {
		const struct peer_entry *entry = &w->reports.entries[i];
		struct peer_report report = entry->report; /* borrows its position */

		if (entry->last_answered_query_id != w->query_round.query_id ||
		    report.ring_leader_id != ring_node || report.ring_seq != ring_seq)
			continue;
		report.obstacle = entry->obstacle;
		peer_report_print(&report, &text);
		buf_adds(&text, "\n");
	}
	requests_answer_text(request, &text);
}

/* Queries all nodes once on behalf of all pending requests. */
static void start_peer_query_round(struct watcher *w)
{
	const struct peer_query query = {peers_self(w->peers).nodeid, clock_ms(CLOCK_MONOTONIC)};
	struct peer_query_round *r = &w->query_round;
	AUTO_BUF struct buf text = BUF_INIT;
	bool sent, needs_release = false;

	for (size_t i = 0; i < r->request_count; i++) {
		r->requests[i].query_sent = true;
		needs_release |= handover_needs_release(w, r->requests[i].address_waits_since_ms);
	}
	if (needs_release)
		handover_request_release(w, &query);
	r->query_id = query.query_id;
	peer_query_print(&query, &text);
	sent = !buf_error(&text) && !peers_send(w->peers, text.data, text.length);
	loop_timer_set(&r->reply_timeout_timer, sent ? PEER_REPORTS_TIMEOUT_MS : 0);
}

/*
 * A status request waits for two rounds: positions from the first are compared with the primary's from
 * the second, to find errant transactions.
 */
static void end_peer_query_round(void *data)
{
	struct watcher *w = data;
	struct peer_query_round *r = &w->query_round;
	size_t kept = 0;

	loop_timer_clear(&r->reply_timeout_timer);
	for (size_t i = 0; i < r->request_count; i++) {
		struct waiting_request *waiting = &r->requests[i];
		const bool wants_status = waiting->reply_format == REPLY_WITH_STATUS ||
					  waiting->reply_format == REPLY_WITH_STATUS_JSON;

		if (!waiting->query_sent || (wants_status && !waiting->first_completed_query_id)) {
			waiting->first_completed_query_id = waiting->query_sent ? r->query_id : 0;
			r->requests[kept++] = *waiting;
		} else if (waiting->reply_format == REPLY_WITH_VOTES) {
			requests_answer_votes(w, waiting->request);
		} else if (waiting->reply_format == REPLY_WITH_ADMISSION) {
			handover_answer(w, waiting->request, waiting->address_waits_since_ms);
		} else {
			requests_answer_status(w, waiting);
		}
	}
	r->request_count = kept;
	r->query_id = 0;
	peer_reports_snapshot_gtids(&w->reports);
	if (r->request_count)
		start_peer_query_round(w);
}

void end_peer_query_round_if_complete(struct watcher *w)
{
	size_t members = 0, answers = 0;

	if (!w->query_round.query_id)
		return;
	(void)peers_members(w->peers, &members);
	for (size_t i = 0; i < w->reports.count; i++)
		answers += w->reports.entries[i].last_answered_query_id == w->query_round.query_id;
	if (answers >= members)
		end_peer_query_round(w);
}

static void requests_await_reports(struct watcher *w, struct control_request *request,
				   enum reply_format format, long long address_waits_since_ms)
{
	const struct waiting_request waiting = {request, .reply_format = format,
						.address_waits_since_ms = address_waits_since_ms};
	const bool joined = w->peers && peers_cpg_state(w->peers) == PEERS_JOINED;

	if (!joined && (format == REPLY_WITH_VOTES || format == REPLY_WITH_ADMISSION)) {
		control_send_answer(request, -ENOTCONN, "not connected to the cluster");
	} else if (!joined) {
		/* Without a cluster to deliver it, the local report is added for the duration of the answer. */
		AUTO_PEER_REPORT struct peer_report own;

		if (!build_local_report(w, &own) && !peer_reports_update(&w->reports, 0, 0, &own))
			w->reports.entries[w->reports.count - 1].obstacle =
				health_promotion_obstacle(w);
		requests_answer_status(w, &waiting);
		peer_reports_remove(&w->reports, 0, 0);
	} else if (w->query_round.request_count == PENDING_REQUESTS_MAX) {
		control_send_answer(request, -EBUSY, "too many concurrent requests");
	} else {
		w->query_round.requests[w->query_round.request_count++] = waiting;
		if (!w->query_round.query_id)
			start_peer_query_round(w);
	}
}

/* A gate may remain from the time before the resource was changed to a single primary. */
static void requests_admit_address(struct watcher *w, struct control_request *request,
				   const char *arguments)
{
	AUTO_FREE char *since = strndup(arguments, strcspn(arguments, " "));
	long long since_ms;

	if (!since || num_parse(since, 1, LLONG_MAX, &since_ms)) {
		control_send_answer(request, -EINVAL, "admit requires a time in milliseconds");
	} else if (!config_dual_primary_id(&w->ocf_call, &w->health.nodes, w->local_node)) {
		control_send_answer(request, 0, "");
	} else {
		handover_on_address_request(w);
		requests_await_reports(w, request, REPLY_WITH_ADMISSION, since_ms);
	}
}

static void requests_on_request(struct control_request *request, const char *line, void *data)
{
	struct watcher *w = data;
	const bool recovering = w->exclusive_server_job || w->copy_jobs.replica_repair.child ||
				(!w->server.has_status && health_awaits_successor(w));
	long long timeout_ms;

	w->poll_scheduler.next_options.disable_semisync |= !strcmp(line, "release");
	if (!strncmp(line, "look ", 5) && !num_parse(line + 5, 1, INT_MAX, &timeout_ms))
		poll_enqueue_request(w, request, timeout_ms);
	else if (!strncmp(line, "look ", 5))
		control_send_answer(request, -EINVAL, "look requires a timeout in milliseconds");
	else if (!strcmp(line, WATCHER_START_COPY) || !strcmp(line, WATCHER_CANCEL_COPY))
		control_send_answer(
			request, copy_jobs_set_copy_requested(w, !strcmp(line, WATCHER_START_COPY)),
			"");
	else if (!strcmp(line, "release"))
		poll_enqueue_request(w, request, SQL_POLL_TIMEOUT_MS);
	else if (!strcmp(line, "reinit") || !strcmp(line, "reinit progress"))
		reinit_handle_request(w, request, !strcmp(line, "reinit"));
	else if (!strcmp(line, QUERY_NODE_QUORATE))
		control_send_answer(request, local_node_is_quorate(w) ? 0 : -EPERM, "");
	else if (!strcmp(line, "repair"))
		control_send_answer(request, copy_jobs_start_replica_repair(w), "");
	else if (!strcmp(line, WATCHER_RECOVER_SERVER))
		control_send_answer(request,
				    server_job_start_recovery(w, RECOVERY_JOB_TIMEOUT_MS,
							      server_job_on_recovery_done),
				    "");
	else if (!strcmp(line, QUERY_RECOVERY_RUNNING))
		control_send_answer(request, recovering ? 0 : -ENOENT, "");
	else if (!strcmp(line, QUERY_WRITE_FENCE_UNRECORDED))
		control_send_answer(request, w->write_fence.agent_not_yet_informed ? 0 : -ENOENT,
				    "");
	else if (!strcmp(line, QUERY_RECENTLY_ISOLATED))
		control_send_answer(request, write_fence_was_isolated(w) ? 0 : -ENOENT, "");
	else if (!strcmp(line, QUERY_PRIMARY_UNHEALTHY))
		control_send_answer(request, health_recently_failed_as_primary(w) ? 0 : -ENOENT,
				    "");
	else if (!strcmp(line, QUERY_ADDRESS_WAITING))
		control_send_answer(request, handover_address_is_waiting(w) ? 0 : -ENOENT, "");
	else if (!strcmp(line, WATCHER_QUERY_STORAGE))
		health_reply_storage_state(w, request);
	else if (!strcmp(line, WATCHER_QUERY_ACKNOWLEDGED))
		requests_answer_position(request, &w->server.acknowledged_gtids);
	else if (!strncmp(line, ADMIT_PREFIX, strlen(ADMIT_PREFIX)))
		requests_admit_address(w, request, line + strlen(ADMIT_PREFIX));
	else if (!strcmp(line, "votes"))
		requests_await_reports(w, request, REPLY_WITH_VOTES, 0);
	else if (!strcmp(line, "status"))
		requests_await_reports(w, request, REPLY_WITH_STATUS, 0);
	else if (!strcmp(line, "status --json"))
		requests_await_reports(w, request, REPLY_WITH_STATUS_JSON, 0);
	else if (!checksums_on_request(w, request, line))
		control_send_answer(request, -EINVAL, "unknown request");
}

int control_socket_open(struct watcher *w, struct fault *fault)
{
	loop_timer_init(&w->query_round.reply_timeout_timer, w->loop, end_peer_query_round, w);
	return control_server_open(w->loop, w->daemon_ctl.socket_path, requests_on_request, w,
				   &w->control_server, fault);
}
