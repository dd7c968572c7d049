/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds, checks, starts and stops the daemon of a resource instance.
 *
 * The daemon holds a POSIX record lock (fcntl(2)) for its lifetime. The kernel reports the holder,
 * so there is no PID file that could be stale. Signals are sent only through a pidfd whose process
 * was verified to hold the lock after the pidfd was opened. The daemon's children inherit the
 * lock's path in DAEMON_MARKER_ENV_VAR, which is how they are found and killed after the daemon has
 * died.
 *
 *	daemon_ctl_init(&ctl, call->record_path);
 *	agent:   daemon_ctl_ensure_responsive(&ctl, "quorate-rsync", call->record_path, &deadline, &fault)
 *	         daemon_ctl_ping(&ctl, &deadline, &fault) == DAEMON_RESPONSIVE
 *	         daemon_ctl_stop(&ctl, &deadline, &fault)
 *	daemon:  daemon_ctl_lock_at_startup(&ctl, &fd, &fault)		before anything else
 *
 * A running daemon can be replaced after an upgrade or a parameter change. daemon_ctl_replace()
 * starts the successor, which initializes, opens its socket and then calls
 * daemon_ctl_kill_predecessor(). One of the two answers at all times.
 *
 * The agent's side needs only libc.
 */
#pragma once

#include <sys/types.h>

#include "daemon/control.h"

struct deadline;
struct fault;

struct daemon_ctl {
	char lifetime_lock_path[512];
	char socket_path[CONTROL_SOCKET_PATH_MAX];
};

enum daemon_ctl_state {
	DAEMON_NOT_RUNNING,
	DAEMON_RESPONSIVE,   /* its event loop responds */
	DAEMON_UNRESPONSIVE, /* alive but unresponsive: stopped, blocked or still starting */
};

/*
 * Derives the paths BASE.daemon and BASE.sock from `base`, an absolute path in the run directory.
 * An overlong socket name is replaced by a hash. Returns 0 or -ENAMETOOLONG.
 */
int daemon_ctl_init(struct daemon_ctl *ctl, const char *base);

/*
 * Called by the daemon to take its lock. Keep *ret_fd open and never reopen the file: closing any
 * descriptor of it releases the lock. A daemon that was started to replace a running one gets -1 in
 * *ret_fd, and calls daemon_ctl_kill_predecessor() later. Returns 0, or -EBUSY with the fault naming the holder.
 */
int daemon_ctl_lock_at_startup(const struct daemon_ctl *ctl, int *ret_fd, struct fault *fault);

/*
 * Kills the daemon that is being replaced and takes its lock; does nothing if *fd is already open.
 * The daemon calls it after opening its control socket. It uses SIGKILL, because on SIGTERM a
 * daemon shuts the resource down. Returns 0, or -errno with the fault set.
 */
int daemon_ctl_kill_predecessor(const struct daemon_ctl *ctl, int *fd, struct fault *fault);

/* Returns the PID of the lock holder, 0 if there is none, or -errno. */
pid_t daemon_ctl_pid(const struct daemon_ctl *ctl);

/* If the daemon does not answer, the fault is set to an exit reason. */
enum daemon_ctl_state daemon_ctl_ping(const struct daemon_ctl *ctl, const struct deadline *deadline,
				      struct fault *fault);

/*
 * Ensures that a responsive daemon is running. If not, stops any unresponsive one, starts "NAME
 * daemon BASE" and waits until it is ready. See daemon/ready.h for how the program `name` is found,
 * and for the errors.
 */
int daemon_ctl_ensure_responsive(const struct daemon_ctl *ctl, const char *name, const char *base,
				 const struct deadline *deadline, struct fault *fault);

/*
 * Replaces the running daemon with a new process of the program given in `name`. The old daemon
 * runs until the new one is ready, and keeps running unless this returns 0. Without a running
 * daemon, it is equivalent to daemon_ctl_ensure_responsive().
 */
int daemon_ctl_replace(const struct daemon_ctl *ctl, const char *name, const char *base,
		       const struct deadline *deadline, struct fault *fault);

/*
 * Stops the daemon with SIGTERM and SIGCONT, and with SIGKILL after half of the remaining time.
 * Then kills its leftover children and removes the socket. Returns 0 if nothing is left or nothing
 * was running, otherwise -errno (such as -ETIMEDOUT) with the fault set.
 */
int daemon_ctl_stop(const struct daemon_ctl *ctl, const struct deadline *deadline,
		    struct fault *fault);

/*
 * The restart lock is held while an upgrade stops and restarts a daemon whose release cannot
 * be replaced while running. A monitor that finds the daemon missing, or in another role, waits for
 * that lock and checks again.
 */

/* Takes the lock. Returns 0 and an fd for restart_lock_release(), or -errno. */
int restart_lock_take(const char *base, const struct deadline *deadline, int *ret_fd);
void restart_lock_release(const char *base, int fd);

/* Waits for a restart to end. Returns 1 if one has ended, 0 if there was none, or -ETIMEDOUT. */
int restart_lock_wait_until_free(const char *base, const struct deadline *deadline);
