// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/role.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/line.h"
#include "host/lockfile.h"
#include "ocf/agent.h"
#include "ocf/attribute_cache.h"
#include "ocf/call.h"
#include "ocf/deferred_start.h"
#include "ocf/degraded_code.h"
#include "ocf/exit.h"
#include "ocf/params.h"
#include "ocf/readiness.h"
#include "ocf/rejected_params.h"
#include "ocf/start_gate.h"

#define ROLE_ATTRIBUTE_NAME_MAX 300
#define DEFERRAL_ENDED INT_MAX	     /* not an exit code */
#define DEFERRAL_LOCK_TIMEOUT_MS 100 /* the waiter holds the lock briefly to store a reason */
#define RECORD_KEY_DEMOTED "demoted" /* run record key: the last role change was a demotion */
/* Run record key with which earlier releases noted that the node attribute RESOURCE-degraded is set. */
#define RECORD_KEY_LEGACY_DEGRADED "notice"

struct role_assessment {
	const struct role_ops *ops;
	void *observation;
	struct role_state_verdict role_state_verdict;
	/* kept because call->config_at_start points into it */
	struct record saved_state_before_lock;
};

static void role_assessment_release(struct role_assessment *check)
{
	if (check->observation && check->ops->release_observation)
		check->ops->release_observation(check->observation);
	free(check->observation);
	record_release(&check->saved_state_before_lock);
}

#define AUTO_ROLE_ASSESSMENT CLEANUP(role_assessment_release)

static int role_acquire_lock(struct call *call, const struct deadline *deadline)
{
	int r = lockfile_take(call->lock_path, deadline, &call->lock_fd);

	if (r == -ENOENT) {
		r = file_ensure_directory(call_run_directory());
		if (r)
			return fault_set_errno(&call->fault, r, "cannot create directory %s",
					       call_run_directory());
		r = lockfile_take(call->lock_path, deadline, &call->lock_fd);
	}
	if (r == -ETIMEDOUT)
		return fault_set(&call->fault, FAULT_TIMEOUT, r,
				 "timed out waiting for another action of %s to finish",
				 call->instance);
	return fault_set_errno(&call->fault, r, "cannot lock %s", call->lock_path);
}

int role_lock_and_load_record(struct call *call)
{
	const int r = role_acquire_lock(call, &call->deadline);

	if (!r)
		call_load_state_file(call);
	return r;
}

static int assess_role_state(struct call *call, const void *config, struct role_assessment *check)
{
	const struct role_ops *ops = check->ops;
	int r;

	call->fault = FAULT_INIT;
	if (!ops->decide_state)
		return ops->observe(call, config, &check->role_state_verdict.state);
	if (!check->observation)
		check->observation = calloc(1, ops->observation_size);
	if (!check->observation)
		return fault_no_memory(&call->fault);
	r = ops->observe(call, config, check->observation);
	if (!r)
		check->role_state_verdict =
			ops->decide_state(config, check->observation, &call->fault);
	return r;
}

static int role_get_state(struct call *call, const void *config, enum role_state *ret_state)
{
	AUTO_ROLE_ASSESSMENT struct role_assessment check = {.ops = call->agent->role_ops};
	const int r = assess_role_state(call, config, &check);

	*ret_state = check.role_state_verdict.state;
	return r;
}

/* Runs the repair that a monitor has found necessary, unless another operation holds the lock. */
static int role_repair(struct call *call, const void *config, struct role_assessment *check)
{
	const struct deadline no_wait = deadline_in(0);
	const struct fault observed = call->fault;
	int r = role_acquire_lock(call, &no_wait);

	if (r) {
		if (r != -ETIMEDOUT)
			log_line(&call->log, LOG_WARNING,
				 "the monitor skipped an automatic repair: %s", call->fault.reason);
		call->fault = observed;
		return 0;
	}
	check->saved_state_before_lock = call->run_record;
	call->run_record = RECORD_INIT;
	(void)record_load(&call->run_record, call->record_path);
	r = assess_role_state(call, config, check);
	if (r || !check->role_state_verdict.needs_repair)
		return r;
	call->fault = FAULT_INIT;
	if (!check->ops->repair(call, config, check->observation))
		return assess_role_state(call, config, check);
	check->role_state_verdict = (struct role_state_verdict){.state = ROLE_FAILED};
	return 0;
}

