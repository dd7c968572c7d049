/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Synchronous start of a daemon: the agent waits until the daemon reports that it is ready, or why
 * it failed.
 *
 *	agent:   r = daemon_launch(argv, lock, 0, &call->deadline, &call->fault);
 *	daemon:  ... initialize ...; report_startup_status(NULL);  or  report_startup_status(&fault); return 1;
 *
 * The status is sent over a pipe on descriptor STARTUP_STATUS_FD. The daemon inherits the
 * environment (log, OCF and Pacemaker variables) and no other descriptor. It runs in its own
 * session, in /, with its standard streams on /dev/null. The agent's side needs only libc.
 */
#pragma once

#include <sys/types.h>

struct deadline;
struct fault;

#define STARTUP_STATUS_FD 3
#define STARTUP_STATUS_WANTED_ENV_VAR "QUORATE_READY" /* set if an agent waits for the status */
#define DAEMON_MARKER_ENV_VAR "QUORATE_DAEMON" /* path of the lock file; children inherit it */
#define DAEMON_PREDECESSOR_ENV_VAR "QUORATE_SUCCEEDS" /* PID of the daemon to be replaced */

#define DAEMON_PROGRAM_PATH_MAX 512

/*
 * Finds the daemon's executable in $QUORATE_LIBEXECDIR (for tests) or the installation directory.
 * Returns 0, or -errno with the fault set.
 */
int daemon_find_program(const char *name, char path[DAEMON_PROGRAM_PATH_MAX], struct fault *fault);

/*
 * Starts the daemon and waits until it is ready. argv[0] is an absolute path, and `lock` is the
 * path of the daemon's lock file (daemon/daemon_ctl.h). Unless `predecessor` is 0, it is the PID of a
 * running daemon, which the new one replaces (daemon_ctl_kill_predecessor()) before it reports ready.
 *
 * Returns 0, or -errno with the fault set: -ETIMEDOUT, or -EIO if the daemon exited or reported a
 * fault, which is passed on. On failure, all started processes have been killed, and the
 * predecessor keeps running.
 */
int daemon_launch(const char *const argv[], const char *lock, pid_t predecessor,
		  const struct deadline *deadline, struct fault *fault);

/*
 * Reports success (if `fault` is NULL) or the error to the caller of daemon_launch(). The daemon
 * calls it once. Returns false if no agent is waiting (a manual start); the daemon should then
 * print to stderr.
 */
bool report_startup_status(const struct fault *fault);
