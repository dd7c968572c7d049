// SPDX-License-Identifier: BSD-3-Clause

#include <stdio.h>
#include <string.h>

#include "cluster/group_name.h"
#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "mysql/watcher/copy_jobs.h"
#include "mysql/watcher/private.h"

#define CLUSTER_LINK_LEDGER_MS 10000 /* timeout of a poll that reads the replication state */

static enum server_state cluster_link_server_state(const struct watcher *w)
{
	const struct view *v = &w->server.view;

	if (!w->server.pid || !w->server.seen)
		return STATE_DOWN;
	if (w->fence.retiring_since >= 0)
		return STATE_RETIRING;
	if (!v->read_only)
		return STATE_WRITER;
	if (v->conflict)
		return STATE_DIVERGED;
	if (v->has_source && (v->receiving || v->connecting))
		return STATE_FOLLOWING;
	return v->has_source && v->applying ? STATE_FROZEN : STATE_DETACHED;
}

/* Returns the timing of this node's promotion, which the promote action saves in the run record. */
static const char *cluster_link_promotion(struct watcher *w)
{
	char epoch[32];
	const char *kept;

	(void)snprintf(epoch, sizeof(epoch), "%lld@", w->server.state.ledger.epoch);
	if (!poll_is_writable(w) || !strncmp(w->promotion, epoch, strlen(epoch)))
		return w->promotion;
	call_load_record(&w->call);
	kept = record_get(&w->call.record, "office");
	(void)snprintf(w->promotion, sizeof(w->promotion), "%s", kept ? kept : "");
	return w->promotion;
}

int cluster_link_report(struct watcher *w, struct peer_report *report)
{
	const struct local_server *s = &w->server;
	const struct view *v = &s->view;

	*report = (struct peer_report){
		.vote = {.epoch = s->state.ledger.epoch,
			 .partial = s->state.partial,
			 .received.flavour = v->received.flavour},
		.state = cluster_link_server_state(w),
		.lag = PEER_REPORT_LAG_UNKNOWN,
		.copying = copy_jobs_is_wanted(w->copies) && !v->semi_replica,
		.sync = s->ledger.sync,
	};
	(void)snprintf(report->vote.node, sizeof(report->vote.node), "%s", w->self);
	(void)snprintf(report->promotion, sizeof(report->promotion), "%s",
		       cluster_link_promotion(w));
	if (w->peers)
		peers_ring(w->peers, &report->ring_node, &report->ring_seq);
	health_describe(w, &report->health);
	if (!s->seen)
		return 0;
	/* A server that no longer answers must not vote with its last known position. */
	report->settled = !s->result && s->found.may_vote && v->settled;
	report->errant = s->found.errant;
	report->vote.frozen = report->settled && state_traits(report->state)->votes;
	report->lag = !s->result && v->has_source ? v->lag : PEER_REPORT_LAG_UNKNOWN;
	report->semi = v->semi_writer  ? SEMISYNC_WRITER :
		       v->semi_replica ? SEMISYNC_REPLICA :
					 SEMISYNC_OFF;
	report->backlog = v->blocked || !v->receiving ? s->found.backlog : 0;
	report->longest_write = s->found.longest_write;
	report->waiting = v->semi_waiting;
	return gtid_unite(&report->vote.received, &v->received);
}

void cluster_link_send(struct watcher *w, const struct peer_question *question)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag = PEER_REPORT_LAG_UNKNOWN};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!w->peers || cluster_link_report(w, &report))
		return;
	if (question)
		report.asked = *question;
	peer_report_print(&report, &text);
	if (!buf_error(&text))
		(void)peers_send(w->peers, text.data, text.length);
}

static void cluster_link_message(struct peer from, const void *bytes, size_t length, void *data)
{
	struct watcher *w = data;
	struct poll_order *next = &w->polls.next;
	struct peer_question question;
	struct peer_report report = {.lag = 0};

	if (!peer_question_parse(&question, bytes, length)) {
		if (next->question_count < WATCHER_QUEUE_MAX)
			next->questions[next->question_count++] = question;
		poll_start(w, POLL_MS);
		return;
	}
	report.vote.received = GTID_SET_INIT(w->server.view.received.flavour);
	if (peer_report_parse(&report, bytes, length)) {
		log_line(&w->log, LOG_WARNING,
			 "ignoring an unrecognized message from the watcher on Corosync node %u",
			 from.node);
		return;
	}
	question = report.asked;
	if (peer_reports_take(&w->reports, from.node, from.pid, &report))
		return;
	if (question.node == peers_self(w->peers).node)
		peer_reports_note_answer(&w->reports, from.node, question.number);
	/* If another node reports a later epoch, this primary may have been replaced. */
	if (poll_is_writable(w) && !w->polls.job &&
	    peer_reports_epoch(&w->reports) > w->server.state.ledger.epoch)
		poll_start(w, POLL_MS);
	health_probe(w);
	health_investigate(w);
	requests_check(w);
}

static void cluster_link_changed(const struct peers_change *changes, size_t count, void *data)
{
	struct watcher *w = data;

	for (size_t i = 0; i < count; i++)
		if (changes[i].reason != PEERS_JOIN)
			peer_reports_drop(&w->reports, changes[i].peer.node, changes[i].peer.pid);
	cluster_link_send(w, NULL);
	requests_check(w);
}

static void cluster_link_state(enum peers_state state, void *data)
{
	struct watcher *w = data;

	if (state == PEERS_AWAY)
		peer_reports_release(&w->reports);
	else
		cluster_link_send(w, NULL);
}

/* Rereads the replication state after any event that may have led to another promotion. */
static void cluster_link_quorum(unsigned events, const struct quorum_view *view, void *data)
{
	struct watcher *w = data;
	char text[128];

	log_line(&w->log, LOG_INFO, "cluster: %s", quorum_signs_text(events, text));
	write_fence_quorum_changed(w, events);
	if (events & (QUORUM_BACK | QUORUM_LEFT) && poll_is_writable(w)) {
		w->polls.next.with_ledger = true;
		poll_start(w, CLUSTER_LINK_LEDGER_MS);
	}
	write_fence_step(w);
}

int cluster_link_open(struct watcher *w, struct fault *fault)
{
	static const struct peers_ops peers_ops = {.message = cluster_link_message,
						   .changed = cluster_link_changed,
						   .state = cluster_link_state};
	static const struct quorum_ops quorum_ops = {.changed = cluster_link_quorum};
	char group[GROUP_NAME_MAX];
	int r;

	if (!w->clustered)
		return 0;
	group_name("mysql", w->resource, group);
	r = peers_open(w->loop, group, &peers_ops, w, &w->peers, fault);
	return r ? r : quorum_open(w->loop, w->peers, &quorum_ops, w, &w->quorum, fault);
}

void cluster_link_close(struct watcher *w)
{
	quorum_close(&w->quorum);
	peers_close(&w->peers);
	peer_reports_release(&w->reports);
}