/* Returns the recorded role: ROLE_ACTIVE, ROLE_STANDBY, or ROLE_ABSENT without a run record. */
static enum role_state recorded_role(const struct call *call)
{
	const char *role = record_get(&call->run_record, "role");

	if (!role)
		return ROLE_ABSENT;
	return strcmp(role, "active") ? ROLE_STANDBY : ROLE_ACTIVE;
}

static int record_role_and_params(struct call *call, enum role_state role)
{
	int r = call_copy_params_to_record(call);

	if (!r)
		r = record_set(&call->run_record, "role",
			       role == ROLE_ACTIVE ? "active" : "standby");
	if (role == ROLE_ACTIVE)
		(void)record_set(&call->run_record, RECORD_KEY_DEMOTED, NULL);
	if (!r)
		r = record_set(&call->run_record, "promotable", call->promotable ? "yes" : NULL);
	if (r)
		return fault_set(&call->fault, FAULT_GENERIC, r, "%s", strerror(-r));
	return call_save_state_file(call);
}

void role_adopt_if_probed(struct call *call)
{
	if (call->is_probe && !call->run_record.count && !role_lock_and_load_record(call))
		(void)record_role_and_params(call, ROLE_ACTIVE);
}

/*
 * Sets the node attribute RESOURCE-degraded to `reason`, or deletes it if `reason` is NULL, and publishes
 * call->degraded_code with it. Returns whether an update of the text was attempted.
 */
static bool role_publish_degraded(struct call *call, const char *reason)
{
	const char *code = reason ? call->degraded_code : NULL;
	char name[ROLE_ATTRIBUTE_NAME_MAX];
	bool attempted;

	(void)STR_CONCAT(name, call->instance, "-degraded");
	if (record_get(&call->run_record, RECORD_KEY_LEGACY_DEGRADED)) {
		cached_attribute_invalidate(call, name);
		call_store_in_record(call, RECORD_KEY_LEGACY_DEGRADED, NULL);
	}
	attempted = cached_attribute_set(call, name, reason) != 0;
	/* Few instances ever have a code, so the others spend no process or system call on it. */
	(void)STR_CONCAT(name, call->instance, DEGRADED_CODE_ATTRIBUTE_SUFFIX);
	if (code || (attempted && cached_attribute_may_exist(call, name)))
		(void)cached_attribute_set(call, name, code);
	return attempted;
}

/* Publishes why the start is deferred, or deletes the attribute if it no longer is. */
static void role_publish_deferral(struct call *call)
{
	const char *reason = deferred_start_reason(call);
	struct fault withheld = FAULT_INIT;

	if (reason)
		(void)fault_set(&withheld, FAULT_GENERIC, 0, START_GATE_WITHHELD_PREFIX "%s",
				reason);
	call->degraded_code = reason ? DEGRADED_WITHHELD : NULL;
	if (role_publish_degraded(call, reason ? withheld.reason : NULL) && reason)
		log_line(&call->log, LOG_WARNING, "%s", withheld.reason);
}

/*
 * Takes the instance lock for an action that supersedes a deferred start, and removes that from
 * call->run_record. Sets *ret_was_deferred. The waiter is ended first, since it may hold the lock for as
 * long as a start, and again in case a monitor has replaced it meanwhile.
 */
static int role_lock_and_cancel_deferral(struct call *call, bool *ret_was_deferred)
{
	int r;

	if (deferred_start_pending(call))
		waiter_stop(call);
	r = role_lock_and_load_record(call);
	*ret_was_deferred = deferred_start_pending(call);
	if (*ret_was_deferred) {
		waiter_stop(call);
		deferred_start_clear(call);
	}
	return r;
}

/*
 * Publishes the promotion score, or deletes it for ROLE_ABSENT. The score is also stored in the run
 * record. A daemon that overrides the score writes its own value there, which tells this function
 * that the cached attribute is stale.
 */
static void role_publish_score(struct call *call, const void *config, enum role_state state)
{
	const struct role_ops *ops = call->agent->role_ops;
	char name[ROLE_ATTRIBUTE_NAME_MAX], text[16] = "";
	const char *last;
	int r;

	if (state != ROLE_ABSENT && !call->promotable)
		return;
	if (state != ROLE_ABSENT)
		(void)snprintf(text, sizeof(text), "%d",
			       ops->promotion_score   ? ops->promotion_score(call, config, state) :
			       role_is_serving(state) ? ROLE_SCORE_PROMOTED :
							ROLE_SCORE_UNPROMOTED);
	(void)snprintf(name, sizeof(name), "master-%s", call->instance);
	last = record_get(&call->run_record, "score");
	if (last && strcmp(last, text) != 0)
		cached_attribute_invalidate(call, name);
	r = cached_attribute_set(call, name, text);
	if (r && state != ROLE_ABSENT)
		call_store_in_record(call, "score", r < 0 ? NULL : text);
}

