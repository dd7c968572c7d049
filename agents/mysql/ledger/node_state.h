/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state file, quorate.state in the data directory. Its first line is the replication state last
 * known to this node, and its second the node's state at that time: "state=writer partial=0".
 * Restoring a backup therefore restores its epoch.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"
#include "mysql/ledger/ledger.h"
#include "mysql/ledger/state_machine.h"

struct node_state {
	struct ledger ledger; /* the replication state last known to this node */
	enum server_state state;
	/*
	 * Crash recovery may have discarded acknowledged commits (see election.h); cleared when the
	 * node next follows a primary or is promoted.
	 */
	bool partial;
};

void node_state_print(const struct node_state *state, struct buf *text);
int node_state_parse(struct node_state *state, const char *text);

/* The file's name in the data directory, or in a full copy that will replace that directory. */
#define NODE_STATE_FILE "quorate.state"

/*
 * Read and durably write quorate.state in the directory `dir`. node_state_load() returns 0, -ENOENT
 * if the file is missing, -EINVAL if it is corrupt, or another -errno.
 */
int node_state_load(struct node_state *state, int dir);
int node_state_save(const struct node_state *state, int dir);
