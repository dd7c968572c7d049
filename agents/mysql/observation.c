// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/observation.h"

#include <errno.h>

#include "mysql/copy/rebuild.h"
#include "mysql/roles/dual.h"
#include "mysql/state/dual_state.h"
#include "ocf/degraded_code.h"

/* The facts ------------------------------------------------------------------------------------ */

static enum server_response server_response_of(const struct observation *o)
{
	if (!o->server_pid)
		return SERVER_NOT_RUNNING;
	switch (o->query_error) {
	case 0:
		return SERVER_ANSWERS;
	case -ECONNREFUSED:
		return SERVER_REFUSES_CONNECTION;
	case -EACCES:
		return SERVER_DENIES_LOGIN;
	case -EUSERS:
		return SERVER_HAS_NO_FREE_CONNECTION;
	case -ETIMEDOUT:
		return SERVER_TIMES_OUT;
	default:
		return SERVER_QUERY_FAILS;
	}
}

/* Returns the name of the first configured node outside the in-sync set, or NULL. */
static const char *first_node_out_of_sync(const struct context *ctx)
{
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (!node_names_has(&ctx->repl.sync_set, ctx->nodes.nodes[i].name))
			return ctx->nodes.nodes[i].name;
	return NULL;
}

static void add_run_and_configuration(struct instance_facts *f, const struct observation *o)
{
	const struct context *ctx = &o->ctx;
	const struct sync_set_facts *changes = &o->notified_node_changes;

	f->trigger = o->trigger;
	f->is_demote_action = context_is_action(ctx, "demote");
	f->notified_of_peer_change = changes->starting_nodes.count ||
				     changes->nodes_unable_to_ack.count ||
				     changes->errant_or_broken.count;
	f->done_action_mask = o->done_action_mask;
	f->follow_result = o->follow_result;

	f->promotable = ctx->call->promotable;
	f->uses_elections = context_uses_elections(ctx);
	f->dual_primary = context_is_dual_primary(ctx);
	f->in_node_list = config_find_node(&ctx->nodes, ctx->local_node);
	f->has_peers = ctx->nodes.count > 1;
	f->evicts_lagging_replica = ctx->config->evict_outdated_slaves;
	f->copies_automatically = ctx->config->resync != RESYNC_NONE;
}

static void add_run_record(struct instance_facts *f, const struct context *ctx)
{
	const struct run_record record = run_record_read(ctx->call);

	f->role = record.role;
	f->unpromotable = record.unpromotable;
	f->promotion_pending = promote_is_pending(ctx);
	f->write_fenced = record.write_fenced;
	f->in_crash_recovery = record.in_crash_recovery;
	f->in_repair = context_server_in_repair(ctx->call);
	f->repair_was_requested = record.repair != RECORDED_REPAIR_NONE;
	f->has_repair_error = record.repair_error;
	f->awaits_full_copy = standby_awaits_full_copy(ctx);
	f->reinit_requested = record.reinit_requested;
	f->catch_up_pending = replica_catch_up_pending(ctx);
}

static void add_repl_state(struct instance_facts *f, const struct context *ctx)
{
	const struct repl_state *repl = &ctx->repl;

	f->has_epoch = repl->epoch;
	f->has_revision = repl->revision;
	f->repl_state_is_current = repl->freshness == FRESHNESS_CURRENT;
	f->election_forced = repl->election_forced;
	f->peer_is_authority = ctx->dual.authority == AUTHORITY_PEER;
	f->conflict_is_held = repl->conflict == CONFLICT_HELD;
	f->is_primary = context_is_primary(ctx);
	f->has_remote_primary = context_remote_primary(ctx);
	f->in_sync_set = context_is_in_sync_set(ctx);
	f->sync_set_has_one_node = repl->sync_set.count == 1;
	f->all_nodes_in_sync_set = !first_node_out_of_sync(ctx);
	f->election_needs_relay_log =
		repl_state_needs_relay_log(repl, ctx->local_node, &ctx->datadir_state.repl);
}

