// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/decide.h"

#include "mysql/state/dual_state.h"

#define BACKLOG_LAG_MIN_S 3
#define LONG_BACKLOG_LAG_MIN_S 30

#define ACTION(what, why) ((struct next_action){ACTION_##what, (why)})
#define NO_ACTION ACTION(NONE, "")

struct next_action {
	enum reconcile_action action;
	const char *reason;
};

struct health {
	enum role_state state;
	enum instance_diagnosis diagnosis;
	bool warning_only;
	bool needs_repair; /* Pacemaker's monitor does not stop at the observation */
};

bool action_was_run(unsigned done_action_mask, enum reconcile_action action)
{
	return done_action_mask & 1U << action;
}

static bool was_run(const struct instance_facts *f, enum reconcile_action action)
{
	return action_was_run(f->done_action_mask, action);
}

static bool state_is_active(enum role_state state)
{
	return state == ROLE_ACTIVE || state == ROLE_ACTIVE_DEGRADED;
}

static enum role_state degraded_state(bool promoted)
{
	return promoted ? ROLE_ACTIVE_DEGRADED : ROLE_STANDBY_DEGRADED;
}

static bool trigger_is_any_monitor(const struct instance_facts *f)
{
	return f->trigger == TRIGGER_PROBE || f->trigger == TRIGGER_MONITOR ||
	       f->trigger == TRIGGER_MONITOR_BY_WATCHER;
}

/* A probe cancels a pending promotion, because Pacemaker may have promoted another node meanwhile. */
static bool observed_pending_promotion(const struct instance_facts *f)
{
	return f->trigger != TRIGGER_PROBE && f->trigger != TRIGGER_OTHER_ACTION &&
	       f->promotion_pending;
}

static bool receives_from_primary(const struct instance_facts *f)
{
	return f->source_is_current && f->receiving && !f->status_shows_no_primary;
}

static bool is_unexpectedly_writable(const struct instance_facts *f)
{
	const bool may_write = f->is_primary && f->role != RECORDED_ROLE_STANDBY;

	return f->uses_elections && f->has_epoch && !f->read_only && !may_write;
}

/* Returns whether the applier has stopped with an error that no errant transaction explains. */
static bool applier_has_failed(const struct instance_facts *f)
{
	return !f->applying && f->applier_error && !f->has_errant;
}

/* Returns whether the applier has stopped with an error that starting it again may resolve. */
static bool applier_needs_restart(const struct instance_facts *f)
{
	const bool would_fail_again = f->uses_elections && f->replica_data_error;

	return f->has_source && applier_has_failed(f) && !would_fail_again;
}

/* Returns whether the applier has a data error that no doubt about the tables explains. */
static bool has_unexplained_data_error(const struct instance_facts *f)
{
	return f->replica_data_error && !f->data_unproven;
}

static bool may_request_repair(const struct instance_facts *f)
{
	return !f->repair_was_requested && !was_run(f, ACTION_REQUEST_REPAIR);
}

/*
 * A replica that needs a full copy waits for it, even if the administrator must make it. Only a
 * watcher can tell the primary to hold elections without this node.
 */
static bool may_await_copy(const struct instance_facts *f)
{
	return f->watcher_answered || f->copies_automatically;
}

bool decide_may_discard_data(const struct instance_facts *f)
{
	return !f->has_revision || !f->in_sync_set || f->data_consistency != DATA_COMPLETE;
}

/* The state ------------------------------------------------------------------------------------ */

static struct health warning(enum role_state state, enum instance_diagnosis diagnosis)
{
	return (struct health){.state = state, .diagnosis = diagnosis, .warning_only = true};
}

static struct health failure(enum instance_diagnosis diagnosis)
{
	return (struct health){.state = ROLE_FAILED, .diagnosis = diagnosis};
}

static struct health decide_unresponsive_state(const struct instance_facts *f)
{
	const bool started = f->role != RECORDED_ROLE_NONE;
	const bool promoted = f->role == RECORDED_ROLE_ACTIVE;
	const bool overloaded = f->server == SERVER_HAS_NO_FREE_CONNECTION && started;

	if (f->server_start_pending)
		return warning(ROLE_STANDBY_DEGRADED, DIAGNOSIS_CRASH_RECOVERY);
	if (f->server == SERVER_NOT_RUNNING)
		return warning(ROLE_ABSENT, DIAGNOSIS_NO_SERVER);
	if (f->server == SERVER_REFUSES_CONNECTION && f->trigger != TRIGGER_OTHER_ACTION)
		return warning(ROLE_ABSENT, DIAGNOSIS_QUERY_FAILED); /* starting or shutting down */
	/* No restart restores an account. A server that has not finished its start is read-only. */
	if (f->server == SERVER_DENIES_LOGIN && started)
		return warning(degraded_state(promoted && !f->in_crash_recovery),
			       DIAGNOSIS_LOGIN_DENIED);
	if (f->query_timeout_tolerated || overloaded)
		return warning(degraded_state(promoted), DIAGNOSIS_QUERY_FAILED);
	return warning(ROLE_FAILED, DIAGNOSIS_QUERY_FAILED);
}

