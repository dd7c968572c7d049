// SPDX-License-Identifier: BSD-3-Clause
/* mysql: a replicated MariaDB or MySQL server, of which one node's accepts writes. */

#include <errno.h>
#include <limits.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/num.h"
#include "mysql/check_host.h"
#include "mysql/config.h"
#include "mysql/context.h"
#include "mysql/health.h"
#include "mysql/notify.h"
#include "mysql/roles/demote.h"
#include "mysql/roles/in_sync.h"
#include "mysql/roles/lost_acks.h"
#include "mysql/roles/origin.h"
#include "mysql/roles/promote.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/standby.h"
#include "mysql/server/dialect.h"
#include "mysql/server/process.h"
#include "mysql/server/sql.h"
#include "mysql/watcher_client.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/published.h"
#include "ocf/role.h"

#define MYSQL_SCORE_REPLICA 50
#define MYSQL_SCORE_LAGS 10
#define MYSQL_SCORE_PARTIAL 5
#define MYSQL_SCORE_UNELECTABLE (-1000000)
#define MYSQL_READER "reader" /* record key of earlier releases: the reader attribute is set */
#define MYSQL_LAG "lag"	      /* in the record: "yes" while the replica lags too much */

static void mysql_set_reader(struct context *ctx, const char *value)
{
	if (ctx->call->promotable && ctx->config->reader_attribute)
		(void)published_set(ctx->call, ctx->config->reader_attribute, value);
}

static bool mysql_reader_is_set(const struct call *call, const struct mysql_config *config)
{
	return record_get(&call->record, MYSQL_READER) ||
	       (config->reader_attribute && published_is_set(call, config->reader_attribute));
}

static void mysql_publish_reader(struct context *ctx, enum role_state state)
{
	const bool readable = state == ROLE_ACTIVE || state == ROLE_DEGRADED ||
			      (state == ROLE_STANDBY && !health_lags(ctx) && ctx->view.applying);

	mysql_set_reader(ctx, readable ? "1" : "0");
}

/*
 * The watcher keeps a connection to the server, which makes this cheaper. Where the watcher can't
 * answer, the agent connects itself.
 */
static int mysql_view_server(struct context *ctx, pid_t server, bool recurring)
{
	int r = recurring && context_is_clustered(ctx) ?
			watcher_client_look(ctx->call, &ctx->deadline, server, &ctx->view) :
			-ESRCH;

	if (r != -ESRCH)
		return r;
	*ctx->fault = FAULT_INIT;
	r = context_connect(ctx, server);
	return r ? r : context_look(ctx);
}

/*
 * Replaces a watcher that was killed or hangs. Without one there is no write fence, so a writer is
 * degraded. Of a replica it is only logged: Pacemaker 2.1.5 may not begin a recurring monitor again
 * whose last result was 190.
 */
static void mysql_keep_watcher(struct context *ctx, enum role_state *state)
{
	const struct fault reason = *ctx->fault;
	int r;

	if (!context_is_clustered(ctx) || *state == ROLE_DEGRADED || *state == ROLE_BROKEN)
		return;
	*ctx->fault = FAULT_INIT;
	r = watcher_client_ensure(ctx->call);
	if (r && *state == ROLE_ACTIVE) {
		*state = ROLE_DEGRADED;
		return;
	}
	if (r)
		log_line(&ctx->call->log, LOG_WARNING, "%s", ctx->fault->reason);
	*ctx->fault = reason;
}

/* Whether there is nothing to maintain, by the view. */
static bool mysql_is_well(const struct context *ctx, enum role_state state)
{
	const struct view *v = &ctx->view;

	if (context_is_dual_primary(ctx) || state == ROLE_DEGRADED)
		return false;
	if (state == ROLE_ACTIVE)
		return ctx->state.ledger.sync.count >= ctx->nodes.count;
	if (record_get(&ctx->call->record, RECORD_UNELECTABLE))
		return false;
	return v->has_source && v->receiving && v->applying && v->semi_replica && !v->outdated;
}

/* Nodes whose votes were missing may be back. */
static void mysql_reconsider(struct context *ctx, enum role_state *state)
{
	if (!record_get(&ctx->call->record, RECORD_UNELECTABLE))
		return;
	if (standby_may_be_promoted(ctx))
		call_keep(ctx->call, RECORD_UNELECTABLE, NULL);
	else if (ctx->fault->kind != FAULT_NONE)
		*state = ROLE_LAGGING;
}

/* A replica can be promoted once it is in sync. */
static bool mysql_may_be_next(struct context *ctx)
{
	return !context_read_ledger(ctx) && node_names_has(&ctx->ledger.sync, ctx->self);
}