/*
 * Stops the instance with this configuration and verifies the result. The recorded role is cleared
 * first, so that the agent's observe callback does not rely on it. Returns 0 only if nothing is
 * left.
 */
static int role_stop_and_verify(struct call *call, const void *config)
{
	enum role_state state = ROLE_ABSENT;
	int r = call_enter_namespace(call, config);

	call_drop_agent_cache(call);
	(void)record_set(&call->run_record, "role", NULL);
	if (r == -ENOENT) { /* its network namespace no longer exists */
		call->fault = FAULT_INIT;
		return 0;
	}
	if (!r)
		r = call->agent->role_ops->stop_instance(call, config);
	if (!r)
		r = role_get_state(call, config, &state);
	if (r)
		return r;
	if (state == ROLE_ABSENT) {
		call->fault = FAULT_INIT;
		return 0;
	}
	if (call->fault.kind == FAULT_NONE)
		return fault_set(&call->fault, FAULT_GENERIC, -EBUSY,
				 "the resource is still running after stop");
	fault_prepend(&call->fault, "still running after stop: ");
	return -EBUSY;
}

/*
 * Like role_stop_and_verify(), but also treats the instance as promotable if the run record says so.
 * Pacemaker does not pass that setting when it stops an orphaned resource.
 */
static int stop_with_recorded_promotable(struct call *call, const void *config)
{
	const bool promotable = call->promotable;
	int r;

	call->promotable = promotable || record_get(&call->run_record, "promotable");
	r = role_stop_and_verify(call, config);
	call->promotable = promotable;
	return r;
}

/* Returns whether the instance was started with different non-reloadable parameters. */
static bool role_params_need_restart(const struct call *call)
{
	return call->config_at_start && (!call->config || call_param_needing_restart(call));
}

static int stop_if_started_with_old_params(struct call *call)
{
	int r;

	if (!role_params_need_restart(call))
		return 0;
	log_line(
		&call->log, LOG_WARNING,
		"the instance was started with other parameters and never stopped; stopping it first");
	r = stop_with_recorded_promotable(call, call->config_at_start);
	if (!r)
		call_delete_state_file(call);
	return r;
}

/* Returns to the state before a failed start or promote, and preserves its error message. */
static void role_roll_back(struct call *call, enum role_state before)
{
	const struct fault fault = call->fault;

	if (before == ROLE_ABSENT && !stop_with_recorded_promotable(call, call->config))
		call_delete_state_file(call);
	if (before == ROLE_STANDBY && !call->agent->role_ops->ensure_standby(call, call->config))
		(void)record_role_and_params(call, ROLE_STANDBY);
	call->fault = fault;
}

static int start_or_promote(struct call *call, enum role_state before)
{
	enum role_state state = ROLE_ABSENT;
	int r = role_get_state(call, call->config, &state);

	if (r)
		return r;
	call->fault = FAULT_INIT;
	r = readiness_admit(call);
	if (!r && !role_is_serving(state) && call->agent->role_ops->obeys_start_gates)
		r = deferred_start_wait_or_defer(call);
	/* Both steps leave the network namespace if they query the cluster. */
	if (!r && call->original_netns_fd >= 0)
		r = call_enter_namespace(call, call->config);
	if (!r)
		r = record_role_and_params(call, ROLE_ACTIVE);
	if (r || role_is_serving(state))
		return r;
	if (deferred_start_pending(call)) {
		waiter_ensure_running(call);
		return 0;
	}
	r = call->agent->role_ops->ensure_active(call, call->config);
	if (r)
		role_roll_back(call, before);
	return r;
}

