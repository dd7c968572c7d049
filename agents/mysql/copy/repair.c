// SPDX-License-Identifier: BSD-3-Clause

#include <unistd.h>

#include "host/lockfile.h"
#include "mysql/copy/copy_process.h"
#include "mysql/copy/staging.h"
#include "mysql/server/process.h"
#include "ocf/agent.h"
#include "ocf/role.h"

#define REPAIR_MS (24 * 3600 * 1000LL)
#define REPAIR_STOP_MS 60000

/*
 * Returns whether the server must stop, because a copy is complete, or is installed and has not been
 * given its position. If the copy cannot be installed, the joiner runs again and reports why.
 */
static bool repair_needs_restart(struct context *ctx)
{
	AUTO_STAGING struct staging staging = STAGING_INIT;

	if (!process_find(ctx->config))
		return true;
	if (staging_open(&staging, ctx->call, ctx->config) ||
	    (staging_is_complete(ctx->config) && staging_check(&staging))) {
		context_log_fault(ctx, LOG_WARNING);
		return false;
	}
	return staging_is_complete(ctx->config) ||
	       !faccessat(staging.home, STAGING_COPIED, F_OK, 0);
}

static int repair_replica(struct context *ctx)
{
	struct call *call = ctx->call;
	const bool restart = repair_needs_restart(ctx);
	const struct deadline stop = deadline_in(REPAIR_STOP_MS);
	int r;

	if (restart)
		context_set_flag(ctx, RECORD_RESYNC, false);
	context_set_flag(ctx, RECORD_PROBLEM, false);
	attr_close(&call->lock);
	call->lock = -1;
	r = restart ? process_stop(ctx->config, false, &stop, ctx->fault) : 0;
	if (!r)
		r = agent.role->stand_by(call, ctx->config);
	/* The record is not reloaded: it holds changes that could not be saved without the lock. */
	call->deadline = deadline_in(REPAIR_MS);
	if (!lockfile_take(call->lock_path, &call->deadline, &call->lock))
		(void)call_keep(call, RECORD_REPAIR, r ? "failed" : NULL);
	return r;
}

static int repair_work(struct copy_process *process)
{
	struct call *call = &process->call;
	int r;

	call->action = "start";
	call->deadline = deadline_in(REPAIR_MS);
	if (!process->config->replication_passwd_file)
		((struct mysql_config *)call->config)->replication_passwd = process->ctx.password;
	r = role_lock(call);
	return r || !context_is_repairing(call) ? r : repair_replica(&process->ctx);
}

int repair_run(const struct command_line *line)
{
	return copy_process_run(repair_work);
}
