// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/election.h"

#include <errno.h>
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

/*
 * If the replication state may be outdated, returns a member of the in-sync set that has not
 * answered; otherwise NULL. Only such a member can have written a later state, and its stored copy
 * is visible only while it is running.
 */
static const char *election_unconfirmed(const struct ledger *ledger,
					const struct election_vote *votes, size_t count,
					struct node_names *absent)
{
	*absent = ledger->sync;
	for (size_t i = 0; i < count; i++)
		node_names_remove(absent, votes[i].node);
	return ledger->trust == LEDGER_CURRENT || !absent->count ? NULL : absent->names[0];
}

/*
 * Returns the vote that contains all others, preferring `best` on a tie; NULL with the fault set if
 * none does.
 */
static const struct election_vote *election_best(const struct ledger *ledger,
						 const struct election_vote *best,
						 const struct election_vote *votes, size_t count,
						 struct fault *fault)
{
	for (size_t i = 0; i < count; i++) {
		const enum gtid_order order =
			election_counts(ledger, votes, i) ?
				gtid_compare(&votes[i].received, &best->received) :
				GTID_LESS;

		if (order == GTID_DIVERGED) {
			(void)fault_set(
				fault, FAULT_GENERIC, -ESTALE,
				"cannot elect a primary: %s and %s have diverged; stop the node whose transactions can be discarded",
				votes[i].node, best->node);
			return NULL;
		}
		if (order == GTID_MORE)
			best = &votes[i];
	}
	return best;
}

enum election_outcome election_decide(const struct ledger *ledger, const char *candidate,
				      const struct election_vote *votes, size_t count,
				      const struct election_vote **ret_best, struct fault *fault)
{
	const struct election_vote *best = election_find(ledger, candidate, votes, count);
	const char *missing = best ? election_missing(ledger, votes, count) : candidate;
	struct node_names absent;

	if (!node_names_has(&ledger->sync, candidate)) {
		(void)fault_set(
			fault, FAULT_GENERIC, -EPERM,
			"cannot promote %s: it is not in the in-sync set of epoch %lld; start %s, or see quorate-mysql force-election",
			candidate, ledger->epoch,
			*ledger->writer ? ledger->writer : "another node");
		return ELECTION_EXCLUDED;
	}
	if (missing && !strcmp(missing, LEDGER_OUTSIDE)) {
		(void)fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"cannot elect a primary: a replica outside node_list acknowledged commits; start %s, or see quorate-mysql force-election",
			ledger->writer);
		return ELECTION_INCOMPLETE;
	}
	if (!missing)
		missing = election_unconfirmed(ledger, votes, count, &absent);
	if (missing || !best) {
		(void)fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"cannot elect a primary: %s has not voted and may hold newer commits; start or repair it, or see quorate-mysql force-election",
			missing ? missing : candidate);
		return ELECTION_INCOMPLETE;
	}
	best = election_best(ledger, best, votes, count, fault);
	if (!best)
		return ELECTION_DIVERGED;
	if (!ledger_reaches_floor(ledger, &best->received)) {
		(void)fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"cannot elect a primary: no running node has reached the last known position %.80s. Start the other nodes, or see quorate-mysql force-election",
			ledger->floor);
		return ELECTION_INCOMPLETE;
	}
	*ret_best = best;
	return strcmp(best->node, candidate) ? ELECTION_BEHIND : ELECTION_WON;
}
