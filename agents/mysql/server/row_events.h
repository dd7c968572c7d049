/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads the changed rows from the output of mariadb-binlog. Its BINLOG statements contain the events
 * in Base64, already decrypted and decompressed, so one parser serves every kind of log.
 *
 * Source: mariadb.com/kb/en/table_map_event and rows_event_v1v2-rows_compressed_event_v1.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum row_change {
	ROW_INSERTED,
	ROW_UPDATED,
	ROW_DELETED,
};

/* A value in the log's format: a string without its length, or a little-endian integer. */
struct row_value {
	const uint8_t *bytes; /* NULL for SQL NULL */
	size_t length;
};

/* A row before or after a change. Its pointers are valid during the visitor's call. */
struct row_image {
	const char *database, *table;
	enum row_change change;
	const struct row_value *values; /* in the order of the table's columns */
	size_t value_count;
};

/*
 * Calls `visit` for each row image: twice for an updated row. Returns 0, the first other result of
 * `visit`, -ENODATA for an event that omits columns (binlog_row_image), -EINVAL for one that is malformed
 * or of an unknown kind, -ENOMEM or -EIO.
 */
int row_events_read(FILE *sql, int (*visit)(const struct row_image *row, void *data), void *data);
