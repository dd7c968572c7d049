/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The table of problems (incidents.h) as JSON, for the state files and for the other nodes. Readers ignore unknown
 * members and kinds, so that later releases can add some.
 */
#pragma once

#include "base/buf.h"
#include "cli/alert/incidents.h"

#define TABLE_TEXT_MAX (4U << 20) /* bytes; enough for ALERTS_MAX entries */
/* In Base64, this fits into one argument of attrd_updater, and the tables of nine nodes into its output. */
#define SHARED_TABLE_TEXT_MAX (40U << 10)

/* Appends everything that the next run on this node needs. */
void table_format_local(const struct incidents *table, struct buf *text);

/*
 * Appends the shared members. The text changes only with the problems, and once per heartbeat. It omits the least
 * important entries if they do not fit, so that another node may repeat their message.
 */
void table_format_shared(const struct incidents *table, struct buf *text);

/* Reads either form. Returns false, with an empty table, if the text is invalid or has another version. */
bool table_parse(const char *text, size_t length, struct incidents *ret_table);
