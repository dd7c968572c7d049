/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The environment of rsync/daemon/role_change.c: a clock, a cluster, a source and a target, all
 * controlled by the test. The replicated directory, its token and the state file are real.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "rsync/config.h"
#include "rsync/daemon/daemon.h"
#include "rsync/source/source.h"
#include "rsync/target/target.h"
#include "scratch.h"

#define WORLD_OWN 1 /* node ids */
#define WORLD_OTHER 2

/* The answer to a request. */
struct control_request {
	bool answered;
	int result;
	char text[256];
};

struct source {
	const struct source_ops *ops;
	void *data;
	struct source_status facts;
};

struct sync_target {
	struct target_status facts;
};

struct world {
	struct daemon daemon;
	struct rsync_config config;
	struct scratch *scratch;
	char directory[SCRATCH_PATH_MAX];
	struct source source;
	struct sync_target target;
	struct control_request promote, demote, other;
	size_t sent; /* messages */
	bool queue_full;
	bool quorate;
};

/* cmocka's fixtures. *state is a struct world with one file, with quorum, and at time 1000 s. */
int world_setup(void **state);
int world_teardown(void **state);

extern long long world_now; /* in seconds */

/* Delivers a state message from the other node. */
void world_other(struct world *w, enum message_role role, uint64_t generation, uint64_t sequence);

/* Gives this node a complete copy of that generation. */
void world_own(struct world *w, uint64_t generation, uint64_t sequence);
