/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An incremental parser for a query result. Keeps the columns that checks need, and the rows as
 * text.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"
#include "ipvs/check/mysql_packet.h"

#define MYSQL_TEXT_MAX (64U * 1024) /* bytes of row text to keep */

struct mysql_result {
	int stage;
	size_t columns, seen; /* number of columns, and of definitions received */
	size_t lag_column;    /* index of the lag column; columns + 1 if none */
	size_t rows;
	/* highest replication lag of all rows in seconds; -1 if absent, or NULL in any row */
	long long lag;
	bool lag_null;
	bool read_only;	 /* the first column of the first row is neither 0 nor OFF */
	struct buf text; /* columns separated by tabs, rows by newlines */
};

/* Resets the result for a new query, keeping the text buffer. */
void mysql_result_begin(struct mysql_result *result);

/* Adds a packet. Returns MYSQL_WHOLE after the last one, MYSQL_PARTIAL, -EBADMSG or -ENOMEM. */
int mysql_result_add(struct mysql_result *result, const struct mysql_packet *packet);
