/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Forces an election despite missing votes.
 *
 * The only node that holds an acknowledged commit may be permanently lost. The agent never accepts
 * that loss automatically: there is no primary until the node returns or the administrator forces
 * the election.
 */
#pragma once

#include "mysql/ledger/peer_report.h"

/*
 * Computes a replication state in which the surviving nodes, which `reports` describes, can elect a
 * primary. It names the most advanced node as primary, and puts the nodes at the same position in
 * the in-sync set. Returns 0, -EALREADY with the fault set if a primary exists or can be elected,
 * -ENOENT without a candidate, or -ESTALE if two nodes have diverged.
 */
int force_election_plan(const struct ledger *ledger, const struct peer_report *reports,
			size_t count, struct ledger *ret_next, struct fault *fault);

/*
 * Prints what may be lost, reads a confirmation from standard input and writes the new state.
 * `socket` is the path of the watcher's control socket. Returns the exit status: 0, or 1 if nothing
 * was changed.
 */
int force_election(const char *instance, const char *socket);