/* Detects failures that apply to both roles and that only a restart fixes. */
static enum instance_diagnosis detect_instance_failure(const struct instance_facts *f)
{
	if (f->test_table_failed)
		return DIAGNOSIS_QUERY_FAILED;
	if (!f->uses_elections || !trigger_is_any_monitor(f))
		return DIAGNOSIS_NONE;
	if (!f->started_by_agent && f->has_epoch && f->role == RECORDED_ROLE_NONE)
		return DIAGNOSIS_STARTED_OUTSIDE_CLUSTER;
	return f->in_node_list ? DIAGNOSIS_NONE : DIAGNOSIS_NOT_IN_NODE_LIST;
}

static enum instance_diagnosis detect_primary_failure(const struct instance_facts *f)
{
	/* On a primary that the agent started, this is no data loss, and is repaired in place. */
	const bool gtid_history_was_reset = f->started_by_agent &&
					    f->data_consistency == DATA_LACKS_TRANSACTIONS;
	const bool replaced = f->role == RECORDED_ROLE_ACTIVE && f->has_remote_primary;

	if (is_unexpectedly_writable(f))
		return replaced ? DIAGNOSIS_PRIMARY_REPLACED : DIAGNOSIS_WRITABLE_REPLICA;
	if (f->data_consistency != DATA_COMPLETE && !gtid_history_was_reset)
		return DIAGNOSIS_DATA_INCOMPLETE;
	/* Only the first of two primaries can record such a client in the replication state. */
	if (f->has_remote_primary && f->has_several_ack_clients)
		return DIAGNOSIS_EXTERNAL_REPLICA_ACKS;
	return DIAGNOSIS_NONE;
}

static bool applier_has_conflict(const struct instance_facts *f)
{
	return f->has_source && f->applier_error_is_permanent;
}

static enum instance_diagnosis detect_primary_degraded(const struct instance_facts *f)
{
	/* After exit code 191, a new controller would delay the demotion that the authority needs. */
	if (applier_has_conflict(f) && !f->peer_is_authority)
		return DIAGNOSIS_WRITE_CONFLICT;
	if (f->disk_full)
		return DIAGNOSIS_PRIMARY_DISK_FULL;
	return f->watcher_start_failed ? DIAGNOSIS_WATCHER_START_FAILED : DIAGNOSIS_NONE;
}

static enum instance_diagnosis detect_primary_warning(const struct instance_facts *f)
{
	if (!f->uses_elections)
		return DIAGNOSIS_NONE;
	if (!f->has_epoch)
		return DIAGNOSIS_NEVER_PROMOTED;
	if (f->conflict_is_held || applier_has_conflict(f))
		return DIAGNOSIS_WRITE_CONFLICT;
	if (f->has_source && f->applier_error)
		return DIAGNOSIS_APPLIER_FAILED;
	if (f->commit_acks_stalled)
		return DIAGNOSIS_COMMITS_STALLED;
	if (f->has_repair_error)
		return DIAGNOSIS_REPAIR_FAILED;
	if (f->has_peers && (f->sync_set_has_one_node || !f->semisync_source))
		return DIAGNOSIS_NO_REPLICA_IN_SYNC;
	if (!f->all_nodes_in_sync_set)
		return DIAGNOSIS_NODE_OUT_OF_SYNC;
	if (f->has_source && !f->applying)
		return DIAGNOSIS_APPLIER_STOPPED;
	if (f->lag_exceeds_limit)
		return DIAGNOSIS_LAG;
	if (f->dual_primary && f->has_backlog && f->lag_s > DUAL_PRIMARY_JOIN_LAG_MAX_S)
		return DIAGNOSIS_SLOW_TAKEOVER;
	return f->max_connections_reached ? DIAGNOSIS_MAX_CONNECTIONS : DIAGNOSIS_NONE;
}

static struct health decide_primary_state(const struct instance_facts *f)
{
	const enum instance_diagnosis fatal = detect_primary_failure(f);
	const enum instance_diagnosis serious = detect_primary_degraded(f);
	const enum instance_diagnosis minor = detect_primary_warning(f);
	struct health health;

	if (fatal) {
		health = failure(fatal);
		health.needs_repair = f->role == RECORDED_ROLE_STANDBY;
		return health;
	}
	if (f->watcher_reports_problem) /* exit code 191 would outlast it in the status */
		health = warning(ROLE_ACTIVE_DEGRADED, DIAGNOSIS_REPORTED_BY_WATCHER);
	else if (serious)
		health = (struct health){.state = ROLE_ACTIVE_DEGRADED, .diagnosis = serious};
	else
		health = warning(minor ? ROLE_ACTIVE_DEGRADED : ROLE_ACTIVE, minor);
	health.needs_repair = f->primary_needs_reconcile || f->data_consistency != DATA_COMPLETE ||
			      f->has_repair_error;
	return health;
}

