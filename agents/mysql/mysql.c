// SPDX-License-Identifier: BSD-3-Clause
/* mysql: replicated MariaDB or MySQL servers. */

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "mysql/check_host.h"
#include "mysql/crash_check.h"
#include "mysql/decide.h"
#include "mysql/monitor.h"
#include "mysql/paths.h"
#include "mysql/operations/incomplete_transaction.h"
#include "mysql/roles/roles.h"
#include "mysql/server/process.h"
#include "mysql/start.h"
#include "mysql/watcher_client.h"
#include "ocf/agent.h"
#include "ocf/start_gate.h"

#define STOP_STEP_TIMEOUT_MS 3000 /* timeout of each step before the server's shutdown */
#define PROMOTE_RELAY_APPLY_TIMEOUT_MS 30000

static int mysql_start(struct call *call, const struct mysql_config *config)
{
	/* A start takes over a repair that is pending. */
	const struct policy *policy =
		context_server_in_repair(call) ? &repair_policy : policy_of_action(call->action);

	return start_or_adopt_server(call, config, policy);
}

/*
 * The watcher starts a server read-only. Killing it would make both processes start another one,
 * possibly without discarding the unacknowledged commits.
 */
static bool server_is_starting(const struct context *ctx, int connect_error)
{
	return connect_error == -ECONNREFUSED &&
	       (run_record_get(ctx->call, in_crash_recovery) ||
		watcher_client_query_bool(ctx->call, QUERY_RECOVERY_RUNNING));
}

/* `server` is the process that the context has tried to connect to, or 0. */
static int demote_any_server(struct observation *o, pid_t server, int connect_error)
{
	struct context *ctx = &o->ctx;

	if (connect_error && !server)
		return connect_error;
	if (connect_error) /* a hung server is demoted too: it is killed after retire_timeout */
		return server_is_starting(ctx, connect_error) ? 0 : demote_server(ctx);
	/* A crashed primary is not restarted: Pacemaker's stop and start follow. */
	if (!server && !context_has_role(ctx, RECORDED_ROLE_ACTIVE))
		return start_stopped_server(o);
	start_watcher_and_pending_copy(ctx);
	if (!server)
		return 0;
	return ctx->status.read_only ? demote_read_only_server(ctx) : demote_server(ctx);
}

static int mysql_demote(struct call *call, const struct mysql_config *config)
{
	AUTO_OBSERVATION struct observation o = {.trigger = TRIGGER_START};
	const pid_t server = process_find(config);
	const int connect_error =
		start_connect(&o.ctx, call, config, policy_of_action(call->action));
	int r = 0;

	if (!context_server_in_repair(call)) {
		start_forget_primary_role(&o.ctx);
		r = demote_any_server(&o, server, connect_error);
	}
	if (r)
		return start_handle_failure(&o.ctx, r, server);
	if (context_uses_elections(&o.ctx) && !process_find(config))
		return start_defer_if_storage_fails(&o.ctx, 0);
	return 0;
}

static int mysql_undo_failed_promotion(struct call *call, const struct mysql_config *config)
{
	AUTO_OBSERVATION struct observation o = {.trigger = TRIGGER_START};
	const pid_t server = process_find(config);
	int r = start_connect(&o.ctx, call, config, policy_of_action(call->action));

	if (context_server_in_repair(call))
		return 0;
	start_forget_primary_role(&o.ctx);
	if (!r && server) {
		start_watcher_and_pending_copy(&o.ctx);
		r = o.ctx.status.read_only ? 0 : demote_server(&o.ctx);
	} else if (!r) {
		r = start_stopped_server(&o);
	}
	return r ? start_handle_failure(&o.ctx, r, server) : 0;
}

static int mysql_ensure_standby(struct call *call, const void *config)
{
	if (!strcmp(call->action, "start")) {
		const int r = start_gate_register(call, config_has_two_primaries(call));

		return r ? r : mysql_start(call, config);
	}
	if (!strcmp(call->action, "demote"))
		return mysql_demote(call, config);
	return mysql_undo_failed_promotion(call, config);
}

