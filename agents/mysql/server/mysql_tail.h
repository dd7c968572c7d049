/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The end of a MySQL server's binary log that another server lacks, read from the file's bytes.
 *
 * The server writes a transaction into the log before it waits for an acknowledgement, and commits
 * it in the storage engine behind that. After a crash recovery commits what the last file has, and
 * rolls back the rest. Earlier files hold nothing that waits: a new one is begun when all of the
 * last is committed. So a last file without its tail makes recovery roll that back, if the storage
 * engine can: a statement of DDL and a change of a MyISAM table have no end that the engine marks.
 *
 * Source: dev.mysql.com/doc/dev/mysql-server, "Gtid_event" and "Binary log event structure".
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "mysql/server/gtid.h"

#define MYSQL_TAIL_GTID_MAX 64 /* "UUID:NUMBER" */

struct mysql_tail {
	uint64_t head;	/* bytes in front of the first transaction, which each file needs */
	uint64_t begin; /* where the tail begins */
	uint64_t end;	/* size of the file */
	uint64_t count; /* transactions in it; 0: there is none */
	bool lasting;	/* recovery would not roll all of it back */
	char from[MYSQL_TAIL_GTID_MAX], to[MYSQL_TAIL_GTID_MAX];
};

/*
 * 0 with the tail behind the last transaction of the set known. -EINVAL for what is no binary log of
 * MySQL; -EOPNOTSUPP for an encrypted one, and for transactions without a GTID or with a tag.
 */
int mysql_tail_find(int fd, const struct gtid_set *known, struct mysql_tail *ret_tail);