static enum instance_diagnosis detect_replica_failure(const struct instance_facts *f)
{
	/* The administrator may demote a plain primitive. */
	const bool may_be_read_only = f->promotable || f->is_demote_action ||
				      f->role == RECORDED_ROLE_STANDBY;
	const bool watcher_can_repair = f->watcher_answered && may_request_repair(f);

	if (!may_be_read_only)
		return DIAGNOSIS_READ_ONLY;
	if (f->has_errant || f->awaits_full_copy || f->reinit_requested)
		return DIAGNOSIS_NONE;
	if (f->gtids_inconsistent)
		return DIAGNOSIS_GTIDS_INCONSISTENT;
	if (applier_needs_restart(f) && !watcher_can_repair)
		return DIAGNOSIS_APPLIER_FAILED;
	if (f->lag_exceeds_limit && f->evicts_lagging_replica && !observed_pending_promotion(f))
		return DIAGNOSIS_EVICTED_FOR_LAG;
	return DIAGNOSIS_NONE;
}

/* Detects replica problems that monitor.c tries to repair. */
static enum instance_diagnosis detect_fixable_replica_problem(const struct instance_facts *f)
{
	if (f->awaits_full_copy && !f->copies_automatically)
		return DIAGNOSIS_NEEDS_MANUAL_COPY;
	if (f->awaits_full_copy || f->reinit_requested)
		return f->copy_failed ? DIAGNOSIS_COPY_FAILED : DIAGNOSIS_AWAITS_COPY;
	if (f->replica_data_error && f->dual_primary)
		return DIAGNOSIS_WRITE_CONFLICT;
	if (f->replica_data_error || applier_needs_restart(f))
		return DIAGNOSIS_APPLIER_FAILED;
	if (f->catch_up_pending && f->applying)
		return DIAGNOSIS_APPLYING_RELAY_LOG;
	if (f->has_repair_error)
		return DIAGNOSIS_REPAIR_FAILED;
	if (f->data_consistency != DATA_COMPLETE)
		return DIAGNOSIS_DATA_INCOMPLETE;
	if (!f->has_remote_primary || f->status_shows_no_primary)
		return DIAGNOSIS_NO_PRIMARY;
	if (!receives_from_primary(f))
		return DIAGNOSIS_NOT_REPLICATING;
	if (f->has_apply_delay)
		return DIAGNOSIS_APPLY_DELAY;
	if (f->may_reorder_commits)
		return DIAGNOSIS_PARALLEL_DOMAINS;
	if (!f->in_sync_set || !f->semisync_replica)
		return DIAGNOSIS_OUT_OF_SYNC;
	return DIAGNOSIS_NONE;
}

static enum instance_diagnosis detect_replica_warning(const struct instance_facts *f)
{
	if (f->disk_full)
		return DIAGNOSIS_REPLICA_DISK_FULL;
	if (!f->applying)
		return DIAGNOSIS_APPLIER_STOPPED;
	if (f->lag_exceeds_limit)
		return DIAGNOSIS_LAG;
	if (f->applier_stalled)
		return DIAGNOSIS_APPLIER_STALLED;
	return f->watcher_start_failed ? DIAGNOSIS_WATCHER_START_FAILED : DIAGNOSIS_NONE;
}

static struct health decide_replica_state(const struct instance_facts *f)
{
	const enum instance_diagnosis fatal = detect_replica_failure(f);
	const enum instance_diagnosis fixable = detect_fixable_replica_problem(f);
	const enum instance_diagnosis problem = fixable ? fixable : detect_replica_warning(f);
	const bool election_state_is_outdated = f->repl_state_stale ||
						f->publishes_may_vote != f->may_vote ||
						f->unpromotable || f->catch_up_pending;
	struct health health;

	if (fatal)
		return failure(fatal);
	if (!f->uses_elections)
		return warning(ROLE_STANDBY, DIAGNOSIS_NONE);
	if (observed_pending_promotion(f)) {
		const bool lags_behind_first_primary = f->dual_primary && f->receiving &&
						       f->lag_s > DUAL_PRIMARY_JOIN_LAG_MAX_S;

		health = warning(ROLE_ACTIVE_DEGRADED, lags_behind_first_primary ?
							       DIAGNOSIS_SECOND_PRIMARY_LAGS :
							       DIAGNOSIS_PROMOTION_PENDING);
		health.needs_repair = true;
		return health;
	}
	health = warning(problem ? ROLE_STANDBY_DEGRADED : ROLE_STANDBY, problem);
	health.needs_repair = fixable || election_state_is_outdated;
	return health;
}