/* A replica that has lost its writer looks for the new one. Only then is the ledger read. */
static int mysql_maintain_replica(struct context *ctx, enum role_state *state)
{
	const struct view *v = &ctx->view;
	const struct config_node *writer;
	int r;

	if (standby_waits_for_copy(ctx)) {
		standby_update_copy_job(ctx);
		return 0;
	}
	if (v->has_source && v->receiving) {
		if (record_get(&ctx->call->record, RECORD_UNELECTABLE) && mysql_may_be_next(ctx))
			call_keep(ctx->call, RECORD_UNELECTABLE, NULL);
		return in_sync_monitor_replica(ctx);
	}
	r = context_read_ledger(ctx);
	writer = config_find_node(&ctx->nodes, ctx->ledger.writer);
	if (r)
		return r;
	mysql_reconsider(ctx, state);
	if (!writer || !strcmp(writer->name, ctx->self))
		return 0;
	if (v->connecting && ctx->ledger.epoch == ctx->state.ledger.epoch)
		return 0;
	if (v->has_source && v->applying && ctx->ledger.epoch == ctx->state.ledger.epoch &&
	    !v->io_error)
		return in_sync_monitor_replica(ctx);
	r = standby_join_writer(ctx, writer);
	if (r == -ESTALE && ctx->view.io_error == REPLICA_PURGED &&
	    ctx->config->resync != RESYNC_NONE) {
		r = standby_request_copy(ctx);
		standby_update_copy_job(ctx);
		return r;
	}
	if (r != -ESTALE && r != -EEXIST)
		return r == -EAGAIN ? 0 : r;
	/* The next start undoes it, or reports what the administrator must do. */
	*state = ROLE_BROKEN;
	return -ESTALE;
}

/*
 * What a recurring monitor does for the in-sync set and for a replica; nothing in a healthy
 * cluster.
 */
static int mysql_maintain(struct context *ctx, enum role_state *state)
{
	const bool standby = *state == ROLE_STANDBY;
	const bool active = *state == ROLE_ACTIVE || *state == ROLE_DEGRADED;
	const bool outdated = ctx->view.outdated;
	bool stalled;
	int r = 0;

	mysql_publish_reader(ctx, *state);
	if (!context_is_clustered(ctx) || (!active && !standby))
		return 0;
	stalled = active && lost_acks_suspected(ctx);
	if (!stalled && mysql_is_well(ctx, *state))
		return 0;
	if (!ctx->sql)
		r = context_connect(ctx, process_find(ctx->config));
	if (!r)
		r = context_look(ctx);
	if (!r && stalled)
		r = lost_acks_release(ctx);
	if (r)
		return r;
	ctx->view.outdated = outdated;
	return standby ? mysql_maintain_replica(ctx, state) : in_sync_monitor_writer(ctx);
}

static int mysql_read_test_table(struct context *ctx)
{
	AUTO_BUF struct buf table = BUF_INIT;
	int r = 0;

	if (ctx->call->check_level < 10 || !ctx->config->test_table)
		return 0;
	if (!ctx->sql)
		r = context_connect(ctx, process_find(ctx->config));
	sql_quote_table(&table, ctx->config->test_table);
	if (!r)
		r = buf_error(&table);
	return r ? r : context_execute(ctx, "SELECT 1 FROM %s LIMIT 1", table.data);
}

static void mysql_drop_context(void *view)
{
	context_close(view);
	free(view);
}

/* A promote begins with a look, and goes on with the context of that. */
static void mysql_leave_context(struct call *call, struct context *ctx)
{
	struct context *left = malloc(sizeof(*left));

	call_drop_view(call);
	if (!left)
		return;
	*left = *ctx;
	*ctx = (struct context){.config = left->config, .call = call, .fault = &call->fault};
	call->view = left;
	call->release_view = mysql_drop_context;
}

