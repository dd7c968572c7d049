/* SPDX-License-Identifier: BSD-3-Clause */
/* Opens the server's error log, and extracts the cause of a failed start from it. */
#pragma once

#include <limits.h>
#include <sys/types.h>

struct fault;
struct passwd;

/* Derives the file name as the server does: ".err" is appended if there is no extension. */
void error_log_name(const char *option, char path[PATH_MAX]);

/*
 * Opens the log for appending; a new file is owned by `user`. *ret_begin is its current size.
 * Returns a descriptor, or -errno with the fault set.
 */
int error_log_open(const char *option, const struct passwd *user, struct fault *fault,
		   off_t *ret_begin);

#define ERROR_LOG_REASON_MAX 256

/*
 * Finds the [ERROR] line that explains why the server exited: the last one that is neither a
 * follow-up error nor the shutdown notice. `reason` is empty if no error was logged.
 */
void error_log_reason(const char *text, char reason[ERROR_LOG_REASON_MAX]);

/* Like error_log_reason(), for a log from error_log_open(), starting at the offset `begin`. */
void error_log_read_reason(int log, off_t begin, char reason[ERROR_LOG_REASON_MAX]);
