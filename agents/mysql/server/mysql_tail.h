/* SPDX-License-Identifier: BSD-3-Clause */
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
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "mysql/server/gtid.h"

#define MYSQL_TAIL_GTID_MAX 64 /* "UUID:NUMBER" */

struct mysql_tail {
	uint64_t head;	      /* length of the file header, up to the first transaction */
	uint64_t begin;	      /* offset of the tail */
	uint64_t end;	      /* size of the file */
	uint64_t count;	      /* number of transactions in the tail */
	uint64_t maintenance; /* errant transactions anywhere in the file that change no data */
	bool mixed;	      /* the tail may include transactions in `known` */
	bool lasting; /* the tail has changes that crash recovery cannot roll back, such as DDL */
	char from[MYSQL_TAIL_GTID_MAX], to[MYSQL_TAIL_GTID_MAX];
};

/*
 * Finds the transactions after the last one that is in `known`; if `mixed`, those from the first
 * one that is not. Returns 0, -EINVAL if the file is not a binary log, -EOPNOTSUPP if it is encrypted
 * or contains anonymous or tagged GTIDs, or another -errno.
 */
int mysql_tail_find(int fd, const struct gtid_set *known, bool mixed, struct mysql_tail *ret_tail);
