// SPDX-License-Identifier: BSD-3-Clause
/*
 * Demotion finishes within retire_timeout regardless of clients, locks and replicas. It refuses
 * writes, disconnects clients and waits until a replica has received everything. On timeout, the
 * server is killed and restarted as a replica. A commit that awaits acknowledgement is never killed
 * or released: either would commit it on this node only.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <string.h>

#include "mysql/server/process.h"
#include "mysql/watcher_client.h"

#define RUNNING_WRITES_GRACE_MS 1000	 /* time for running writes to finish */
#define DEMOTE_UNHEALTHY_TIMEOUT_MS 3000 /* a failing primary's waiting commits will not finish */
#define DEMOTE_POLL_INTERVAL_MS 5
#define DEMOTE_PEER_TIMEOUT_MS 500

/*
 * Waits for a moment at which no commit waits for its acknowledgement. With two primaries, the
 * applier's commits keep waiting briefly after the clients have gone.
 */
static int demote_await_commits(struct context *ctx)
{
	long long waiting = 0; /* the deadline may cut the last query short */
	int r = context_read_server_status(ctx);

	while (!r && (waiting = ctx->status.commits_awaiting_ack) &&
	       !deadline_passed(&ctx->deadline)) {
		context_pause(DEMOTE_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
	}
	if (waiting && (!r || r == -ETIMEDOUT))
		r = context_fail(
			ctx, -EBUSY,
			"no replica acknowledged %lld waiting commit(s) within retire_timeout",
			waiting);
	return r;
}

/* If the client of a waiting commit were killed, that commit would exist on this node only. */
static int await_commits_and_kill_clients(struct context *ctx)
{
	const int r = demote_await_commits(ctx);

	return r ? r : sessions_kill(ctx);
}

static bool any_replica_has_received_all(struct context *ctx)
{
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};

		if (strcmp(node->name, ctx->local_node) &&
		    node_names_has(&ctx->repl.ack_nodes, node->name) &&
		    !context_query_peer_status(ctx, node, DEMOTE_PEER_TIMEOUT_MS, &theirs) &&
		    gtid_contains(&theirs.received_gtids, &ctx->status.executed_gtids))
			return true;
	}
	return false;
}

/* Waits until any replica has received every transaction, unless none is in sync. */
static int demote_await_replica(struct context *ctx)
{
	AUTO_FREE char *position = gtid_text(&ctx->status.executed_gtids);

	/* After a conflict, the other primary may be gone; it has acknowledged every commit. */
	if (!context_is_primary(ctx) || dual_primary_facts(ctx).has_data_error)
		return 0;
	while (ctx->repl.sync_set.count > 1 && !any_replica_has_received_all(ctx)) {
		if (deadline_passed(&ctx->deadline))
			return fault_set(
				ctx->fault, FAULT_TIMEOUT, -ETIMEDOUT,
				"no replica confirmed the last transactions within retire_timeout");
		context_pause(DEMOTE_POLL_INTERVAL_MS);
	}
	*ctx->fault = FAULT_INIT;
	if (position && context_mode(ctx)->has_linear_history)
		run_record_store(ctx->call, demotion_position, position);
	return 0;
}

int demote_publish_final_position(struct context *ctx)
{
	const char *position = run_record_get(ctx->call, demotion_position);
	AUTO_GTID struct gtid_set final = GTID_SET_INIT(ctx->status.executed_gtids.flavour);
	struct repl_state next;
	int r;

	if (!position || !context_is_primary(ctx) || gtid_parse(&final, position) ||
	    gtid_compare(&final, &ctx->status.executed_gtids) != GTID_EQUAL)
		return 0;
	r = context_read_repl_state(ctx);
	if (!r)
		r = context_require_quorum(ctx);
	if (r || !context_is_primary(ctx) || ctx->repl.freshness != FRESHNESS_CURRENT)
		return r;
	next = ctx->repl;
	repl_state_set_promotion_min(&next, &final);
	return context_write_repl_state(ctx, &next);
}

