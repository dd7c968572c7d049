/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A copy of a file's receipt (rsync/state/receipts.h) in an extended attribute of the file.
 *
 * A power loss can discard the newest receipts and the data of the newest files, while the journal preserves
 * their names. The journal also preserves an attribute that was set before the file got its name, at no cost
 * in disk waits. That tells an incomplete copy from a file that was written locally.
 *
 * Only root can see or set the attribute, and it is never replicated. It is void in a copy of the file and
 * after a write. Without it, a power loss can cause only a needless conflict, so errors are not reported.
 */
#pragma once

#include "rsync/state/lineage.h"

struct fs_entry;

#define INODE_RECEIPT_XATTR "trusted.quorate"

/* Records that the entry was received from a source at this position. */
void inode_receipt_set(const struct fs_entry *entry, const struct sync_position *stamp);

/* Returns whether the entry was received, and has not changed since except by losing data. */
bool inode_receipt_get(const struct fs_entry *entry, struct sync_position *ret_stamp);
