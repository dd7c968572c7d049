// SPDX-License-Identifier: BSD-3-Clause
/*
 * The write fence stops writes on the local server when another node may be promoted.
 *
 * An election requires quorum and a new ring without this node. A primary therefore refuses writes
 * when it loses quorum, cannot confirm quorum within the time a ring takes to form
 * (cluster/ring_timing.h), or learns of a later epoch. This works even if Pacemaker and Corosync
 * hang. After a restart of the cluster stack, the probe may resume writes.
 *
 * Semi-synchronous replication already protects acknowledged commits, because replicas stop
 * acknowledging before they vote. The fence keeps clients from hanging or reading stale data, and
 * discards unreplicated commits whose clients get an error. With write_fence=false, only a later epoch
 * stops writes, and the time without quorum is recorded for roles/primary.c.
 */

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "cluster/quorum.h"
#include "daemon/blocking_job.h"
#include "mysql/decide.h"
#include "mysql/roles/roles.h"
#include "mysql/watcher/private.h"

#define SERVER_RESTART_TIMEOUT_MS 120000

static void write_fence_mark_writes_stopped(struct watcher *w)
{
	w->write_fence.stopping_writes_since_ms = -1;
	w->write_fence.server_killed = w->write_fence.primary_replaced = false;
	/* Only the return of quorum clears this flag. With quorum, the next monitor reports the demotion. */
	w->write_fence.fenced = !quorum_is_confirmed(w->quorum);
}

static void write_fence_kill_server(struct watcher *w, const char *why)
{
	if (w->write_fence.server_killed || w->server.pidfd < 0)
		return;
	log_line(&w->log, LOG_WARNING, "killing the server: %s", why);
	w->write_fence.server_killed = true;
	if (syscall(SYS_pidfd_send_signal, w->server.pidfd, SIGKILL, NULL, 0) < 0)
		log_line(&w->log, LOG_ERR, "cannot send SIGKILL to the database server: %s",
			 strerror(errno));
}

/* Refuses writes and waits for pending commits. Runs in a job. */
static int write_fence_make_read_only(struct server_job *job)
{
	int r = server_job_connect(job);

	if (!r)
		r = demote_stop_writes(&job->ctx, job->server_pid);
	/*
	 * No commit is waiting any more. If semi-synchronous commits stayed enabled, they would
	 * block the applier once this server is a replica.
	 */
	return r ? r : source_set_semisync(&job->ctx, false);
}

static void write_fence_on_writes_stopped(struct watcher *w, struct server_job *job)
{
	w->exclusive_server_job = NULL;
	if (w->write_fence.server_killed)
		return; /* write_fence_restart_killed_server() follows */
	if (job->result == -ESRCH || job->server_pid != w->server.pid) {
		write_fence_mark_writes_stopped(w);
		return;
	}
	if (job->result) {
		write_fence_kill_server(w, job->ocf_call.fault.reason);
		return;
	}
	log_line(&w->log, LOG_WARNING, "the server is read-only and all clients are disconnected");
	write_fence_mark_writes_stopped(w);
	if (!w->server.sql)
		w->server.sql = TAKE_PTR(job->ctx.sql);
	w->server.status.read_only = true;
	watcher_defer(w, TASK_BROADCAST_REPORT | TASK_POLL);
}

/*
 * Lowers the promotion score: when partitions merge, Pacemaker finds two primaries and keeps the one
 * with the higher score, which must not be this one.
 */
static void write_fence_lower_score(struct watcher *w)
{
	char score[16];

	(void)snprintf(score, sizeof(score), "%d", w->write_fence.score_while_fenced);
	async_attribute_set(&w->write_fence.promotion_score, score);
	async_attribute_resend(&w->write_fence.promotion_score); /* the agent may have changed it */
}

/*
 * Tells the agent about the fence, and about the low score so that it later restores the normal one.
 * The run record is locked while an operation runs, so every step retries this.
 */
static void write_fence_inform_agent(struct watcher *w)
{
	enum recorded_role role;

	if (run_record_store(&w->ocf_call, score, w->write_fence.score_while_fenced) == -ETIMEDOUT)
		return;
	call_load_state_file(&w->ocf_call);
	role = run_record_get(&w->ocf_call, role);
	if (role == RECORDED_ROLE_ACTIVE &&
	    run_record_store(&w->ocf_call, write_fenced, true) == -ETIMEDOUT)
		return;
	w->write_fence.agent_not_yet_informed = false;
	if (role)
		write_fence_lower_score(w);
}

static void write_fence_stop_writes(struct watcher *w, const struct write_fence_facts *facts)
{
	struct write_fence *f = &w->write_fence;
	struct server_job plan = {.run = write_fence_make_read_only,
				  .done = write_fence_on_writes_stopped};

	log_line(&w->log, LOG_WARNING, "refusing writes: %s",
		 facts->primary_replaced ? "another node is the primary" :
		 facts->quorum_lost	 ? "quorum is lost" :
					   "quorum was not confirmed in time");
	f->stopping_writes_since_ms = clock_ms(CLOCK_MONOTONIC);
	loop_timer_set(&f->kill_server_timer, facts->kill_server_after_ms);
	/* With two primaries, any positive score would have a replaced one promoted again. */
	f->score_while_fenced = facts->primary_replaced ? SCORE_UNPROMOTABLE : SCORE_LAST_RESORT;
	write_fence_lower_score(w);
	plan.ctx.sql = TAKE_PTR(w->server.sql);
	if (server_job_start(w, &plan, facts->kill_server_after_ms, &w->exclusive_server_job))
		write_fence_kill_server(w, "cannot start a thread");
	background_monitor_cancel(w);
	f->agent_not_yet_informed = true;
	watcher_defer(w, TASK_BROADCAST_REPORT);
}

