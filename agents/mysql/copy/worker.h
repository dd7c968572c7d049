/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A child process that reads or writes a data stream. Its stderr is captured to explain a failure.
 * The kernel kills it when its parent exits.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/attr.h"

struct fault;
struct passwd;

struct worker {
	const char *name;
	pid_t pid;
	int process, input, output; /* pidfd and the parent's pipe ends; -1 if unused */
	int errors;		    /* memfd that captures stderr */
};

#define WORKER_INIT ((struct worker){.process = -1, .input = -1, .output = -1, .errors = -1})

enum worker_stream {
	WORKER_NONE,
	WORKER_READS,
	WORKER_WRITES,
};

/*
 * Starts the program as `user` (NULL: the current user). argv[0] must be absolute and outlive the
 * worker. Returns 0, or -errno with the fault set.
 */
int worker_start(struct worker *worker, const char *const argv[], enum worker_stream stream,
		 const struct passwd *user, struct fault *fault);

/* Closes the stream and waits for the program to exit. Returns 0, or -EIO with the fault set. */
int worker_finish(struct worker *worker, struct fault *fault);

/* Kills the program if it still runs. */
void worker_release(struct worker *worker);

#define AUTO_WORKER CLEANUP(worker_release)
