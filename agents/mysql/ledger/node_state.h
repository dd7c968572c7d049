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

/* The states of an instance, as named in reports, in quorate.state and in quorate-mysql status. */
enum server_state {
	STATE_DOWN,	 /* no server */
	STATE_DETACHED,	 /* read-only; neither receives nor applies */
	STATE_FOLLOWING, /* replicates from the primary */
	STATE_FROZEN,	 /* applies its relay log, but receives and acknowledges nothing */
	STATE_DRAINED,	 /* like STATE_FROZEN, with the whole relay log applied */
	STATE_ELECTED,	 /* has written the new epoch, and is still read-only */
	STATE_WRITER,	 /* the primary */
	STATE_RETIRING,	 /* a primary that is stopping its writes */
	STATE_DIVERGED,	 /* the server's GTID positions contradict each other */
	STATE_COUNT,
};

struct state_traits {
	const char *name;
	bool writes; /* clients may commit */
	bool votes;  /* the server receives no transactions, so it can vote in an election */
};

const struct state_traits *state_traits(enum server_state state);

/* Finds a state by name. Returns 0 or -EINVAL. */
int state_parse(const char *name, enum server_state *ret_state);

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
