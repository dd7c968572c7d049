/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Adoption checks the receipts (rsync/state/receipts.h) against the history of a new source, after the
 * first full comparison with it and before anything is changed:
 *
 *  - A receipt from beyond that history is revoked, since this node may have the only copy.
 *  - A file without a receipt gets one if it equals the source's. Size and time prove that only for a
 *    pre-seeded directory or an ancestor of the source's; otherwise it is compared by checksum.
 *  - After an unclean shutdown, so is every file that may not have reached the disk.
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
struct pass_options;
struct receipts_basis;

struct adoption {
	const struct install *install;
	const struct pass_options *order;
	const struct receipts_basis *basis;
	struct changes *differences;
	/* entry_now() before the comparison; 0 if the comparison was incomplete */
	int64_t compared;
	/* files older than this were replicated by an earlier Quorate release; 0 if unknown */
	int64_t verified;
	struct walk walk;
};

/* Returns false if there is nothing to do. The arguments are borrowed; release `walk` at the end. */
bool adoption_start(struct adoption *adoption, const struct install *install,
		    const struct pass_options *order, struct changes *differences,
		    int64_t compared);
bool adoption_step(struct adoption *adoption); /* handles one entry; false when finished */

/*
 * Adds the files that are not yet proven to be copies to `differences`, so that they are compared
 * by checksum. Skips files that are still open for writing.
 */
void adoption_request_unverified(const struct install *install, struct changes *differences);
