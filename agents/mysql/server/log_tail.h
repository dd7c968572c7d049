/* SPDX-License-Identifier: BSD-3-Clause */
/* Finds the transactions at the end of a log that a history lacks: unapplied or errant ones. */
#pragma once

#include <stdint.h>

#include "mysql/server/binlog.h"
#include "mysql/server/gtid.h"

/*
 * Finds unapplied transactions in MariaDB's relay log files.
 *
 * A restarted server forgets what it received, and purges its relay logs at the next START SLAVE.
 * The agent locates the first unapplied transaction and replays from there (MASTER_USE_GTID=no with
 * RELAY_LOG_FILE and RELAY_LOG_POS purges nothing). An incomplete final transaction was never
 * acknowledged and is ignored.
 *
 * The same scan finds the tail of errant transactions in a binary log.
 *
 * Source: mariadb.com/kb/en/replication-protocol, "Gtid_event" and others.
 */

#define LOG_SCAN_FILE_NAME_MAX 256

/* A transaction that is being read; it may continue in the next file. */
struct scanned_transaction {
	bool in_progress, has_statement_event, changes_no_data, has_unprintable_table_name,
		irreversible;
	struct binlog_gtid gtid;
	uint64_t start_offset;
	char file[LOG_SCAN_FILE_NAME_MAX];
};

struct log_scan {
	/* Owned; the executed transactions plus the complete ones in the files. */
	struct gtid_set received_gtids;
	uint64_t extra_trx_count; /* unapplied (or errant) transactions */
	/* Where the first of them starts; the file is named as in the index. */
	char tail_start_file[LOG_SCAN_FILE_NAME_MAX];
	uint64_t tail_start_offset;
	struct scanned_transaction current_transaction;
	/*
	 * The server's history. If set, the scan fails with -ENOTUNIQ when an errant transaction has
	 * taken the sequence number of one in the relay log.
	 */
	const struct binlog_state *executed_history;

	/*
	 * Set to find the transactions that this history lacks instead: errant ones in a binary log,
	 * unapplied ones in a relay log. They form the "tail" that the fields below describe.
	 * `received_gtids` stays empty.
	 */
	const struct binlog_state *known_gtids_to_skip;
	uint64_t maintenance_trx_count; /* number of transactions that change no data */
	/* The first one that a rollback would not undo (DDL, MyISAM), counted from 1; or 0. */
	uint64_t first_irreversible_ordinal;
	bool has_common_trx_after_errant; /* a transaction in `known_gtids_to_skip` follows an errant one */
	bool has_statement_events; /* the tail contains statements, which flashback cannot undo */
	bool has_unprintable_table_name; /* control characters in a table name could inject SQL */
	bool has_common_trx_before_errant; /* a transaction in `known_gtids_to_skip` precedes the first errant one */
	bool encrypted;			   /* the server has described some of the events */
	char first_extra_gtid[64], last_extra_gtid[64];
};

void log_scan_release(struct log_scan *scan);

/*
 * Scans one open file; `name` is its entry in the index. scan->received_gtids must start as a copy
 * of the server's executed position. Returns 0, -ENOTUNIQ (see `executed_history`), or an error of
 * binlog_reader_next(). A damaged last event ends the file without an error.
 */
int log_scan_file(struct log_scan *scan, const char *name, struct binlog_reader *reader);

/*
 * Scans all relay logs in the order of their index. Returns 0, or -errno with the fault set: -ENOENT
 * if the index or a listed file is missing.
 */
int log_scan_unapplied(struct log_scan *scan, const struct logfile_access *logs,
		       const struct gtid_set *executed, const struct binlog_state *history,
		       struct fault *fault);

/*
 * Scans binary or relay logs for the trailing transactions that `known` lacks. Returns 0, or -errno
 * with the fault set.
 */
int log_scan_for_extra_gtids(struct log_scan *scan, const struct logfile_access *logs,
			     const struct binlog_state *known, struct fault *fault);

#define AUTO_LOG_SCAN CLEANUP(log_scan_release)

/*
 * Finds the errant transactions at the end of a MySQL binary log (the tail).
 *
 * The server logs a transaction, waits for the acknowledgement, and only then commits it in the
 * storage engine. Crash recovery commits the prepared transactions found in the last log file and
 * rolls back the others. Earlier files contain no prepared transactions, because rotation waits for
 * them. Truncating the tail therefore makes recovery roll it back, except for DDL and changes to
 * MyISAM tables, which have no XID event.
 *
 * Source: dev.mysql.com/doc/dev/mysql-server, "Gtid_event" and "Binary log event structure".
 */

#define MYSQL_GTID_TEXT_MAX (GTID_SOURCE_TEXT_MAX + 24) /* "UUID:NUMBER" or "UUID:TAG:NUMBER" */

struct mysql_errant_tail {
	uint64_t file_header_size; /* up to the first transaction */
	uint64_t start_offset;
	uint64_t file_size;
	uint64_t transaction_count;
	uint64_t maintenance_trx_count; /* errant ones in the whole file that change no data */
	bool starts_at_first_errant;	/* the tail may include transactions in `known` */
	bool irreversible; /* the tail has changes that crash recovery cannot roll back, such as DDL */
	char first_gtid[MYSQL_GTID_TEXT_MAX], last_gtid[MYSQL_GTID_TEXT_MAX];
};

/*
 * Finds the transactions after the last one that is in `known`; if `include_known`, those from the first
 * one that is not. Returns 0, -EINVAL if the file is not a binary log, -EOPNOTSUPP if it is encrypted
 * or contains anonymous GTIDs or those of an unknown format, or another -errno.
 */
int mysql_errant_tail_find(int fd, const struct gtid_set *known, bool include_known,
			   struct mysql_errant_tail *ret_tail);
