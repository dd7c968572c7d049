// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/copy_jobs.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/hash.h"
#include "daemon/child.h"
#include "daemon/control.h"
#include "daemon/ready.h"
#include "daemon/retry.h"
#include "daemon/server.h"
#include "host/privileges.h"
#include "mysql/copy/copy_process.h"
#include "mysql/progress.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"

#define COPY_JOBS_PROGRAM "quorate-mysql"
#define COPY_JOBS_RETRY_MS 10000 /* initial retry delay */
#define COPY_JOBS_RETRY_MAX_MS 640000
#define COPY_JOBS_LINE_MAX 512
#define COPY_JOBS_PREPARE "prepare" /* a phase without progress counters */
#define REINIT_POLL_MS 500
#define REINIT_ANSWER_MS 10000
/* How long to wait for a watcher that is being restarted. */
#define REINIT_RESTART_MS 600000
#define REINIT_CATCHING_UP "catching up with the primary"
#define REINIT_IN_SYNC "in sync"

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
	struct copy_job donor, joiner, reinit, repair;
	bool wanted;   /* a full copy has been requested */
	bool complete; /* it has been received, and is not installed yet */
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
		job->progress = progress_begin(status.total);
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

/* A request and a repair are not retried: the administrator or a monitor repeats them. */
static void copy_job_failed(struct copy_job *job, const char *error)
{
	log_line(&job->jobs->watcher->log, LOG_WARNING, "cannot %s %s: %s", job->name,
		 job == &job->jobs->repair ? "this replica" : "a full copy", error);
	if (job == &job->jobs->donor || job == &job->jobs->joiner)
		retry_later(&job->retry);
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
	if (job == &jobs->repair) {
		jobs->complete = false;
		jobs->watcher->refresh.handled = 0;
	} else if (!status && job == &jobs->reinit) {
		*jobs->joiner.error = '\0';
		retry_worked(&jobs->joiner.retry);
		(void)loop_timer_set(&jobs->joiner.retry.timer, 0);
		jobs->watcher->refresh.handled = 0;
	} else if (!status && job == &jobs->joiner) {
		jobs->wanted = false;
		jobs->complete = true;
	}
	if (!status)
		return;
	if (!*job->error)
		(void)snprintf(job->error, sizeof(job->error), "the process was terminated");
	copy_job_failed(job, job->error);
}

