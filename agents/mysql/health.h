/* SPDX-License-Identifier: BSD-3-Clause */
/* Decides an instance's state, promotion score and fitness for readers from an observation. No I/O. */
#pragma once

#include <stdbool.h>

#include "ocf/role.h"

struct observation;

/* Promotion scores. Among replicas, the one that can accept writes soonest wins. */
enum health_score {
	SCORE_PRIMARY = 100,
	SCORE_REPLICA = 50,
	SCORE_BACKLOG = 40,
	SCORE_LONG_BACKLOG = 30,
	SCORE_BLOCKED = 20,
	SCORE_LAGS = 10,
	SCORE_LAST_RESORT = 5,
	SCORE_UNELECTABLE = -1000000,
};

enum health_readers {
	READERS_NO,
	READERS_YES,
	/*
	 * The data is complete, but the node is not a working in-sync replica: it keeps its read
	 * clients for a grace period, which covers a failover.
	 */
	READERS_GRACE,
};

/* The role_ops.decide callback: derives the instance's state from a struct observation. */
struct role_decision health_decide(const void *config, const void *observation,
				   struct fault *fault);

/* Evaluates a server that has answered as a primary or a replica. Part of health_decide(). */
struct role_decision health_of_role(const struct observation *observation, struct fault *fault);

/* Returns the promotion score of an unpromoted instance. */
enum health_score health_replica_score(const struct observation *observation);

enum health_readers health_readers(const struct observation *observation, enum role_state state);

/* Returns whether a server accepts writes although the cluster has not made it the primary. */
bool health_is_stray_primary(const struct observation *observation);
