/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Logging, one line per event, to the same destinations as ocf_log in resource-agents.
 *
 * Lines go to syslog(3) if HA_LOGFACILITY (or HA_logfacility) is set and not "none", and are
 * appended to HA_LOGFILE (or HA_logfile). They go to stderr instead if that is a terminal, or if
 * neither is set. Debug lines are dropped unless HA_debug is set and not 0, and are also written to
 * HA_DEBUGLOG. Library code logs only at debug level; other levels are for main programs and
 * agents.
 */
#pragma once

#include <syslog.h>

#include "base/attr.h"

struct log {
	char tag[96]; /* "vip(web-address)[4711]" */
};

/* Builds the tag; instance may be NULL. Nothing is opened until the first line is logged. */
void log_init(struct log *log, const char *program, const char *instance);

/* Logs a line. level is LOG_ERR, LOG_WARNING, LOG_INFO or LOG_DEBUG. */
void log_line(const struct log *log, int level, const char *format, ...) PRINTF_LIKE(3, 4);

/* Like log_line(), but never writes to stderr. For messages that were already printed there. */
void log_line_no_stderr(const struct log *log, int level, const char *format, ...)
	PRINTF_LIKE(3, 4);
