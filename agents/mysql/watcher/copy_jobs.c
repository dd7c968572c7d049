// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/copy_jobs.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/hash.h"
#include "daemon/child.h"
#include "daemon/ready.h"
#include "daemon/retry.h"
#include "host/privileges.h"
#include "mysql/copy/copy_process.h"
#include "mysql/progress.h"
#include "mysql/watcher/private.h"

#define COPY_JOBS_PROGRAM "quorate-mysql"
#define COPY_JOBS_RETRY_MS 10000 /* initial retry delay */
#define COPY_JOBS_RETRY_MAX_MS 640000
#define COPY_JOBS_LINE_MAX 512
#define COPY_JOBS_PREPARE "prepare" /* a phase without progress counters */

/*
 * The capabilities that a copy process needs to read all of the server's files and switch to its
 * user.
 */
static const struct privileges copy_job_privileges = {
	.capabilities = PRIVILEGE(CAP_CHOWN) | PRIVILEGE(CAP_DAC_OVERRIDE) |
			PRIVILEGE(CAP_DAC_READ_SEARCH) | PRIVILEGE(CAP_FOWNER) |
			PRIVILEGE(CAP_FSETID) | PRIVILEGE(CAP_SETGID) | PRIVILEGE(CAP_SETUID) |
			PRIVILEGE(CAP_NET_BIND_SERVICE) | PRIVILEGE(CAP_IPC_LOCK) |
			PRIVILEGE(CAP_SYS_PTRACE) | PRIVILEGE(CAP_SYS_RESOURCE),
	.sealed = true};

struct copy_job {
	struct copy_jobs *jobs;
	const char *name; /* subcommand */
	struct child *child;
	bool cancelled; /* the child was killed */
	bool active;	/* a transfer is in progress */
	struct copy_status status;
	struct progress progress;
	struct buf line; /* incomplete input line */
	char error[256];
	struct retry retry;
	uint64_t password; /* hash of the password that the child was given */
};

struct copy_jobs {
	struct watcher *watcher;
	struct copy_job donor, joiner;
	bool wanted; /* a full copy has been requested */
	/* The copy has been received, and waits for Pacemaker to restart the instance. */
	bool complete;
};

static void copy_job_print(const struct copy_job *job, struct buf *text)
{
	const bool prepares = !strcmp(job->status.phase, COPY_JOBS_PREPARE);

	buf_addf(text, "%sfull copy ", text->length ? "; " : "");
	if (!job->active)
		buf_addf(text, "is wanted%s%s", *job->error ? ", and failed: " : "", job->error);
	else if (prepares)
		buf_addf(text, "of %s: received, preparing the backup", job->status.peer);
	else
		buf_addf(text, "%s %s: ", job == &job->jobs->donor ? "for" : "of",
			 job->status.peer);
	if (job->active && !prepares)
		progress_print(&job->progress, deadline_now(), text);
}

static void copy_job_log_progress(struct copy_job *job)
{
	AUTO_BUF struct buf text = BUF_INIT;

	copy_job_print(job, &text);
	log_line(&job->jobs->watcher->log, LOG_INFO, "%s", text.data);
}

static void copy_job_read_line(struct copy_job *job, const char *text)
{
	struct copy_status status;

	if (!strcmp(text, "idle"))
		job->active = false;
	if (!strncmp(text, "failed ", 7))
		(void)snprintf(job->error, sizeof(job->error), "%s", text + 7);
	if (copy_process_parse_status(text, &status))
		return;
	if (!job->active || strcmp(status.phase, job->status.phase) != 0) {
		job->progress = progress_begin(PROGRESS_BYTES, status.total);
		job->active = true;
	}
	job->status = status;
	job->progress.done = status.done;
	job->progress.total = status.total;
	if (progress_is_due(&job->progress, deadline_now()))
		copy_job_log_progress(job);
}

static void copy_job_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct copy_job *job = data;

	for (size_t i = 0; i < length; i++) {
		if (bytes[i] != '\n') {
			if (job->line.length < COPY_JOBS_LINE_MAX)
				buf_add(&job->line, &bytes[i], 1);
			continue;
		}
		if (!errors)
			copy_job_read_line(job, job->line.data);
		buf_clear(&job->line);
	}
}

void copy_jobs_request_restart(const struct copy_jobs *jobs)
{
	if (jobs && jobs->complete && !jobs->watcher->failure.delivered)
		failure_report_send(jobs->watcher,
				    "a full copy is complete; restarting to install it");
}

static void copy_job_ended(int status, bool late, void *data)
{
	struct copy_job *job = data;
	struct copy_jobs *jobs = job->jobs;

	job->child = NULL;
	job->active = false;
	if (job->cancelled) {
		job->cancelled = false;
		(void)loop_timer_set(&job->retry.timer, 0);
		return;
	}
	if (!status && job == &jobs->joiner) {
		jobs->wanted = false;
		jobs->complete = true;
		jobs->watcher->failure.delivered = false;
		copy_jobs_request_restart(jobs);
		return;
	}
	if (!*job->error)
		(void)snprintf(job->error, sizeof(job->error), "the process was terminated");
	log_line(&jobs->watcher->log, LOG_WARNING, "cannot %s a full copy: %s", job->name,
		 job->error);
	retry_later(&job->retry);
}

