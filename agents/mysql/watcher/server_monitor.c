// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/server_monitor.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/blocking_job.h"
#include "daemon/loop.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "mysql/server/sql.h"
#include "mysql/server/view_text.h"
#include "mysql/watcher/environment.h"

#define SERVER_MONITOR_STALLED_MS 500
#define SERVER_MONITOR_BLOCKED_MS 1500

void server_monitor_init(struct server_monitor *m, struct environment *env,
			 const struct server_monitor_ops *ops, void *data)
{
	*m = (struct server_monitor){.env = env, .ops = ops, .data = data, .pidfd = -1};
}

bool server_monitor_writes(const struct server_monitor *m)
{
	return m->pid && m->seen && !m->view.read_only;
}

bool server_monitor_is_polling(const struct server_monitor *m)
{
	return m->job != NULL;
}

static enum server_state server_monitor_state(const struct server_monitor *m, bool retiring)
{
	const struct view *v = &m->view;

	if (!m->pid || !m->seen)
		return STATE_DOWN;
	if (retiring)
		return STATE_RETIRING;
	if (!v->read_only)
		return STATE_WRITER;
	if (v->conflict)
		return STATE_DIVERGED;
	if (v->has_source && (v->receiving || v->connecting))
		return STATE_FOLLOWING;
	return v->has_source && v->applying ? STATE_FROZEN : STATE_DETACHED;
}

int server_monitor_report(const struct server_monitor *m, bool retiring, struct peer_report *report)
{
	const struct view *v = &m->view;

	report->state = server_monitor_state(m, retiring);
	report->vote.epoch = m->state.ledger.epoch;
	report->vote.partial = m->state.partial;
	report->vote.received.flavour = v->received.flavour;
	report->sync = m->ledger.sync;
	if (!m->seen)
		return 0;
	/* A server that no longer answers must not vote with its last known position. */
	report->settled = !m->result && m->may_vote && v->settled;
	report->errant = m->errant;
	report->vote.frozen = report->settled && state_traits(report->state)->votes;
	report->lag = !m->result && v->has_source ? v->lag : PEER_REPORT_LAG_UNKNOWN;
	report->semi = v->semi_writer  ? SEMISYNC_WRITER :
		       v->semi_replica ? SEMISYNC_REPLICA :
					 SEMISYNC_OFF;
	report->waiting = v->semi_waiting;
	return gtid_unite(&report->vote.received, &v->received);
}

/*
 * The process ------------------------------------------------------------------------------------
 */

static void server_monitor_forget(struct server_monitor *m)
{
	if (m->pidfd >= 0) {
		loop_unwatch(m->env->loop, m->pidfd);
		(void)close(m->pidfd);
	}
	m->pidfd = -1;
	m->pid = 0;
	m->seen = false;
}

static void server_monitor_died(int fd, short events, void *data)
{
	struct server_monitor *m = data;
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	m->died = (double)now.tv_sec + (double)now.tv_nsec / 1e9;
	log_line(&m->env->log, LOG_INFO, "server process %d has exited", (int)m->pid);
	(void)waitpid(m->pid, NULL, WNOHANG); /* reap the server if the watcher started it */
	server_monitor_forget(m);
	m->ops->died(m->data);
	server_monitor_poll(m, SERVER_MONITOR_POLL_MS);
}

static void server_monitor_watch(struct server_monitor *m, struct server_job *job)
{
	if (job->pidfd < 0)
		return;
	server_monitor_forget(m);
	m->pid = job->server;
	m->pidfd = TAKE_FD(job->pidfd);
	if (loop_watch(m->env->loop, m->pidfd, POLLIN, server_monitor_died, m))
		log_line(&m->env->log, LOG_ERR, "cannot watch the server process");
	else
		log_line(&m->env->log, LOG_INFO, "watching server process %d", (int)m->pid);
}

/* Polling -------------------------------------------------------------------------------------- */

static void server_monitor_reply(struct server_monitor *m, struct server_request *request)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = m->result;

	if (!r)
		r = view_print(&m->view, m->pid, &text);
	if (r)
		server_answer_fault(request, r, &m->fault);
	else
		server_answer(request, 0, text.data);
}

/*
 * A request is answered only by a poll that started after it, because the agent may just have
 * changed the server. After a timeout it waits for another poll, until its own deadline.
 */
static void server_monitor_reply_all(struct server_monitor *m)
{
	size_t kept = 0;

	for (size_t i = 0; i < m->request_count; i++)
		if ((m->result == -ETIMEDOUT || i >= m->served) &&
		    !deadline_passed(&m->requests[i].deadline))
			m->requests[kept++] = m->requests[i];
		else
			server_monitor_reply(m, m->requests[i].request);
	m->request_count = kept;
}

