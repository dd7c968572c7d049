// SPDX-License-Identifier: BSD-3-Clause
/*
 * Supervises the processes that work on a replica's data (copy/copy_process.h): a permanent donor,
 * which sends full copies to other nodes, a joiner, which runs while this node needs one, the check
 * before "quorate-mysql reinit", a repair, and on the primary the checksums for a replica's comparison.
 */

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "host/privileges.h"
#include "mysql/copy/rebuild.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"

#define COPY_RETRY_DELAY_MS 10000
#define COPY_RETRY_MAX_DELAY_MS 640000
#define COPY_JOB_OUTPUT_LINE_MAX 512
#define COPY_PHASE_PREPARE "prepare" /* a phase without progress counters */

/* Needed to read all of the server's files, and to start and kill programs as its user. */
static const struct privileges copy_job_privileges = {
	.capabilities = CAP_BIT(CAP_CHOWN) | CAP_BIT(CAP_DAC_OVERRIDE) |
			CAP_BIT(CAP_DAC_READ_SEARCH) | CAP_BIT(CAP_FOWNER) | CAP_BIT(CAP_FSETID) |
			CAP_BIT(CAP_KILL) | CAP_BIT(CAP_SETGID) | CAP_BIT(CAP_SETUID) |
			CAP_BIT(CAP_NET_BIND_SERVICE) | CAP_BIT(CAP_IPC_LOCK) |
			CAP_BIT(CAP_SYS_PTRACE) | CAP_BIT(CAP_SYS_RESOURCE),
	.no_new_privs = true};

static void copy_job_print_progress(const struct copy_job *job, struct buf *text)
{
	buf_addf(text, "%sfull copy ", text->length ? "; " : "");
	if (!job->transferring) {
		const char *link = rebuild_is_refusal(job->error) ? "; " : ", and failed: ";

		buf_addf(text, "is wanted%s%s", *job->error ? link : "", job->error);
	} else if (!strcmp(job->status.phase, COPY_PHASE_PREPARE)) {
		buf_addf(text, "of %s: received, preparing the backup", job->status.peer);
	} else {
		buf_addf(text, "%s %s: ", job == &job->watcher->copy_jobs.donor ? "for" : "of",
			 job->status.peer);
		progress_print(&job->progress, clock_ns(CLOCK_MONOTONIC), text);
	}
}

static void copy_job_handle_line(struct copy_job *job, const char *text)
{
	AUTO_BUF struct buf message = BUF_INIT;
	const long long now = clock_ns(CLOCK_MONOTONIC);
	struct copy_status status;

	if (!strcmp(text, "idle")) {
		/* The donor never exits successfully; an answered request shows that it works. */
		job->transferring = false;
		retry_reset(&job->retry);
	}
	if (!strncmp(text, "failed ", 7)) {
		job->was_allowed = !rebuild_is_refusal(text + 7);
		if (!job->was_allowed && strcmp(text + 7, job->error) != 0)
			log_line(&job->watcher->log, LOG_WARNING, "%s", text + 7);
		(void)snprintf(job->error, sizeof(job->error), "%s", text + 7);
	}
	if (copy_process_parse_status(text, &status))
		return;
	job->was_allowed = true;
	if (rebuild_is_refusal(job->error))
		*job->error = '\0';
	if (!job->transferring || strcmp(status.phase, job->status.phase) != 0)
		job->progress = (struct copy_progress){.started_at_ns = now, .logged_at_ns = now};
	job->transferring = true;
	job->status = status;
	job->progress.bytes_done = status.bytes_done;
	job->progress.bytes_total = status.bytes_total;
	if (!progress_log_is_due(&job->progress, now))
		return;
	copy_job_print_progress(job, &message);
	log_line(&job->watcher->log, LOG_INFO, "%s", message.data);
}

static void copy_job_on_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct copy_job *job = data;

	for (size_t i = 0; !errors && i < length; i++) {
		if (bytes[i] == '\n') {
			copy_job_handle_line(job, job->partial_line.data);
			buf_clear(&job->partial_line);
		} else if (job->partial_line.length < COPY_JOB_OUTPUT_LINE_MAX) {
			buf_add(&job->partial_line, &bytes[i], 1);
		}
	}
}

/* A request and a repair are not retried: the administrator or a monitor repeats them. */
static void copy_job_on_failure(struct copy_job *job, const char *error)
{
	struct watcher *w = job->watcher;

	if (rebuild_is_refusal(error)) { /* it has cost little, and was logged when it was new */
		retry_reset(&job->retry);
		retry_later(&job->retry);
		return;
	}
	log_line(&w->log, LOG_WARNING, "cannot %s %s: %s", job->subcommand, job->object, error);
	if (job != &w->copy_jobs.donor && job != &w->copy_jobs.joiner)
		return;
	retry_later(&job->retry);
	log_line(&w->log, LOG_INFO, "the next attempt to %s %s is in %lld s", job->subcommand,
		 job->object, job->retry.last_delay_ms / 1000);
}