/* The password goes over a pipe, since the watcher has removed it from its environment. */
static int copy_job_launch(struct copy_job *job, struct call *call)
{
	static const struct child_ops ops = {.output = copy_job_output, .done = copy_job_ended};
	struct watcher *w = job->jobs->watcher;
	char program[READY_PATH_MAX];
	const char *const argv[] = {program, job->name, NULL};
	struct child_plan plan = {
		.argv = argv, .most = &copy_job_privileges, .ops = &ops, .data = job};
	struct context ctx = {.config = w->config, .fault = &call->fault};
	int r = ready_find(COPY_JOBS_PROGRAM, program, &call->fault);

	if (!r)
		r = context_read_password(&ctx);
	if (r)
		return r;
	job->password = hash_text(ctx.password);
	plan.input = ctx.password;
	plan.input_length = strlen(ctx.password);
	job->active = false;
	*job->error = '\0';
	buf_clear(&job->line);
	r = child_start(w->loop, &plan, &job->child, &call->fault);
	context_close(&ctx);
	return r;
}

static void copy_job_start(struct copy_job *job)
{
	struct watcher *w = job->jobs->watcher;
	struct call call = w->call;

	if (!copy_job_launch(job, &call))
		return;
	log_line(&w->log, LOG_WARNING, "cannot %s a full copy: %s", job->name, call.fault.reason);
	retry_later(&job->retry);
}

static void copy_job_due(void *data)
{
	struct copy_job *job = data;

	if (!job->child && (job == &job->jobs->donor || job->jobs->wanted))
		copy_job_start(job);
}

static void copy_job_init(struct copy_job *job, struct copy_jobs *jobs, const char *name)
{
	job->jobs = jobs;
	job->name = name;
	job->line = BUF_INIT;
	retry_init(&job->retry, jobs->watcher->loop, COPY_JOBS_RETRY_MS, COPY_JOBS_RETRY_MAX_MS,
		   copy_job_due, job);
}

int copy_jobs_open(struct watcher *w)
{
	struct copy_jobs *jobs;

	if (!w->clustered || w->config->resync == RESYNC_NONE)
		return 0;
	jobs = calloc(1, sizeof(*jobs));
	if (!jobs)
		return -ENOMEM;
	jobs->watcher = w;
	copy_job_init(&jobs->donor, jobs, "donate");
	copy_job_init(&jobs->joiner, jobs, "receive");
	if (w->config->resync == RESYNC_BACKUP)
		(void)loop_timer_set(&jobs->donor.retry.timer, 0);
	w->copies = jobs;
	return 0;
}

/* Does not wait for the process, which may be blocked on the data disk. */
static void copy_job_cancel(struct copy_job *job)
{
	job->cancelled = true;
	job->active = false;
	(void)kill(-child_pid(job->child), SIGKILL);
}

int copy_jobs_want(struct copy_jobs *jobs, bool wanted)
{
	if (!jobs)
		return -ENOENT;
	if (jobs->complete)
		return 0;
	jobs->wanted = wanted;
	if (!wanted && jobs->joiner.child)
		copy_job_cancel(&jobs->joiner);
	else if (wanted && !jobs->joiner.child && !jobs->joiner.retry.timer.set)
		(void)loop_timer_set(&jobs->joiner.retry.timer, 0);
	return 0;
}

void copy_jobs_check_password(struct copy_jobs *jobs, const char *password)
{
	if (!jobs || !*password || !jobs->donor.child || jobs->donor.active ||
	    jobs->donor.password == hash_text(password))
		return;
	copy_job_cancel(&jobs->donor);
}

bool copy_jobs_is_wanted(const struct copy_jobs *jobs)
{
	return jobs && (jobs->wanted || jobs->complete);
}

const char *copy_jobs_error(const struct copy_jobs *jobs)
{
	return jobs && jobs->wanted ? jobs->joiner.error : "";
}

void copy_jobs_retry(struct copy_jobs *jobs)
{
	*jobs->joiner.error = '\0';
	retry_worked(&jobs->joiner.retry);
	(void)loop_timer_set(&jobs->joiner.retry.timer, 0);
}

const struct copy_status *copy_jobs_receiving(const struct copy_jobs *jobs)
{
	return jobs && jobs->joiner.active ? &jobs->joiner.status : NULL;
}

void copy_jobs_print(const struct copy_jobs *jobs, struct buf *text)
{
	if (!jobs)
		return;
	if (jobs->joiner.active || jobs->wanted)
		copy_job_print(&jobs->joiner, text);
	if (jobs->donor.active)
		copy_job_print(&jobs->donor, text);
}

static void copy_job_close(struct copy_job *job)
{
	loop_timer_clear(&job->retry.timer);
	if (job->child)
		child_kill(&job->child);
	buf_release(&job->line);
}

void copy_jobs_close(struct copy_jobs **jobs)
{
	if (!*jobs)
		return;
	copy_job_close(&(*jobs)->donor);
	copy_job_close(&(*jobs)->joiner);
	free(*jobs);
	*jobs = NULL;
}
