// SPDX-License-Identifier: BSD-3-Clause
/* The context's connection to the local server: the login, the status and the location of the logs. */

#include "mysql/context.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "mysql/crash_check.h"
#include "mysql/server/buried_errant.h"
#include "mysql/server/settings.h"

/* Replaces ctx->sql only if the login succeeds. */
static int context_log_in(struct context *ctx, struct sql_target target, pid_t server)
{
	AUTO_SQL struct sql_connection *sql = NULL;
	int r;

	target.socket = ctx->config->socket;
	target.port = ctx->config->replication_port; /* the library looks 0 up in /etc/services */
	r = sql_open(&target, &ctx->deadline, ctx->fault, &sql);
	if (!r)
		r = dialect_choose(sql_server_version(sql), ctx->fault, &ctx->dialect);
	if (r)
		return r;
	/* The status may be the watcher's, and need not be queried again. */
	ctx->dialect =
		dialect_for_semisync_plugins(ctx->dialect, ctx->status.legacy_semisync_plugins);
	if (sql_server_pid(sql) != server)
		return context_fail(
			ctx, -EBUSY,
			"socket %s belongs to process %d, but the server of the data directory is process %d",
			ctx->config->socket, sql_server_pid(sql), server);
	sql_close(&ctx->sql);
	ctx->sql = TAKE_PTR(sql);
	return 0;
}

/*
 * MariaDB's installation gives the server's user an administrative account with socket authentication,
 * for the case that root's is lost. If that is denied too, the fault keeps the first refusal.
 */
static int context_log_in_as_server_user(struct context *ctx, pid_t server)
{
	const struct fault refusal = *ctx->fault;
	struct server_os_user account;
	int r;

	server_os_user_lookup(ctx->config, &account);
	r = context_log_in(ctx,
			   (struct sql_target){.user = ctx->config->user, .os_user = account.uid},
			   server);
	ctx->login = r == -EACCES ? LOGIN_DENIED : LOGIN_AS_SERVER_USER;
	if (r == -EACCES)
		*ctx->fault = refusal;
	else if (!r)
		*ctx->fault = FAULT_INIT;
	return r;
}

int context_connect(struct context *ctx, pid_t server)
{
	const struct sql_target target = {
		.user = ctx->config->sql_option_file ? NULL : ctx->config->sql_user,
		.option_file = ctx->config->sql_option_file,
	};
	int r;

	sql_close(&ctx->sql);
	ctx->login = LOGIN_WORKS;
	r = context_log_in(ctx, target, server);
	return r == -EACCES ? context_log_in_as_server_user(ctx, server) : r;
}

int context_query_status(struct context *ctx, struct server_status *status,
			 const struct dialect *dialect, struct sql_connection *sql,
			 const struct deadline *deadline)
{
	const int r = status_query(status, dialect, sql, deadline, ctx->fault);

	if (r || !ctx->repl.epoch || !context_mode(ctx)->has_linear_history || !status->read_only)
		return r;
	return status_exclude_errant_mariadb(status) ? fault_no_memory(ctx->fault) : 0;
}

static bool session_is_denied(const struct context *ctx, int result)
{
	return result == -EACCES ||
	       (result == -EREMOTEIO && sql_error_number(ctx->sql) == SQL_PRIVILEGE_MISSING);
}

/* An account without privileges, or with an expired password, logs in and is denied only here. */
static int context_query_local_status(struct context *ctx)
{
	int r;

	if (!ctx->sql)
		return context_fail(ctx, -ENOTCONN, "cannot query the server: not connected");
	r = context_query_status(ctx, &ctx->status, ctx->dialect, ctx->sql, &ctx->deadline);
	if (session_is_denied(ctx, r) && ctx->login == LOGIN_WORKS) {
		r = context_log_in_as_server_user(ctx, sql_server_pid(ctx->sql));
		if (!r)
			r = context_query_status(ctx, &ctx->status, ctx->dialect, ctx->sql,
						 &ctx->deadline);
	}
	if (session_is_denied(ctx, r)) {
		ctx->login = LOGIN_DENIED;
		r = -EACCES;
	}
	ctx->status.login = ctx->login;
	return r;
}

bool context_has_buried_errant(const struct context *ctx, const struct server_status *primary)
{
	const struct repl_state *repl = &ctx->repl;
	const bool floor_is_known = repl->revision && !repl->promotion_min_transactions;

	return floor_is_known && repl->epoch == ctx->datadir_state.repl.epoch &&
	       ctx->datadir_state.server_state == STATE_REPLICATING &&
	       replica_has_buried_errant(&ctx->status, primary, repl->promotion_min_position);
}

/* A restart erases the applier's error and removes a filter, but not their effect. */
static enum doubt_cause taint_shown_by_status(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	if (status->has_repl_filter && (status->applying || status->receiving))
		return CAUSE_FILTER;
	if (status_applied_but_not_binlogged(status))
		return CAUSE_UNLOGGED_CHANGE;
	return context_has_buried_errant(ctx, NULL) ? CAUSE_HIDDEN_ERRANT : CAUSE_NONE;
}

