/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides from the nodes' positions whether this node may become the primary.
 *
 * An acknowledged commit is on the last primary and, unless that was the only member of the in-sync
 * set, on at least one member of acks. A node that received a commit also received all earlier
 * ones. The votes are therefore complete when they include either
 *
 * (a) the last primary, or
 * (b) all other members of acks, at least one of which is in sync.
 *
 * The candidate must be in the in-sync set, and must first catch up with the most advanced voter.
 * Before the first promotion, all configured nodes but one must vote.
 *
 * A vote counts received transactions, not applied ones: the node with the slowest applier may have
 * received the most. A voter must be in the current epoch and unable to receive more. If histories
 * have diverged, no node is elected.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "mysql/ledger/ledger.h"
#include "mysql/server/gtid.h"

struct fault;

struct election_vote {
	char node[NODE_NAME_MAX];
	long long epoch; /* the latest epoch that the voter knows */
	bool frozen;	 /* the voter cannot receive any more transactions */
	/*
	 * The voter was the last primary, but crash recovery may have discarded some of its
	 * commits, so its vote alone does not complete an election.
	 */
	bool partial;
	struct gtid_set received; /* owned */
};

enum election_outcome {
	ELECTION_WON,	     /* no voter is ahead of the candidate */
	ELECTION_BEHIND,     /* fetch from the most advanced voter, then decide again */
	ELECTION_INCOMPLETE, /* too few votes */
	ELECTION_DIVERGED,   /* the voters' histories have diverged */
	ELECTION_EXCLUDED,   /* the node is not in the in-sync set */
};

/*
 * Decides whether `candidate` may become the primary. The votes must include its own. For WON and
 * BEHIND, *ret_best is the most advanced vote (the candidate's on a tie). The fault explains the
 * other outcomes.
 */
enum election_outcome election_decide(const struct ledger *ledger, const char *candidate,
				      const struct election_vote *votes, size_t count,
				      const struct election_vote **ret_best, struct fault *fault);
