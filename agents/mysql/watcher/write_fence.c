// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/write_fence.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/fault.h"
#include "cluster/quorum.h"
#include "daemon/blocking_job.h"
#include "mysql/config.h"
#include "mysql/watcher/environment.h"
#include "mysql/watcher/server_job.h"

#define WRITE_FENCE_START_MS 120000	/* time for a server that the fence killed to restart */
#define WRITE_FENCE_RECOVERY_MS 3600000 /* time limit of a crash recovery */
#define WRITE_FENCE_SCORE "5" /* promotion score of a primary that may have been replaced */

enum write_fence_decision write_fence_decide(const struct write_fence_view *view,
					     long long *ret_wait)
{
	*ret_wait = -1;
	if (view->retiring >= 0) {
		if (view->shut)
			return WRITE_FENCE_IDLE;
		if (view->retiring >= view->bound)
			return WRITE_FENCE_KILL;
		*ret_wait = view->bound - view->retiring;
		return WRITE_FENCE_STOP_WRITES;
	}
	if (!view->writes || !view->watched)
		return WRITE_FENCE_IDLE;
	return view->lost || view->expired || view->replaced ? WRITE_FENCE_STOP_WRITES :
							       WRITE_FENCE_IDLE;
}

static struct write_fence_facts write_fence_read(const struct write_fence *f)
{
	struct write_fence_facts facts = {.pidfd = -1};

	f->ops->read(&facts, f->data);
	return facts;
}

static struct write_fence_view write_fence_view(const struct write_fence *f)
{
	const struct mysql_config *config = f->env->call.config;
	const struct write_fence_facts facts = write_fence_read(f);
	const long long now = environment_now();

	return (struct write_fence_view){
		.writes = facts.writes,
		.watched = f->env->clustered && config->write_fence && f->armed,
		.lost = f->gone || facts.lost,
		.expired = facts.expired,
		.replaced = f->replaced,
		.retiring = f->retiring_since < 0 ? -1 : now - f->retiring_since,
		.bound = config->retire_timeout,
	};
}

/* Records that writes have stopped, and resets the state for the next decision. */
static void write_fence_end(struct write_fence *f)
{
	f->retiring_since = -1;
	f->killed = f->replaced = false;
	f->fenced = true;
}

static void write_fence_kill(struct write_fence *f, const char *why)
{
	const struct write_fence_facts facts = write_fence_read(f);

	if (f->killed || facts.pidfd < 0)
		return;
	log_line(&f->env->log, LOG_WARNING, "killing the server: %s", why);
	f->killed = true;
	if (syscall(SYS_pidfd_send_signal, facts.pidfd, SIGKILL, NULL, 0) < 0)
		log_line(&f->env->log, LOG_ERR, "cannot send SIGKILL to the database server: %s",
			 strerror(errno));
}

static void write_fence_stopped(struct server_job *job, void *data)
{
	struct write_fence *f = data;

	f->job = NULL;
	if (f->killed)
		return; /* write_fence_server_died() follows */
	if (job->result == -ESRCH || job->server != write_fence_read(f).server) {
		write_fence_end(f);
		return;
	}
	if (job->result) {
		write_fence_kill(f, job->call.fault.reason);
		return;
	}
	log_line(&f->env->log, LOG_WARNING,
		 "the server is read-only and all clients are disconnected");
	write_fence_end(f);
	f->ops->stopped(&job->ctx.sql, f->data);
}

/*
 * When partitions merge, Pacemaker finds two primaries and keeps the one with the higher score,
 * which must not be this one. The low score is also saved in the run record, so that the agent
 * later notices the difference and restores the normal score.
 */
static void write_fence_lower_score(struct write_fence *f)
{
	call_load_record(&f->env->call);
	call_keep(&f->env->call, "score", WRITE_FENCE_SCORE);
	attribute_set(&f->score, WRITE_FENCE_SCORE);
	attribute_again(&f->score); /* the agent may have changed it meanwhile */
}

static void write_fence_stop_writes(struct write_fence *f, const struct write_fence_view *view)
{
	const struct deadline deadline = deadline_in(view->bound);
	struct server_job *job;

	if (f->retiring_since >= 0)
		return;
	log_line(&f->env->log, LOG_WARNING, "refusing writes: %s",
		 view->replaced ? "another node is the primary" :
		 view->lost	? "quorum is lost" :
				  "quorum was not confirmed in time");
	f->retiring_since = environment_now();
	write_fence_lower_score(f);
	job = server_job_new(&f->env->call, &deadline);
	if (!job) {
		write_fence_kill(f, "out of memory");
		return;
	}
	job->act = server_job_stop_writes;
	job->done = write_fence_stopped;
	job->data = f;
	job->server = write_fence_read(f).server;
	job->ctx.sql = f->ops->take_sql(f->data);
	if (server_job_start(f->env->loop, job, &f->job))
		write_fence_kill(f, "cannot start a thread");
	f->ops->begun(f->data);
}

