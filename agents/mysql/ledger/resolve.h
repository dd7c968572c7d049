/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides which copy of the replication state is the latest, and how certain that is. No I/O.
 *
 * Administrators and their tools can restore, edit or delete the CIB option, so it never overrides
 * a versioned copy of its epoch. The option is authoritative only if the primary runs an earlier
 * release, which writes no other copy.
 */
#pragma once

#include <stdbool.h>

#include "mysql/ledger/ledger.h"

/*
 * All known copies of the replication state. Epoch 0 stands for a copy that is missing or
 * unreadable.
 */
struct ledger_copies {
	struct ledger announced; /* the latest copy in pacemaker-attrd's memory */
	struct ledger stored;	 /* the latest copy on the disk of a node that runs the resource */
	struct ledger option;	 /* the CIB option */
	struct ledger datadir;	 /* from this node's quorate.state */
	struct node_names holders; /* nodes that hold the announced version */
	struct node_names storing; /* nodes that store a versioned copy */
	struct node_names configured;
	const char *primary; /* a node that is known to accept writes, or NULL */
};

/* Add one node's copy of the replication state, read from its node attribute or from its disk. */
void ledger_copies_add_announced(struct ledger_copies *copies, const char *node,
				 const struct ledger *ledger);
void ledger_copies_add_stored(struct ledger_copies *copies, const char *node,
			      const struct ledger *ledger);

/* Returns the latest replication state. Its `trust` field says whether a later one may exist. */
struct ledger ledger_resolve(const struct ledger_copies *copies);

/*
 * Returns whether a result of ledger_resolve() may be saved to disk. An uncertain state for which
 * the CIB option is the only evidence may not.
 */
bool ledger_is_storable(const struct ledger *ledger);
