/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Adoption marks existing files as copies of the source's, by issuing receipts
 * (rsync/state/receipts.h) for files that no pass has delivered: those of a pre-seeded directory, a
 * former source or an earlier Quorate release. It runs once per source generation, after a full
 * comparison, and adopts every file that the comparison found equal.
 *
 * After a failover (pass_order.conflicts) it also revokes the receipts of files that differ: their
 * source is gone, so this node may have the only copy.
 *
 * A file that is open for writing is not adopted, because a write through a memory mapping need not
 * change its time. Any file that was not adopted is compared by checksum in the first full pass that
 * finds it equal and closed.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "rsync/state/walk.h"

struct changes;
struct install;
struct pass_order;

struct adoption {
	const struct install *install;
	const struct pass_order *order;
	const struct changes *differences;
	/* entry_now() before the comparison; 0 if the comparison was incomplete */
	int64_t compared;
	/* files older than this were replicated by an earlier Quorate release; 0 if unknown */
	int64_t verified;
	struct walk walk;
};

/* Returns false if there is nothing to do. The arguments are borrowed; release `walk` at the end. */
bool adoption_start(struct adoption *adoption, const struct install *install,
		    const struct pass_order *order, const struct changes *differences,
		    int64_t compared);
bool adoption_step(struct adoption *adoption); /* handles one entry; false when finished */

/*
 * Adds the files that are not yet proven to be copies to `differences`, so that they are compared
 * by checksum. Skips files that are still open for writing.
 */
void adoption_request_unverified(const struct install *install, struct changes *differences);
