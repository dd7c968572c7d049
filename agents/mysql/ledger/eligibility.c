// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/eligibility.h"

#include <string.h>

#include "mysql/ledger/ledger.h"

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
			"the data directory was replaced and may lack acknowledged commits",
		[DATA_BEHIND] =
			"the data directory lacks transactions (restored, reinstalled or still catching up)",
		[DATA_ERRANT] = "errant transactions were written on this replica",
		[DATA_TAINTED] =
			"the tables may differ from the primary's after filtered, skipped or unlogged transactions or an interrupted rollback; rebuild this replica",
	};

	return messages[verdict];
}
