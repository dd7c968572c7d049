/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The second half of a pull by content: listed files that are the same here and at the source by
 * size and time, and may differ all the same. rsync compares them by checksum, a portion at a time.
 *
 * rsync computes the checksums of a whole list before it sends the first byte, and an end that is
 * silent for too long is given up by the other. Files of another size are in no portion: they
 * travel anyway, and this side does not know how long the checksum of the source's file takes.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "rsync/state/changes.h"

struct buf;
struct pull_order;

#define CHECKSUM_PORTION_SIZE (256ULL << 20) /* bytes; a bigger file is a portion of its own */

struct checksum_portion {
	struct changes
		settled;       /* files that have travelled, or that are beyond the order's limit */
	struct changes listed; /* PULL_PATHS: the other files that exist on the source */
	size_t next;	       /* index of the next path of the order */
};

#define CHECKSUM_PORTION_INIT(most)                                                                \
	((struct checksum_portion){.settled = CHANGES_INIT(most), .listed = CHANGES_INIT(most)})

void checksum_portion_settle(struct checksum_portion *portion, const char *path);

/*
 * Appends the files of the next portion to a list for --files-from with --from0, and calls
 * skipped() for those beyond the order's limit. Returns their bytes, 0: nothing is left.
 */
uint64_t checksum_portion_next(struct checksum_portion *portion, const struct pull_order *order,
			       void (*skipped)(const char *path, void *data), void *data,
			       struct buf *list);
void checksum_portion_release(struct checksum_portion *portion);