static void add_server_and_data(struct instance_facts *f, const struct observation *o)
{
	const struct context *ctx = &o->ctx;
	const struct server_status *status = &ctx->status;

	f->server = server_response_of(o);
	f->server_start_pending = o->server_start_pending;
	f->query_timeout_tolerated = o->query_timeout_tolerated;
	f->started_by_agent = o->started_by_agent;
	f->login = (enum local_login)status->login;
	f->read_only = status->read_only;
	f->max_connections_reached = status->max_connections_reached;
	f->test_table_failed = o->test_table_failed;

	f->storage = o->storage_state;
	f->disk_full = o->disk_full;
	f->statedir_is_read_only = o->statedir_is_read_only;
	f->data_consistency = o->data_consistency;
	f->data_unproven = doubt_suggests_damage(&ctx->doubt);
	f->may_lack_commits = ctx->datadir_state.may_lack_commits;
	f->has_errant = status->errant_count;
	f->gtids_inconsistent = status->gtids_inconsistent;
	f->has_data_loss_alert = *o->data_loss_alert;
	f->may_vote = o->may_vote;
	f->publishes_may_vote = status->may_vote;
	/* Without its data, a node that is still in `ack_nodes` would block the election of a third. */
	f->full_copy_awaits_install = o->full_copy_awaits_install &&
				      (o->ctx.nodes.count < 3 ||
				       !node_names_has(&o->ctx.repl.ack_nodes, o->ctx.local_node));
}

static void add_replication(struct instance_facts *f, const struct observation *o)
{
	const struct context *ctx = &o->ctx;
	const struct server_status *status = &ctx->status;

	f->has_source = status->has_source;
	f->source_is_current = replication_source_is_current(ctx);
	f->receiving = status->receiving;
	f->receiver_connecting = status->receiver_connecting;
	f->receiver_recovers_unaided = status_is_reconnecting(status);
	f->source_cannot_send = status->io_errno == IO_ERRNO_SOURCE_FATAL;
	f->semisync_replica = status->semisync_replica;
	f->applying = status->applying;
	f->applier_error = status->sql_errno;
	f->applier_error_is_permanent = status_has_data_error(status);
	f->replica_data_error = replica_has_data_error(status, o->data_consistency);
	f->applier_remedy = applier_fault_next_remedy(ctx);
	f->has_apply_delay = status->has_apply_delay;
	f->may_reorder_commits = status_may_reorder_commits(status);
	f->has_backlog = !gtid_contains(&status->executed_gtids, &status->received_gtids);
	f->catch_up_is_applied = f->catch_up_pending && !replica_unapplied_count(ctx);
	f->min_position_applied =
		repl_state_promotion_min_reached(&ctx->repl, &status->executed_gtids);
	f->lag_s = status->lag_s;
	f->lag_exceeds_limit = status->has_source && status->lag_s > ctx->config->max_slave_lag;

	f->semisync_source = status->semisync_source;
	f->has_several_ack_clients = status->semisync_clients > 1;
	f->commit_acks_stalled = o->commit_acks_stalled;
	f->primary_needs_reconcile = primary_needs_reconcile(ctx);
}

static void add_watcher(struct instance_facts *f, const struct observation *o)
{
	const struct server_status *status = &o->ctx.status;

	f->watcher_answered = o->watcher_answered;
	f->watcher_config_stale = o->watcher_config_stale;
	f->watcher_start_failed = o->watcher_start_fault.kind != FAULT_NONE;
	f->primary_reports_writable = o->primary_reports_writable;
	f->primary_reports_not_writable = o->primary_reports_not_writable;
	f->connection_is_silent = o->connection_is_silent;
	f->write_fence_is_off = !o->ctx.config->write_fence;

	f->status_shows_no_primary = status->primary_reports_not_writable;
	f->repl_state_stale = status->repl_state_stale;
	f->applier_stalled = status->applier_stalled;
	f->source_silent_ms = status->source_silent_ms;
	f->has_unsafe_setting = *status->setting_problem;
	f->watcher_reports_problem = *primary_problem_text(status->primary_problem);
	f->must_step_down = status->must_step_down || run_record_get(o->ctx.call, steps_down);
	f->copy_failed = *status->copy_error;
}

struct instance_facts observation_facts(const struct observation *o)
{
	struct instance_facts facts = {.server = SERVER_NOT_RUNNING};

	add_run_and_configuration(&facts, o);
	add_run_record(&facts, &o->ctx);
	add_repl_state(&facts, &o->ctx);
	add_server_and_data(&facts, o);
	add_replication(&facts, o);
	add_watcher(&facts, o);
	return facts;
}