static bool write_fence_is_armed(const struct watcher *w)
{
	return w->uses_elections && w->config->write_fence && w->write_fence.quorum_required;
}

bool write_fence_is_imminent(const struct watcher *w)
{
	return w->write_fence.stopping_writes_since_ms >= 0 ||
	       (write_fence_is_armed(w) && !quorum_is_confirmed(w->quorum));
}

bool write_fence_was_isolated(const struct watcher *w)
{
	return isolation_is_recent(&w->write_fence.isolation, clock_ms(CLOCK_MONOTONIC));
}

void write_fence_enforce(struct watcher *w)
{
	const struct quorum_status *quorum = w->quorum ? quorum_status(w->quorum) : NULL;
	struct write_fence *f = &w->write_fence;
	const long long since = f->stopping_writes_since_ms;
	const struct write_fence_facts facts = {
		.writable = server_is_writable(w),
		.may_trigger = write_fence_is_armed(w),
		.quorum_confirmed = w->quorum && quorum_is_confirmed(w->quorum),
		.quorum_lost = f->corosync_gone ||
			       (quorum && quorum->connected && !quorum->quorate),
		.quorum_grace_expired = w->quorum && quorum_grace_is_expired(w->quorum),
		.primary_replaced = f->primary_replaced,
		.stop_writes_elapsed_ms = since < 0 ? -1 : clock_ms(CLOCK_MONOTONIC) - since,
		.kill_server_after_ms = w->config->retire_timeout,
	};
	const enum write_fence_decision decision = write_fence_decide(&facts);

	if (!w->config->write_fence && f->quorum_required)
		isolation_update(&f->isolation, &facts, clock_ms(CLOCK_MONOTONIC));
	/* The server is a primary again, so cancel any pending update that lowers its score. */
	if (facts.writable && facts.stop_writes_elapsed_ms < 0) {
		async_attribute_release(&f->promotion_score);
		f->agent_not_yet_informed = false;
	}
	if (decision == WRITE_FENCE_STOP_WRITES)
		write_fence_stop_writes(w, &facts);
	else if (decision == WRITE_FENCE_KILL)
		write_fence_kill_server(w, "writes did not stop within retire_timeout");
	if (f->agent_not_yet_informed)
		write_fence_inform_agent(w);
}

static void write_fence_on_timer(void *data)
{
	write_fence_enforce(data);
}

void write_fence_on_poll_done(struct watcher *w)
{
	const struct repl_state *repl = &w->server.repl;
	const long long epoch = w->server.datadir_state.repl.epoch;

	w->write_fence.primary_replaced =
		w->uses_elections && server_is_writable(w) &&
		(peer_reports_max_epoch(&w->reports) > epoch ||
		 (repl->epoch > epoch && strcmp(repl->primary, w->local_node) != 0));
	write_fence_enforce(w);
}

void write_fence_on_quorum_changed(struct watcher *w, unsigned events)
{
	struct write_fence *f = &w->write_fence;

	if (events & QUORUM_DISCONNECTED)
		f->corosync_gone = true;
	if (!(events & QUORUM_CONFIRMED))
		return;
	if (f->fenced)
		report_resource_failure(w, "this node was the primary when quorum was lost");
	f->quorum_required = true;
	f->corosync_gone = f->fenced = false;
}

static void write_fence_on_server_restarted(struct watcher *w, struct server_job *job)
{
	write_fence_mark_writes_stopped(w);
	server_job_on_recovery_done(w, job);
}

/* The run record holds a role only while the resource is started on this node. */
void write_fence_restart_killed_server(struct watcher *w)
{
	call_load_state_file(&w->ocf_call);
	blocking_job_abandon(&w->exclusive_server_job);
	if (!run_record_get(&w->ocf_call, role) ||
	    server_job_start_recovery(w, SERVER_RESTART_TIMEOUT_MS,
				      write_fence_on_server_restarted))
		write_fence_mark_writes_stopped(w);
}

void write_fence_init(struct watcher *w)
{
	char name[ATTRIBUTE_NAME_MAX];

	/* Pacemaker's daemons pass the name of the cluster layer on in their environment. */
	w->write_fence.quorum_required = getenv("HA_cluster_type") || getenv("PCMK_cluster_type");
	w->write_fence.stopping_writes_since_ms = -1;
	(void)snprintf(name, sizeof(name), "master-%s", w->resource);
	async_attribute_init(&w->write_fence.promotion_score, w->loop, name);
	loop_timer_init(&w->write_fence.kill_server_timer, w->loop, write_fence_on_timer, w);
}