static int mysql_observe(struct call *call, const void *config, void *observation)
{
	enum role_state *ret_state = observation;
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	const bool promote = !strcmp(call->action, "promote");
	const bool recurring = !strcmp(call->action, "monitor") && !call->probe;
	const pid_t server = process_find(config);
	struct fault fault;
	int r;

	*ret_state = ROLE_ABSENT;
	if (!server && recovery_waits(call)) {
		*ret_state = ROLE_STANDBY;
		return 0;
	}
	if (!server)
		return fault_set(&call->fault, FAULT_GENERIC, 0,
				 "no server runs on the data directory");
	(void)signal(SIGPIPE, SIG_IGN);
	r = context_open(&ctx, call, config);
	/* Another action needs time for what it does about a server that hangs. */
	if (strcmp(call->action, "monitor") != 0)
		ctx.deadline = deadline_within(&ctx.deadline, deadline_left(&ctx.deadline) / 4);
	if (!r && promote && context_is_clustered(&ctx))
		context_prefetch_ledger(&ctx);
	if (!r)
		r = mysql_view_server(&ctx, server, recurring);
	if (r)
		return health_without_answer(call, r, ret_state);
	(void)health_of_server(&ctx, ret_state);
	if (promote)
		mysql_leave_context(call, &ctx);
	if (call->probe && mysql_reader_is_set(call, config))
		mysql_publish_reader(&ctx, *ret_state);
	if (!recurring)
		return 0;
	r = mysql_read_test_table(&ctx);
	if (r) {
		*ret_state = ROLE_BROKEN;
		return 0;
	}
	if (health_lags(&ctx) != !!record_get(&call->record, MYSQL_LAG))
		call_keep(call, MYSQL_LAG, health_lags(&ctx) ? "yes" : NULL);
	fault = call->fault;
	r = mysql_maintain(&ctx, ret_state);
	if (r)
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	if (r != -ESTALE && *ret_state != ROLE_LAGGING)
		call->fault = fault;
	if (ctx.sql)
		mysql_keep_watcher(&ctx, ret_state);
	return 0;
}

/* Connects to a server that runs. Each action that changes something begins with this. */
static int mysql_begin(struct context *ctx, struct call *call, const struct mysql_config *config)
{
	const pid_t server = process_find(config);
	struct context *left = call->view;
	int r;

	if (left && server && sql_owner(left->sql) == server) {
		*ctx = *left;
		ctx->deadline.at = call->deadline.at - CONTEXT_MARGIN_MS * 1000000LL;
		free(left);
		call->view = NULL;
		return 0;
	}
	call_drop_view(call);
	r = context_open(ctx, call, config);
	(void)signal(SIGPIPE, SIG_IGN);
	if (r || !server)
		return r;
	/* For a server that hangs, the action needs time to kill it; a promote would not. */
	if (!strcmp(call->action, "promote"))
		return context_look_within(ctx, server, deadline_left(&ctx->deadline));
	return context_look_within(ctx, server, config->retire_timeout);
}

/* The action succeeds without a watcher, and the next monitor reports its absence. */
static void mysql_begin_watch(const struct context *ctx)
{
	if (!context_is_clustered(ctx) || !watcher_client_ensure(ctx->call))
		return;
	log_line(&ctx->call->log, LOG_WARNING, "%s", ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
}

static int mysql_stand_by(struct call *call, const void *config)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	const pid_t server = process_find(config);
	const bool demote = !strcmp(call->action, "demote");
	const bool start = !strcmp(call->action, "start");
	const char *role = record_get(&call->record, "role");
	int r = mysql_begin(&ctx, call, config);

	/*
	 * After the death of a writer a demote does not start it: Pacemaker's stop and start
	 * follow.
	 */
	if (!server && !r && !(demote && role && !strcmp(role, "active")))
		r = standby_start(&ctx);
	if (!r)
		mysql_begin_watch(&ctx);
	if (!r && standby_waits_for_copy(&ctx))
		standby_update_copy_job(&ctx);
	if (!server)
		return r;
	if (demote) /* also a server that hangs, within retire_timeout */
		return !r && ctx.view.read_only ? 0 : demote_server(&ctx);
	if (!r && !ctx.view.read_only) {
		if (start)
			log_line(&call->log, LOG_WARNING,
				 "taking over a server that accepted writes");
		r = demote_server(&ctx);
	}
	return r || !start ? r : standby_adopt_running(&ctx);
}

static int mysql_activate(struct call *call, const void *config)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	int r = mysql_begin(&ctx, call, config);

	if (!r && !ctx.sql && !call->promotable)
		r = standby_start(&ctx);
	if (!r && !ctx.sql)
		r = fault_set(&call->fault, FAULT_GENERIC, -ESRCH, "the server is gone");
	if (r)
		return r;
	if (context_is_clustered(&ctx)) {
		r = origin_begin_log(&ctx);
		if (!r)
			r = promote_server(&ctx);
		if (!r)
			mysql_begin_watch(&ctx);
		return r;
	}
	r = context_execute(&ctx, "SET GLOBAL relay_log_purge=1");
	return r ? r : context_execute(&ctx, "%s", ctx.dialect->allow);
}