static int mysql_ensure_active(struct call *call, const void *config)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	int r = start_connect_within(&ctx, call, config, policy_of_action(call->action),
				     deadline_left_ms(&call->deadline));

	if (context_server_in_repair(call))
		return context_fail(&ctx, -EBUSY, "cannot promote: the replica is being repaired");
	if (!r && !ctx.sql && !call->promotable)
		r = standby_start(&ctx);
	if (!r && !ctx.sql)
		r = context_fail(&ctx, -ESRCH, "cannot promote: the server is not running");
	if (r)
		return r;
	if (context_uses_elections(&ctx)) {
		r = ctx.status.read_only ? 0 : demote_stop_writes(&ctx, sql_server_pid(ctx.sql));
		context_set_apply_timeout(&ctx, PROMOTE_RELAY_APPLY_TIMEOUT_MS);
		if (!r)
			r = promote_or_defer(&ctx);
		if (r)
			return r;
		start_watcher(&ctx);
		/* If a notification follows, it does that, and clients need not wait for it. */
		if (!call_get_meta("notify_promote_uname"))
			(void)set_promotion_score(call, SCORE_PRIMARY);
		return 0;
	}
	r = server_set_may_vote(&ctx, true);
	return r ? r : server_enable_writes(&ctx);
}

static long long mysql_stop_step_timeout_ms(const struct call *call)
{
	return MIN(deadline_left_ms(&call->deadline) / 8, STOP_STEP_TIMEOUT_MS);
}

/* Stores what later elections need to know about this node. No step may fail the stop. */
static void mysql_save_state_before_stop(struct context *ctx, bool answers)
{
	ctx->deadline = deadline_in(mysql_stop_step_timeout_ms(ctx->call));
	if (answers && ctx->status.read_only && !replica_stop_receiver(ctx)) {
		if (!dual_primary_needs_peer_vote(ctx)) /* the next start must know of the crash */
			watermark_finalize_required_gtids(ctx);
		if (demote_publish_final_position(ctx))
			context_log_and_clear_fault(ctx, LOG_INFO);
	}
	ctx->deadline = deadline_in(mysql_stop_step_timeout_ms(ctx->call));
	context_unpublish_repl_state(ctx);
	impairment_withdraw(ctx);
	context_withdraw_claim(ctx);
	ctx->deadline = deadline_in(mysql_stop_step_timeout_ms(ctx->call));
	if (answers && incomplete_transaction_abandon(ctx) < 0)
		context_log_and_clear_fault(ctx, LOG_INFO);
}

static int mysql_stop_instance(struct call *call, const void *config)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	const int watcher_error = watcher_client_stop(call);
	bool hung = false;
	int r;

	reset_reader_attribute(call, config);
	watcher_client_undo_double_fail_count(call);
	if (call->promotable) {
		r = start_connect_within(&ctx, call, config, policy_of_action(call->action),
					 mysql_stop_step_timeout_ms(call));
		/* A hung server ignores SIGTERM, and the whole cluster would wait for the timeout. */
		hung = r == -ETIMEDOUT && context_uses_elections(&ctx);
		if (context_uses_elections(&ctx) && ctx.repl.epoch)
			mysql_save_state_before_stop(&ctx, !r && ctx.sql);
	} else {
		paths_mark_standalone_datadir(call, config, process_find(config));
	}
	context_close(&ctx);
	call->fault = FAULT_INIT;
	if (hung)
		log_line(&call->log, LOG_WARNING, "killing the server: it does not answer");
	r = process_stop(config, hung, &call->deadline, &call->fault);
	if (!r && !hung && call->promotable)
		crash_check_after_stop(((const struct mysql_config *)config)->datadir, 0);
	return r || !watcher_error ? r : watcher_client_stop(call);
}

/*
 * Rejects a reload that changes the order of node_list in dual-primary mode. The order selects the
 * GTID domain and auto-increment offset, which open sessions would keep.
 */