/* The messages --------------------------------------------------------------------------------- */

/*
 * The message of a degraded state contains no counters, because it becomes a node attribute, and every
 * change of that starts a Pacemaker transition.
 */
/* clang-format off */
static const char *const fixed_messages[DIAGNOSIS_COUNT] = {
	[DIAGNOSIS_NO_SERVER] = "no server is running on the data directory",
	[DIAGNOSIS_CRASH_RECOVERY] = "the server is being recovered after a crash",
	[DIAGNOSIS_STARTED_OUTSIDE_CLUSTER] = "the server was started outside the cluster and must be restarted; disable its systemd service",
	[DIAGNOSIS_LAG] = "replication lag exceeds max_slave_lag",
	[DIAGNOSIS_SLOW_TAKEOVER] = "replication lag exceeds 10 s: a takeover by this node would be slow (see quorate-mysql status)",
	[DIAGNOSIS_WRITABLE_REPLICA] = "the server accepts writes although it has not been promoted",
	[DIAGNOSIS_EXTERNAL_REPLICA_ACKS] = EXTERNAL_REPLICA_ACKS_MESSAGE,
	[DIAGNOSIS_NEVER_PROMOTED] = "the server was found accepting writes and is not replicated; restart the resource",
	[DIAGNOSIS_COMMITS_STALLED] = "commits are stalled: no replica acknowledges them",
	[DIAGNOSIS_NO_REPLICA_IN_SYNC] = "no replica is in sync: failover is not possible",
	[DIAGNOSIS_MAX_CONNECTIONS] = "max_connections is exhausted: clients are being refused",
	[DIAGNOSIS_READ_ONLY] = "the server is read-only",
	[DIAGNOSIS_GTIDS_INCONSISTENT] = "the GTID positions of the server contradict each other",
	[DIAGNOSIS_IN_REPAIR] = "the replica is being repaired; see the log of this node",
	[DIAGNOSIS_REPLICA_STORAGE] = "the storage hangs, fails or is full",
	[DIAGNOSIS_PROMOTION_PENDING] = "promoted, but read-only until the relay log is applied (see quorate-mysql status)",
	[DIAGNOSIS_SECOND_PRIMARY_LAGS] = "promoted, but read-only until it has caught up with the other primary; if this persists, the applier is slower than the clients' writes",
	[DIAGNOSIS_AWAITS_COPY] = "waiting for a full copy; see quorate-mysql status",
	[DIAGNOSIS_APPLYING_RELAY_LOG] = "applying the relay log; this node can be promoted afterwards (see quorate-mysql status)",
	[DIAGNOSIS_NO_PRIMARY] = "there is no primary",
	[DIAGNOSIS_APPLY_DELAY] = "a replication delay is set, which would hold up a failover",
	[DIAGNOSIS_PARALLEL_DOMAINS] = "several GTID domains are being applied in parallel",
	[DIAGNOSIS_APPLIER_STOPPED] = "the applier is stopped; run START REPLICA SQL_THREAD",
	[DIAGNOSIS_APPLIER_STALLED] = "the applier makes no progress: it waits for a lock or applies a large transaction",
};
/* clang-format on */

/* Returns the message of a diagnosis if it exists as a whole, possibly in `buffer`; otherwise NULL. */
static const char *whole_message(const struct observation *o, enum instance_diagnosis diagnosis,
				 char buffer[PROBLEM_TEXT_MAX])
{
	const struct context *ctx = &o->ctx;

	switch (diagnosis) {
	case DIAGNOSIS_LOGIN_DENIED:
		return login_problem_text(LOGIN_DENIED);
	case DIAGNOSIS_LOGIN_AS_SERVER_USER:
		return login_problem_text((enum local_login)ctx->status.login);
	case DIAGNOSIS_DATA_INCOMPLETE:
		return eligibility_data_message(ctx, o->data_consistency);
	case DIAGNOSIS_DATA_LOSS:
		return o->data_loss_alert;
	case DIAGNOSIS_UNSAFE_SETTING:
		return ctx->status.setting_problem;
	case DIAGNOSIS_WATCHER_START_FAILED:
		return o->watcher_start_fault.reason;
	case DIAGNOSIS_REPAIR_FAILED:
		return run_record_get(ctx->call, repair_error);
	case DIAGNOSIS_PROMOTION_PENDING:
		return run_record_get(ctx->call, first_primary_needs_restart) ?
			       FIRST_PRIMARY_NEEDS_RESTART_MESSAGE :
			       fixed_messages[diagnosis];
	case DIAGNOSIS_PRIMARY_STORAGE:
		return primary_problem_text(PROBLEM_STORAGE);
	case DIAGNOSIS_REPORTED_BY_WATCHER:
		return primary_problem_text_with_port(
			ctx->status.primary_problem, config_find_node(&ctx->nodes, ctx->local_node),
			buffer);
	default:
		return fixed_messages[diagnosis];
	}
}

