// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/server_job.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/fault.h"
#include "daemon/blocking_job.h"
#include "host/lockfile.h"
#include "mysql/roles/demote.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/semisync.h"
#include "mysql/server/dialect.h"
#include "mysql/server/process.h"
#include "mysql/server/sql.h"

struct server_job *server_job_new(const struct call *call, const struct deadline *deadline)
{
	struct server_job *job = calloc(1, sizeof(*job));

	if (!job)
		return NULL;
	job->call = *call;
	job->call.fault = FAULT_INIT;
	job->call.lock = job->pidfd = -1;
	job->call.deadline = *deadline;
	return job;
}

static void server_job_free(struct server_job *job)
{
	if (!job)
		return;
	context_close(&job->ctx);
	if (job->pidfd >= 0)
		(void)close(job->pidfd);
	free(job);
}

static void server_job_run(void *data)
{
	struct server_job *job = data;
	struct sql *kept = TAKE(job->ctx.sql);

	job->result = context_open(&job->ctx, &job->call, job->call.config);
	job->ctx.deadline = job->call.deadline;
	job->ctx.sql = kept;
	if (!job->result)
		job->result = job->act(job);
}

static void server_job_done(void *data)
{
	struct server_job *job = data;

	job->done(job, job->data);
	server_job_free(job);
}

static void server_job_abandon(void *data)
{
	server_job_free(data);
}

int server_job_start(struct loop *loop, struct server_job *job, struct blocking_job **ret_job)
{
	static const struct blocking_job_ops ops = {
		.run = server_job_run, .done = server_job_done, .abandon = server_job_abandon};
	int r = blocking_job_start(loop, &ops, job, ret_job, NULL);

	if (r)
		server_job_free(job);
	return r;
}

/* Reuses the cached connection if it still reaches the same server, otherwise reconnects. */
static int server_job_connect(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	const pid_t server = process_find(ctx->config);
	int r;

	if (!server || server != job->server)
		sql_close(&ctx->sql);
	job->server = server;
	if (!server)
		return fault_set(ctx->fault, FAULT_GENERIC, -ESRCH,
				 "no server is running on the data directory");
	if (ctx->sql && !dialect_choose(sql_version(ctx->sql), ctx->fault, &ctx->dialect)) {
		r = context_observe(ctx);
		if (!r || r == -ETIMEDOUT)
			return r;
	}
	*ctx->fault = FAULT_INIT;
	r = context_connect(ctx, server);
	return r ? r : context_observe(ctx);
}

static int server_job_tend(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	const long long limit = headroom_plan(&job->headroom, &ctx->view);

	if (skips_check(&job->skips, ctx, job->server))
		context_log_fault(ctx, LOG_WARNING);
	job->verdict = proof_verdict(ctx);
	job->may_vote = proof_may_vote(ctx);
	job->errant = proof_errant(ctx);
	/* Writing the watermark file would delay a node that is waiting for this server's position. */
	if (!job->question_count)
		proof_advance(ctx);
	if (limit) {
		log_line(
			&ctx->call->log, LOG_WARNING,
			"setting max_connections to %lld (configured: %lld); the limit is raised temporarily while the cluster needs connections",
			limit, job->headroom.configured);
		if (context_execute(ctx, "SET GLOBAL max_connections=%lld", limit))
			context_log_fault(ctx, LOG_WARNING);
	}
	return job->release && ctx->ledger.sync.count == 1 ? semisync_set_writer(ctx, false) : 0;
}

/*
 * The stored replication state is reloaded after the query, so that it is at least as new as the
 * snapshot of the server.
 */
int server_job_poll(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	const pid_t known = job->server;
	int r = server_job_connect(job);

	if (job->server && job->server != known)
		job->pidfd = process_open(ctx->config);
	if (!r)
		r = view_take_counters(&ctx->view, ctx->sql, &ctx->deadline, ctx->fault);
	if (!r)
		r = server_job_tend(job);
	if (r)
		sql_close(&ctx->sql);
	context_load_state(ctx);
	return r;
}

int server_job_poll_with_ledger(struct server_job *job)
{
	int r = server_job_poll(job);

	if (r)
		return r;
	(void)context_read_ledger(&job->ctx);
	job->call.fault = FAULT_INIT;
	return 0;
}

int server_job_stop_writes(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	int r = server_job_connect(job);

	if (!r)
		r = demote_stop_writes(ctx, job->server);
	/*
	 * No commit is waiting any more. If semi-synchronous commits stayed enabled, they would
	 * block the applier once this server is a replica.
	 */
	return r ? r : semisync_end_writer(ctx);
}

int server_job_recover(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	int lock, r = lockfile_take(job->call.lock_path, &ctx->deadline, &lock);

	if (r)
		return fault_set(
			ctx->fault, FAULT_GENERIC, r,
			"cannot start recovery: another operation holds the resource lock");
	(void)close(lock); /* a stop must be able to end the server while it recovers */
	return process_find(ctx->config) ? 0 : recovery_run(ctx);
}
