/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The scan of a source that is about to be demoted.
 *
 * Writes to a file that stays open cause no event, and writes through a mapping may not even change
 * its modification time. The scan finds such files, so that the targets compare them by content.
 */
#pragma once

#include <stdbool.h>

struct changes;
struct flush;
struct setting;

/* Returns 0 or -errno. `setting` must outlive the scan. */
int flush_open(const struct setting *setting, struct flush **ret_flush);
void flush_close(struct flush **flush);

/*
 * Scans for one time slice, adding files that are open for writing to `changes`. Returns 1 if there
 * is more to scan, 0 when finished, or -errno.
 */
int flush_step(struct flush *flush, struct changes *changes);
