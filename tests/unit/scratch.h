/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Isolation for a test: a private directory, a clean environment, and capturing of stderr.
 *
 * scratch_setup() and scratch_teardown() are cmocka's fixtures; *state is the struct scratch. The
 * setup removes all OCF, Pacemaker and logging variables, so that a test has the same environment
 * everywhere, and points QUORATE_RUNDIR into the directory.
 */
#pragma once

#include <stddef.h>

#define SCRATCH_PATH_MAX 256

struct scratch {
	char directory[SCRATCH_PATH_MAX];
	char path[SCRATCH_PATH_MAX]; /* the result of scratch_path() */
};

int scratch_setup(void **state);
int scratch_teardown(void **state);

/* Returns DIRECTORY/name, valid until the next call. */
const char *scratch_path(struct scratch *scratch, const char *name);

/* Writes a file in the directory. Fails the test on error. */
void scratch_write(struct scratch *scratch, const char *name, const char *text);

/* Returns the number of files whose name contains piece; "" counts all. */
size_t scratch_count(struct scratch *scratch, const char *piece);

struct capture {
	int saved, file; /* descriptors */
};

/* Starts capturing stderr. */
struct capture capture_begin(void);

/* Stops capturing, and copies the output to text, truncated to size. */
void capture_end(struct capture *capture, char *text, size_t size);
