/* SPDX-License-Identifier: BSD-3-Clause */
/* Prepares and checks the directories and the error log that the server writes to. */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct fault;
struct mysql_config;
struct passwd;

/*
 * Creates the directories of the socket, pid file and log, which can be missing after a reboot or a
 * fresh installation. Returns 0, or -errno with a fault that names the parameter.
 */
int directories_make(const struct mysql_config *config, const struct passwd *user,
		     struct fault *fault);

/*
 * Checks that the server's user can write to the data directory and its system files. Returns 0, or
 * -errno with the fault set (FAULT_PERM).
 */
int directories_check(const struct mysql_config *config, const struct passwd *user,
		      struct fault *fault);

/* Returns whether the file system of the data directory has no space left for the server. */
bool directories_disk_is_full(const struct mysql_config *config);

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
