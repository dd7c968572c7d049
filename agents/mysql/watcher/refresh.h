/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs the agent's monitor from the watcher, so that a stalled primary, a changed in-sync set or a
 * blocked applier is handled within seconds instead of at Pacemaker's next interval.
 *
 * A refresh is a child process ("quorate-mysql refresh") that takes the instance lock like any monitor.
 * It updates the replication state and the node attributes, and never reports a failure.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct child;
struct environment;

struct refresh {
	struct environment *env;
	struct child *child;
	uint64_t seen, handled; /* hashes of the situation: at the last tick, and at the last run */
	long long started;	/* environment_now() of the last run */
};

/*
 * Called every second. Starts a refresh when the situation has changed and then stayed the same for a
 * tick, which keeps it out of the way of a failover, or when the last one is interval_ms old.
 */
void refresh_tick(struct refresh *refresh, uint64_t situation, long long interval_ms);

/* Ends a running refresh, which releases the instance lock. */
void refresh_cancel(struct refresh *refresh);

/* The child's main function. Returns its exit status. */
int refresh_run(void);