/* The password goes over a pipe, since the watcher has removed it from its environment. */
static int copy_job_launch(struct copy_job *job, struct call *call)
{
	static const struct child_ops ops = {.output = copy_job_output, .done = copy_job_ended};
	struct watcher *w = job->jobs->watcher;
	char program[READY_PATH_MAX];
	const char *const argv[] = {program, job->name, NULL};
	/* A repair starts the server, which needs the watcher's privileges. */
	struct child_plan plan = {.argv = argv,
				  .most = job == &job->jobs->repair ? NULL : &copy_job_privileges,
				  .ops = &ops,
				  .data = job};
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

static int copy_job_start(struct copy_job *job)
{
	struct call call = job->jobs->watcher->call;
	const int r = job->child ? 0 : copy_job_launch(job, &call);

	if (r)
		copy_job_failed(job, call.fault.reason);
	return r;
}

static void copy_job_due(void *data)
{
	struct copy_job *job = data;

	if (job == &job->jobs->donor || job->jobs->wanted)
		(void)copy_job_start(job);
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

	if (!w->clustered)
		return 0;
	jobs = calloc(1, sizeof(*jobs));
	if (!jobs)
		return -ENOMEM;
	jobs->watcher = w;
	copy_job_init(&jobs->donor, jobs, "donate");
	copy_job_init(&jobs->joiner, jobs, "receive");
	copy_job_init(&jobs->reinit, jobs, "request");
	copy_job_init(&jobs->repair, jobs, "repair");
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
	if (!jobs || jobs->watcher->config->resync == RESYNC_NONE)
		return -ENOENT;
	if (wanted && jobs->complete && !jobs->repair.child)
		return 0;
	jobs->wanted = wanted;
	jobs->complete = false;
	if (!wanted && jobs->joiner.child)
		copy_job_cancel(&jobs->joiner);
	else if (wanted && !jobs->joiner.child && !jobs->joiner.retry.timer.set)
		(void)loop_timer_set(&jobs->joiner.retry.timer, 0);
	return 0;
}

int copy_jobs_repair(struct copy_jobs *jobs)
{
	const bool copied = copy_jobs_is_wanted(jobs);

	if (!jobs || jobs->repair.child)
		return jobs ? 0 : -ENOENT;
	(void)copy_jobs_want(jobs, false);
	jobs->complete = copied;
	return copy_job_start(&jobs->repair);
}

bool copy_jobs_is_repairing(const struct copy_jobs *jobs)
{
	return jobs && jobs->repair.child;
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
	copy_job_close(&(*jobs)->reinit);
	copy_job_close(&(*jobs)->repair);
	free(*jobs);
	*jobs = NULL;
}

/* quorate-mysql reinit -------------------------------------------------------------------------- */

static int reinit_start(struct watcher *w, struct fault *fault)
{
	const struct local_server *m = &w->server;
	const char *obstacle = NULL;

	if (!w->copies || w->config->resync == RESYNC_NONE)
		obstacle = "set resync=backup (MariaDB) or resync=clone (MySQL) first";
	else if (!m->seen || m->result)
		obstacle = "the local server does not answer";
	else if (poll_is_writable(w))
		obstacle = "this node is the primary";
	else if (!m->ledger.epoch || m->view.no_primary)
		obstacle = "there is no primary to copy from";
	else if (w->copies->repair.child)
		obstacle = "the replica is being repaired";
	else if (copy_job_start(&w->copies->reinit))
		obstacle = "the watcher cannot start a process; see its log";
	return obstacle ? fault_set(fault, FAULT_GENERIC, -ENOTSUP, "%s", obstacle) : 0;
}

static const char *reinit_stage(struct watcher *w, const struct buf *copy)
{
	const struct local_server *m = &w->server;

	call_load_record(&w->call);
	if (w->copies && w->copies->reinit.child)
		return "checking that a copy is possible";
	if (copy->length && copy_jobs_is_wanted(w->copies))
		return copy->data;
	if (copy_jobs_is_wanted(w->copies) || context_is_repairing(&w->call))
		return "installing the copy";
	if (record_get(&w->call.record, RECORD_REINIT) ||
	    record_get(&w->call.record, RECORD_RESYNC))
		return "stopping replication";
	if (m->seen && m->found.verdict == DATA_VERIFIED &&
	    node_names_has(&m->ledger.sync, w->self))
		return REINIT_IN_SYNC;
	return REINIT_CATCHING_UP;
}

/*
 * The answer is "FILES STAGE", where FILES identifies the data files (ledger/watermark.h) and so shows
 * when the copy is installed.
 */
void reinit_answer(struct watcher *w, struct server_request *request, bool start)
{
	AUTO_BUF struct buf text = BUF_INIT, copy = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char files[WATERMARK_FILES_MAX];
	int r = start ? reinit_start(w, &fault) : 0;

	if (!r && w->copies && *w->copies->reinit.error)
		r = fault_set(&fault, FAULT_GENERIC, -EREMOTEIO, "%s; nothing was changed",
			      w->copies->reinit.error);
	if (!r && *copy_jobs_error(w->copies) && !w->copies->reinit.child)
		r = fault_set(&fault, FAULT_GENERIC, -EREMOTEIO,
			      "the full copy failed and will be retried: %s",
			      copy_jobs_error(w->copies));
	if (r) {
		server_answer_fault(request, r, &fault);
		return;
	}
	copy_jobs_print(w->copies, &copy);
	watermark_identify(w->config->datadir, files);
	buf_addf(&text, "%s %s", files, reinit_stage(w, &copy));
	server_answer(request, buf_error(&text), text.data);
}

/*
 * Sends a request to the watcher. It is retried while the watcher is restarting or, in an earlier
 * release, finds the instance lock busy.
 */
static int reinit_ask(const char *socket, bool start, struct buf *answer, struct fault *fault)
{
	const struct deadline timeout = deadline_in(REINIT_RESTART_MS);

	for (;;) {
		const struct deadline deadline = deadline_in(REINIT_ANSWER_MS);
		int r;

		buf_clear(answer);
		r = control_ask(socket, start ? "reinit" : "reinit progress", &deadline, answer,
				fault);
		if (!r || r == -EREMOTEIO || (start && r != -EBUSY) || deadline_passed(&timeout))
			return r;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
}

static int reinit_follow(const char *socket, struct fault *fault)
{
	AUTO_BUF struct buf first = BUF_INIT, answer = BUF_INIT, shown = BUF_INIT;
	int r = reinit_ask(socket, true, &first, fault);

	while (!r && !(r = reinit_ask(socket, false, &answer, fault))) {
		const size_t length = strcspn(answer.data, " ");
		const char *stage = answer.data + length + (answer.data[length] == ' ');
		const bool in_sync = !strcmp(stage, REINIT_IN_SYNC);

		if (!strncmp(first.data, answer.data, length) &&
		    (in_sync || !strcmp(stage, REINIT_CATCHING_UP)))
			return fault_set(
				fault, FAULT_GENERIC, -ECANCELED,
				"a failover or a restart cancelled the copy; the data are unchanged");
		if (strcmp(stage, shown.data) != 0) {
			(void)puts(stage);
			(void)fflush(stdout);
			buf_clear(&shown);
			buf_adds(&shown, stage);
		}
		if (in_sync)
			return 0;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
	return r;
}

int reinit_run(const char *socket)
{
	struct fault fault = FAULT_INIT;

	if (!reinit_follow(socket, &fault))
		return 0;
	(void)fprintf(stderr, "quorate-mysql: cannot reinitialize the replica: %s\n", fault.reason);
	return 1;
}
