/* SPDX-License-Identifier: BSD-3-Clause */
/* Builds binary log files for tests. */
#pragma once

#include <stddef.h>

struct buf;

#define BINLOG_FILE_TIME 1000 /* the timestamp of every event */

/* Replaces the contents of log with the magic number and an empty format description event. */
void binlog_file_start(struct buf *log);
void binlog_file_add(struct buf *log, unsigned type, const void *body, size_t length);

/* Adds a query event with status variables and a checksum. */
void binlog_file_add_query(struct buf *log, const char *database, const char *statement);

/* Returns the descriptor of an anonymous file with these contents; the caller closes it. */
int binlog_file_open(const struct buf *log);
