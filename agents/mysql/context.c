// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/context.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "base/secret.h"
#include "mysql/ledger/cib.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

static int context_read_password(struct context *ctx)
{
	const struct mysql_config *c = ctx->config;
	const char *text = c->replication_passwd;
	AUTO_SECRET struct secret secret = SECRET_INIT;
	int r = 0;

	if (c->replication_passwd_file) {
		r = secret_read_password(c->replication_passwd_file, ctx->fault, &secret);
		text = secret.text;
	}
	if (!r && text && strlen(text) >= sizeof(ctx->password))
		r = fault_set(ctx->fault, FAULT_ARGS, -EINVAL,
			      "the replication password is too long");
	if (!r && text)
		(void)snprintf(ctx->password, sizeof(ctx->password), "%s", text);
	return r;
}

/* A new node has no state file, and one that can't be read counts as none. */
void context_load_state(struct context *ctx)
{
	struct node_names none = {.count = 0};
	AUTO_CLOSE int dir = -1;
	int r = owned_dir_open(ctx->config->datadir, &dir);

	if (!r)
		r = node_state_load(&ctx->state, dir);
	if (r && r != -ENOENT)
		log_line(&ctx->call->log, LOG_WARNING, "%s/" NODE_STATE_FILE ": %s",
			 ctx->config->datadir, strerror(-r));
	if (r)
		ctx->state = (struct node_state){.ledger = ledger_first(&none)};
}

/*
 * A password file may be away for a moment, as when an editor saves it. That must not end a running
 * server, so only start and promote fail without it.
 */