/* Detects problems that concern both roles and need the administrator. */
static enum instance_diagnosis detect_lasting_problem(const struct instance_facts *f)
{
	if (f->login == LOGIN_DENIED)
		return DIAGNOSIS_LOGIN_DENIED;
	if (f->has_data_loss_alert)
		return DIAGNOSIS_DATA_LOSS;
	if (f->has_unsafe_setting)
		return DIAGNOSIS_UNSAFE_SETTING;
	return f->login == LOGIN_WORKS ? DIAGNOSIS_NONE : DIAGNOSIS_LOGIN_AS_SERVER_USER;
}

/*
 * A denied login causes other problems, so it takes precedence over them. The other lasting problems
 * are reported if there is nothing else.
 */
static struct health decide_running_state(const struct instance_facts *f)
{
	const enum instance_diagnosis lasting = detect_lasting_problem(f);
	struct health health = f->read_only ? decide_replica_state(f) : decide_primary_state(f);
	const bool takes_precedence = !health.diagnosis || lasting == DIAGNOSIS_LOGIN_DENIED;

	if (lasting && takes_precedence && health.state != ROLE_FAILED) {
		health.state = degraded_state(state_is_active(health.state));
		health.diagnosis = lasting;
	}
	return health;
}

/* The action ----------------------------------------------------------------------------------- */

static struct next_action decide_primary_action(const struct instance_facts *f,
						enum role_state state)
{
	if (f->trigger == TRIGGER_POST_PROMOTE || f->notified_of_peer_change)
		return ACTION(UPDATE_SYNC_SET,
			      "an instance starts, has stopped or has changed its role");
	if (!trigger_is_any_monitor(f) || was_run(f, ACTION_READ_REPL_STATE) ||
	    was_run(f, ACTION_STOP_WRITES))
		return NO_ACTION;
	if (is_unexpectedly_writable(f) && f->trigger == TRIGGER_MONITOR)
		return ACTION(STOP_WRITES, "this replica accepts writes");
	if (state == ROLE_FAILED || !f->has_epoch)
		return ACTION(READ_REPL_STATE, "the local replication state may be outdated");
	return ACTION(MAINTAIN_PRIMARY, "the in-sync set or the settings may need an update");
}

/* A stopped applier is left to the administrator, because backup tools stop it on purpose. */
static bool needs_to_follow_primary(const struct instance_facts *f)
{
	const bool misconfigured = !f->source_is_current || f->has_apply_delay ||
				   f->may_reorder_commits;

	if (misconfigured || f->catch_up_pending || f->data_consistency != DATA_COMPLETE)
		return true;
	if (!f->receiving)
		return !f->receiver_recovers_unaided;
	return !f->semisync_replica || (f->applying && !f->in_sync_set);
}

/* Returns whether the node cannot vote until it has applied a relay log from before its start. */
static bool needs_relay_log_replay(const struct instance_facts *f)
{
	const bool replication_is_stopped = f->has_source && !f->applying && !f->receiving &&
					    !f->receiver_connecting;
	const bool is_needed = f->election_needs_relay_log || (f->dual_primary && f->in_sync_set);

	return replication_is_stopped && !f->publishes_may_vote && is_needed &&
	       !was_run(f, ACTION_APPLY_RELAY_LOG);
}

static struct next_action decide_at_start(const struct instance_facts *f)
{
	switch (f->follow_result) {
	case FOLLOW_UNTRIED:
		if (f->has_remote_primary)
			return ACTION(FOLLOW_PRIMARY, "the server has started");
		return ACTION(PREPARE_FOR_ELECTION, "there is no primary");
	case FOLLOW_OK:
		if (f->dual_primary || !f->in_sync_set || f->data_consistency != DATA_COMPLETE)
			return ACTION(MARK_UNPROMOTABLE, "the replica is not in sync yet");
		return ACTION(MARK_PROMOTABLE, "the replica is in sync");
	case FOLLOW_DIVERGED:
		if (decide_may_discard_data(f))
			return ACTION(REQUEST_COPY, "the replica cannot be repaired");
		return ACTION(PREPARE_FOR_ELECTION, "the primary may have lost data");
	case FOLLOW_NOT_READY:
	case FOLLOW_NO_ANSWER:
		return ACTION(PREPARE_FOR_ELECTION, "the primary is not available");
	case FOLLOW_PREEXISTING_DATA:
	case FOLLOW_FAILED:
		break;
	}
	return ACTION(FAIL, "the server cannot replicate");
}

static struct next_action decide_before_election(const struct instance_facts *f)
{
	const bool must_ack_last_commits = f->trigger == TRIGGER_PRE_DEMOTE && f->receiving;

