/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * server/: the database server itself: its process, SQL, settings, logs and positions.
 *
 * Whether a MariaDB server's binary log contains its databases from the beginning, read from the
 * files.
 *
 * A log that was switched on later has only what came since. A replica that begins empty gets that
 * and misses the rest, without an error until a statement changes a table that it lacks. Source:
 * mariadb.com/kb/en/query_event and gtid_list_event.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct fault;
struct logfile_set;

#define BINLOG_NAMES_MAX 1024

struct binlog_search {
	const char *names[BINLOG_NAMES_MAX]; /* databases; the caller's */
	bool created[BINLOG_NAMES_MAX];	     /* the log has its CREATE DATABASE */
	size_t count;
	size_t files;	/* that were read */
	uint32_t begun; /* when the first file was begun, in seconds */
	bool cut;	/* earlier files were purged: the server refuses replicas that need them */
};

/* Reads one file's bytes. 0, or -EINVAL for what is no binary log. */
int binlog_scan(struct binlog_search *search, int fd);

/*
 * Reads the files of the index until all databases are found. 0 or -errno with the fault set. An
 * encrypted file counts as one without any.
 */
int binlog_search(struct binlog_search *search, const struct logfile_set *logs,
		  struct fault *fault);

/* Whether each of them was created in the log. */
bool binlog_has_all(const struct binlog_search *search);