static int context_need_password(struct context *ctx)
{
	const char *action = ctx->call->action;
	int r = context_read_password(ctx);

	if (!r || !strcmp(action, "start") || !strcmp(action, "promote"))
		return r;
	log_line(&ctx->call->log, LOG_WARNING, "%s", ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	return 0;
}

int context_open(struct context *ctx, struct call *call, const struct mysql_config *config)
{
	int r = 0;

	*ctx = (struct context){.config = config, .call = call, .fault = &call->fault};
	ctx->deadline.at = call->deadline.at - CONTEXT_MARGIN_MS * 1000000LL;
	config_own_name(ctx->self);
	if (config->node_list)
		r = config_read_nodes(config, &ctx->nodes, ctx->fault);
	if (!r)
		r = context_need_password(ctx);
	call_hide_secrets(call); /* no child process needs them */
	if (!r)
		context_load_state(ctx);
	return r;
}

void context_close(struct context *ctx)
{
	const struct deadline now = {.at = 0};
	struct fault ignored = FAULT_INIT;
	struct ledger ledger;

	if (ctx->query.begun)
		(void)cib_end_query(&ctx->query, &(struct node_names){.count = 0}, &now, &ignored,
				    &ledger);
	cib_drop_write(&ctx->write);
	sql_close(&ctx->sql);
	view_release(&ctx->view);
	explicit_bzero(ctx->password, sizeof(ctx->password));
}

bool context_is_clustered(const struct context *ctx)
{
	return ctx->call->promotable && ctx->nodes.count > 0;
}

bool context_is_dual_primary(const struct context *ctx)
{
	return context_is_clustered(ctx) && config_is_dual_primary(&ctx->nodes);
}

int context_connect(struct context *ctx, pid_t server)
{
	const struct sql_target target = {
		.socket = ctx->config->socket,
		.port = ctx->config->replication_port, /* the library looks 0 up in /etc/services */
		.user = ctx->config->sql_option_file ? NULL : ctx->config->sql_user,
		.option_file = ctx->config->sql_option_file,
	};
	int r;

	sql_close(&ctx->sql);
	r = sql_open(&target, &ctx->deadline, ctx->fault, &ctx->sql);
	if (!r)
		r = dialect_choose(sql_version(ctx->sql), ctx->fault, &ctx->dialect);
	if (!r && sql_owner(ctx->sql) != server)
		r = fault_set(ctx->fault, FAULT_GENERIC, -EBUSY,
			      "%s is the socket of process %d, the data directory's server is %d",
			      ctx->config->socket, sql_owner(ctx->sql), server);
	return r;
}

int context_look(struct context *ctx)
{
	int r = view_take(&ctx->view, ctx->dialect, ctx->sql, &ctx->deadline, ctx->fault);

	if (!r)
		ctx->dialect = dialect_with_plugins(ctx->dialect, ctx->view.semi_old);
	return r;
}

int context_look_within(struct context *ctx, pid_t server, long long ms)
{
	const struct deadline whole = ctx->deadline;
	int r;

	ctx->deadline = deadline_within(&whole, ms);
	r = context_connect(ctx, server);
	if (!r)
		r = context_look(ctx);
	ctx->deadline = whole;
	return r;
}

int context_execute(struct context *ctx, const char *format, ...)
{
	AUTO_FREE char *statement = NULL;
	va_list arguments;
	int length;

	va_start(arguments, format);
	length = vasprintf(&statement, format, arguments);
	va_end(arguments);
	if (length < 0) {
		statement = NULL;
		return fault_set(ctx->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	}
	return sql_ask(ctx->sql, &ctx->deadline, ctx->fault, NULL, "%s", statement);
}

static struct node_names context_configured_nodes(const struct context *ctx)
{
	struct node_names configured = {.count = 0};

	for (size_t i = 0; i < ctx->nodes.count; i++)
		(void)node_names_add(&configured, ctx->nodes.nodes[i].name);
	return configured;
}

int context_read_ledger(struct context *ctx)
{
	const struct node_names configured = context_configured_nodes(ctx);

	return cib_read_ledger(ctx->call->instance, &configured, &ctx->deadline, ctx->fault,
			       &ctx->ledger);
}

static int context_begin_query(struct context *ctx)
{
	return cib_begin_query(ctx->call->instance,
			       watcher_client_is_quorate(ctx->call, &ctx->deadline), &ctx->query,
			       ctx->fault);
}

int context_read_ledger_if_quorate(struct context *ctx)
{
	const struct node_names configured = context_configured_nodes(ctx);
	int r = ctx->guessed || ctx->query.begun ? 0 : context_begin_query(ctx);

	return r || ctx->guessed ? r :
				   cib_end_query(&ctx->query, &configured, &ctx->deadline,
						 ctx->fault, &ctx->ledger);
}

void context_prefetch_ledger(struct context *ctx)
{
	if (!context_is_dual_primary(ctx) && watcher_client_is_quorate(ctx->call, &ctx->deadline) &&
	    cib_read_disk(ctx->call->instance, &ctx->ledger))
		cib_prepare_write(&ctx->write, ctx->call->instance, &ctx->ledger);
	ctx->guessed = ctx->write.ready;
	if (!ctx->guessed && context_begin_query(ctx))
		*ctx->fault = FAULT_INIT; /* the query is repeated when its answer is needed */
}

int context_confirm_ledger(struct context *ctx)
{
	const struct ledger guess = ctx->ledger;
	int r = ctx->guessed ? context_read_ledger(ctx) : 0;

	return r ? r : ledger_same(&guess, &ctx->ledger) ? 0 : -ESTALE;
}

void context_drop_guess(struct context *ctx)
{
	cib_drop_write(&ctx->write);
	ctx->guessed = false;
}

int context_save_state(struct context *ctx, enum server_state state)
{
	AUTO_CLOSE int dir = -1;
	int r = owned_dir_open(ctx->config->datadir, &dir);

	ctx->state.ledger = ctx->ledger;
	ctx->state.state = state;
	if (!r)
		r = node_state_save(&ctx->state, dir);
	return r ? fault_set(ctx->fault, FAULT_GENERIC, r, "%s/" NODE_STATE_FILE ": %s",
			     ctx->config->datadir, strerror(-r)) :
		   0;
}

int context_write_ledger(struct context *ctx, const struct ledger *ledger)
{
	int r = cib_write_ledger(ctx->call->instance, ledger, &ctx->deadline, ctx->fault);

	if (r)
		return r;
	ctx->ledger = *ledger;
	return context_save_state(ctx, ctx->state.state);
}

/* The other node's server may have another password. */
static void context_explain_refusal(struct context *ctx)
{
	const char *doubt = secret_doubt(ctx->password);
	char refused[FAULT_REASON_MAX];

	(void)snprintf(refused, sizeof(refused), "%s", ctx->fault->reason);
	(void)fault_set(ctx->fault, FAULT_GENERIC, -EACCES, "%s%s%s", refused, doubt ? ": " : "",
			doubt ? doubt : "");
}

static int context_connect_peer(struct context *ctx, const struct config_node *node,
				const struct deadline *deadline, const struct dialect **ret_dialect,
				struct sql **ret_sql)
{
	const struct sql_target target = {
		.host = node->address,
		.port = node->port,
		.user = ctx->config->replication_user,
		.password = ctx->password,
		.logins = ctx->dialect ? ctx->dialect->logins : dialect_mysql.logins,
		.tls = ctx->config->replication_require_ssl,
		.named = ctx->config->ssl_verify == CONFIG_TRUE,
		.ca = ctx->config->ssl_ca,
		.certificate = ctx->config->ssl_cert,
		.key = ctx->config->ssl_key,
	};
	int r = sql_open(&target, deadline, ctx->fault, ret_sql);

	if (r == -EACCES)
		context_explain_refusal(ctx);
	return r ? r : dialect_choose(sql_version(*ret_sql), ctx->fault, ret_dialect);
}

int context_view_peer(struct context *ctx, const struct config_node *node,
		      const struct deadline *deadline, struct view *ret_view)
{
	const struct dialect *dialect;
	AUTO_SQL struct sql *sql = NULL;
	int r = context_connect_peer(ctx, node, deadline, &dialect, &sql);

	*ret_view = (struct view){.lag = VIEW_LAG_UNKNOWN};
	if (!r)
		r = view_take(ret_view, dialect, sql, deadline, ctx->fault);
	if (r)
		fault_prefix(ctx->fault, "%s: ", node->name);
	return r;
}

int context_ask_peer(struct context *ctx, const struct config_node *node,
		     const struct deadline *deadline, const char *statement, struct rows *rows)
{
	const struct dialect *dialect;
	AUTO_SQL struct sql *sql = NULL;
	int r = context_connect_peer(ctx, node, deadline, &dialect, &sql);

	if (!r)
		r = sql_ask(sql, deadline, ctx->fault, rows, "%s", statement);
	if (r)
		fault_prefix(ctx->fault, "%s: ", node->name);
	return r;
}

/*
 * The server waits, until shortly before the deadline, so that the timeout is reported by the
 * server and not by the connection.
 */
static int context_wait(struct sql *sql, const struct dialect *dialect,
			const struct gtid_set *position, const struct deadline *deadline,
			struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT, quoted = BUF_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int left = deadline_left(deadline) * 9 / 10;
	char seconds[32];
	int r;

	gtid_print(position, &text);
	sql_quote(&quoted, text.data);
	(void)snprintf(seconds, sizeof(seconds), "%d.%03d", left / 1000, left % 1000);
	r = buf_error(&quoted);
	if (!r)
		r = sql_ask(sql, deadline, fault, &rows, "SELECT %s(%s, %s) AS late", dialect->wait,
			    quoted.data, seconds);
	if (r)
		return r;
	if (!rows_number(&rows, 0, "late", -1))
		return 0;
	return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
			 "%.120s was not applied in time; a longer timeout may help", text.data);
}

int context_await_peer(struct context *ctx, const struct config_node *node,
		       const struct gtid_set *position, const struct deadline *deadline)
{
	const struct dialect *dialect;
	AUTO_SQL struct sql *sql = NULL;
	int r = context_connect_peer(ctx, node, deadline, &dialect, &sql);

	if (!r)
		r = context_wait(sql, dialect, position, deadline, ctx->fault);
	if (r)
		fault_prefix(ctx->fault, "%s: ", node->name);
	return r;
}

int context_await_own(struct context *ctx, const struct gtid_set *position)
{
	return context_wait(ctx->sql, ctx->dialect, position, &ctx->deadline, ctx->fault);
}
