/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The second phase of a pull by content: compares, by checksum and in portions, the listed files whose size
 * and time are equal on both nodes.
 *
 * Portions are needed because rsync checksums a whole list before it sends anything, and the peer would time
 * out. Files of different size are not included: they are transferred anyway, and the time for the source's
 * checksum is unknown.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "rsync/state/changes.h"

struct buf;
struct pull_order;

/* bytes checksummed per rsync run; a larger file gets its own run */
#define CHECKSUM_PORTION_SIZE (256ULL << 20)

struct checksum_portion {
	/* Files that need no checksum: they were transferred, or exceed pull_order.limit. */
	struct changes settled;
	struct changes listed; /* for PULL_PATHS: the remaining files that exist on the source */
	size_t next;	       /* index of the next path in pull_order.paths */
};

#define CHECKSUM_PORTION_INIT(most)                                                                \
	((struct checksum_portion){.settled = CHANGES_INIT(most), .listed = CHANGES_INIT(most)})

void checksum_portion_settle(struct checksum_portion *portion, const char *path);

/*
 * Appends the next portion to a list for --files-from with --from0, and calls skipped() for files
 * above pull_order.limit. Returns the total size of the portion's files in bytes, or 0 at the end.
 */
uint64_t checksum_portion_next(struct checksum_portion *portion, const struct pull_order *order,
			       void (*skipped)(const char *path, void *data), void *data,
			       struct buf *list);
void checksum_portion_release(struct checksum_portion *portion);
