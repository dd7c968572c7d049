/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The transactions in MariaDB's relay logs that were not applied, read from the files.
 *
 * After a restart a server does not know what it had received, and purges its relay logs at the
 * next START SLAVE. The files show which transactions are complete in them, and where the first one
 * begins that the server lacks. The agent makes the server apply them from there
 * (MASTER_USE_GTID=no with RELAY_LOG_FILE and RELAY_LOG_POS purges nothing).
 *
 * A transaction counts when its end was written. An incomplete one at the end was never
 * acknowledged.
 *
 * A binary log is read in the same way, for the tail that only this server has. Source:
 * mariadb.com/kb/en/replication-protocol, "Gtid_event" and others.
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
	bool undrained;		   /* a part of that was not executed */
	char file[RELAY_NAME_MAX]; /* where that begins: the file as the index names it, */
	uint64_t position;	   /* and the position in it, in bytes */
	struct relay_group group;
	const struct binlog_state *executed; /* if set, a GTID collision fails with -ESTALE */

	/*
	 * Of a binary log: transactions that this binlog state lacks are new; received stays empty.
	 */
	const struct binlog_state *known;
	uint64_t count;	      /* transactions of the tail */
	uint64_t maintenance; /* those among them that change no data */
	bool interleaved;     /* a known transaction follows one of them */
	bool statements;      /* some are more than changes of rows, so flashback can't undo them */
	bool unprintable;     /* control characters in a table's name could be a command in SQL */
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

/* Reads the files of a binary log from the one in which the tail begins. As relay_read(). */
int relay_read_tail(struct relay *relay, const struct logfile_set *logs,
		    const struct binlog_state *known, struct fault *fault);

#define AUTO_RELAY CLEANUP(relay_release)
