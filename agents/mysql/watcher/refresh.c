// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs the agent's monitor from the watcher, so that a stalled primary, a changed in-sync set or a
 * blocked applier is handled within seconds instead of at Pacemaker's next interval.
 *
 * A refresh is a child process ("quorate-mysql refresh") that takes the instance lock like any monitor.
 * It updates the replication state and the node attributes, and never reports a failure.
 */

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "daemon/child.h"
#include "daemon/ready.h"
#include "mysql/observe.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"
#include "ocf/agent.h"
#include "ocf/role.h"

#define REFRESH_MS 15000
#define REFRESH_PASSWORD_MAX 4096

/* Intervals between refreshes while nothing changes. */
#define REFRESH_URGENT_MS 1
#define REFRESH_JOINING_MS 1500
#define REFRESH_REPLICA_MS 30000
#define REFRESH_PRIMARY_MS 10000 /* only a query notices that the CIB option has changed */

/* Returns a hash of everything that can change the result of the agent's monitor. */
static uint64_t refresh_hash(const struct watcher *w)
{
	const struct local_server *s = &w->server;
	const struct view *v = &s->view;
	const long long own[] = {s->pid,	  s->result,	   s->found.verdict,
				 s->ledger.epoch, v->read_only,	   v->receiving,
				 v->applying,	  v->blocked,	   v->saturated,
				 v->semi_writer,  v->semi_clients, v->event_changes,
				 v->problem,	  v->hold,	   v->step_down,
				 v->outdated,	  s->stalled,	   s->found.caught_up};
	uint64_t hash = hash_more(hash_text(v->copy), own, sizeof(own));

	for (size_t i = 0; i < w->reports.count; i++) {
		const struct peer_report *r = &w->reports.entries[i].report;
		const long long peer[] = {
			w->reports.entries[i].node, r->state,	r->vote.epoch, r->semi,
			(long long)r->sync.count,   r->settled, r->errant > 0, r->copying};

		hash = hash_more(hash, peer, sizeof(peer));
	}
	return hash;
}

static long long refresh_interval(const struct watcher *w)
{
	const struct local_server *s = &w->server;
	const long long replicas = (long long)s->ledger.sync.count - 1;

	if (!poll_is_writable(w))
		return s->view.outdated && s->ledger.epoch == s->state.ledger.epoch ?
			       REFRESH_JOINING_MS :
			       REFRESH_REPLICA_MS;
	if (s->stalled || s->view.semi_clients < replicas || (replicas && !s->view.semi_writer))
		return REFRESH_URGENT_MS;
	return s->view.semi_clients > replicas ? REFRESH_JOINING_MS : REFRESH_PRIMARY_MS;
}

static void refresh_done(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->refresh.child = NULL;
	if (status)
		w->refresh.handled = 0; /* try again */
	write_fence_step(w);		/* the instance lock is free */
	if (w->failure.pending)
		failure_report_send(w, TAKE(w->failure.pending));
}

/* replication_passwd is passed through a pipe, which keeps it out of /proc/PID/environ. */
static void refresh_start(struct watcher *w)
{
	static const struct child_ops ops = {.done = refresh_done};
	const char *password = w->config->replication_passwd;
	char program[READY_PATH_MAX];
	const char *const argv[] = {program, OBSERVE_REFRESH, NULL};
	const struct child_plan plan = {.argv = argv,
					.input = password,
					.input_length = password ? strlen(password) : 0,
					.milliseconds = REFRESH_MS,
					.ops = &ops,
					.data = w};
	struct fault fault = FAULT_INIT;

	if (ready_find("quorate-mysql", program, &fault) ||
	    child_start(w->loop, &plan, &w->refresh.child, &fault))
		log_line(&w->log, LOG_WARNING,
			 "cannot start the background monitor (quorate-mysql refresh): %s",
			 fault.reason);
}

/* A change counts once it has lasted for one tick, which keeps a refresh out of a failover's way. */
void refresh_tick(struct watcher *w)
{
	const uint64_t hash = refresh_hash(w);
	const bool changed = hash != w->refresh.handled && hash == w->refresh.seen;
	const long long now = watcher_now();

	w->refresh.seen = hash;
	if (w->refresh.child || !(changed || now - w->refresh.started >= refresh_interval(w)))
		return;
	w->refresh.handled = hash;
	w->refresh.started = now;
	refresh_start(w);
}

void refresh_cancel(struct watcher *w)
{
	if (w->refresh.child)
		(void)kill(-child_pid(w->refresh.child), SIGKILL);
	w->refresh.handled = 0;
}

int refresh_run(void)
{
	AUTO_BUF struct buf password = BUF_INIT;
	struct call call;
	int r = call_init(&call, &agent, OBSERVE_REFRESH);

	call.deadline = deadline_in(REFRESH_MS);
	if (!r)
		r = file_read_open(STDIN_FILENO, REFRESH_PASSWORD_MAX, &password);
	if (!r && password.length)
		r = setenv("OCF_RESKEY_replication_passwd", password.data, 1);
	if (!r)
		r = call_load(&call);
	/*
	 * Skip the refresh after the write fence has stopped this primary: the probe that may make
	 * it writable again needs the instance lock.
	 */
	if (!r && record_get(&call.record, "role") && !record_get(&call.record, RECORD_FENCED))
		r = role_monitor(&call);
	call_release(&call);
	return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