static int track_data_error(struct context *ctx)
{
	AUTO_STATUS struct server_status stopped = {.lag_s = 0};
	int r;

	if (!ctx->status.read_only || !context_mode(ctx)->has_linear_history)
		return 0;
	if (!doubt_has_new_data_error(ctx))
		return doubt_detect_passed_data_error(ctx);
	r = context_query_status(ctx, &stopped, ctx->dialect, ctx->sql, &ctx->deadline);
	return r ? r : doubt_record_data_error(ctx, &stopped);
}

int context_read_server_status(struct context *ctx)
{
	const int r = context_query_local_status(ctx);
	enum doubt_cause taint;

	if (r)
		return r;
	ctx->dialect =
		dialect_for_semisync_plugins(ctx->dialect, ctx->status.legacy_semisync_plugins);
	taint = taint_shown_by_status(ctx);
	if (taint && !doubt_prevents_vote(&ctx->doubt) && context_uses_elections(ctx) &&
	    doubt_raise(ctx, taint, NULL))
		context_log_and_clear_fault(ctx, LOG_ERR);
	if (!context_uses_replication(ctx))
		return 0;
	if (track_data_error(ctx))
		context_log_and_clear_fault(ctx, LOG_ERR);
	return crash_check_running_server(ctx);
}

void context_resolve_log_path(const struct context *ctx, const char *name, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s%s%s%s", *name == '/' ? "" : ctx->config->datadir,
		       *name == '/' ? "" : "/", name, strchr(basename(name), '.') ? "" : ".index");
}

/*
 * MariaDB's variables are NULL for a relay log with the default name, and misstate an index whose
 * extension is not ".index".
 */
int context_locate_logs(struct context *ctx, enum logfile_kind kind, struct logfile_access *logs)
{
	const char *option = kind == LOGFILE_RELAY ? "relay_log_index" : "log_bin_index";
	AUTO_ROWS struct rows rows = ROWS_INIT, replica = ROWS_INIT, options = ROWS_INIT;
	int r = context_query(ctx, &rows, "SELECT @@global.%s AS path, @@global.%s AS base", option,
			      kind == LOGFILE_RELAY ? "relay_log_basename" : "log_bin_basename");
	const char *path = rows_get_or_empty(&rows, 0, "path");
	char default_name[NAME_MAX + 1] = "";
	struct stat home;

	*logs = (struct logfile_access){
		.kind = kind, .decrypting_connection = ctx->sql, .query_deadline = &ctx->deadline};
	if (!r && !*path && kind == LOGFILE_RELAY) {
		r = context_query(ctx, &replica, "%s", ctx->dialect->replica_status_query);
		(void)sscanf(rows_get_or_empty(&replica, 0, "Relay_Log_File"), "%255[^.]",
			     default_name);
		path = default_name;
	}
	if (r || !*path)
		return r;
	if (stat(ctx->config->datadir, &home) < 0)
		return fault_set_errno(ctx->fault, -errno, "%s", ctx->config->datadir);
	logs->server_uid = home.st_uid;
	context_resolve_log_path(ctx, rows_get(&rows, 0, "base") ?: path, logs->base_path);
	context_resolve_log_path(ctx, path, logs->index_path);
	if (access(logs->index_path, F_OK) < 0)
		r = settings_read(&options, ctx->config, &ctx->deadline, ctx->fault);
	if (!r && settings_get(&options, option))
		context_resolve_log_path(ctx, settings_get(&options, option), logs->index_path);
	return r;
}

int context_connect_read_status(struct context *ctx, pid_t server)
{
	const int r = context_connect(ctx, server);

	return r ? r : context_read_server_status(ctx);
}

int context_connect_read_status_within(struct context *ctx, pid_t server, long long ms)
{
	const struct deadline action_deadline = ctx->deadline;
	int r;

	ctx->deadline = deadline_capped(&action_deadline, ms);
	r = context_connect_read_status(ctx, server);
	ctx->deadline = action_deadline;
	return r;
}

int context_try_query(struct context *ctx, struct rows *rows, const char *statement)
{
	struct fault fault = FAULT_INIT;
	const int r = sql_query(ctx->sql, &ctx->deadline, &fault, rows, "%s", statement);

	if (r && r != -EREMOTEIO)
		*ctx->fault = fault;
	return r;
}

int context_execute_with_literal(struct context *ctx, const char *statement, const char *text)
{
	AUTO_BUF struct buf quoted = BUF_INIT;

	sql_quote(&quoted, text ? text : "");
	return !text || buf_error(&quoted) ? fault_no_memory(ctx->fault) :
					     context_execute(ctx, "%s%s", statement, quoted.data);
}