void write_fence_step(struct write_fence *f)
{
	struct write_fence_view view;
	long long wait = -1;

	/* The server is a primary again, so cancel any pending update that lowers its score. */
	if (write_fence_read(f).writes && f->retiring_since < 0)
		attribute_release(&f->score);
	view = write_fence_view(f);
	switch (write_fence_decide(&view, &wait)) {
	case WRITE_FENCE_IDLE:
		break;
	case WRITE_FENCE_STOP_WRITES:
		write_fence_stop_writes(f, &view);
		view = write_fence_view(f);
		(void)write_fence_decide(&view, &wait);
		break;
	case WRITE_FENCE_KILL:
		write_fence_kill(f, "writes did not stop within retire_timeout");
		break;
	}
	if (wait >= 0)
		(void)loop_timer_set(&f->timer, wait);
	else
		loop_timer_clear(&f->timer);
}

static void write_fence_due(void *data)
{
	write_fence_step(data);
}

bool write_fence_take_signs(struct write_fence *f, unsigned signs)
{
	const bool fenced = f->fenced;

	if (signs & QUORUM_GONE)
		f->gone = true;
	if (!(signs & QUORUM_BACK))
		return false;
	f->armed = true;
	f->gone = f->fenced = false;
	return fenced;
}

static void write_fence_restarted(struct server_job *job, void *data)
{
	struct write_fence *f = data;

	f->job = NULL;
	if (job->result)
		log_line(&f->env->log, LOG_WARNING, "cannot restart the server: %s",
			 job->call.fault.reason);
	else
		log_line(&f->env->log, LOG_INFO, "restarted the server as a replica");
	write_fence_end(f);
	f->ops->restarted(f->data);
}

/*
 * Restarts the killed server, but only if the resource is started on this node, as shown by a role
 * in the run record.
 */
static void write_fence_restart(struct write_fence *f)
{
	const struct deadline deadline = deadline_in(WRITE_FENCE_START_MS);
	struct server_job *job;

	call_load_record(&f->env->call);
	job = record_get(&f->env->call.record, "role") ? server_job_new(&f->env->call, &deadline) :
							 NULL;
	blocking_job_abandon(&f->job);
	if (!job) {
		write_fence_end(f);
		return;
	}
	job->act = server_job_recover;
	job->done = write_fence_restarted;
	job->data = f;
	if (server_job_start(f->env->loop, job, &f->job))
		write_fence_end(f);
}

bool write_fence_server_died(struct write_fence *f)
{
	if (!f->killed)
		return false;
	write_fence_restart(f);
	return true;
}

static void write_fence_recovered(struct server_job *job, void *data)
{
	struct write_fence *f = data;

	f->job = NULL;
	if (job->result)
		log_line(&f->env->log, LOG_WARNING,
			 "cannot restart the database server after its crash: %s",
			 job->call.fault.reason);
	else
		log_line(&f->env->log, LOG_INFO, "restarted the database server after its crash");
	f->ops->restarted(f->data);
}

int write_fence_recover(struct write_fence *f)
{
	const struct deadline deadline = deadline_in(WRITE_FENCE_RECOVERY_MS);
	struct server_job *job = f->job ? NULL : server_job_new(&f->env->call, &deadline);

	if (!job)
		return f->job ? 0 : -ENOMEM;
	job->act = server_job_recover;
	job->done = write_fence_recovered;
	job->data = f;
	return server_job_start(f->env->loop, job, &f->job);
}

bool write_fence_is_busy(const struct write_fence *f)
{
	return f->job != NULL;
}

/* Pacemaker's daemons pass the name of the cluster layer on in their environment. */
static bool write_fence_has_cluster(void)
{
	return getenv("HA_cluster_type") || getenv("PCMK_cluster_type");
}

void write_fence_init(struct write_fence *f, struct environment *env,
		      const struct write_fence_ops *ops, void *data)
{
	char name[ATTRIBUTE_NAME_MAX];

	*f = (struct write_fence){.env = env,
				  .ops = ops,
				  .data = data,
				  .armed = write_fence_has_cluster(),
				  .retiring_since = -1};
	(void)snprintf(name, sizeof(name), "master-%s", env->resource);
	attribute_init(&f->score, env->loop, name);
	loop_timer_init(&f->timer, env->loop, write_fence_due, f);
}

void write_fence_close(struct write_fence *f)
{
	blocking_job_abandon(&f->job);
	loop_timer_clear(&f->timer);
	attribute_release(&f->score);
}