static int mysql_check_node_order_unchanged(struct call *call, const struct mysql_config *config)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = context_open(&ctx, call, config);

	if (r || !context_is_dual_primary(&ctx))
		return r;
	r = context_connect(&ctx, process_find(config));
	if (!r)
		r = context_query(&ctx, &rows, "SELECT @@global.auto_increment_offset AS number");
	if (r || rows_number(&rows, 0, "number", 0) ==
			 config_dual_primary_id(call, &ctx.nodes, ctx.local_node))
		return r;
	return context_fail(&ctx, -EINVAL,
			    "changing the order of node_list in dual-primary mode needs a restart");
}

/*
 * The watcher reads the parameters only when it starts, so it is replaced. A missing program does not fail the
 * reload: that would stop the database on every node, and a restart would not bring the watcher back.
 */
static int mysql_reload(struct call *call, const void *config, enum role_state state)
{
	const struct mysql_config *c = config;
	int r;

	if (!call->promotable || !c->node_list)
		return watcher_client_stop(call);
	/* The next monitor finds out whether a copy is still needed. */
	if (c->resync == RESYNC_NONE)
		run_record_store(call, resync_reason, NULL);
	r = watcher_client_replace_daemon(call);
	if (r == -ENOENT) {
		log_line(&call->log, LOG_WARNING,
			 "%s; a running watcher keeps its previous parameters", call->fault.reason);
		call->fault = FAULT_INIT;
		r = 0;
	}
	return r ? r : mysql_check_node_order_unchanged(call, c);
}

/* Notifications -------------------------------------------------------------------------------- */

/*
 * Survivors receive pre-demote while a dead primary is still being fenced, so they stop receiving
 * and apply their relay logs during that time. Safety never depends on a notification: promote
 * repeats these steps, or fails.
 */

#define CRASH_RECOVERY_WAIT_MS 5000
#define NOTIFY_POLL_INTERVAL_MS 50
#define PRIMARY_NOTIFY_ACTION_TIMEOUT_MS 10000 /* for a whole notification on a primary */
#define NOTIFY_REPLICA_QUERY_TIMEOUT_MS 3000   /* how long a replica's server may take to answer */
#define NOTIFY_HUNG_REPLICA_TIMEOUT_MS 300 /* the same limit, if it failed to answer last time */

/* Returns whether a meta attribute, which is a space-separated list, contains the word. */
static bool notify_list_contains(const char *attribute, const char *word)
{
	return name_list_contains(call_get_meta(attribute), word);
}

static bool notification_matches(const char *type, const char *operation)
{
	return notify_list_contains("notify_type", type) &&
	       notify_list_contains("notify_operation", operation);
}

/*
 * Returns whether the node no longer runs an instance. Pacemaker drops the notification of a stop when
 * the transition is aborted, but every later notification lists the active instances.
 */
static bool notify_node_is_stopped(const struct context *ctx, const char *node)
{
	if (notify_list_contains("notify_stop_uname", node))
		return notification_matches("post", "stop");
	return notify_list_contains("notify_master_uname", ctx->local_node) &&
	       !notify_list_contains("notify_master_uname", node) &&
	       !notify_list_contains("notify_slave_uname", node) &&
	       !notify_list_contains("notify_start_uname", node);
}

static bool notify_concerns_primary(void)
{
	return notification_matches("post", "promote") || notification_matches("pre", "start") ||
	       notification_matches("post", "demote") || notification_matches("pre", "stop") ||
	       notification_matches("post", "stop");
}

static enum observation_trigger notify_to_trigger(void)
{
	return notification_matches("post", "promote") ? TRIGGER_POST_PROMOTE :
	       notification_matches("pre", "promote")  ? TRIGGER_PRE_PROMOTE :
	       notification_matches("pre", "demote")   ? TRIGGER_PRE_DEMOTE :
							 TRIGGER_OTHER_NOTIFY;
}