static void copy_job_on_exit(int status, bool timed_out, void *data)
{
	struct copy_job *job = data;
	struct copy_jobs *jobs = &job->watcher->copy_jobs;

	job->child = NULL;
	job->transferring = false;
	if (job->cancelled) {
		job->cancelled = false;
		loop_timer_set(&job->retry.timer, 0);
		return;
	}
	if (job == &jobs->replica_repair) {
		jobs->copy_awaits_install = false;
		background_monitor_schedule(job->watcher);
	} else if (!status && job == &jobs->reinit_precheck) {
		*jobs->joiner.error = '\0';
		retry_reset(&jobs->joiner.retry);
		loop_timer_set(&jobs->joiner.retry.timer, 0);
		background_monitor_schedule(job->watcher);
	} else if (!status && job == &jobs->joiner) {
		jobs->copy_requested = false;
		jobs->copy_awaits_install = true;
		retry_reset(&job->retry);
	}
	if (!status)
		return;
	if (!*job->error)
		(void)snprintf(job->error, sizeof(job->error), "the process was terminated");
	copy_job_on_failure(job, job->error);
}

/* The password goes over a pipe, since the watcher has removed it from its environment. */
static int copy_job_start(struct copy_job *job)
{
	static const struct child_ops ops = {.on_output = copy_job_on_output,
					     .on_exited = copy_job_on_exit};
	struct watcher *w = job->watcher;
	struct fault fault = FAULT_INIT;
	AUTO_CONTEXT struct context ctx = {.config = w->config, .fault = &fault};
	/* A repair starts the server, which needs the watcher's privileges. */
	const struct child_options plan = {
		.argv = (const char *const[]){job->subcommand, NULL},
		.stdin_data = ctx.repl_password,
		.max_privileges = job == &w->copy_jobs.replica_repair ? NULL : &copy_job_privileges,
		.ops = &ops,
		.data = job};
	int r;

	if (job->child)
		return 0;
	r = context_read_repl_password(&ctx);
	if (!r) {
		job->password_hash = hash_text(ctx.repl_password);
		if (!rebuild_is_refusal(
			    job->error)) /* or the status would change at each attempt */
			*job->error = '\0';
		buf_clear(&job->partial_line);
		r = watcher_spawn_subcommand(w, plan, &job->child, &fault);
	}
	if (r)
		copy_job_on_failure(job, fault.reason);
	return r;
}

static void copy_job_on_retry(void *data)
{
	struct copy_job *job = data;
	const struct watcher *w = job->watcher;

	if (job == &w->copy_jobs.donor ||
	    (w->copy_jobs.copy_requested && w->config->resync != RESYNC_NONE))
		(void)copy_job_start(job);
}

static void copy_job_init(struct copy_job *job, struct watcher *w, const char *name,
			  const char *object)
{
	*job = (struct copy_job){
		.watcher = w, .subcommand = name, .object = object, .partial_line = BUF_INIT};
	retry_init(&job->retry, w->loop, COPY_RETRY_DELAY_MS, COPY_RETRY_MAX_DELAY_MS,
		   copy_job_on_retry, job);
}

void copy_jobs_init(struct watcher *w)
{
	copy_job_init(&w->copy_jobs.donor, w, "donate", "a full copy");
	copy_job_init(&w->copy_jobs.joiner, w, "receive", "a full copy");
	copy_job_init(&w->copy_jobs.reinit_precheck, w, "request", "a full copy");
	copy_job_init(&w->copy_jobs.replica_repair, w, "repair", "this replica");
	copy_job_init(&w->copy_jobs.row_checksums, w, "checksum", "rows for a replica");
	if (w->uses_elections && w->config->resync == RESYNC_MARIABACKUP)
		loop_timer_set(&w->copy_jobs.donor.retry.timer, 0);
}

/* Does not wait for the process, which may be blocked on the data disk. */
static void copy_job_cancel(struct copy_job *job)
{
	job->cancelled = true;
	job->transferring = false;
	(void)kill(-child_pid(job->child), SIGKILL);
}

int copy_jobs_set_copy_requested(struct watcher *w, bool requested)
{
	struct copy_jobs *jobs = &w->copy_jobs;

	if (!w->uses_elections)
		return -ENOENT;
	if (requested && jobs->copy_awaits_install && !jobs->replica_repair.child)
		return 0;
	if (!jobs->copy_requested && rebuild_is_refusal(jobs->joiner.error))
		*jobs->joiner.error = '\0';
	jobs->joiner.was_allowed &= jobs->copy_requested;
	jobs->copy_requested = requested;
	jobs->copy_awaits_install = false;
	if (!requested && jobs->joiner.child)
		copy_job_cancel(&jobs->joiner);
	else if (requested && !jobs->joiner.child && !jobs->joiner.retry.timer.is_armed)
		loop_timer_set(&jobs->joiner.retry.timer, 0);
	return 0;
}

int copy_jobs_start_replica_repair(struct watcher *w)
{
	const bool pending = copy_jobs_copy_is_pending(&w->copy_jobs);

	if (!w->uses_elections || w->copy_jobs.replica_repair.child)
		return w->uses_elections ? 0 : -ENOENT;
	(void)copy_jobs_set_copy_requested(w, false);
	w->copy_jobs.copy_awaits_install = pending;
	return copy_job_start(&w->copy_jobs.replica_repair);
}

