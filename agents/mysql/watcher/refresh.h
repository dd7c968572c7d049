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
	/* situation_hash() at the last tick, and when the last refresh started. */
	uint64_t seen, handled;
	long long started; /* environment_now() of the last run */
};

/*
 * Called every second with a hash of the cluster's situation. Starts a refresh when the hash has
 * changed and then stayed the same for one second, which keeps it out of the way of a failover.
 * Also starts one if the last refresh is `interval_ms` old.
 */
void refresh_tick(struct refresh *refresh, uint64_t situation, long long interval_ms);

/* Ends a running refresh, which releases the instance lock. */
void refresh_cancel(struct refresh *refresh);

/* The child's main function. Returns its exit status. */
int refresh_run(void);
