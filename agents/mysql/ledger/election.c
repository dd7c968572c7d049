// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/election.h"

#include <string.h>

#include "base/fault.h"

static bool election_counts(const struct ledger *ledger, const struct election_vote *votes,
			    size_t i)
{
	if (!votes[i].frozen || votes[i].epoch != ledger->epoch ||
	    !node_names_has(&ledger->acks, votes[i].node))
		return false;
	for (size_t k = 0; k < i; k++)
		if (!strcmp(votes[k].node, votes[i].node))
			return false;
	return true;
}

static const struct election_vote *election_find(const struct ledger *ledger, const char *node,
						 const struct election_vote *votes, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (election_counts(ledger, votes, i) && !strcmp(votes[i].node, node))
			return &votes[i];
	return NULL;
}

/* Returns a node whose vote is missing, or NULL if the votes are complete. */
static const char *election_missing(const struct ledger *ledger, const struct election_vote *votes,
				    size_t count)
{
	const struct election_vote *last = election_find(ledger, ledger->writer, votes, count);
	const char *missing = NULL;
	size_t synced = 0, silent = 0;

	if (last && !last->partial)
		return NULL;
	for (size_t i = 0; i < ledger->acks.count; i++) {
		const char *node = ledger->acks.names[i];

		if (!strcmp(node, ledger->writer))
			continue;
		if (!election_find(ledger, node, votes, count)) {
			missing = node;
			silent++;
		} else if (node_names_has(&ledger->sync, node)) {
			synced++;
		}
	}
	if (!ledger->epoch && silent <= 1)
		return NULL;
	return missing ? missing : synced ? NULL : ledger->writer;
}

enum election_outcome election_decide(const struct ledger *ledger, const char *candidate,
				      const struct election_vote *votes, size_t count,
				      const struct election_vote **ret_best, struct fault *fault)
{
	const struct election_vote *best = election_find(ledger, candidate, votes, count);
	const char *missing = best ? election_missing(ledger, votes, count) : candidate;
	struct node_names answered = {.count = 0};

	if (!node_names_has(&ledger->sync, candidate))
		return fault_set(
			fault, FAULT_GENERIC, ELECTION_EXCLUDED,
			"cannot promote %s: it is not in the in-sync set of epoch %lld; start %s, or see quorate-mysql force-election",
			candidate, ledger->epoch,
			*ledger->writer ? ledger->writer : "another node");
	if (missing && !strcmp(missing, LEDGER_OUTSIDE))
		return fault_set(
			fault, FAULT_GENERIC, ELECTION_INCOMPLETE,
			"cannot elect a primary: a replica outside node_list acknowledged commits; start %s, or see quorate-mysql force-election",
			ledger->writer);
	for (size_t i = 0; i < count; i++)
		(void)node_names_add(&answered, votes[i].node);
	if (!missing)
		missing = ledger_unconfirmed(ledger, &answered);
	if (missing || !best)
		return fault_set(fault, FAULT_GENERIC, ELECTION_INCOMPLETE, ELECTION_NOT_VOTED,
				 missing ? missing : candidate);
	for (size_t i = 0; i < count; i++) {
		const enum gtid_order order =
			election_counts(ledger, votes, i) ?
				gtid_compare(&votes[i].received, &best->received) :
				GTID_LESS;

		if (order == GTID_DIVERGED)
			return fault_set(
				fault, FAULT_GENERIC, ELECTION_DIVERGED,
				"cannot elect a primary: %s and %s have diverged; stop the node whose transactions can be discarded",
				votes[i].node, best->node);
		if (order == GTID_MORE)
			best = &votes[i];
	}
	if (!ledger_reaches_floor(ledger, &best->received))
		return fault_set(
			fault, FAULT_GENERIC, ELECTION_INCOMPLETE,
			"cannot elect a primary: no running node has reached the last known position %.80s. Start the other nodes, or see quorate-mysql force-election",
			ledger->floor);
	*ret_best = best;
	return strcmp(best->node, candidate) ? ELECTION_BEHIND : ELECTION_WON;
}

/* Eligibility ---------------------------------------------------------------------------------- */

enum data_verdict eligibility_verdict(const struct data_facts *f)
{
	const enum data_verdict complete = f->errant ? DATA_ERRANT : DATA_VERIFIED;

	if (!f->ledger->epoch || (f->ledger->forced && node_names_has(&f->ledger->acks, f->node)))
		return complete;
	if (f->tainted)
		return DATA_TAINTED;
	if (!f->marked)
		return f->datadir->epoch ? complete : DATA_UNKNOWN;
	if (!f->same_files)
		return DATA_REPLACED;
	return f->contains_mark ? complete : DATA_BEHIND;
}

bool eligibility_may_vote(const struct data_facts *f)
{
	struct data_facts voter = *f;
	enum data_verdict verdict;

	/* An election fetches nothing from an errant voter, so only its position matters. */
	voter.tainted = f->tainted && !f->errant;
	verdict = eligibility_verdict(&voter);
	if (verdict == DATA_VERIFIED || verdict == DATA_ERRANT)
		return true;
	/*
	 * A node that is behind may still vote if it last replicated in an earlier epoch: the
	 * election that ended that epoch collected every commit that the node held.
	 */
	return verdict == DATA_BEHIND && f->datadir->epoch == f->mark_epoch &&
	       strcmp(f->ledger->writer, f->node) != 0 &&
	       !ledger_counts_on(f->ledger, f->node, f->datadir);
}

bool eligibility_must_catch_up(const struct data_facts *f, bool rolls_back)
{
	return !eligibility_may_vote(f) ||
	       (rolls_back && ledger_counts_on(f->ledger, f->node, f->datadir));
}

const char *eligibility_explain(enum data_verdict verdict)
{
	static const char *const messages[] = {
		[DATA_VERIFIED] = "the data directory is complete",
		[DATA_UNKNOWN] = "the data directory has never replicated in this cluster",
		[DATA_REPLACED] =
			"the data directory was replaced or lost a relay log, and may lack acknowledged commits",
		[DATA_BEHIND] =
			"the data directory lacks transactions (restored, reinstalled or still catching up)",
		[DATA_ERRANT] = "errant transactions were written on this replica",
		[DATA_TAINTED] =
			"the tables may differ from the primary's after filtered, skipped or unlogged transactions or an interrupted rollback; rebuild this replica",
	};

	return messages[verdict];
}