/*
 * Detects stalled commits and a blocked applier by comparing a new snapshot with the previous one.
 */
static void server_monitor_track(struct server_monitor *m, struct view *next)
{
	const struct view *last = &m->view;
	const long long now = environment_now();

	if (!m->seen || last->semi_waiting <= 0 || next->semi_waiting <= 0 ||
	    next->semi_acked != last->semi_acked)
		m->acked_at = now;
	if (!m->seen || gtid_covers(&last->executed, &last->received) ||
	    gtid_compare(&next->executed, &last->executed) != GTID_EQUAL)
		m->applied_at = now;
	m->stalled = now - m->acked_at >= SERVER_MONITOR_STALLED_MS;
	next->blocked = now - m->applied_at >= SERVER_MONITOR_BLOCKED_MS;
}

static void server_monitor_take(struct server_monitor *m, struct server_job *job)
{
	struct context *ctx = &job->ctx;

	server_monitor_watch(m, job);
	m->result = job->result;
	m->fault = job->call.fault;
	m->state = ctx->state;
	m->ledger = ctx->ledger;
	m->headroom = job->headroom;
	m->skips = job->skips;
	if (ctx->sql) {
		sql_close(&m->sql);
		m->sql = TAKE(ctx->sql);
	}
	if (!job->result && m->pid == job->server) {
		server_monitor_track(m, &ctx->view);
		m->verdict = job->verdict;
		m->may_vote = job->may_vote;
		m->errant = job->errant;
		view_release(&m->view);
		m->view = ctx->view;
		ctx->view = (struct view){.lag = VIEW_LAG_UNKNOWN};
		m->seen = true;
	}
}

static void server_monitor_polled(struct server_job *job, void *data)
{
	struct server_monitor *m = data;

	m->job = NULL;
	server_monitor_take(m, job);
	m->ops->annotate(m->data);
	(void)ready_say(NULL); /* a server exit is detected from now on */
	server_monitor_reply_all(m);
	m->ops->looked(job, m->data);
	if (m->again || m->request_count) {
		m->again = false;
		server_monitor_poll(m, m->request_count ? deadline_left(&m->requests[0].deadline) :
							  SERVER_MONITOR_POLL_MS);
	}
}

void server_monitor_poll(struct server_monitor *m, long long milliseconds)
{
	const struct deadline deadline = deadline_in(milliseconds);
	struct server_job *job;

	m->again = m->job != NULL;
	if (m->job)
		return;
	job = server_job_new(&m->env->call, &deadline);
	if (!job)
		return;
	job->act = m->with_ledger ? server_job_poll_with_ledger : server_job_poll;
	job->done = server_monitor_polled;
	job->data = m;
	job->server = m->pid;
	job->ctx.sql = TAKE(m->sql);
	memcpy(job->questions, m->questions, sizeof(job->questions));
	job->question_count = m->question_count;
	m->question_count = 0;
	m->served = m->request_count;
	job->headroom = m->headroom;
	job->skips = m->skips;
	job->release = m->release;
	m->with_ledger = m->release = false;
	if (server_job_start(m->env->loop, job, &m->job))
		log_line(&m->env->log, LOG_ERR, "cannot start a thread to query the server");
}

void server_monitor_poll_with_ledger(struct server_monitor *m, long long milliseconds)
{
	m->with_ledger = true;
	server_monitor_poll(m, milliseconds);
}

void server_monitor_answer(struct server_monitor *m, const struct peer_question *question)
{
	if (m->question_count < SERVER_JOB_QUESTIONS)
		m->questions[m->question_count++] = *question;
	server_monitor_poll(m, SERVER_MONITOR_POLL_MS);
}

void server_monitor_request(struct server_monitor *m, struct server_request *request,
			    long long milliseconds)
{
	if (m->request_count == SERVER_MONITOR_REQUESTS) {
		server_answer(request, -EBUSY, "too many concurrent monitors");
		return;
	}
	m->requests[m->request_count++] =
		(struct server_monitor_request){request, deadline_in(milliseconds)};
	if (!m->job)
		server_monitor_poll(m, milliseconds);
}

void server_monitor_set_read_only(struct server_monitor *m, struct sql **sql)
{
	if (!m->sql)
		m->sql = TAKE(*sql);
	m->view.read_only = true;
}

void server_monitor_close(struct server_monitor *m)
{
	blocking_job_abandon(&m->job);
	server_monitor_forget(m);
	sql_close(&m->sql);
	view_release(&m->view);
}
