/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The target of a daemon (rsync/target/target.h): which source it follows, what its passes change
 * in the ledger, and when the hooks run.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/loop.h"

struct cluster;
struct fault;
struct instance;
struct local_copy;
struct message;
struct publish;
struct target;

struct follower {
	struct instance *instance;
	struct local_copy *copy;
	const struct cluster *cluster;
	struct publish *publish;
	void (*passed)(void *data); /* a pass has ended; called from within the target */
	void *data;

	struct target *target; /* NULL while the node is the source */
	bool following;
	uint64_t generation;	 /* of the source that it follows */
	struct loop_timer hooks; /* they run when a burst of passes is over, */
	long long hooks_until;	 /* or then: clock_seconds(); 0: none is due */
	char trouble[256];	 /* the last one that was logged; "" for none */
};

void follower_open(struct follower *follower);
void follower_close(struct follower *follower);

int follower_start(struct follower *follower,
		   struct fault *fault); /* 0 or -errno with the fault set */
void follower_stop(struct follower *follower);

/* Follows the roster's source, or none: without quorum, or with a damaged ledger. */
void follower_follow(struct follower *follower);

/* The roster's source announces changes. */
void follower_notify(struct follower *follower, const struct message *changes);