	/* In dual-primary mode, the promote action stops the receiver. */
	if (f->dual_primary || must_ack_last_commits)
		return NO_ACTION;
	return ACTION(FINALIZE_VOTE, "an election follows");
}

static struct next_action decide_at_notification(const struct instance_facts *f)
{
	if (f->trigger == TRIGGER_OTHER_NOTIFY || observed_pending_promotion(f))
		return NO_ACTION;
	if (f->trigger != TRIGGER_POST_PROMOTE)
		return decide_before_election(f);
	if (!was_run(f, ACTION_READ_REPL_STATE))
		return ACTION(READ_REPL_STATE, "a node was promoted");
	if (f->follow_result == FOLLOW_UNTRIED && f->has_remote_primary && !f->awaits_full_copy)
		return ACTION(FOLLOW_PRIMARY, "another node was promoted");
	/* If either node is not ready yet, the next monitor retries. */
	if (f->follow_result <= FOLLOW_NOT_READY)
		return NO_ACTION;
	return ACTION(FAIL, "the server cannot replicate");
}

/* Returns whether a catch-up can be completed, or its stopped applier may be started again. */
static bool catch_up_needs_action(const struct instance_facts *f)
{
	if (!f->catch_up_pending || f->receiving)
		return false;
	return f->applying ? f->catch_up_is_applied : f->trigger == TRIGGER_MONITOR;
}

/*
 * Nodes whose votes were missing may be back, so an unpromotable node keeps checking. The watcher's
 * monitor does so only when the node has just become ready.
 */
static struct next_action decide_promotability(const struct instance_facts *f)
{
	const bool applied = was_run(f, ACTION_APPLY_RELAY_LOG);
	const bool just_became_ready = applied || was_run(f, ACTION_FINISH_START);
	const bool replicates = f->source_is_current && f->receiving &&
				!f->primary_reports_not_writable;
	const bool verified_in_sync = f->repl_state_is_current && f->in_sync_set &&
				      f->data_consistency == DATA_COMPLETE;
	const bool has_obstacle = f->unpromotable || f->catch_up_pending ||
				  f->data_consistency == DATA_UNPROVEN;

	if (catch_up_needs_action(f) && !applied)
		return ACTION(APPLY_RELAY_LOG, "the applier has finished or stopped");
	if (replicates && verified_in_sync)
		return ACTION(MARK_PROMOTABLE, "the replica is in sync");
	if (f->trigger != TRIGGER_MONITOR && !just_became_ready)
		return NO_ACTION;
	if (f->in_sync_set && !has_obstacle)
		return ACTION(MARK_PROMOTABLE, "the replica is still in the in-sync set");
	return ACTION(CHECK_PROMOTABLE, "a promotion may not be possible");
}

/* If a repair is impossible, the monitor fails, and the start that follows says what to do. */
static struct next_action decide_repair_or_fail(const struct instance_facts *f, const char *reason)
{
	return may_request_repair(f) ? ACTION(REQUEST_REPAIR, reason) : ACTION(FAIL, reason);
}

static struct next_action decide_after_follow(const struct instance_facts *f)
{
	if (f->follow_result == FOLLOW_PREEXISTING_DATA)
		return ACTION(FAIL, "the server holds databases that the primary lacks");
	if (f->follow_result == FOLLOW_DIVERGED && !has_unexplained_data_error(f)) {
		if (!f->source_cannot_send || f->has_errant)
			return decide_repair_or_fail(f,
						     "the replica has diverged from the primary");
		if (!may_await_copy(f))
			return ACTION(FAIL, "the replica needs a full copy");
		if (decide_may_discard_data(f))
			return ACTION(REQUEST_COPY,
				      "the primary cannot send the missing transactions");
	}
	if (f->follow_result == FOLLOW_NOT_READY && needs_relay_log_replay(f))
		return ACTION(APPLY_RELAY_LOG, "an election needs the commits in the relay log");
	return decide_promotability(f);
}

/*
 * The data of such a replica is given up only after a working primary has removed it from the in-sync set.
 * Otherwise it keeps running, so that the administrator can repair it. It stops receiving: a commit that only
 * this node had acknowledged could not be applied, and would block a failover.
 */
static struct next_action decide_after_data_error(const struct instance_facts *f)
{
	const bool repairs_itself = f->trigger == TRIGGER_MONITOR && f->copies_automatically &&
				    !f->dual_primary && f->primary_reports_writable;

	if (f->in_sync_set)
		return NO_ACTION;
	if (repairs_itself && f->applier_remedy == APPLIER_RETRY && may_request_repair(f))
		return ACTION(REQUEST_REPAIR, "the applier has stopped with a data error");
	if (repairs_itself)
		return ACTION(REQUEST_COPY, "the applier stops at the same transaction again");
	return ACTION(STOP_RECEIVER, "the applier cannot apply what it receives");
}