int demote_stop_writes(struct context *ctx, pid_t server)
{
	const struct deadline grace = deadline_capped(&ctx->deadline, RUNNING_WRITES_GRACE_MS);
	int r = server_disable_writes(ctx, &grace);

	/* read_only may wait for a client's lock. A new connection kills the clients and tries again. */
	if (r == -ETIMEDOUT) {
		r = context_connect(ctx, server);
		if (!r)
			r = await_commits_and_kill_clients(ctx);
		if (!r)
			r = server_disable_writes(ctx, &ctx->deadline);
	}
	if (!r)
		r = await_commits_and_kill_clients(ctx);
	if (!r && context_uses_elections(ctx))
		r = replica_stop_other_channels(ctx);
	/* read_only does not stop a privileged event, and one may have started since the kill. */
	if (!r && ctx->repl.epoch) {
		r = events_disable(ctx);
		if (!r)
			r = await_commits_and_kill_clients(ctx);
	}
	return r ? r : demote_await_commits(ctx);
}

static int demote_gracefully(struct context *ctx, pid_t server)
{
	int r = context_read_server_status(ctx);

	if (!r && context_uses_elections(ctx) && context_is_primary(ctx) &&
	    primary_publish_disabled_events(ctx)) {
		context_log_and_clear_fault(ctx, LOG_WARNING);
		r = context_connect(ctx, server);
	}
	if (!r && context_uses_replication(ctx) && sessions_warn_of_privileged_client(ctx))
		run_record_update(ctx->call, had_privileged_client, true);
	if (!r)
		r = demote_stop_writes(ctx, server);
	if (!r)
		r = demote_await_replica(ctx);
	if (!r)
		r = demote_await_commits(ctx);
	if (!r) /* of an unfinished takeover; MySQL's applier could not start again */
		r = dual_primary_set_writes_blocked(ctx, false);
	return r ? r : source_set_semisync(ctx, false);
}

/*
 * Turns the acknowledgements off, unless a client's commit waits for one. The other primary sends none after a
 * demotion, so the applier would be blocked permanently.
 */
static int release_applier(struct context *ctx)
{
	int r;

	if (!ctx->status.semisync_source ||
	    (ctx->status.commits_awaiting_ack > 0 && !sessions_only_applier_awaits_ack(ctx)))
		return 0;
	r = sessions_kill(ctx);
	return r ? r : source_set_semisync(ctx, false);
}

int demote_read_only_server(struct context *ctx)
{
	const bool is_fetching = ctx->status.receiving && replica_catch_up_pending(ctx);
	int r;

	if (!context_is_dual_primary(ctx))
		return 0;
	r = is_fetching ? replica_stop_receiver(ctx) : 0;
	return r ? r : release_applier(ctx);
}

int demote_server(struct context *ctx)
{
	const struct deadline action_deadline = ctx->deadline;
	const pid_t server = process_find(ctx->config);
	const bool unhealthy = watcher_client_query_bool(ctx->call, QUERY_PRIMARY_UNHEALTHY);
	const bool was_replaced = context_uses_elections(ctx) && ctx->repl.epoch &&
				  !context_is_in_sync_set(ctx);
	int r;

	ctx->deadline = deadline_capped(&action_deadline, ctx->config->retire_timeout);
	if (unhealthy || was_replaced)
		run_record_update(ctx->call, unpromotable, true);
	/* An unfinished takeover has no clients. Its applier blocks read_only, while the other node waits. */
	if (unhealthy ||
	    (run_record_get(ctx->call, writes_blocked) && replica_catch_up_pending(ctx)))
		ctx->deadline = deadline_capped(&ctx->deadline, DEMOTE_UNHEALTHY_TIMEOUT_MS);
	r = ctx->sql ? demote_gracefully(ctx, server) : -ENOTCONN;
	ctx->deadline = action_deadline;
	if (!r)
		return 0;
	context_log(ctx, LOG_WARNING, "killing the server because graceful demotion failed: %s",
		    ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	if (unhealthy)
		return recovery_kill_and_defer_start(ctx);
	sql_close(&ctx->sql);
	r = process_stop(ctx->config, true, &ctx->deadline, ctx->fault);
	if (!r)
		r = context_read_repl_state(ctx);
	if (r || recovery_defer_to_watcher(ctx, false) || recovery_needs_start_action(ctx))
		return r;
	return recovery_start_former_primary(ctx);
}
