/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs a child program with a deadline.
 *
 * The child inherits the environment and no descriptors except the standard streams; stdin is
 * /dev/null. It has default signal handling and its own process group. At the deadline the group
 * gets SIGTERM, and SIGKILL half a second later. Waiting uses a pidfd (pidfd_open(2)), not a signal
 * handler.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/buf.h"
#include "base/deadline.h"

struct fault;

#define SPAWN_TERM_GRACE_MS 500
#define SPAWN_OUTPUT_MAX (512U * 1024) /* bytes of output to keep; the rest is discarded */
#define SPAWN_DOCUMENT_MAX (64U * 1024 * 1024)

/*
 * Runs argv[0], an absolute path, and waits for it. Its stdout and stderr are appended to output,
 * unless that is NULL. *ret_status is as in wait(2).
 *
 * Returns 0; -ETIMEDOUT after killing the child; or another -errno if it could not be started, or
 * its status is unavailable because SIGCHLD is ignored.
 */
int spawn_run(const char *const argv[], const struct deadline *deadline, struct buf *output,
	      int *ret_status);

struct spawn_options {
	const char *const *argv;
	int stdin_fd;	     /* descriptor for stdin, or -1 for /dev/null */
	int stdout_fd;	     /* descriptor for stdout, or -1 to capture it with stderr */
	uid_t user;	     /* user to run as, or 0 to keep the current one */
	gid_t group;	     /* group to run as, if `user` is set */
	const gid_t *groups; /* all of its groups; NULL: only `group` */
	size_t group_count;
	bool die_with_parent;	 /* gets SIGKILL if the caller is killed */
	const char *const *envp; /* NULL: inherited */
	/*
	 * The program may start a service that outlives it and the caller. It gets its own session, and
	 * output after its exit is discarded instead of raising SIGPIPE.
	 */
	bool may_daemonize;
};

int spawn_run_with_options(const struct spawn_options *options, const struct deadline *deadline,
			   struct buf *output, int *ret_status);

/*
 * For output that is parsed as one document: appends only stdout, and never a part of it. Returns -EFBIG if it
 * exceeds SPAWN_DOCUMENT_MAX. options.stdout_fd is ignored.
 */
int spawn_read_document(struct spawn_options options, const struct deadline *deadline,
			struct buf *document, int *ret_status);

/* spawn_run() in two steps, to run programs concurrently. */
struct spawned_process {
	pid_t pid;
	int pidfd;
	int output_fd;		   /* read end of the child's output pipe */
	pid_t pipe_drainer_pid;	   /* 0 without may_daemonize */
	int pipe_drainer_start_fd; /* closing it starts the drainer; or -1 */
};

/*
 * Starts the program, which dies with the caller, so that it has no late effect. Returns 0, after which
 * spawn_finish() must be called, or -errno.
 */
int spawn_begin(const char *const argv[], struct spawned_process *ret_spawn);

/* Waits like spawn_run(), and closes the descriptors that spawn_begin() opened. */
int spawn_finish(struct spawned_process *spawn, const struct deadline *deadline, struct buf *output,
		 int *ret_status);

/* Converts a status of wait(2) as a shell does: to the exit status, or 128 plus the signal. */
int spawn_exit_code(int status);

/*
 * Explains the `result` and the `status` of a run, with the first line of `errors`. Returns 0 if both
 * are 0. Otherwise sets the fault, and returns `result` or -EIO.
 */
int spawn_check_exit_status(const char *program, int result, int status, const struct buf *errors,
			    struct fault *fault);
