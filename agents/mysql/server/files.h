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
 * Creates missing directories, and opens the error log for appending; a new one belongs to the
 * server's user. The caller closes *ret_log, even after an error. Returns 0, or -errno with the fault set.
 */
int files_prepare(const struct mysql_config *config, struct fault *fault, int *ret_log,
		  off_t *ret_size);

/* Reads as much of the end of a file as fits, but nothing before `begin`. Empty after an error. */
void files_read_tail(int fd, off_t begin, char *text, size_t size);

/*
 * Checks that the server's user can write to the data directory and its system files. Returns 0, or
 * -errno with the fault set (FAULT_PERM).
 */
int directories_check(const struct mysql_config *config, const struct passwd *user,
		      struct fault *fault);

/* Returns whether at most `bytes` are left for the server on the directory's file system. */
bool directories_disk_is_full(const char *directory, unsigned long long bytes);

/* A stopped server frees some space, but needs more to start: 12 MiB for ibtmp1 alone. */
#define DIRECTORIES_START_BYTES (32ULL << 20)

/* Derives the file name as the server does: ".err" is appended if there is no extension. */
void error_log_name(const char *option, char path[PATH_MAX]);

#define ERROR_LOG_REASON_MAX 256

/*
 * Finds the [ERROR] line that explains why the server exited: the last one that is neither a
 * follow-up error nor the shutdown notice. `reason` is empty if no error was logged.
 */
void error_log_reason(const char *text, char reason[ERROR_LOG_REASON_MAX]);

/* Sets the fault to that reason, from what was logged after `begin`. Returns -ECHILD. */
int error_log_explain_exit(int log, off_t begin, struct fault *fault);