static void notify_read_node_lists(struct observation *o)
{
	const struct context *ctx = &o->ctx;

	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (notify_list_contains("notify_promote_uname", node))
			(void)node_names_add(&o->nodes_to_promote, node);
		if (!strcmp(node, ctx->local_node) || !notify_concerns_primary())
			continue;
		if (notification_matches("pre", "start") &&
		    notify_list_contains("notify_start_uname", node))
			(void)node_names_add(&o->notified_node_changes.starting_nodes, node);
		else if (notify_node_is_stopped(ctx, node))
			(void)node_names_add(&o->notified_node_changes.nodes_unable_to_ack, node);
		else if (notification_matches("post", "demote") &&
			 notify_list_contains("notify_demote_uname", node) &&
			 context_is_dual_primary(ctx))
			(void)node_names_add(&o->notified_node_changes.errant_or_broken, node);
	}
}

/*
 * The watcher restarts a crashed primary after the promotion. If this is the only replica, waits for
 * that briefly, so that it replicates before its next monitor. Otherwise the wait would only delay
 * the other replicas and the resources that follow the promotion. Returns whether the server is up.
 */
static bool await_crash_recovery(const struct context *ctx)
{
	struct deadline wait = deadline_capped(
		&ctx->call->deadline,
		notification_matches("post", "promote") ? CRASH_RECOVERY_WAIT_MS : 0);

	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (strcmp(node, ctx->local_node) != 0 &&
		    notify_list_contains("notify_slave_uname", node) &&
		    !notify_list_contains("notify_promote_uname", node))
			wait = deadline_in(0);
	}
	while (run_record_get(ctx->call, unpromotable) &&
	       watcher_client_query_bool(ctx->call, QUERY_RECOVERY_RUNNING)) {
		if (deadline_passed(&wait))
			return false;
		(void)poll(NULL, 0, NOTIFY_POLL_INTERVAL_MS);
	}
	return true;
}

/*
 * Connects to the local server, and limits the waits for it: the whole cluster waits for a
 * notification to finish, even for a failover, and the next monitor makes up for a missed one.
 */
static int connect_for_notify_action(struct context *ctx, pid_t server)
{
	const bool unresponsive = run_timer_is_running(run_record_get(ctx->call, unresponsive));
	int r;

	if (context_has_role(ctx, RECORDED_ROLE_ACTIVE))
		ctx->deadline = deadline_capped(&ctx->deadline, PRIMARY_NOTIFY_ACTION_TIMEOUT_MS);
	if (!context_has_role(ctx, RECORDED_ROLE_STANDBY))
		return context_connect_read_status(ctx, server);
	r = context_connect_read_status_within(ctx, server,
					       unresponsive ? NOTIFY_HUNG_REPLICA_TIMEOUT_MS :
							      NOTIFY_REPLICA_QUERY_TIMEOUT_MS);
	(void)run_timer_track(ctx->call, unresponsive, r == -ETIMEDOUT);
	return r;
}

static int mysql_notify(struct call *call)
{
	AUTO_OBSERVATION struct observation o = {.ctx.call = call, .trigger = notify_to_trigger()};
	struct context *ctx = &o.ctx;
	int r;

	if (!call->config)
		return -EINVAL;
	if (context_server_in_repair(call))
		return 0;
	/*
	 * Skip notifications that do not concern the role in the run record, without querying the
	 * server, which may hang. If no role is recorded, both are possible.
	 */
	if ((context_has_role(ctx, RECORDED_ROLE_STANDBY) || !notify_concerns_primary()) &&
	    (context_has_role(ctx, RECORDED_ROLE_ACTIVE) || o.trigger == TRIGGER_OTHER_NOTIFY))
		return 0;
	r = context_open(ctx, call, call->config);
	if (r || !context_uses_elections(ctx) || !await_crash_recovery(ctx))
		return r;
	o.server_pid = process_find(call->config);
	if (!o.server_pid || run_record_get(ctx->call, in_crash_recovery))
		return 0;
	r = role_lock_and_load_record(call);
	context_load_state(ctx);
	if (!r)
		r = connect_for_notify_action(ctx, o.server_pid);
	notify_read_node_lists(&o);
	if (!r && o.trigger == TRIGGER_POST_PROMOTE &&
	    context_has_role(ctx, RECORDED_ROLE_ACTIVE) &&
	    node_names_has(&o.nodes_to_promote, ctx->local_node))
		(void)set_promotion_score(call, SCORE_PRIMARY);
	if (!r)
		r = decide_and_act(&o);
	if (!r && o.follow_result) {
		if (o.replication_problem.kind)
			context_log(ctx, LOG_INFO, "%s", o.replication_problem.reason);
		run_record_update(ctx->call, repair_error, NULL);
	}
	if (r)
		fault_prepend(&call->fault, "%s-%s: ", call_get_meta("notify_type"),
			      call_get_meta("notify_operation"));
	return r;
}

