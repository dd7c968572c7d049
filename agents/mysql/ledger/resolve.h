/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides which copy of the replication state is the latest, and how certain that is. No I/O.
 *
 * Administrators and their tools can restore, edit or delete the CIB option, so it never overrides a
 * versioned copy of its epoch. It decides only for an epoch whose primary runs a release that writes
 * nothing else.
 */
#pragma once

#include <stdbool.h>

#include "mysql/ledger/ledger.h"

/* Epoch 0 stands for a copy that is missing or unreadable. */
struct ledger_copies {
	struct ledger announced;   /* the latest one in the memory of the running cluster */
	struct ledger stored;	   /* the latest one on the disk of a node that runs the resource */
	struct ledger option;	   /* the CIB option */
	struct ledger datadir;	   /* from this node's quorate.state */
	struct node_names holders; /* nodes that hold the announced version */
	struct node_names storing; /* nodes that store a versioned copy */
	struct node_names configured;
	const char *primary; /* a node that is known to accept writes, or NULL */
};

/* Add one node's copy. */
void ledger_copies_add_announced(struct ledger_copies *copies, const char *node,
				 const struct ledger *ledger);
void ledger_copies_add_stored(struct ledger_copies *copies, const char *node,
			      const struct ledger *ledger);

/* Returns the latest state, with its trust set. */
struct ledger ledger_resolve(const struct ledger_copies *copies);

/* Returns whether a node may store a resolved state: not one that only the CIB option claims. */
bool ledger_is_storable(const struct ledger *ledger);