/*
 * Without the write fence, a primary that is cut off keeps running. If either node is wrongly declared fenced, no
 * election counts what this replica acknowledges after it has reconnected.
 */
static bool may_reconnect_across_split(const struct instance_facts *f)
{
	return f->write_fence_is_off && f->receiver_connecting && f->watcher_answered &&
	       !f->primary_reports_writable && !f->primary_reports_not_writable;
}

/*
 * Only Pacemaker's recurring monitor reconfigures replication. Probes and the watcher's monitors
 * also run in maintenance mode, where the administrator is in charge of the server.
 */
static struct next_action decide_replication_action(const struct instance_facts *f)
{
	const bool may_reconfigure = f->trigger == TRIGGER_MONITOR;
	const bool copy_is_ready = f->full_copy_awaits_install && !f->copy_failed;
	const bool election_may_need_data = f->primary_reports_not_writable || f->election_forced;

	if (f->reinit_requested)
		return ACTION(REQUEST_COPY, "the administrator ran quorate-mysql reinit");
	if (may_reconfigure && copy_is_ready && !election_may_need_data)
		return decide_repair_or_fail(f, "a full copy is ready to be installed");
	if (f->awaits_full_copy)
		return ACTION(KEEP_OR_CANCEL_COPY, "a full copy was requested");
	if (has_unexplained_data_error(f))
		return decide_after_data_error(f);
	if (!may_reconfigure)
		return decide_promotability(f);
	if (applier_needs_restart(f))
		return decide_repair_or_fail(f, "the applier has stopped with a temporary error");
	/* Until the server's timeout, this node could neither vote nor connect to a restarted primary. */
	if (f->connection_is_silent && !f->primary_reports_writable)
		return ACTION(STOP_RECEIVER,
			      "the primary is gone, but its connection is still open");
	if (may_reconnect_across_split(f))
		return ACTION(STOP_RECEIVER, "the primary may be in another partition");
	if (f->has_remote_primary && needs_to_follow_primary(f))
		return ACTION(FOLLOW_PRIMARY, "the replica is not in sync with the primary");
	if (f->dual_primary && needs_relay_log_replay(f))
		return ACTION(APPLY_RELAY_LOG, "a demotion has restarted the first primary");
	return decide_promotability(f);
}

static struct next_action decide_replica_action(const struct instance_facts *f)
{
	const bool promoted = f->role == RECORDED_ROLE_ACTIVE;
	const bool is_fenced_primary = promoted && f->write_fenced && f->is_primary;

	if (f->trigger == TRIGGER_START)
		return decide_at_start(f);
	if (!trigger_is_any_monitor(f))
		return decide_at_notification(f);
	if (f->follow_result != FOLLOW_UNTRIED)
		return decide_after_follow(f);
	if (f->in_crash_recovery && !was_run(f, ACTION_FINISH_START))
		return ACTION(FINISH_START, "crash recovery has finished");
	if (!was_run(f, ACTION_READ_REPL_STATE))
		return ACTION(READ_REPL_STATE, "the local replication state may be outdated");
	if (observed_pending_promotion(f) && f->trigger == TRIGGER_MONITOR)
		return ACTION(FINISH_PROMOTION, "Pacemaker has promoted this node");
	if (observed_pending_promotion(f)) /* the watcher never makes a server writable */
		return NO_ACTION;
	if (is_fenced_primary && f->trigger == TRIGGER_PROBE)
		return ACTION(LIFT_WRITE_FENCE, "the write fence has stopped this primary");
	if (promoted && f->trigger != TRIGGER_MONITOR_BY_WATCHER &&
	    !was_run(f, ACTION_RECORD_DEMOTION))
		return ACTION(RECORD_DEMOTION, "this monitor reports the instance as unpromoted");
	return decide_replication_action(f);
}

/*
 * A healthy monitor does nothing. A probe and the watcher's monitor always compare this node's
 * copy of the replication state with the cluster's.
 */
static struct next_action decide_next_action(const struct instance_facts *f,
					     const struct health *health)
{
	const bool run_has_ended = f->done_action_mask >> ACTION_FIRST_TERMINAL;
	const bool repairing = f->done_action_mask & ~(1U << ACTION_START_WATCHER);
	const bool needs_watcher = !f->watcher_answered || f->watcher_config_stale;
	const bool stays_running = health->state != ROLE_FAILED || health->needs_repair;

	if (!f->uses_elections || f->trigger == TRIGGER_OTHER_ACTION || run_has_ended)
		return NO_ACTION;
	if (f->trigger == TRIGGER_MONITOR && !repairing) {
		if (needs_watcher && stays_running && !was_run(f, ACTION_START_WATCHER))
			return ACTION(START_WATCHER, "the watcher is missing or outdated");
		if (!health->needs_repair)
			return NO_ACTION;
	}
	return f->read_only ? decide_replica_action(f) : decide_primary_action(f, health->state);
}

