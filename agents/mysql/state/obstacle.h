/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Why a node cannot take over as the primary, or should not. decide_promotion_obstacle() in decide.h
 * finds the obstacle; the promotion score, the watchers' reports and the status derive from it.
 */
#pragma once

/* In ascending order of severity. Only the codes leave a process, so the numbers may change. */
enum promotion_obstacle {
	OBSTACLE_NONE,
	OBSTACLE_NOT_REPLICATING, /* as during every failover, so the score ignores it */
	/* The node is promoted only as the last resort. */
	OBSTACLE_UNSAFE_SETTING,
	OBSTACLE_DISK_FULL,
	OBSTACLE_MAY_LACK_COMMITS,
	OBSTACLE_UNPROVEN,
	OBSTACLE_NO_ANSWER,
	/* The node is not promoted. */
	OBSTACLE_NOT_ELECTABLE, /* as an action has found and recorded */
	OBSTACLE_APPLYING_RELAY_LOG,
	OBSTACLE_OUT_OF_SYNC,
	OBSTACLE_DATA_INCOMPLETE,
	OBSTACLE_APPLIER_FAILED,
	OBSTACLE_ERRANT,
	OBSTACLE_IN_REPAIR,
	OBSTACLE_AWAITS_COPY,
	OBSTACLE_STATEDIR_READ_ONLY,
	OBSTACLE_LOGIN_DENIED,
	OBSTACLE_STORAGE,
	OBSTACLE_STEPS_DOWN,
	OBSTACLE_COUNT,
};

#define OBSTACLE_FIRST_LAST_RESORT OBSTACLE_UNSAFE_SETTING
#define OBSTACLE_FIRST_UNPROMOTABLE OBSTACLE_NOT_ELECTABLE

/* Returns whether a working primary may rely on such a node to replace it. */
bool obstacle_allows_takeover(enum promotion_obstacle obstacle);

/* Return the code for programs, and a clause for a message. Both are "" for OBSTACLE_NONE. */
const char *obstacle_code(enum promotion_obstacle obstacle);
const char *obstacle_text(enum promotion_obstacle obstacle);

/* A code of a later release yields OBSTACLE_NOT_ELECTABLE. */
enum promotion_obstacle obstacle_from_code(const char *code);