static int mysql_halt(struct call *call, const void *config)
{
	AUTO_CONTEXT struct context ctx = {
		.config = config, .call = call, .deadline = call->deadline};
	const char *role = record_get(&call->record, "role");
	const int left = watcher_client_end(call);
	int r;

	/*
	 * An administrator can stop a writer without a demote: its clients' commits are finished
	 * first.
	 */
	if (call->promotable && role && !strcmp(role, "active") && process_find(config) &&
	    !mysql_begin(&ctx, call, config) && !ctx.view.read_only)
		(void)demote_server(&ctx);
	if (mysql_reader_is_set(call, config))
		mysql_set_reader(&ctx, "0");
	context_close(&ctx);
	call->fault = FAULT_INIT;
	r = process_stop(config, false, &call->deadline, &call->fault);
	return r || !left ? r : watcher_client_end(call);
}

/* The watcher reads the parameters only when it starts: another one takes its place. */
static int mysql_reload(struct call *call, const void *config, enum role_state state)
{
	const struct mysql_config *c = config;

	return call->promotable && c->node_list ? watcher_client_renew(call) :
						  watcher_client_end(call);
}

static int mysql_score(struct call *call, const void *config, enum role_state state)
{
	struct context ctx;
	const bool lags = record_get(&call->record, MYSQL_LAG);

	(void)context_open(&ctx, call, config);
	context_close(&ctx);
	if (state == ROLE_ACTIVE || state == ROLE_DEGRADED)
		return PROMOTE_SCORE;
	if (record_get(&call->record, RECORD_UNELECTABLE))
		return MYSQL_SCORE_UNELECTABLE;
	if (ctx.state.partial)
		return MYSQL_SCORE_PARTIAL;
	return lags ? MYSQL_SCORE_LAGS : MYSQL_SCORE_REPLICA;
}

static const struct role_ops mysql_role = {
	.observe = mysql_observe,
	.activate = mysql_activate,
	.stand_by = mysql_stand_by,
	.halt = mysql_halt,
	.reload = mysql_reload,
	.score = mysql_score,
	.scores_later = true,
	.traced = true,
};

static const struct action mysql_actions[] = {
	{"start", role_start, .timeout = "120s"},
	{"stop", role_stop, .timeout = "120s"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "10s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "9s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "120s"},
	{"demote", role_demote, .timeout = "120s"},
	{"notify", notify_run, .timeout = "60s"},
	{"reload-agent", role_reload, .timeout = "30s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "mysql",
	.brief = "replicated MariaDB and MySQL servers",
	.text = "Runs a MariaDB (10.5 or later) or MySQL (8.0.26 or later) server. As a promotable clone "
		"with notify=true, one node's server accepts writes, the others replicate from it by "
		"GTID, and no commit that a client was told of is ever lost by a failover: the writer "
		"waits for a replica to have it (semi-synchronous replication, AFTER_SYNC, without a "
		"timeout), and a node is promoted only when all nodes that may have a commit have "
		"answered, and everything received is applied.\n\n"
		"Which nodes hold every commit is kept in the CIB (the cluster option "
		"RESOURCE-quorate-ledger). A node leaves that set when Pacemaker has stopped or "
		"fenced it, and comes back when it has caught up; a writer that is alone in it waits "
		"for no replica.\n\n"
		"The server is started read-only and without replication, always: there is no moment "
		"in which it accepts writes before promote. demote is bounded in time. As a plain "
		"primitive the agent runs one server without replication.\n\n"
		"With promoted-max=2 and two nodes both accept writes (notify=true is needed then): each "
		"waits for the other, writes into a GTID domain of its own, and has auto-increment "
		"numbers of its own. A row that both write is a conflict, at which the applier stops.\n\n"
		"Beside each server of a clone runs a watcher, quorate-mysql: it reports the server's "
		"death to Pacemaker when it happens, answers the monitors, and ends the writing of a node "
		"that has lost its quorum, also while Pacemaker or corosync hang (write_fence). "
		"\"quorate-mysql status\" on any node is a table of all of them: role, epoch, in-sync set, "
		"lag, errant transactions, position, and how long each phase of the last promotion took; "
		"\"--json\" is the same for programs.",
	.example = "node_list=\"n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3\" replication_user=repl "
		   "replication_passwd_file=/etc/quorate/repl.secret",
	.example_clone = "notify=true",
	.params = mysql_params,
	.actions = mysql_actions,
	.config_size = sizeof(struct mysql_config),
	.role = &mysql_role,
	.check = config_check,
	.check_host = check_host,
};