static struct decision make_decision(struct health health, struct next_action next)
{
	return (struct decision){.action = next.action,
				 .reason = next.reason,
				 .state = health.state,
				 .diagnosis = health.diagnosis,
				 .warning_only = health.warning_only};
}

static struct decision decide_during_repair(const struct instance_facts *f)
{
	const struct health health = warning(ROLE_STANDBY_DEGRADED, DIAGNOSIS_IN_REPAIR);

	if (f->trigger != TRIGGER_MONITOR || f->server_start_pending || f->done_action_mask)
		return make_decision(health, NO_ACTION);
	return make_decision(health,
			     ACTION(REQUEST_REPAIR, "the repair was postponed or interrupted"));
}

static struct decision decide_regardless_of_storage(const struct instance_facts *f)
{
	const enum instance_diagnosis fatal = detect_instance_failure(f);
	struct health health;

	if (f->in_repair && f->trigger != TRIGGER_START)
		return decide_during_repair(f);
	if (f->server != SERVER_ANSWERS)
		return make_decision(decide_unresponsive_state(f), NO_ACTION);
	if (fatal)
		return make_decision(failure(fatal), NO_ACTION);
	health = decide_running_state(f);
	return make_decision(health, decide_next_action(f, &health));
}

/*
 * A restart cannot fix the storage, and a failed start would ban the node. So whatever needs a restart
 * after a storage fault is no failure. A primary gives up its role through its score, and a replica is
 * stopped until the storage works.
 */
static struct decision decide_on_failed_storage(const struct instance_facts *f,
						struct decision normal)
{
	const bool promoted = f->role == RECORDED_ROLE_ACTIVE;
	const bool answers = f->server == SERVER_ANSWERS;
	const bool would_fail = normal.state == ROLE_ABSENT || normal.state == ROLE_FAILED ||
				normal.action == ACTION_FAIL;
	const bool needs_restart = would_fail || (answers && applier_has_failed(f));
	const bool storage_is_cause = needs_restart || f->storage != STORAGE_RECOVERED;
	const bool is_broken_replica = needs_restart && !promoted;
	const bool may_kill = f->trigger == TRIGGER_MONITOR && !f->in_repair &&
			      !was_run(f, ACTION_KILL_AND_DEFER_START);
	struct health health = warning(degraded_state(promoted), normal.diagnosis);

	if (answers && !(is_broken_replica && f->read_only))
		return normal;
	if (!storage_is_cause && !promoted)
		return normal;
	if (storage_is_cause)
		health.diagnosis = promoted ? DIAGNOSIS_PRIMARY_STORAGE : DIAGNOSIS_REPLICA_STORAGE;
	if (is_broken_replica && may_kill)
		return make_decision(health,
				     ACTION(KILL_AND_DEFER_START, "the storage has failed"));
	return make_decision(health, NO_ACTION);
}

struct decision decide_state_and_action(const struct instance_facts *f)
{
	const struct decision normal = decide_regardless_of_storage(f);

	return f->storage == STORAGE_OK ? normal : decide_on_failed_storage(f, normal);
}

/* The score and the readers -------------------------------------------------------------------- */

static enum promotion_score_level score_by_backlog(const struct instance_facts *f)
{
	if (f->lag_exceeds_limit)
		return SCORE_LAG_EXCEEDED;
	if (!f->has_backlog)
		return SCORE_REPLICA;
	if (f->applier_stalled || !f->applying)
		return SCORE_APPLIER_STALLED;
	if (f->lag_s >= LONG_BACKLOG_LAG_MIN_S)
		return SCORE_LONG_BACKLOG;
	/* The server reports no lag once the primary is gone. */
	return f->lag_s >= BACKLOG_LAG_MIN_S || !f->receiving ? SCORE_BACKLOG : SCORE_REPLICA;
}

static bool is_down_with_its_storage(const struct instance_facts *f)
{
	return f->storage != STORAGE_OK && f->server != SERVER_ANSWERS &&
	       !f->query_timeout_tolerated;
}

/* Detects the obstacles that are known even if the server does not answer. */
static enum promotion_obstacle detect_node_obstacle(const struct instance_facts *f)
{
	if (f->must_step_down)
		return OBSTACLE_STEPS_DOWN;
	if (f->storage >= STORAGE_FAILING || is_down_with_its_storage(f))
		return OBSTACLE_STORAGE;
	if (f->server == SERVER_DENIES_LOGIN || f->login == LOGIN_DENIED)
		return OBSTACLE_LOGIN_DENIED;
	if (f->statedir_is_read_only)
		return OBSTACLE_STATEDIR_READ_ONLY;
	if (f->awaits_full_copy)
		return OBSTACLE_AWAITS_COPY;
	return f->in_repair ? OBSTACLE_IN_REPAIR : OBSTACLE_NONE;
}

