/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads Pacemaker's messages from log files, standard input and the journal.
 *
 * Each function with a fault returns 0, or -errno with the fault set. Input without Pacemaker messages is not an error
 * here; the caller checks events->log_message_count.
 */
#pragma once

#include <stddef.h>

#include <zlib.h>

#define PACEMAKER_LOG_PATH "/var/log/pacemaker/pacemaker.log"
#define LOGS_LINE_MAX 4096 /* bytes; longer lines are read in pieces */

struct deadline;
struct events;
struct fault;

/*
 * Reads the next line. Returns false at the end of the input. A NUL byte also ends a line: after a power
 * loss, the unwritten end of a log reads as NUL bytes, and the first message of the next boot follows them.
 */
bool logs_read_line(gzFile file, char line[LOGS_LINE_MAX]);

/* Reads a plain or gzip-compressed file; "-" is standard input. Other binary data is refused. */
int logs_read_file(const char *path, struct events *events, struct fault *fault);

/* Reads the most recent messages of pacemaker.service from the journal. */
int logs_read_journal(struct events *events, struct fault *fault);

/*
 * Reads a log and its rotated copies, newest first, until they contain more than `wanted` failovers. An
 * unreadable rotated copy ends the search with a warning, so that the period covered has no gap. Reads
 * nothing if no such file exists.
 */
int logs_read_rotated(const char *path, size_t wanted, struct events *events, struct fault *fault);

/* Reads the end of this node's log or, if that shows no failed fencing, of the journal. Ignores errors. */
void logs_read_recent_fencing(const struct deadline *deadline, struct events *events);
