// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>

#include "cluster/peers.h"
#include "daemon/ready.h"
#include "mysql/watcher/private.h"

#define POLL_STALLED_MS 500
#define POLL_BLOCKED_MS 1500

/* This node's report --------------------------------------------------------------------------- */

static enum server_state poll_server_state(const struct watcher *w)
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

int poll_report(struct watcher *w, struct peer_report *report)
{
	const struct local_server *s = &w->server;
	const struct view *v = &s->view;

	*report = (struct peer_report){
		.vote = {.epoch = s->state.ledger.epoch,
			 .partial = s->state.partial,
			 .received.flavour = v->received.flavour},
		.state = poll_server_state(w),
		.lag = PEER_REPORT_LAG_UNKNOWN,
		.copying = copy_jobs_is_wanted(&w->copies) && !v->semi_replica,
		.sync = s->ledger.sync,
	};
	(void)snprintf(report->vote.node, sizeof(report->vote.node), "%s", w->self);
	(void)snprintf(report->promotion, sizeof(report->promotion), "%s", s->promotion);
	if (w->peers)
		peers_ring(w->peers, &report->ring_node, &report->ring_seq);
	health_describe(w, &report->health);
	if (!s->seen)
		return 0;
	/* A server that no longer answers must not vote with its last known position. */
	report->settled = !s->result && s->found.may_vote && v->settled;
	report->errant = s->found.errant;
	report->lag = !s->result && v->has_source ? v->lag : PEER_REPORT_LAG_UNKNOWN;
	report->semi = v->semi_writer  ? SEMISYNC_SOURCE :
		       v->semi_replica ? SEMISYNC_REPLICA :
					 SEMISYNC_OFF;
	report->backlog = v->blocked || !v->receiving ? s->found.backlog : 0;
	report->longest_write = s->found.longest_write;
	report->waiting = v->semi_waiting;
	return gtid_unite(&report->vote.received, &v->received);
}

void poll_broadcast(struct watcher *w, const struct peer_question *question)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag = PEER_REPORT_LAG_UNKNOWN};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!w->peers || poll_report(w, &report))
		return;
	if (question)
		report.asked = *question;
	peer_report_print(&report, &text);
	if (!buf_error(&text))
		(void)peers_send(w->peers, text.data, text.length);
}

/* The server's process ------------------------------------------------------------------------- */

static void poll_forget_server(struct watcher *w)
{
	if (w->server.pidfd >= 0)
		loop_unwatch(w->loop, w->server.pidfd);
	attr_close(&w->server.pidfd);
	w->server.pidfd = -1;
	w->server.pid = 0;
	w->server.seen = false;
}

static void poll_server_died(int fd, short events, void *data)
{
	struct watcher *w = data;
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	w->server.died = (double)now.tv_sec + (double)now.tv_nsec / 1e9;
	log_line(&w->log, LOG_INFO, "server process %d has exited", (int)w->server.pid);
	(void)waitpid(w->server.pid, NULL, WNOHANG); /* reap the server if the watcher started it */
	poll_forget_server(w);
	poll_broadcast(w, NULL);
	if (w->fence.killed)
		write_fence_restart(w);
	else
		health_server_died(w);
	poll_start(w, POLL_MS);
}

static void poll_watch_server(struct watcher *w, struct server_job *job)
{
	poll_forget_server(w);
	w->server.pid = job->server;
	w->server.pidfd = TAKE_FD(job->pidfd);
	if (loop_watch(w->loop, w->server.pidfd, POLLIN, poll_server_died, w))
		log_line(&w->log, LOG_ERR, "cannot watch the server process");
	else
		log_line(&w->log, LOG_INFO, "watching server process %d", (int)w->server.pid);
}

/* The results ---------------------------------------------------------------------------------- */

/* Detects stalled commits and a blocked applier by comparing a new status with the previous one. */
static void poll_track_progress(struct local_server *s, struct view *next)
{
	const struct view *last = &s->view;
	const long long now = timer_now();

	if (!s->seen || last->semi_waiting <= 0 || next->semi_waiting <= 0 ||
	    next->semi_acked != last->semi_acked)
		s->acked_at = now;
	if (!s->seen || gtid_covers(&last->executed, &last->received) ||
	    gtid_compare(&next->executed, &last->executed) != GTID_EQUAL)
		s->applied_at = now;
	s->stalled = now - s->acked_at >= POLL_STALLED_MS;
	next->blocked = now - s->applied_at >= POLL_BLOCKED_MS;
}

static void poll_take_results(struct watcher *w, struct server_job *job)
{
	struct local_server *s = &w->server;
	struct context *ctx = &job->ctx;
	const char *promotion = record_get(&job->call.record, "office");

	(void)snprintf(s->promotion, sizeof(s->promotion), "%s", promotion ? promotion : "");
	s->result = job->result;
	if (job->result != -ETIMEDOUT)
		s->answered_at = timer_now();
	s->fault = job->call.fault;
	s->state = ctx->state;
	s->ledger = ctx->ledger;
	s->found.headroom = job->found.headroom;
	s->found.skips = job->found.skips;
	s->found.conflicts = job->found.conflicts;
	memcpy(s->found.log_prefixes, job->found.log_prefixes, sizeof(s->found.log_prefixes));
	if (ctx->sql) {
		sql_close(&s->sql);
		s->sql = TAKE(ctx->sql);
	}
	if (job->result == -ESRCH) /* it may be killed, but unable to exit */
		s->seen = false;
	if (job->result || s->pid != job->server)
		return;
	health_polled(w, &ctx->view);
	poll_track_progress(s, &ctx->view);
	s->found = job->found;
	view_release(&s->view);
	s->view = ctx->view;
	ctx->view = (struct view){.lag = VIEW_LAG_UNKNOWN};
	s->seen = true;
}

