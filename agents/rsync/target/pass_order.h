/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a pass (rsync/target/pass.h) is to do.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct big_files;
struct changes;
struct prewarmed;

struct pass_order {
	bool full;
	bool let_through; /* a person has allowed deletions over the limit, this once */
	bool patient; /* links and deletions may wait for further messages (rsync/target/cutover.h) */
	bool unshare; /* files that differ get an inode of their own: a repair has not lasted */
	size_t gone, pruned; /* sums of the results' losses and pruned paths in the last minute */
	bool conflicts;	     /* this node may have the only copy of files that it once received */
	uint64_t generation; /* of the source: names the conflicts and the snapshot */
	uint64_t known;	     /* generation of the ledger, for the guard */
	uint64_t files;	     /* paths in the tree by the last full pass, 0: not known */
	struct inet source;
	int port;
	const struct changes *paths; /* announced; borrowed until the pass ends */
	const struct changes *later; /* announced while the pass runs; may be NULL */
	const bool *later_full;	     /* with `later`: unknown paths have changed too */
	long long since; /* a full pass compares by content what was changed here since; 0: none */
	struct prewarmed *prewarmed; /* may be used; NULL: none */
	struct big_files *big_files; /* gets the big files; NULL: the pass brings them */
	unsigned sample; /* which sample of the files is compared by content; counts up */
};
