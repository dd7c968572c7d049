/* SPDX-License-Identifier: BSD-3-Clause */
/* Running the cluster's command-line tools and capturing their output. */
#pragma once

#include <stddef.h>

#include "base/buf.h"

struct deadline;
struct fault;

/* Returns false if the environment directs Pacemaker's tools to a file or to another host. */
bool uses_local_cluster(void);

struct program_call {
	const char *const *argv; /* argv[0] is searched for in PATH and in the sbin directories */
	const char *cib_file;	 /* the CIB that a Pacemaker tool reads; NULL: the cluster's */
	struct buf *stderr_text; /* receives standard error; may be NULL */
	size_t output_max;	 /* unless 0, the program cannot write more bytes than this */
	bool is_pacemaker_tool; /* it is one of Pacemaker's tools, and connects to the cluster unless cib_file is set */
};

/*
 * Runs a program and appends its standard output, unless output is NULL.
 * Returns 0, or one of these with the fault set: -ENOENT
 * if it is not installed, -EIO if its exit status is not 0 (the output is still appended), -ETIMEDOUT,
 * -EFBIG; for one of Pacemaker's tools also -EACCES or -ENOTCONN.
 */
int program_run(const struct program_call *call, const struct deadline *deadline,
		struct fault *fault, struct buf *output);
int program_read_output(const char *const argv[], const struct deadline *deadline,
			struct fault *fault, struct buf *output);

bool program_is_installed(const char *name);

#define TEMP_FILE_PATH_MAX 48

/*
 * Creates an in-memory file that a child can open by path. A CIB may contain passwords, so copies of it
 * never reach the disk. Returns a descriptor that the caller closes, or -errno with the fault set.
 */
int temp_file_create(const struct buf *content, struct fault *fault, char path[TEMP_FILE_PATH_MAX]);

/* Appends the entire content of such a file. Returns 0 or -errno. */
int temp_file_read(int file, struct buf *content);