/* Activates an admitted instance. A failure is rolled back, and stays in the record for the next monitor. */
static int complete_deferred_start(struct call *call)
{
	const struct role_ops *ops = call->agent->role_ops;
	struct fault fault;
	int r = call_enter_namespace(call, call->config);

	if (!r)
		r = ops->ensure_active(call, call->config);
	fault = call->fault;
	if (r) {
		deferred_start_set_failed(call);
		if (!call->promotable)
			(void)role_stop_and_verify(call, call->config);
		else if (!call_enter_namespace(call, call->config))
			(void)ops->ensure_standby(call, call->config);
	} else {
		deferred_start_clear(call);
	}
	if (record_role_and_params(call, ROLE_ACTIVE))
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	role_publish_deferral(call);
	call->fault = fault;
	return r;
}

int role_await_admission(struct call *call)
{
	return waiter_run(call, complete_deferred_start);
}

/* Runs a start, promote or demote under the instance lock, and publishes a change of the deferral. */
static int role_change(struct call *call, int (*change)(struct call *call))
{
	bool was_deferred;
	int r = role_lock_and_cancel_deferral(call, &was_deferred);

	if (!r)
		r = change(call);
	if (!r && (was_deferred || deferred_start_pending(call)))
		role_publish_deferral(call);
	return r;
}

static int start_locked(struct call *call)
{
	int r = stop_if_started_with_old_params(call);

	if (!r)
		r = readiness_admit_restart(call);
	if (!r)
		r = params_check_secret_files(call->agent, call->config, &call->fault);
	if (!r)
		r = call_enter_namespace(call, call->config);
	if (!r && call->agent->check_host)
		r = call->agent->check_host(call, call->config);
	if (r)
		return r;
	if (!call->promotable)
		return start_or_promote(call, ROLE_ABSENT);
	r = record_role_and_params(call, ROLE_STANDBY);
	if (r)
		return r;
	call_drop_agent_cache(call);
	r = call->agent->role_ops->ensure_standby(call, call->config);
	if (r)
		role_roll_back(call, ROLE_ABSENT);
	else
		role_publish_score(call, call->config, ROLE_STANDBY);
	return r;
}

int role_start(struct call *call)
{
	return role_change(call, start_locked);
}

static int promote_locked(struct call *call)
{
	int r = stop_if_started_with_old_params(call);

	if (!r)
		r = call_enter_namespace(call, call->config);
	if (!r)
		r = start_or_promote(call, ROLE_STANDBY);
	if (!r && !call->agent->role_ops->promote_skips_score_update)
		role_publish_score(call, call->config, ROLE_ACTIVE);
	return r;
}

int role_promote(struct call *call)
{
	return role_change(call, promote_locked);
}

/*
 * Stops the instance that was started with the old parameters, and records a standby with the new
 * ones. Pacemaker demotes with the new parameters and considers them applied: if the transition is
 * then aborted, it promotes again without a stop and start.
 */
static int stop_and_record_new_params(struct call *call)
{
	int r = stop_with_recorded_promotable(call, call->config_at_start);

	if (!r)
		r = record_role_and_params(call, ROLE_STANDBY);
	return r ? r : call_enter_namespace(call, call->config);
}

static int demote_locked(struct call *call)
{
	enum role_state state = ROLE_ABSENT;
	const void *config = role_params_need_restart(call) ? call->config_at_start : call->config;
	int r;

	if (!config)
		return recorded_role(call) == ROLE_ABSENT ? OCF_NOT_RUNNING : -EINVAL;
	r = call_enter_namespace(call, config);
	/* A started instance is demoted in any state, so clients need not wait for a query that may hang. */
	if (!r && recorded_role(call) == ROLE_ABSENT)
		r = role_get_state(call, config, &state);
	if (r)
		return r;
	/* Pacemaker demotes after a refused restart, and this result replaces the refusal in its history. */
	if (state == ROLE_ABSENT && recorded_role(call) == ROLE_ABSENT)
		return readiness_admit_restart(call) ?: OCF_NOT_RUNNING;
	call->fault = FAULT_INIT;
	if (call->config && config != call->config) {
		config = call->config;
		r = stop_and_record_new_params(call);
	}
	if (!r)
		r = call->agent->role_ops->ensure_standby(call, config);
	if (!r)
		r = role_get_state(call, config, &state);
	if (!r && state != ROLE_ABSENT && state != ROLE_STANDBY && state != ROLE_STANDBY_DEGRADED) {
		if (call->fault.kind == FAULT_NONE)
			return fault_set(&call->fault, FAULT_GENERIC, -EBUSY,
					 "the resource is still active after demote");
		fault_prepend(&call->fault, "still active after demote: ");
		return -EBUSY;
	}
	if (r)
		return r;
	call->fault = FAULT_INIT;
	(void)record_set(&call->run_record, RECORD_KEY_DEMOTED, "yes");
	/* An instance that a probe discovered has no recorded parameters yet. */
	if (recorded_role(call) == ROLE_ABSENT) {
		r = record_role_and_params(call, ROLE_STANDBY);
	} else {
		(void)record_set(&call->run_record, "role", "standby");
		r = call_save_state_file(call);
	}
	if (!r)
		role_publish_score(call, config, ROLE_STANDBY);
	return r;
}

