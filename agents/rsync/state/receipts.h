/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Receipts: the record of which files on this node are replicated versions, and since when.
 *
 * A receipt is a hash of an entry's path, type, inode, size and modification time, so a local write
 * invalidates it. It is stamped with the position (rsync/state/lineage.h) at which this node received
 * or announced that version. An entry without a receipt is a conflict when it is displaced. Losing a
 * receipt can cause only a needless conflict, so write errors are not reported. All functions accept
 * -1 for the descriptor.
 *
 * .quorate/receipts is a hash table that is used in place, in the byte order of the host: a header
 * (magic number with version, the file's own inode), then 2^n buckets of 64 receipts. Version 1 had no
 * stamps; it is converted when it is opened.
 */
#pragma once

#include <stdint.h>

#include "rsync/state/lineage.h"

struct fs_entry;

#define RECEIPTS_FILE "receipts"

/* What the daemon knows about the receipts of a target (rsync/target/pass.c). */
struct receipt_context {
	struct lineage source_lineage; /* its latest announcement stamps new receipts */
	/* later versions may have been pulled before their source, now lost, could announce them */
	struct sync_position files_may_be_unique_after;
	bool unclean_shutdown; /* files from this position on may have been lost from the page cache */
	struct sync_position flushed_position;
};

/*
 * Opens the receipts of a directory, replacing an invalid file. Returns -1 on failure. Without `create`
 * a missing file stays missing, since a new one would make a running `rm -r` fail.
 */
int receipts_open(const char *directory, bool create);

/* The stamp of receipts that are added from now on. It is kept in the file, and is zero in a new one. */
struct sync_position receipts_current_position(int receipts);
void receipts_set_current_position(int receipts, const struct sync_position *position);

bool receipts_has(int receipts, const struct fs_entry *entry);
void receipts_add(int receipts, const struct fs_entry *entry); /* also renews the stamp */
void receipts_remove(int receipts, const struct fs_entry *entry);

/* Like receipts_has(). The stamp is zero for a receipt of version 1. */
bool receipts_get_entry_position(int receipts, const struct fs_entry *entry,
				 struct sync_position *ret_stamp);

/* Returns whether the history will soon forget the stamp. */
bool receipts_stamp_is_old(const struct sync_position *stamp, const struct lineage *lineage);

/* Keeps a receipt whose stamp is part of the history. An old stamp is moved up to its newest parent. */
void receipts_renew(int receipts, const struct fs_entry *entry, const struct sync_position *stamp,
		    const struct lineage *lineage);

/* Between these two calls, all receipts that are neither added nor kept expire. */
void receipts_begin_renewal(int receipts);
void receipts_drop_unrenewed(int receipts);

/*
 * Marks a directory that was created after the initial synchronization. It may be a new release of
 * a deployed application (rsync/target/deletions.c).
 */
void receipts_mark_new_directory(int receipts, const char *path);
bool receipts_is_new_directory(int receipts, const char *path);

/* The source generation against which existing files were last checked; 0: none. */
#define RECEIPTS_GENERATION_JUST_CREATED UINT64_MAX /* a new file, as after an upgrade */
uint64_t receipts_verified_generation(int receipts);
void receipts_set_verified_generation(int receipts, uint64_t generation);