static enum promotion_obstacle detect_data_obstacle(const struct instance_facts *f)
{
	if (f->data_consistency == DATA_ERRANT)
		return OBSTACLE_ERRANT;
	if (f->replica_data_error)
		return OBSTACLE_APPLIER_FAILED;
	if (f->data_consistency != DATA_COMPLETE && f->data_consistency != DATA_UNPROVEN)
		return OBSTACLE_DATA_INCOMPLETE;
	return f->has_epoch && !f->in_sync_set ? OBSTACLE_OUT_OF_SYNC : OBSTACLE_NONE;
}

/* Detects why a node that may be promoted is not the first choice. */
static enum promotion_obstacle detect_handicap(const struct instance_facts *f)
{
	const bool needs_source = f->read_only || (f->dual_primary && !f->sync_set_has_one_node);
	const bool replicates = f->applying && (f->receiving || f->primary_is_failing);

	if (f->server != SERVER_ANSWERS)
		return OBSTACLE_NO_ANSWER;
	if (f->data_consistency == DATA_UNPROVEN)
		return OBSTACLE_UNPROVEN;
	if (f->may_lack_commits)
		return OBSTACLE_MAY_LACK_COMMITS;
	if (f->disk_full)
		return OBSTACLE_DISK_FULL;
	if (f->has_unsafe_setting)
		return OBSTACLE_UNSAFE_SETTING;
	return needs_source && !replicates ? OBSTACLE_NOT_REPLICATING : OBSTACLE_NONE;
}

enum promotion_obstacle decide_promotion_obstacle(const struct instance_facts *f)
{
	const bool answers = f->server == SERVER_ANSWERS;
	const bool serves = answers && !f->read_only && f->role == RECORDED_ROLE_ACTIVE;
	enum promotion_obstacle obstacle = detect_node_obstacle(f);

	if (!obstacle && answers)
		obstacle = detect_data_obstacle(f);
	if (obstacle)
		return obstacle;
	if (f->catch_up_pending && !serves)
		return OBSTACLE_APPLYING_RELAY_LOG;
	return f->unpromotable && !serves ? OBSTACLE_NOT_ELECTABLE : detect_handicap(f);
}

enum promotion_score_level decide_score(const struct instance_facts *f, enum role_state state)
{
	const enum promotion_obstacle obstacle = decide_promotion_obstacle(f);

	/* What would prevent a promotion does not end one. */
	if (state_is_active(state))
		return f->must_step_down || is_down_with_its_storage(f) ? SCORE_UNPROMOTABLE :
									  SCORE_PRIMARY;
	if (obstacle >= OBSTACLE_FIRST_UNPROMOTABLE)
		return SCORE_UNPROMOTABLE;
	return obstacle >= OBSTACLE_FIRST_LAST_RESORT ? SCORE_LAST_RESORT : score_by_backlog(f);
}

static enum read_eligibility replica_read_eligibility(const struct instance_facts *f)
{
	const bool data_is_unfit = f->data_consistency != DATA_COMPLETE || f->awaits_full_copy;
	const bool falls_behind = f->lag_exceeds_limit || (f->has_source && !f->applying);
	/* The grace period starts with the last contact, not when its loss is noticed. */
	const bool grace_has_expired = !f->receiving &&
				       f->source_silent_ms >= SERVE_READS_GRACE_PERIOD_MS;

	if (data_is_unfit || falls_behind || grace_has_expired || f->has_unsafe_setting)
		return READABLE_NO;
	if (!f->uses_elections)
		return f->receiving ? READABLE_YES : READABLE_DURING_GRACE;
	/* Receiving the minimum position is enough to join the in-sync set, but not to serve reads. */
	if (receives_from_primary(f) && f->in_sync_set && f->min_position_applied)
		return READABLE_YES;
	return READABLE_DURING_GRACE;
}

enum read_eligibility decide_read_eligibility(const struct instance_facts *f, enum role_state state)
{
	const bool listens = f->server != SERVER_NOT_RUNNING &&
			     f->server != SERVER_REFUSES_CONNECTION;
	const bool lags_behind_other_primary = f->lag_exceeds_limit ||
					       (f->has_source && f->applier_stalled);

	if (f->server == SERVER_TIMES_OUT && state == ROLE_ACTIVE_DEGRADED)
		return READABLE_DURING_GRACE;
	if (state_is_active(state) && !observed_pending_promotion(f) && listens)
		return lags_behind_other_primary ? READABLE_DURING_GRACE : READABLE_YES;
	if (f->server == SERVER_HAS_NO_FREE_CONNECTION || f->server == SERVER_DENIES_LOGIN)
		return READABLE_DURING_GRACE;
	if (state == ROLE_FAILED || f->server != SERVER_ANSWERS)
		return READABLE_NO;
	return replica_read_eligibility(f);
}
