/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects concurrent writes to one row on two primaries, which replication applies without an error.
 *
 * The applier finds a row by its key, and logs the contents that it has replaced. The relay log holds
 * the contents that the other primary replaced. If the two logs disagree about a transaction, the
 * servers have changed that row in a different order.
 *
 * Only InnoDB transactions with uncompressed, unencrypted row events are compared.
 */
#pragma once

#include <limits.h>
#include <stdint.h>

struct deadline;
struct logfile_access;

/* A transaction of another server. */
struct hashed_transaction {
	uint64_t gtid_source_hash; /* 0 between transactions */
	uint64_t sequence;
	uint64_t rows_hash;		     /* hash of the updated and deleted rows */
	uint64_t column_bitmaps_fingerprint; /* one bit per hash; only equal sets compare */
	bool commit_seen;
};

struct row_conflict_cursor {
	char file_name[NAME_MAX + 1];
	uint64_t file_identity; /* tells the file from a later one with the same name */
	uint64_t offset;
	bool has_checksums; /* events end in one */
	struct hashed_transaction transaction;
};

/* Where the previous search ended. Zero-initialize it. */
struct row_conflict_scan {
	struct row_conflict_cursor relay_cursor, binlog_cursor;
};

/*
 * Continues the search until the end of a log, or the deadline. Returns the sequence number of a
 * conflicting transaction, or 0. A file that is purged or unreadable is skipped.
 */
uint64_t row_conflict_find_transaction(struct row_conflict_scan *scan,
				       const struct logfile_access *relay,
				       const struct logfile_access *binary,
				       const struct deadline *deadline);
