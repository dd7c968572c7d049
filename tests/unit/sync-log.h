/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Records calls of fsync() and syncfs(). No test can cut the power to the page cache, so tests of
 * durability assert what is synced, and under which name.
 */
#pragma once

#include <unistd.h>

/*
 * Starts a new log, with paths relative to `directory`. Unless `marker` is NULL, each entry ends in
 * "+" if that path exists at the time.
 */
void sync_log_begin(const char *directory, const char *marker);

/* Makes one later call fail with EIO; 1 is the next one. */
void sync_log_fail(int number);

/* Returns the calls since sync_log_begin(), such as "fsync(a.new) fsync(.)". */
const char *sync_log(void);

int sync_log_add(const char *function, int fd);

/*
 * Replaces the C library's functions. It is a macro because a definition in a support file would be
 * linked into every test.
 */
#define SYNC_LOG_FUNCTIONS                                                                         \
	int fsync(int fd)                                                                          \
	{                                                                                          \
		return sync_log_add("fsync", fd);                                                  \
	}                                                                                          \
	int syncfs(int fd)                                                                         \
	{                                                                                          \
		return sync_log_add("syncfs", fd);                                                 \
	}