int role_demote(struct call *call)
{
	return role_change(call, demote_locked);
}

/*
 * Prepares a stop when neither the current nor the recorded parameters are valid. Returns 0 if a
 * subset of them is usable or nothing was started. Otherwise returns -EINVAL, since the resource
 * may be running.
 */
static int role_load_params_for_stop(struct call *call)
{
	call_load_valid_param_subset(call);
	if (call->config || call->config_at_start) {
		log_line(&call->log, LOG_WARNING, "stopping with only the valid parameters: %s",
			 call->fault.reason);
		return 0;
	}
	if (recorded_role(call) != ROLE_ABSENT) {
		fault_prepend(&call->fault, "cannot stop the started instance: ");
		return -EINVAL;
	}
	log_line(
		&call->log, LOG_WARNING,
		"nothing to stop: the resource was never started with these invalid parameters (%s)",
		call->fault.reason);
	return 0;
}

int role_stop(struct call *call)
{
	struct fault params_fault = call->fault;
	bool was_deferred;
	int r = role_lock_and_cancel_deferral(call, &was_deferred), other = 0;

	if (r == -ETIMEDOUT)
		return r;
	if (r) /* a full or read-only run directory must not prevent a stop */
		log_line(&call->log, LOG_WARNING, "stopping without lock: %s", call->fault.reason);
	if (was_deferred) /* even if the stop fails, no monitor may resume the start */
		(void)call_save_state_file(call);
	call->fault = params_fault;
	r = call->config || call->config_at_start ? 0 : role_load_params_for_stop(call);
	if (r)
		return r;
	call->fault = FAULT_INIT;
	if (role_params_need_restart(call))
		other = stop_with_recorded_promotable(call, call->config_at_start);
	if (call->config) {
		struct fault fault = call->fault;

		r = stop_with_recorded_promotable(call, call->config);
		if (!r)
			call->fault = fault;
	}
	if (r || other)
		return r ? r : other;
	call->fault = FAULT_INIT;
	(void)role_publish_degraded(call, NULL);
	(void)rejected_params_withdraw(call);
	role_publish_score(call, NULL, ROLE_ABSENT);
	/* No monitor runs for a stopped instance of a clone, and the clone may be about to be deleted. */
	if (call->promotable)
		readiness_withdraw(call);
	if (!readiness_is_published(call)) /* the cache is needed to withdraw that */
		attribute_cache_unlink(call);
	call_delete_state_file(call);
	return 0;
}

static int role_exit_code(struct call *call, enum role_state state)
{
	bool promoted = call->promotable && recorded_role(call) == ROLE_ACTIVE;

	switch (state) {
	case ROLE_ABSENT:
		if (call->is_probe)
			call->fault = FAULT_INIT;
		return OCF_NOT_RUNNING;
	case ROLE_STANDBY:
		call->fault = FAULT_INIT;
		return OCF_SUCCESS;
	case ROLE_STANDBY_DEGRADED:
		return OCF_DEGRADED;
	case ROLE_ACTIVE:
		call->fault = FAULT_INIT;
		return call->promotable ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
	case ROLE_ACTIVE_DEGRADED:
		return call->promotable ? OCF_DEGRADED_PROMOTED : OCF_DEGRADED;
	case ROLE_FAILED:
		break;
	}
	return promoted ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC;
}

/*
 * Returns the configuration to monitor, or NULL if there is none. Invalid parameters (a typing
 * error, or a node that is not upgraded yet) must not stop a running resource, so in that case the
 * recorded parameters are used, as far as they can be parsed.
 */
static const void *role_config_for_monitor(struct call *call)
{
	if (call->config)
		return call->config;
	if (!call->config_at_start && recorded_role(call) != ROLE_ABSENT)
		call_load_valid_param_subset(call);
	return call->config_at_start ? call->config_at_start : call->config;
}

