// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/blocking_job.h"
#include "daemon/ready.h"
#include "host/lockfile.h"
#include "mysql/roles/roles.h"
#include "mysql/server/process.h"
#include "mysql/watcher/private.h"

#define SERVER_EXIT_POLL_INTERVAL_MS 500 /* between checks for the exit of a killed server */
#define SUBCOMMAND_ARGUMENTS_MAX 8

bool server_is_writable(const struct watcher *w)
{
	return w->server.pid && w->server.has_status && !w->server.status.read_only;
}

bool server_is_hung(const struct watcher *w)
{
	return w->server.pid &&
	       clock_ms(CLOCK_MONOTONIC) - w->server.answered_at_ms > SQL_POLL_TIMEOUT_MS;
}

void watcher_defer(struct watcher *w, unsigned tasks)
{
	w->deferred_task_mask |= tasks;
	loop_timer_set(&w->deferred_task_timer, 0);
}

int watcher_spawn_subcommand(struct watcher *w, struct child_options plan, struct child **ret_child,
			     struct fault *fault)
{
	char program[DAEMON_PROGRAM_PATH_MAX];
	const char *argv[SUBCOMMAND_ARGUMENTS_MAX] = {program};
	const int r = daemon_find_program("quorate-mysql", program, fault);

	for (size_t i = 0; plan.argv[i]; i++)
		argv[i + 1] = plan.argv[i];
	plan.argv = argv;
	plan.stdin_length = plan.stdin_data ? strlen(plan.stdin_data) : 0;
	return r ? r : child_start(w->loop, &plan, ret_child, fault);
}

static void server_job_free(void *data)
{
	struct server_job *job = data;

	context_close(&job->ctx);
	record_release(&job->ocf_call.run_record);
	cleanup_close(&job->new_server_pidfd);
	job->watcher->server_job_count--;
	free(job);
}

static void server_job_run(void *data)
{
	struct server_job *job = data;
	struct sql_connection *kept = TAKE_PTR(job->ctx.sql);

	(void)record_load(&job->ocf_call.run_record, job->ocf_call.record_path);
	job->result = context_open(&job->ctx, &job->ocf_call, job->ocf_call.config);
	job->ctx.deadline = job->ocf_call.deadline;
	job->ctx.sql = kept;
	if (!job->result)
		job->result = job->run(job);
}

static void server_job_on_done(void *data)
{
	struct server_job *job = data;

	job->done(job->watcher, job);
	server_job_free(job);
}

int server_job_start(struct watcher *w, const struct server_job *plan, long long milliseconds,
		     struct blocking_job **ret_job)
{
	static const struct blocking_job_ops ops = {.run = server_job_run,
						    .done = server_job_on_done,
						    .free_if_abandoned = server_job_free};
	struct server_job *job = malloc(sizeof(*job));
	struct blocking_job *unused;
	int r;

	if (!job) {
		sql_close(&(struct sql_connection *){plan->ctx.sql});
		return -ENOMEM;
	}
	*job = *plan;
	job->watcher = w;
	job->server_pid = w->server.pid;
	job->ocf_call = w->ocf_call;
	job->ocf_call.run_record = RECORD_INIT;
	job->ocf_call.config_at_start = NULL;
	job->ocf_call.fault = FAULT_INIT;
	job->ocf_call.lock_fd = job->new_server_pidfd = -1;
	job->ocf_call.deadline = deadline_in(milliseconds);
	w->server_job_count++;
	r = blocking_job_start(w->loop, &ops, job, ret_job ? ret_job : &unused);
	if (r)
		server_job_free(job);
	return r;
}

int server_job_connect(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	const pid_t server = process_find(ctx->config);
	int r;

	if (!server || server != job->server_pid)
		sql_close(&ctx->sql);
	job->server_pid = server;
	if (!server)
		return context_fail(ctx, -ESRCH, "no server is running on the data directory");
	if (ctx->sql && !dialect_choose(sql_server_version(ctx->sql), ctx->fault, &ctx->dialect)) {
		r = context_read_server_status(ctx);
		if (!r || r == -ETIMEDOUT)
			return r;
	}
	*ctx->fault = FAULT_INIT;
	return context_connect_read_status(ctx, server);
}

/* Waits for any running action, then starts the stopped server. */
static int server_job_start_server(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	int lock, r = lockfile_take(job->ocf_call.lock_path, &ctx->deadline, &lock);

	if (r)
		return context_fail(
			ctx, r, "cannot start recovery: another operation holds the resource lock");
	(void)close(lock); /* a stop must be able to end the server while it recovers */
	while (process_is_unkillable(ctx->config) && !deadline_passed(&ctx->deadline))
		(void)poll(NULL, 0, SERVER_EXIT_POLL_INTERVAL_MS);
	return process_find(ctx->config) ? 0 : recovery_await_election_and_start(ctx);
}

void server_job_on_recovery_done(struct watcher *w, struct server_job *job)
{
	w->exclusive_server_job = NULL;
	if (job->result)
		log_line(&w->log, LOG_WARNING, "cannot restart the database server: %s",
			 job->ocf_call.fault.reason);
	else
		log_line(&w->log, LOG_INFO, "restarted the database server");
	watcher_defer(w, TASK_POLL);
}

int server_job_start_recovery(struct watcher *w, long long milliseconds,
			      void (*done)(struct watcher *, struct server_job *))
{
	const struct server_job plan = {.run = server_job_start_server, .done = done};

	return w->exclusive_server_job ?
		       0 :
		       server_job_start(w, &plan, milliseconds, &w->exclusive_server_job);
}
