/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Receipts: the record of which files on this node are unmodified copies from a source, and may
 * therefore be overwritten or deleted.
 *
 * A receipt is a 64-bit hash of an entry's path, type, inode, size and modification time, so a
 * local write invalidates it. Only an entry with a receipt may be destroyed. Losing a receipt (a
 * crash, a full disk, a damaged file) can cause a needless conflict but no data loss; therefore
 * nothing is synced and write errors are not reported. All functions accept -1 for the descriptor.
 *
 * .quorate/receipts is a hash set that is used in place, in the byte order of the host: a 512-byte
 * header (magic number with version, the file's own inode, a generation), then 2^n buckets of 64
 * hashes.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define RECEIPTS_FILE "receipts"

struct entry;

/* Opens the receipts of a directory, replacing a missing or invalid file. Returns -1 on failure. */
int receipts_open(const char *directory);
void receipts_clear(int receipts); /* also sets the generation to 0 */

bool receipts_has(int receipts, const struct entry *entry);
void receipts_add(int receipts, const struct entry *entry);
void receipts_remove(int receipts, const struct entry *entry);

/*
 * Marks a directory that was created after the initial synchronization. It may be a new release of
 * a deployed application (rsync/target/deletions.h).
 */
void receipts_mark_added(int receipts, const char *path);
bool receipts_was_added(int receipts, const char *path);

/* The source generation against which existing files were last checked; 0: none. */
#define RECEIPTS_UNUSED UINT64_MAX /* the receipts file was just created, as after an upgrade */
uint64_t receipts_generation(int receipts);
void receipts_set_generation(int receipts, uint64_t generation);