/* Returns whether nodes may need new connections: a failover, a start or a repair is in progress. */
static bool poll_expects_connections(const struct watcher *w)
{
	const struct peer_entry *primary = peer_reports_primary(&w->reports);
	const struct local_server *s = &w->server;

	if (!primary || s->stalled || s->ledger.acks.count > s->ledger.sync.count)
		return true;
	return primary->report.sync.count != w->reports.count ||
	       (watcher_is_writable(w) && s->view.semi_clients + 1 < (long long)w->reports.count);
}

/* Adds the watcher's own observations to the server's status. */
static void poll_annotate(struct watcher *w)
{
	struct local_server *s = &w->server;
	const struct peer_entry *named = peer_reports_find(&w->reports, s->ledger.writer);

	s->view.no_primary = named && named->report.state != STATE_WRITER;
	s->view.outdated = peer_reports_epoch(&w->reports) > s->state.ledger.epoch ||
			   (named && !node_names_equal(&named->report.sync, &s->ledger.sync));
	health_annotate(w, &s->view);
	s->view.peers_hash = config_peers_hash(w->config);
	s->found.headroom.wanted = poll_expects_connections(w);
	(void)snprintf(s->view.copy, sizeof(s->view.copy), "%s", copy_jobs_error(&w->copies));
}

static void poll_reply(const struct local_server *s, struct server_request *request)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = s->result ? s->result : view_print(&s->view, s->pid, &text);

	if (r)
		server_answer_fault(request, r, &s->fault);
	else
		server_answer(request, 0, text.data);
}

/*
 * A request is answered only by a poll that started after it, because the agent may just have
 * changed the server. After a timeout it waits for another poll, until its own deadline.
 */
static void poll_reply_all(struct watcher *w)
{
	struct poll_queue *q = &w->polls;
	size_t kept = 0;

	for (size_t i = 0; i < q->request_count; i++)
		if ((w->server.result == -ETIMEDOUT || i >= q->served) &&
		    !deadline_passed(&q->requests[i].deadline))
			q->requests[kept++] = q->requests[i];
		else
			poll_reply(&w->server, q->requests[i].request);
	q->request_count = kept;
}

static void poll_done(struct watcher *w, struct server_job *job)
{
	struct poll_queue *q = &w->polls;

	q->job = NULL;
	if (job->pidfd >= 0)
		poll_watch_server(w, job);
	poll_take_results(w, job);
	poll_annotate(w);
	(void)ready_say(NULL); /* a server exit is detected from now on */
	poll_reply_all(w);
	write_fence_polled(w);
	if (!job->options.question_count)
		poll_broadcast(w, NULL);
	for (size_t i = 0; i < job->options.question_count; i++)
		poll_broadcast(w, &job->options.questions[i]);
	copy_jobs_check_password(&w->copies, job->ctx.password);
	if (q->ticked && (w->server.pid || health_storage(w)) && !w->change)
		refresh_tick(w);
	q->ticked = false;
	if (q->again || q->request_count)
		poll_start(w, q->request_count ? deadline_left(&q->requests[0].deadline) : POLL_MS);
}

void poll_start(struct watcher *w, long long milliseconds)
{
	struct poll_queue *q = &w->polls;
	struct server_job plan = {.act = inspect_server,
				  .done = poll_done,
				  .options = q->next,
				  .found = w->server.found};

	q->again = q->job != NULL;
	if (q->job)
		return;
	plan.options.last_client = w->health.decision.problem == PROBLEM_UNREACHABLE;
	plan.ctx.sql = TAKE(w->server.sql);
	q->next = (struct poll_options){.question_count = 0};
	q->served = q->request_count;
	if (server_job_start(w, &plan, milliseconds, &q->job))
		log_line(&w->log, LOG_ERR, "cannot start a thread to query the server");
}

/*
 * A monitor may keep one poll waiting for its whole timeout. The status must show the silence sooner,
 * and Pacemaker cannot demote a primary on failed storage before that monitor has ended.
 */
void poll_tick(struct watcher *w)
{
	struct poll_queue *q = &w->polls;

	q->ticked = true;
	if (!q->job) {
		poll_start(w, POLL_MS);
		return;
	}
	if (!watcher_is_silent(w))
		return;
	if (!w->change)
		refresh_tick(w);
	if (health_storage(w) < STORAGE_FAILS)
		return;
	for (size_t i = 0; i < q->request_count; i++)
		server_answer(q->requests[i].request, -ETIMEDOUT, "");
	q->request_count = q->served = 0;
}

void poll_request(struct watcher *w, struct server_request *request, long long milliseconds)
{
	struct poll_queue *q = &w->polls;

	if (q->request_count == WATCHER_QUEUE_MAX) {
		server_answer(request, -EBUSY, "too many concurrent monitors");
		return;
	}
	q->requests[q->request_count].request = request;
	q->requests[q->request_count++].deadline = deadline_in(milliseconds);
	if (!q->job)
		poll_start(w, milliseconds);
}