/*
 * Publishes a monitor's result and returns its exit code.
 *
 * The recurring monitor of an unpromoted instance never exits with OCF_DEGRADED (190). Pacemaker
 * cancels that monitor before a promotion, and a new controller waits for its timeout if the last
 * result was not 0.
 */
static int role_report_monitor_result(struct call *call, const void *config,
				      const struct role_assessment *check)
{
	const enum role_state state = check->role_state_verdict.state;
	const bool is_standby = state == ROLE_STANDBY || state == ROLE_STANDBY_DEGRADED;
	const bool problem = state == ROLE_ACTIVE_DEGRADED || state == ROLE_STANDBY_DEGRADED;
	const bool warning_only = problem && (check->role_state_verdict.warning_only ||
					      (state == ROLE_STANDBY_DEGRADED && call->promotable &&
					       !call->is_probe));
	const bool published = warning_only || (problem && call->promotable);
	const int r = check->ops->publish_state ?
			      check->ops->publish_state(call, config, check->observation, state) :
			      0;

	if (r)
		return r;
	if (!call->is_probe && (is_standby || (state == ROLE_ABSENT && call->expects_stopped)))
		readiness_report_idle(call, config);
	if (state != ROLE_ABSENT && state != ROLE_FAILED)
		role_publish_score(call, config, state);
	if (role_publish_degraded(call, published ? call->fault.reason : NULL) && warning_only)
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	/* This comes last: a lower score starts a demotion, which kills this monitor and discards its result. */
	if (state == ROLE_FAILED)
		role_publish_score(call, config, state);
	if (warning_only)
		return role_exit_code(call,
				      state == ROLE_ACTIVE_DEGRADED ? ROLE_ACTIVE : ROLE_STANDBY);
	return role_exit_code(call, state);
}

static int reload_locked(struct call *call);

/*
 * Pacemaker neither restarts nor reloads an instance whose last role change was a demotion. It only
 * repeats the monitor with the new parameters, so that monitor applies the change itself: it
 * reloads the instance or, if a parameter is not reloadable, fails so that Pacemaker restarts the
 * instance. Nor does Pacemaker repeat a reload whose parameters were rejected.
 */
static int reload_in_monitor(struct call *call)
{
	const struct deadline no_wait = deadline_in(0);
	int r = 0;

	if (!call->config || strcmp(call->action, "monitor") != 0)
		return 0;
	if (call_uses_working_params(call)) {
		if (!lockfile_take(call->lock_path, &no_wait, &call->lock_fd)) {
			call_load_state_file(call);
			r = reload_locked(call);
		}
	} else if (record_get(&call->run_record, RECORD_KEY_DEMOTED) && !call->is_probe &&
		   call_params_differ_from_record(call)) {
		r = role_reload(call);
	}
	cleanup_close(&call->lock_fd);
	call->lock_fd = -1;
	return r;
}

/* Returns whether the instance serves although its start is deferred, as after a killed activation. */
static bool deferred_instance_is_serving(struct call *call)
{
	const void *config = role_config_for_monitor(call);
	enum role_state state = ROLE_ABSENT;

	return config && !call_enter_namespace(call, config) &&
	       !role_get_state(call, config, &state) && role_is_serving(state);
}

/*
 * Monitors an instance whose start is deferred. Returns the exit code, or DEFERRAL_ENDED. It publishes
 * only under the lock, so that it cannot restore the attribute after the waiter has deleted it.
 */
static int monitor_deferred_start(struct call *call)
{
	const bool serving = !deferred_start_failed(call) && deferred_instance_is_serving(call);
	const struct deadline lock_limit = deadline_in(DEFERRAL_LOCK_TIMEOUT_MS);
	const bool locked = !role_acquire_lock(call, &lock_limit);
	const void *config;

	call_load_state_file(call);
	if (deferred_start_failed(call)) {
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "the deferred start failed: %s",
				deferred_start_reason(call));
		return role_exit_code(call, ROLE_FAILED);
	}
	if (locked && serving && deferred_start_pending(call)) {
		waiter_stop(call);
		deferred_start_clear(call);
		(void)call_save_state_file(call);
	}
	if (!deferred_start_pending(call)) {
		cleanup_close(&call->lock_fd);
		call->lock_fd = -1;
		return DEFERRAL_ENDED;
	}
	if (locked) {
		waiter_ensure_running(call);
		config = role_config_for_monitor(call);
		if (config)
			role_publish_score(call, config, ROLE_ACTIVE);
		role_publish_deferral(call);
	}
	return role_exit_code(call, ROLE_ACTIVE);
}

