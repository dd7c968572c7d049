/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides an instance's state, next action, promotion score and fitness for readers from an
 * observation. No I/O. act.h executes the actions.
 */
#pragma once

#include <stdbool.h>

#include "ocf/role.h"

struct observation;

/* Promotion scores. Among replicas, the one that can accept writes soonest wins. */
enum decide_score {
	SCORE_PRIMARY = 100,
	SCORE_REPLICA = 50,
	SCORE_BACKLOG = 40,
	SCORE_LONG_BACKLOG = 30,
	SCORE_BLOCKED = 20,
	SCORE_LAGS = 10,
	SCORE_LAST_RESORT = 5,
	SCORE_UNELECTABLE = -1000000,
};

enum decide_readers {
	READERS_NO,
	READERS_YES,
	/*
	 * The data is complete, but the node is not a working in-sync replica: it keeps its read
	 * clients for a grace period, which covers a failover.
	 */
	READERS_GRACE,
};

enum decide_action {
	ACTION_NONE,
	/* Steps after which another action may follow. */
	ACTION_START_WATCHER,
	ACTION_STOP_WRITES,
	ACTION_FINISH_START,
	ACTION_READ_STATE, /* read the cluster's replication state, and update the local copy */
	ACTION_RECORD_DEMOTION,
	ACTION_FOLLOW,
	ACTION_APPLY_RELAY_LOG,
	ACTION_REPAIR, /* hand the replica over to the watcher; see repair_run() */
	/* Actions that end a run. */
	ACTION_FAIL,
	ACTION_SUSPEND, /* see recovery_suspend() */
	ACTION_MAINTAIN_PRIMARY,
	ACTION_UPDATE_SYNC_SET,
	ACTION_FINISH_PROMOTION,
	ACTION_RESUME_PRIMARY,
	ACTION_STOP_RECEIVER,
	ACTION_PREPARE_VOTE,
	ACTION_PREPARE_ELECTION,
	ACTION_REQUEST_COPY,
	ACTION_AWAIT_COPY,
	ACTION_CHECK_CANDIDACY,
	ACTION_ALLOW_CANDIDACY,
	ACTION_DENY_CANDIDACY,
};

#define ACTION_FIRST_FINAL ACTION_FAIL

struct decision {
	enum decide_action action;
	const char *reason; /* for the action; a string literal */
	enum role_state state;
	bool warning_only; /* see struct role_decision */
};

/*
 * Returns the instance's state and the next action. `problem` explains a state that is not healthy.
 * No action is returned twice in a run, so every run ends with ACTION_NONE.
 */
struct decision decide(const struct observation *observation, struct fault *problem);

/* Returns whether the action was executed in this run. */
bool decide_has_done(const struct observation *observation, enum decide_action action);

/* Returns the promotion score. Pacemaker demotes a primary with SCORE_UNELECTABLE. */
enum decide_score decide_score(const struct observation *observation, enum role_state state);

enum decide_readers decide_readers(const struct observation *observation, enum role_state state);

/*
 * Returns whether the data may be replaced automatically. A verified in-sync replica keeps its data
 * until the primary removes it from the set, because it may be the primary that has lost data.
 */
bool decide_may_discard_data(const struct observation *observation);
