/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * server/: the database server's process, SQL, settings, logs and positions.
 *
 * Determines whether a MariaDB binary log is complete: it covers the databases since their creation, and
 * its sequence numbers have no gap.
 *
 * If logging was enabled later, an empty replica silently misses the earlier data until a statement
 * touches a missing table. Source: mariadb.com/kb/en/query_event and gtid_list_event.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct binlog_reader;
struct fault;
struct gtid_set;
struct logfile_set;

#define BINLOG_NAMES_MAX 1024

struct binlog_search {
	const char *names[BINLOG_NAMES_MAX]; /* database names, borrowed */
	bool created[BINLOG_NAMES_MAX];	     /* the log contains its CREATE DATABASE */
	size_t count;
	size_t files;	/* number of files read */
	uint32_t begun; /* creation time of the first file, in seconds since 1970 */
	bool cut;	/* earlier files were purged: the server refuses replicas that need them */
};

/* Scans one open file. Returns 0, -EINVAL if it is not a binary log, or another -errno. */
int binlog_scan(struct binlog_search *search, int fd);

/*
 * Scans the files in the index until all databases are found, skipping encrypted events. Returns 0,
 * or -errno with the fault set.
 */
int binlog_search(struct binlog_search *search, const struct logfile_set *logs,
		  struct fault *fault);

/* Returns whether the log contains the creation of every database. */
bool binlog_has_all(const struct binlog_search *search);

struct binlog_sequence {
	/* Borrowed; advanced by each later transaction that is read in one of its domains. */
	struct gtid_set *position;
	bool advanced; /* at least one transaction has advanced `position` */
	bool gap;      /* one of those transactions skipped a sequence number */
};

/*
 * Checks one open file for gaps, starting with the event at `offset`. Returns the same as
 * binlog_reader_next(), but never 1.
 */
int binlog_follow_file(struct binlog_sequence *sequence, struct binlog_reader *reader,
		       uint64_t offset);

/*
 * Checks the binary log for gaps, from `offset` in `file` to the end of the log. Returns 0, or
 * -errno with the fault set: -ENOENT if that file was purged.
 */
int binlog_follow(struct binlog_sequence *sequence, const struct logfile_set *logs,
		  const char *file, uint64_t offset, struct fault *fault);