/* Turns the problem of a serving instance into a failure or a warning. Returns 0 or -errno. */
static int role_apply_readiness(struct call *call, const void *config,
				struct role_state_verdict *verdict)
{
	struct readiness readiness = {.level = READINESS_READY};
	int fails;

	if (verdict->readiness)
		readiness = *verdict->readiness;
	fails = readiness_fails_monitor(call, &readiness, verdict->tolerance_ms);
	if (fails < 0)
		return fails;
	if (readiness.level != READINESS_READY && (fails || verdict->state == ROLE_ACTIVE)) {
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "%s", readiness.reason);
		verdict->state = fails ? ROLE_FAILED : ROLE_ACTIVE_DEGRADED;
		verdict->warning_only = true;
	}
	/* Starting the daemon leaves the network namespace. */
	return call->original_netns_fd >= 0 ? call_enter_namespace(call, config) : 0;
}

static int monitor_instance(struct call *call)
{
	AUTO_ROLE_ASSESSMENT struct role_assessment check = {.ops = call->agent->role_ops};
	const void *config;
	int r = reload_in_monitor(call);

	if (!r)
		r = deferred_start_pending(call) ? monitor_deferred_start(call) : DEFERRAL_ENDED;
	if (r != DEFERRAL_ENDED)
		return r;
	config = role_config_for_monitor(call);
	if (!config) /* the fault names the invalid parameter */
		return recorded_role(call) == ROLE_ABSENT ? OCF_NOT_RUNNING : -EINVAL;
	r = call_enter_namespace(call, config);
	if (r == -ENOENT && !call->expects_stopped) /* its network namespace no longer exists */
		return role_exit_code(call, ROLE_ABSENT);
	if (!r)
		r = assess_role_state(call, config, &check);
	if (!r && check.role_state_verdict.needs_repair && check.ops->repair)
		r = role_repair(call, config, &check);
	if (!r && role_is_serving(check.role_state_verdict.state))
		r = role_apply_readiness(call, config, &check.role_state_verdict);
	if (r)
		return r;
	if (check.role_state_verdict.state == ROLE_ABSENT && recorded_role(call) == ROLE_STANDBY &&
	    !check.ops->unpromoted_visible_on_host)
		check.role_state_verdict.state = ROLE_STANDBY;
	return role_report_monitor_result(call, config, &check);
}

/*
 * A monitor with role=Stopped must not fail merely because it cannot check: Pacemaker would conclude that
 * the resource runs twice, and stop it everywhere.
 */
int role_monitor(struct call *call)
{
	const int r = monitor_instance(call);

	if (!call->expects_stopped || recorded_role(call) != ROLE_ABSENT ||
	    (r >= 0 && r != OCF_NOT_RUNNING))
		return r;
	if (r < 0)
		readiness_report_idle(call, NULL);
	call->fault = FAULT_INIT;
	return OCF_NOT_RUNNING;
}

static int reload_locked(struct call *call)
{
	enum role_state state = ROLE_ABSENT;
	const struct param *changed;
	int r;

	if (rejected_params_review(call))
		return 0;
	if (!call->config)
		return -EINVAL;
	changed = call_param_needing_restart(call);
	if (changed)
		return fault_set(&call->fault, FAULT_GENERIC, -EINVAL,
				 "cannot reload: a change of %s needs a restart", changed->name);
	r = call_enter_namespace(call, call->config);
	if (!r)
		r = role_get_state(call, call->config, &state);
	if (r)
		return r;
	call->fault = FAULT_INIT;
	if (recorded_role(call) != ROLE_ABSENT)
		r = record_role_and_params(call, recorded_role(call));
	if (!r && call->agent->role_ops->reload && state != ROLE_ABSENT && state != ROLE_FAILED)
		r = call->agent->role_ops->reload(call, call->config, state);
	if (!r && deferred_start_pending(call) && !deferred_start_failed(call)) {
		waiter_stop(call); /* it has the previous parameters */
		waiter_ensure_running(call);
	}
	return r;
}

int role_reload(struct call *call)
{
	const int r = role_lock_and_load_record(call);

	return r ? r : reload_locked(call);
}
