/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Roles: one set of functions makes an agent that runs as a plain primitive (start = active) and as a
 * promotable clone (start = standby, promote = active).
 *
 * The role_* actions handle the instance lock, the choice between the current parameters and those
 * of the last start, the run record (ocf/record.h), the verification after a stop, the rollback of
 * a failed start, the exit codes 0/7/8/9/190/191, the promotion score and the node attribute
 * RESOURCE-degraded.
 *
 * Every action determines the resource's state through the agent's `observe` and `decide_state`
 * callbacks. Only a monitor (or probe) makes repairs, in this order:
 *
 *	observe, decide_state
 *	if a repair is needed and the instance lock is free:
 *		observe, decide_state	another operation may have finished in between
 *		repair			if the repair is still needed
 *		observe, decide_state
 *	if the instance serves: consult the readiness daemon (ocf/readiness.h)
 *	publish_state
 */
#pragma once

#include <stddef.h>

struct call;
struct fault;
struct readiness;

/* The promotion scores of an active instance, so that it stays promoted, and of a standby that is ready. */
#define ROLE_SCORE_PROMOTED 10
#define ROLE_SCORE_UNPROMOTED 5

enum role_state {
	ROLE_ABSENT,	       /* not running */
	ROLE_STANDBY,	       /* ready to be promoted */
	ROLE_ACTIVE,	       /* serving */
	ROLE_ACTIVE_DEGRADED,  /* serving, but the fault names a problem */
	ROLE_FAILED,	       /* present but not serving; the fault gives the reason */
	ROLE_STANDBY_DEGRADED, /* standby, but the fault names a problem */
};

static inline bool role_is_serving(enum role_state state)
{
	return state == ROLE_ACTIVE || state == ROLE_ACTIVE_DEGRADED;
}

struct role_state_verdict {
	enum role_state state; /* also what the monitor reports if the repair is skipped */
	bool needs_repair;     /* call `repair`; this is possible in any state */

	/*
	 * If set, a DEGRADED state is reported only in the node attribute
	 * RESOURCE-degraded, and the monitor exits with 0 or 8 instead of 190 or 191.
	 */
	bool warning_only;

	/*
	 * The problems of a serving instance that another node may not have; NULL if there are none. It
	 * points into the observation. See ocf/readiness.h for their effect on the monitor.
	 */
	const struct readiness *readiness;
	long long tolerance_ms; /* of those problems; see readiness_fails_monitor() */
};

struct role_ops {
	/*
	 * Size of the agent's observation, the struct that `observe` fills in. It is zeroed once,
	 * and the same memory is passed to `observe`, `decide_state`, `repair` and `publish_state`, so
	 * it can carry a connection or the outcome of `repair` into the next `observe`. `release_observation`,
	 * which may be NULL, is called at the end, also after an error.
	 */
	size_t observation_size;
	void (*release_observation)(void *observation);

	/*
	 * Inspects the resource and fills in the observation. Changes nothing about the service; it
	 * may cache answers in the run directory. Returns 0, or -errno with the call's fault set if
	 * the state cannot be determined.
	 */
	int (*observe)(struct call *call, const void *config, void *observation);

	/*
	 * Derives the resource's state from the observation, without I/O. On entry the fault is as
	 * `observe` left it. On return it must be set for the DEGRADED states and FAILED, and may be
	 * set for ABSENT. Return ABSENT for a standby that leaves no trace on the host; ocf/role.c
	 * recognizes it by the run record.
	 *
	 * An agent that repairs nothing may omit `decide_state` and observation_size. Its observation is
	 * then an enum role_state.
	 */
	struct role_state_verdict (*decide_state)(const void *config, const void *observation,
						  struct fault *fault);

	/*
	 * Repairs what was observed, at most once per monitor and under the instance lock. Returns 0, or
	 * -errno with the call's fault set, which fails the monitor as ROLE_FAILED does. To tolerate a
	 * failed repair, note it in the observation and return 0. May be NULL.
	 */
	int (*repair)(struct call *call, const void *config, void *observation);

	/*
	 * Announces the final state of a monitor or probe, for example in node attributes
	 * (ocf/attribute_cache.h). Returns 0, or -errno with the call's fault set. May be NULL.
	 */
	int (*publish_state)(struct call *call, const void *config, const void *observation,
			     enum role_state state);

	/* Makes the instance ACTIVE from any state, completely or not at all. */
	int (*ensure_active)(struct call *call, const void *config);

	/* Makes the instance a STANDBY from any state. */
	int (*ensure_standby)(struct call *call, const void *config);

	/* Stops the instance in any state; ocf/role.c then verifies that it is ABSENT. */
	int (*stop_instance)(struct call *call, const void *config);

	/* Applies reloadable parameters. `state` is never ABSENT or FAILED. May be NULL. */
	int (*reload)(struct call *call, const void *config, enum role_state state);

	/*
	 * Set if a standby is visible on the host, for example as a process. An instance that is
	 * observed as ABSENT is then reported as stopped, even if the run record says standby.
	 */
	bool unpromoted_visible_on_host;

	/* Returns the promotion score in any state but ABSENT. If NULL, ROLE_SCORE_* apply. */
	int (*promotion_score)(struct call *call, const void *config, enum role_state state);

	/*
	 * If set, promote does not update the promotion score, because clients are waiting for it
	 * to finish. The next monitor updates the score.
	 */
	bool promote_skips_score_update;

	/*
	 * If set, `ensure_active` runs only when the start gates admit the instance (ocf/start_gate.h),
	 * which may be after the action has returned (ocf/deferred_start.h).
	 */
	bool obeys_start_gates;
};

int role_start(struct call *call);
int role_stop(struct call *call);
int role_monitor(struct call *call);
int role_promote(struct call *call);
int role_demote(struct call *call);
int role_reload(struct call *call);

/* The internal action WAITER_ACTION (ocf/deferred_start.h). */
int role_await_admission(struct call *call);

/*
 * Takes the instance lock and rereads the record, for an agent's own action that changes something.
 * Returns 0, or -errno with the call's fault set.
 */
int role_lock_and_load_record(struct call *call);

/*
 * In a probe of an instance without a run record, writes the record of an active one, because no start follows.
 * An agent whose later actions depend on the record calls it when `observe` finds the instance serving.
 */
void role_adopt_if_probed(struct call *call);
