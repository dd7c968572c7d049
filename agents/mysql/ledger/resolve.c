// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/resolve.h"

#include <string.h>

void ledger_copies_add_announced(struct ledger_copies *copies, const char *node,
				 const struct ledger *ledger)
{
	if (ledger_is_newer(ledger, &copies->announced)) {
		copies->announced = *ledger;
		copies->holders.count = 0;
	}
	if (!ledger_is_newer(&copies->announced, ledger))
		(void)node_names_add(&copies->holders, node);
}

void ledger_copies_add_stored(struct ledger_copies *copies, const char *node,
			      const struct ledger *ledger)
{
	if (ledger->revision)
		(void)node_names_add(&copies->storing, node);
	if (ledger_is_newer(ledger, &copies->stored))
		copies->stored = *ledger;
}

/*
 * The CIB option names a later epoch than `latest`. Returns whether the other evidence shows that
 * this promotion never happened.
 */
static bool resolve_refutes_option(const struct ledger_copies *copies, const struct ledger *latest)
{
	const char *claimed = copies->option.writer;

	return node_names_has(&copies->storing, claimed) ||
	       !node_names_has(&copies->configured, claimed) ||
	       (copies->primary && !strcmp(copies->primary, latest->writer));
}

static struct ledger resolve_as(const struct ledger *ledger, enum ledger_trust trust)
{
	struct ledger resolved = *ledger;

	resolved.trust = trust;
	return resolved;
}

static struct ledger resolve_unversioned(const struct ledger_copies *copies)
{
	const struct ledger *known =
		copies->datadir.epoch > copies->stored.epoch ? &copies->datadir : &copies->stored;

	if (copies->option.epoch < known->epoch)
		return resolve_as(known, LEDGER_DOUBTFUL);
	return copies->option.epoch ? resolve_as(&copies->option, LEDGER_CURRENT) :
				      ledger_first(&copies->configured);
}

struct ledger ledger_resolve(const struct ledger_copies *copies)
{
	const struct ledger *option = &copies->option;
	const bool announced = copies->announced.epoch &&
			       !ledger_is_newer(&copies->stored, &copies->announced);
	const struct ledger *latest = announced ? &copies->announced : &copies->stored;

	if (!latest->revision)
		return resolve_unversioned(copies);
	if (option->epoch > latest->epoch) {
		/* This data directory took part in the option's epoch, so that epoch is genuine. */
		if (option->epoch == copies->datadir.epoch)
			return resolve_as(option, LEDGER_CURRENT);
		if (!resolve_refutes_option(copies, latest))
			return resolve_as(option, LEDGER_DOUBTFUL);
	}
	return resolve_as(latest, announced ? LEDGER_CURRENT : LEDGER_DOUBTFUL);
}

bool ledger_is_storable(const struct ledger *ledger)
{
	return ledger->revision || (ledger->epoch && ledger->trust == LEDGER_CURRENT);
}