#define REPORT(...) fault_set(fault, FAULT_GENERIC, 0, __VA_ARGS__)

static int compose_message(const struct observation *o, enum instance_diagnosis diagnosis,
			   struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	const struct server_status *status = &ctx->status;
	const char *error = status->last_repl_error;

	switch (diagnosis) {
	case DIAGNOSIS_NOT_IN_NODE_LIST:
		return REPORT("node %s is not in node_list", ctx->local_node);
	case DIAGNOSIS_APPLIER_FAILED:
		return REPORT("the applier has stopped: %s", error);
	case DIAGNOSIS_PRIMARY_REPLACED:
		return REPORT("primary %s has continued without this node", ctx->repl.primary);
	case DIAGNOSIS_WRITE_CONFLICT:
		dual_conflict_describe(ctx, fault);
		return 0;
	case DIAGNOSIS_PRIMARY_DISK_FULL:
		return REPORT(
			"the disk of %s is full: commits wait, and resume up to a minute after space is freed",
			ctx->config->datadir);
	case DIAGNOSIS_NODE_OUT_OF_SYNC:
		return REPORT("node %s is not in sync", first_node_out_of_sync(ctx));
	case DIAGNOSIS_EVICTED_FOR_LAG:
		return REPORT("replication lag is %lld s, more than max_slave_lag", status->lag_s);
	case DIAGNOSIS_NEEDS_MANUAL_COPY:
		return REPORT("replication has stopped: %s",
			      run_record_get(ctx->call, resync_reason));
	case DIAGNOSIS_COPY_FAILED:
		if (rebuild_is_refusal(status->copy_error) && status_has_data_error(status))
			return REPORT("%s: applier error %lld (%.50s)", status->copy_error,
				      status->sql_errno, status_applier_error_summary(status));
		if (rebuild_is_refusal(status->copy_error))
			return REPORT("%s: %s", status->copy_error,
				      run_record_get(ctx->call, resync_reason) ?: "");
		if (status_has_data_error(status)) /* it can also be repaired by hand */
			return REPORT("applier error %lld (%.50s); the full copy failed: %s",
				      status->sql_errno, status_applier_error_summary(status),
				      status->copy_error);
		return REPORT("the full copy failed and will be retried: %s", status->copy_error);
	case DIAGNOSIS_NOT_REPLICATING:
		return REPORT("not replicating from primary %s, port %d%s%s", ctx->repl.primary,
			      context_remote_primary(ctx)->port, *error ? ": " : "", error);
	case DIAGNOSIS_OUT_OF_SYNC:
		return REPORT("not in sync with primary %s", ctx->repl.primary);
	case DIAGNOSIS_REPLICA_DISK_FULL:
		return REPORT("the disk of %s is full", ctx->config->datadir);
	default:
		return 0;
	}
}

void observation_explain(const struct observation *o, enum instance_diagnosis diagnosis,
			 struct fault *fault)
{
	char buffer[PROBLEM_TEXT_MAX];
	const char *message = whole_message(o, diagnosis, buffer);

	if (message)
		(void)REPORT("%s", message);
	else
		(void)compose_message(o, diagnosis, fault);
}

const char *observation_degraded_code(const struct observation *o,
				      enum instance_diagnosis diagnosis)
{
	if (diagnosis == DIAGNOSIS_REPAIR_FAILED && run_record_get(o->ctx.call, logins_refused))
		return DEGRADED_CREDENTIALS;
	return diagnosis == DIAGNOSIS_WRITE_CONFLICT ? DEGRADED_WRITE_CONFLICT : NULL;
}
