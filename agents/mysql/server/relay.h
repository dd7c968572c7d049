/* SPDX-License-Identifier: BSD-3-Clause */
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
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "mysql/server/gtid.h"

struct fault;
struct binlog_state;
struct logfile_set;

#define RELAY_NAME_MAX 256

/* A transaction that is being read; it may continue in the next file. */
struct relay_group {
	bool open, standalone, statement, maintenance, unprintable;
	uint32_t domain, server;
	uint64_t sequence, position;
	char file[RELAY_NAME_MAX];
};

struct relay {
	struct gtid_set received;  /* owned: executed, and the complete transactions of the files */
	bool undrained;		   /* some of them are unapplied */
	char file[RELAY_NAME_MAX]; /* file of the first one, as named in the index */
	uint64_t position;	   /* its byte offset */
	struct relay_group group;
	const struct binlog_state *executed; /* if set, a GTID collision fails with -ESTALE */

	/*
	 * For binary logs: transactions missing from this state form the tail; received stays
	 * empty.
	 */
	const struct binlog_state *known;
	uint64_t count;	      /* transactions of the tail */
	uint64_t maintenance; /* those among them that change no data */
	bool interleaved;     /* a known transaction follows one of them */
	bool statements;      /* contains statements, which flashback cannot undo */
	bool unprintable;     /* control characters in a table name could inject SQL */
	bool before;	      /* a known transaction precedes it */
	char from[64], to[64];
};

void relay_release(struct relay *relay);

/*
 * Reads one open file; name is its name in the index. received must begin as a copy of executed.
 * 0, -EINVAL for what is no log, -EOPNOTSUPP for an encrypted one, -ENOMEM. A damaged tail ends the
 * file without an error.
 */
int relay_scan(struct relay *relay, const char *name, int fd);

/*
 * Reads all files of the index, in its order. 0 (also without an index: nothing was received), or
 * -errno with the fault set.
 */
int relay_read(struct relay *relay, const struct logfile_set *logs, const struct gtid_set *executed,
	       const struct binlog_state *history, struct fault *fault);

/* Reads the files of a binary log from the one in which the tail starts. As relay_read(). */
int relay_read_tail(struct relay *relay, const struct logfile_set *logs,
		    const struct binlog_state *known, struct fault *fault);

#define AUTO_RELAY CLEANUP(relay_release)
