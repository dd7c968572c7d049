/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a data directory still holds what the cluster expects of its node. No I/O.
 *
 * The replication state names nodes, but commits are in data directories, which administrators
 * replace, restore and write to. The evidence is the node's watermark, the position that its data
 * is known to have reached (ledger/node_state.h).
 */
#pragma once

#include <stdbool.h>

struct ledger;

enum data_verdict {
	DATA_VERIFIED,
	DATA_UNKNOWN, /* has never replicated in this cluster */
	/* The files were replaced, and the final position of the previous ones is unknown. */
	DATA_REPLACED,
	DATA_BEHIND,  /* lacks transactions that this node is expected to hold */
	DATA_ERRANT,  /* complete, but also contains transactions written on this replica */
	DATA_TAINTED, /* the tables may differ from the position (context_taint()) */
};

struct data_facts {
	const char *node;
	const struct ledger *ledger;  /* the cluster's replication state */
	const struct ledger *datadir; /* from quorate.state; epoch 0 without that file */
	bool marked; /* the node has a watermark; the three fields below are then valid */
	long long mark_epoch;
	bool same_files, contains_mark;
	bool errant, tainted;
};

enum data_verdict eligibility_verdict(const struct data_facts *facts);

/*
 * Returns whether the node's position may count in an election: it includes every commit that the
 * node acknowledged in this epoch. Promotion requires DATA_VERIFIED.
 */
bool eligibility_may_vote(const struct data_facts *facts);

/*
 * Returns whether a node that starts replicating must reach the primary's position before it votes:
 * it lacks commits that it may have acknowledged, or discards them with its errant transactions.
 */
bool eligibility_must_catch_up(const struct data_facts *facts, bool rolls_back);

/* Returns the message for a verdict. */
const char *eligibility_explain(enum data_verdict verdict);
