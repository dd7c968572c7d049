// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/start.h"

#include <errno.h>
#include <signal.h>

#include "mysql/roles/roles.h"
#include "mysql/server/process.h"
#include "mysql/watcher_client.h"

#define HUNG_PRIMARY_QUERY_TIMEOUT_MS 1000 /* for a silent primary that has stepped down */
#define START_RELAY_APPLY_TIMEOUT_MS 5000

int start_connect_within(struct context *ctx, struct call *call, const struct mysql_config *config,
			 const struct policy *policy, long long timeout_ms)
{
	const pid_t server = process_find(config);
	const int r = context_open_with_policy(ctx, call, config, policy);

	(void)signal(SIGPIPE, SIG_IGN);
	return r || !server ? r : context_connect_read_status_within(ctx, server, timeout_ms);
}

int start_connect(struct context *ctx, struct call *call, const struct mysql_config *config,
		  const struct policy *policy)
{
	const bool hung = run_timer_is_running(run_record_get(call, unresponsive)) &&
			  watcher_client_query_bool(call, QUERY_PRIMARY_UNHEALTHY);

	return start_connect_within(ctx, call, config, policy,
				    hung ? HUNG_PRIMARY_QUERY_TIMEOUT_MS : config->retire_timeout);
}

void start_forget_primary_role(struct context *ctx)
{
	run_record_update(ctx->call, write_fenced, false);
	run_record_update(ctx->call, steps_down, false);
	run_record_update(ctx->call, pending_promotion_epoch, RUN_RECORD_UNSET);
	run_timer_restart_or_clear(ctx->call, unresponsive, false);
}

void start_watcher(struct context *ctx)
{
	if (context_uses_elections(ctx) && watcher_client_ensure_running(ctx->call))
		context_log_and_clear_fault(ctx, LOG_WARNING);
}

void start_watcher_and_pending_copy(struct context *ctx)
{
	start_watcher(ctx);
	if (standby_awaits_full_copy(ctx))
		standby_start_or_cancel_full_copy(ctx);
}

/* Does nothing while the server is still recovering; the first monitor that reaches it takes over. */
static int join_cluster(struct observation *o)
{
	if (!o->ctx.sql)
		return 0;
	o->server_pid = sql_server_pid(o->ctx.sql);
	context_set_apply_timeout(&o->ctx, START_RELAY_APPLY_TIMEOUT_MS);
	return decide_and_act(o);
}

int start_stopped_server(struct observation *o)
{
	int r = standby_start(&o->ctx);

	if (!r)
		r = join_cluster(o);
	if (!r)
		start_watcher_and_pending_copy(&o->ctx);
	return r;
}

/* Makes a running server read-only, and lets it join the cluster unless it waits for a full copy. */
static int adopt_server(struct observation *o)
{
	struct context *ctx = &o->ctx;
	int r = 0;

	start_watcher_and_pending_copy(ctx);
	if (!ctx->status.read_only) {
		context_log(ctx, LOG_WARNING,
			    "adopting a running server that was accepting writes");
		r = demote_server(ctx);
	}
	if (r || !ctx->sql || !context_uses_elections(ctx) || standby_awaits_full_copy(ctx))
		return r;
	r = standby_adopt_running_server(ctx);
	return r ? r : join_cluster(o);
}

/*
 * A server that has just started is read-only and does not replicate, so it can wait for the agent's
 * account to be restored. The first monitor that logs in finishes the start.
 */
static int defer_until_login(struct context *ctx)
{
	context_log_and_clear_fault(ctx, LOG_WARNING);
	run_record_update(ctx->call, unpromotable, true);
	run_record_update(ctx->call, in_crash_recovery, true);
	start_watcher(ctx);
	return 0;
}

/* A start or a demotion does not fail because of the storage; see decide_on_failed_storage(). */
int start_defer_if_storage_fails(struct context *ctx, int result)
{
	const struct fault cause = *ctx->fault;

	if (result) /* a new watcher then looks for the logs without a server */
		run_record_store(ctx->call, repair, RECORDED_REPAIR_FAILED);
	(void)watcher_client_ensure_running(ctx->call);
	*ctx->fault = cause;
	if (watcher_client_query_storage(ctx->call))
		return recovery_kill_and_defer_start(ctx);
	return result;
}

/*
 * The query or the lack of memory that has crashed a server may crash it again as soon as it is back. A failed start
 * would ban the node, so a repair tries again. If that fails, a monitor does, which bans nothing.
 */
static bool server_has_crashed_again(const struct context *ctx, int error)
{
	const bool has_died = error == -ECONNRESET ||
			      ((ctx->sql || error == -ECONNREFUSED) && !process_find(ctx->config));

	return has_died && context_is_action(ctx, "start") && ctx->datadir_state.repl.epoch;
}

int start_handle_failure(struct context *ctx, int error, pid_t previous_server)
{
	const bool member_lost_login = ctx->login == LOGIN_DENIED && ctx->datadir_state.repl.epoch;

	if (!context_uses_elections(ctx))
		return error;
	if (member_lost_login && process_find(ctx->config) != previous_server)
		return defer_until_login(ctx);
	if (server_has_crashed_again(ctx, error)) {
		context_log_and_clear_fault(ctx, LOG_WARNING);
		start_watcher(ctx);
		return recovery_kill_and_defer_start(ctx);
	}
	return start_defer_if_storage_fails(ctx, error);
}

int start_or_adopt_server(struct call *call, const struct mysql_config *config,
			  const struct policy *policy)
{
	AUTO_OBSERVATION struct observation o = {.trigger = TRIGGER_START};
	const pid_t server = process_find(config);
	int r = start_connect(&o.ctx, call, config, policy);

	start_forget_primary_role(&o.ctx);
	if (!r)
		r = server ? adopt_server(&o) : start_stopped_server(&o);
	return r ? start_handle_failure(&o.ctx, r, server) : 0;
}