/* The table ------------------------------------------------------------------------------------ */

static struct role_state_verdict mysql_decide_state(const void *config, const void *observation,
						    struct fault *fault)
{
	const struct observation *o = observation;
	const struct instance_facts facts = observation_facts(o);
	const struct decision decision = decide_state_and_action(&facts);

	observation_explain(o, decision.diagnosis, fault);
	return (struct role_state_verdict){.state = decision.state,
					   .needs_repair =
						   decision.action != ACTION_NONE ||
						   run_record_get(o->ctx.call, state_claimed),
					   .warning_only = decision.warning_only};
}

static const struct role_ops mysql_role_ops = {
	.observation_size = sizeof(struct observation),
	.release_observation = observation_release,
	.observe = observe_instance,
	.decide_state = mysql_decide_state,
	.repair = repair_instance,
	.publish_state = publish_node_attributes,
	.ensure_active = mysql_ensure_active,
	.ensure_standby = mysql_ensure_standby,
	.stop_instance = mysql_stop_instance,
	.reload = mysql_reload,
	.promotion_score = promotion_score,
	.promote_skips_score_update = true,
	.unpromoted_visible_on_host = true,
};

static const struct action mysql_actions[] = {
	{"start", role_start, .timeout = "120s"},
	{"stop", role_stop, .timeout = "120s"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "10s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "9s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "120s"},
	{"demote", role_demote, .timeout = "120s"},
	{"notify", mysql_notify, .timeout = "60s"},
	{"reload-agent", role_reload, .timeout = "30s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "mysql",
	.brief = "replicated MariaDB and MySQL servers",
	.help = "Runs a MariaDB (10.5 or later) or MySQL (8.0.26 or later) server. As a promotable clone "
		"with notify=true, one node is the primary and the others replicate from it by GTID. A "
		"failover loses no acknowledged commit: the primary waits until a replica has received "
		"each commit, and a node is promoted only after every node that may hold a commit has "
		"answered and its own data directory has been verified.\n\n"
		"Only members of the in-sync set can be promoted. The primary removes a replica that is "
		"stopped, stops acknowledging (see ack_timeout) or has errant transactions, and adds it "
		"again when it has caught up. The cluster option RESOURCE-quorate-ledger shows the set, "
		"and the node attribute RESOURCE-degraded names any problem.\n\n"
		"The server always starts read-only and accepts no writes before its promotion. As a "
		"plain primitive without node_list, the agent runs one server without replication, for "
		"example on shared storage.\n\n"
		"With promoted-max=2, notify=true and two nodes, both are primaries. Each waits for the "
		"other and uses its own GTID domain and auto-increment offset. Concurrent updates of "
		"one row on both are reported but not prevented, so send all writes to one address.\n\n"
		"Each instance of a clone runs a watcher daemon. It reports a server crash immediately, "
		"detects stalled commits, and stops writes when the node loses quorum (see write_fence). "
		"\"quorate-mysql status\" shows the role, position and replication lag of every node.",
	.example_params =
		"node_list=\"n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3\" replication_user=repl "
		"replication_passwd_file=/etc/quorate/repl.secret",
	.example_clone_options = "notify=true",
	.params = mysql_params,
	.actions = mysql_actions,
	.config_size = sizeof(struct mysql_config),
	.role_ops = &mysql_role_ops,
	.check_config = config_check,
	.check_host = mysql_check_host,
	.choose_host_defaults = set_default_paths_for_host,
};
