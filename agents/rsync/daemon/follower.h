/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connects the target (rsync/target/target.h) to the daemon: selects its source, records its passes in the
 * state file, and schedules the hooks.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/loop.h"
#include "rsync/target/target.h"

struct cluster;
struct instance;
struct local_copy;
struct publish;

struct follower {
	struct instance *instance;
	struct local_copy *copy;
	const struct cluster *cluster;
	struct publish *publish;
	void (*passed)(void *data); /* a pass has ended; called from within the target */
	void *data;

	struct target *target; /* NULL while the node is the source */
	bool following;
	/* Sequence numbers that this copy had reached at least one and two settling times ago. */
	uint64_t settling, settled;
	long long settling_since; /* in clock_seconds() */
	struct loop_timer hooks;  /* runs the hooks when a burst of passes has ended */
	/* deadline for running the hooks, in clock_seconds(); 0 if none is due */
	long long hooks_until;
	char trouble[256]; /* the last error that was logged, or "" */
};

void follower_open(struct follower *follower);
void follower_close(struct follower *follower);

int follower_start(struct follower *follower,
		   struct fault *fault); /* returns 0, or -errno with the fault set */
void follower_stop(struct follower *follower);

/*
 * Makes the target replicate from the current source in the roster. It follows no source without
 * quorum, or if the state file is corrupt.
 */
void follower_follow(struct follower *follower);

struct target_facts follower_facts(const struct follower *follower); /* zero on the source */

/* Returns whether replication has stalled for longer than a normal lag. */
bool follower_is_stalled(const struct follower *follower);

/* Call when the source has left without a demotion, before follower_follow(). */
void follower_lose_source(struct follower *follower);

/* Passes the changes that the source has announced on to the target. */
void follower_notify(struct follower *follower, const struct message *changes);
