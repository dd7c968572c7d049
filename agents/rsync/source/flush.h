/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The scan of a source that is about to be demoted.
 *
 * Writes to a file that stays open cause no event, and writes through a mapping may not even change
 * its modification time. The scan finds such files, so that the targets compare them by content.
 * All other files get a receipt (rsync/state/receipts.h), which the next pass on this node revokes
 * if the targets did not catch up.
 */
#pragma once

#include <stdbool.h>

struct changes;
struct flush;
struct setting;

/* Returns 0 or -errno. The setting is borrowed. */
int flush_open(const struct setting *setting, struct flush **ret_flush);
void flush_close(struct flush **flush);

/* Scans for one time slice, adding open files to the changes. Returns 1 for more, 0, or -errno. */
int flush_step(struct flush *flush, struct changes *changes);
