/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides from the nodes' positions whether this node may become the primary, and from a node's data
 * whether it may vote. No I/O.
 *
 * An acknowledged commit is on the last primary and, unless that was the only member of the in-sync
 * set, on at least one member of acks. A node that received a commit also received all earlier
 * ones. The votes are therefore complete when they include either
 *
 * (a) the last primary, or
 * (b) all other members of acks, at least one of which is in sync, and none of which may have lost
 *     the end of its relay log in a power failure.
 *
 * The candidate must be in the in-sync set, and must first catch up with the most advanced voter.
 * Before the first promotion, every configured node must vote: any of them may hold the only current data.
 *
 * A vote counts received transactions, not applied ones: the node with the slowest applier may have
 * received the most. A voter must be in the current epoch and unable to receive more. If histories
 * have diverged, no node is elected.
 */
#pragma once

#include "mysql/server/gtid.h"
#include "mysql/state/repl_state.h"

struct fault;

#define ELECTION_NOT_VOTED_MESSAGE                                                                 \
	"cannot elect a primary: %s has not voted and may hold newer commits; start or repair it, or see quorate-mysql force-election"

struct election_vote {
	char node[NODE_NAME_MAX];
	long long epoch;     /* the latest epoch that the voter knows */
	bool position_final; /* the voter cannot receive any more transactions */
	/*
	 * The voter was the last primary, but crash recovery may have discarded some of its
	 * commits, so its vote alone does not complete an election.
	 */
	bool may_lack_commits;
	/* See data_may_lack_relay_log_tail(). Such a node votes only as the candidate. */
	bool may_lack_relay_log_tail;
	struct gtid_set received_gtids; /* owned */
};

enum election_outcome {
	ELECTION_WON,		/* no voter is ahead of the candidate */
	ELECTION_BEHIND,	/* fetch from the most advanced voter, then decide again */
	ELECTION_TOO_FEW_VOTES, /* too few votes */
	ELECTION_DIVERGED,	/* the voters' histories have diverged */
	ELECTION_NOT_IN_SYNC,	/* the node is not in the in-sync set */
};

/*
 * Decides whether `candidate` may become the primary. The votes must include its own. For WON and
 * BEHIND, *ret_best is the most advanced vote (the candidate's on a tie). The fault explains the
 * other outcomes.
 */
enum election_outcome election_decide(const struct repl_state *repl, const char *candidate,
				      const struct election_vote *votes, size_t count,
				      const struct election_vote **ret_best, struct fault *fault);

/*
 * The replication state names nodes, but commits are in data directories, which administrators
 * replace, restore and write to. This enum says whether one still holds what the cluster expects of
 * its node. The evidence is the node's watermark (state/node_state.h).
 */
enum data_consistency {
	DATA_COMPLETE,
	DATA_NEVER_REPLICATED, /* in this cluster */
	/* Files were replaced or deleted, and the position that they had reached is unknown. */
	DATA_FILES_REPLACED,
	DATA_LACKS_TRANSACTIONS, /* lacks transactions that this node is expected to hold */
	DATA_ERRANT,  /* complete, but also contains transactions written on this replica */
	DATA_TAINTED, /* the tables may differ from the position (state/doubt.h) */
	/* Nothing proves the tables (state/doubt.h), or else the watermark is damaged. */
	DATA_UNPROVEN,
};

struct datadir_facts {
	const char *node;
	const struct repl_state *cluster_repl_state;
	const struct repl_state *datadir_repl_state; /* from quorate.state; epoch 0 without it */
	bool has_watermark; /* the next three fields are valid only if this is set */
	long long watermark_epoch;
	bool watermark_datadir_matches, reaches_watermark;
	/* The node has rebooted since it replicated, without a clean stop or sync_relay_log=1. */
	bool rebooted_with_unsynced_relay_log;
	bool watermark_damaged; /* so the position that the data had reached is unknown */
	bool has_errant_gtids, data_tainted, data_unproven;
};

enum data_consistency data_consistency_from_facts(const struct datadir_facts *facts);

/*
 * Returns whether a power failure may have removed commits that the node had acknowledged from its
 * relay log. Its data are intact, but only the last primary can tell whether they are complete.
 */
bool data_may_lack_relay_log_tail(const struct datadir_facts *facts);

/*
 * Returns whether the node's position may count in an election: it includes every commit that the
 * node acknowledged in this epoch. Promotion requires DATA_COMPLETE, or see election_better_node().
 */
bool data_may_vote(const struct datadir_facts *facts);

/*
 * Returns whether a node that starts replicating must reach the primary's position before it votes:
 * it lacks commits that it may have acknowledged, or discards them with its errant transactions.
 */
bool data_must_catch_up(const struct datadir_facts *facts, bool rolls_back);

enum impairment {
	IMPAIRMENT_NONE,
	IMPAIRMENT_UNPROVEN,
	IMPAIRMENT_UNFIT, /* the node cannot be promoted at all */
};

/* The in-sync nodes that have reported an impairment. */
struct impaired_nodes {
	struct node_names unproven, unfit;
};

/*
 * A candidate with DATA_UNPROVEN is the last resort. Returns an in-sync node that takes precedence, or
 * NULL: one that is not known to be impaired, or else `most_advanced` if that is merely unproven too.
 */
const char *election_better_node(const struct repl_state *repl, const char *candidate,
				 const char *most_advanced, const struct impaired_nodes *impaired);

/*
 * Returns an in-sync replica that is ahead of `best` but cannot vote yet, or NULL. That happens if the
 * last primary has lost the end of its binary log. The election must wait for that replica, unless
 * it is among the `unfit` nodes.
 */
const char *election_replica_ahead(const struct repl_state *repl, const struct election_vote *votes,
				   size_t count, const struct election_vote *best,
				   const struct node_names *unfit);

const char *data_consistency_message(enum data_consistency consistency);