void copy_jobs_start_row_checksums(struct copy_jobs *jobs)
{
	(void)copy_job_start(&jobs->row_checksums);
}

void copy_jobs_on_password_update(struct copy_jobs *jobs, const char *password)
{
	if (*password && jobs->donor.child && !jobs->donor.transferring &&
	    jobs->donor.password_hash != hash_text(password))
		copy_job_cancel(&jobs->donor);
}

bool copy_jobs_copy_is_pending(const struct copy_jobs *jobs)
{
	return jobs->copy_requested || jobs->copy_awaits_install;
}

bool copy_jobs_copy_may_be_refused(const struct watcher *w)
{
	return w->copy_jobs.copy_requested && w->config->resync != RESYNC_NONE &&
	       !w->copy_jobs.joiner.was_allowed;
}

const char *copy_jobs_joiner_error(const struct copy_jobs *jobs)
{
	return jobs->copy_requested ? jobs->joiner.error : "";
}

void copy_jobs_print_progress(const struct copy_jobs *jobs, struct buf *text)
{
	if (jobs->joiner.transferring || jobs->copy_requested)
		copy_job_print_progress(&jobs->joiner, text);
	if (jobs->donor.transferring)
		copy_job_print_progress(&jobs->donor, text);
}

/* quorate-mysql reinit -------------------------------------------------------------------------- */

/* The last poll may be older than a promotion or a demotion, but the run record is not. */
static bool instance_is_promoted(struct watcher *w)
{
	enum recorded_role role;

	call_load_state_file(&w->ocf_call);
	role = run_record_get(&w->ocf_call, role);
	return role == RECORDED_ROLE_NONE ? server_is_writable(w) : role == RECORDED_ROLE_ACTIVE;
}

static int reinit_start(struct watcher *w, struct fault *fault)
{
	const struct local_server *s = &w->server;
	const char *refusal = NULL;

	if (!w->uses_elections || w->config->resync == RESYNC_NONE)
		refusal = "set resync=backup (MariaDB) or resync=clone (MySQL) first";
	else if (!s->has_status || s->poll_error)
		refusal = "the local server does not answer";
	else if (instance_is_promoted(w))
		refusal = "this node is the primary";
	else if (!s->repl.epoch || s->status.primary_reports_not_writable)
		refusal = "there is no primary to copy from";
	else if (w->copy_jobs.replica_repair.child)
		refusal = "the replica is being repaired";
	else if (copy_job_start(&w->copy_jobs.reinit_precheck))
		refusal = "the watcher cannot start a process; see its log";
	return refusal ? fault_set(fault, FAULT_GENERIC, -ENOTSUP, "%s", refusal) : 0;
}

static const char *reinit_stage_text(struct watcher *w, const struct buf *copy)
{
	const struct local_server *s = &w->server;
	const bool pending = copy_jobs_copy_is_pending(&w->copy_jobs);

	call_load_state_file(&w->ocf_call);
	if (w->copy_jobs.reinit_precheck.child)
		return "checking that a copy is possible";
	if (copy->length && pending)
		return copy->data;
	if (pending || context_server_in_repair(&w->ocf_call) || !s->has_status)
		return "installing the copy";
	if (run_record_get(&w->ocf_call, reinit_requested) ||
	    run_record_get(&w->ocf_call, resync_reason))
		return "stopping replication";
	if (s->poll_results.data_consistency == DATA_COMPLETE &&
	    node_names_has(&s->repl.sync_set, w->local_node))
		return REINIT_STAGE_IN_SYNC;
	return REINIT_STAGE_CATCHING_UP;
}

/*
 * The answer is "FILES STAGE", where FILES identifies the data files (state/node_state.h) and so shows
 * when the copy is installed.
 */
void reinit_handle_request(struct watcher *w, struct control_request *request, bool start)
{
	const struct copy_jobs *jobs = &w->copy_jobs;
	AUTO_BUF struct buf text = BUF_INIT, copy = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r = start ? reinit_start(w, &fault) : 0;

	if (!r && *jobs->reinit_precheck.error)
		r = fault_set(&fault, FAULT_GENERIC, -EREMOTEIO, "%s; nothing was changed",
			      jobs->reinit_precheck.error);
	if (!r && *copy_jobs_joiner_error(jobs) && !jobs->reinit_precheck.child &&
	    !rebuild_is_refusal(jobs->joiner.error))
		r = fault_set(&fault, FAULT_GENERIC, -EREMOTEIO,
			      "the full copy failed and will be retried: %s",
			      copy_jobs_joiner_error(jobs));
	if (r) {
		control_send_error(request, r, &fault);
		return;
	}
	copy_jobs_print_progress(jobs, &copy);
	buf_addf(&text, "%s %s", w->server.poll_results.datadir_id, reinit_stage_text(w, &copy));
	control_send_answer(request, buf_error(&text), text.data);
}
