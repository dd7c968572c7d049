// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/daemon_ctl.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/line.h"
#include "daemon/handover.h"
#include "daemon/ready.h"
#include "host/lockfile.h"
#include "host/proc.h"

#define DAEMON_PING_TRIES 3
#define PREDECESSOR_KILL_TIMEOUT_MS 5000
#define RESTART_LOCK_PATH_MAX 600
#define RESTART_LOCK_SUFFIX ".pause"

int daemon_ctl_init(struct daemon_ctl *ctl, const char *base)
{
	const char *slash = strrchr(base, '/');
	const size_t size = sizeof(ctl->socket_path);

	if (!slash || strlen(base) + sizeof(".daemon") > sizeof(ctl->lifetime_lock_path))
		return -ENAMETOOLONG;
	(void)snprintf(ctl->lifetime_lock_path, sizeof(ctl->lifetime_lock_path), "%s.daemon", base);
	if ((size_t)snprintf(ctl->socket_path, size, "%s.sock", base) < size)
		return 0;
	if ((size_t)snprintf(ctl->socket_path, size, "%.*s/%016" PRIx64 ".sock",
			     (int)(slash - base), base, hash_text(slash + 1)) < size)
		return 0;
	return -ENAMETOOLONG;
}

static int daemon_ctl_try_lock(const struct daemon_ctl *ctl, int *ret_fd)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
	struct stat opened, current;

	for (;;) {
		AUTO_CLOSE int fd = open(ctl->lifetime_lock_path,
					 O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_CREAT, 0600);

		if (fd < 0)
			return -errno;
		if (fcntl(fd, F_SETLK, &lock) < 0)
			return errno == EACCES || errno == EAGAIN ? -EBUSY : -errno;
		/* A lock on a file that was deleted meanwhile blocks no other process. */
		if (!fstat(fd, &opened) && !stat(ctl->lifetime_lock_path, &current) &&
		    opened.st_ino == current.st_ino && opened.st_dev == current.st_dev) {
			*ret_fd = TAKE_FD(fd);
			return 0;
		}
	}
}

static int lock_or_set_fault(const struct daemon_ctl *ctl, int *ret_fd, struct fault *fault)
{
	int r = daemon_ctl_try_lock(ctl, ret_fd);

	if (r == -EBUSY)
		return fault_set(fault, FAULT_GENERIC, r,
				 "the daemon is already running as process %d",
				 (int)daemon_ctl_pid(ctl));
	return fault_set_errno(fault, r, "cannot lock %s", ctl->lifetime_lock_path);
}

int daemon_ctl_lock_at_startup(const struct daemon_ctl *ctl, int *ret_fd, struct fault *fault)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};

	/*
	 * After a re-exec (daemon/handover.h), take the lock again: some kernels drop it when a
	 * threaded process execs.
	 */
	*ret_fd = reexec_take_fd("lock");
	if (*ret_fd >= 0 && !fcntl(*ret_fd, F_SETLK, &lock))
		return 0;
	if (getenv(DAEMON_PREDECESSOR_ENV_VAR))
		return 0;
	return lock_or_set_fault(ctl, ret_fd, fault);
}

pid_t daemon_ctl_pid(const struct daemon_ctl *ctl)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
	AUTO_CLOSE int fd = open(ctl->lifetime_lock_path, O_RDWR | O_CLOEXEC | O_NOFOLLOW);

	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	if (fcntl(fd, F_GETLK, &lock) < 0)
		return -errno;
	if (lock.l_type == F_UNLCK)
		return 0;
	return lock.l_pid > 0 ? lock.l_pid : -ESRCH; /* the holder is in another PID namespace */
}

static bool process_is_stopped_by_signal(pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const char *name_end = proc_read(pid, "stat", &text) ? NULL : strrchr(text.data, ')');

	return name_end && name_end[1] && name_end[2] == 'T';
}

enum daemon_ctl_state daemon_ctl_ping(const struct daemon_ctl *ctl, const struct deadline *deadline,
				      struct fault *fault)
{
	pid_t before = daemon_ctl_pid(ctl), pid = before;

	/*
	 * Retry, because a new daemon that replaces the old one answers on the socket before it
	 * holds the lock. Finding the lock free twice proves nothing: a holder may have come and gone.
	 */
	for (int tries = 0; tries < DAEMON_PING_TRIES; tries++) {
		AUTO_BUF struct buf answer = BUF_INIT;
		char holder_answer[32];
		int r;

		if (pid == 0 && access(ctl->socket_path, F_OK) < 0)
			break;
		*fault = FAULT_INIT;
		r = control_query(ctl->socket_path, "ping", deadline, &answer, fault);
		pid = daemon_ctl_pid(ctl);
		(void)snprintf(holder_answer, sizeof(holder_answer), "pong %d\n", (int)pid);
		if (!r && !strcmp(answer.data, holder_answer))
			return DAEMON_RESPONSIVE;
		if ((pid && pid == before) || deadline_passed(deadline))
			break;
		before = pid;
	}
	if (pid == 0) {
		(void)fault_set(fault, FAULT_GENERIC, -ESRCH, "the daemon is not running");
		return DAEMON_NOT_RUNNING;
	}
	if (process_is_stopped_by_signal(pid))
		(void)fault_set(fault, FAULT_GENERIC, -ETIMEDOUT,
				"the daemon, process %d, is stopped by a signal", (int)pid);
	else
		fault_prepend(fault, "the daemon, process %d, does not answer: ", (int)pid);
	return DAEMON_UNRESPONSIVE;
}

/* Terminates the process. Returns 0 once it has exited, or if it no longer holds the lock. */
static int daemon_ctl_terminate(const struct daemon_ctl *ctl, pid_t pid, bool graceful,
				const struct deadline *deadline)
{
	struct deadline limit = deadline_capped(deadline, deadline_left_ms(deadline) / 2);
	AUTO_CLOSE int pidfd = (int)syscall(SYS_pidfd_open, pid, 0);

	if (pidfd < 0)
		return errno == ESRCH ? 0 : -errno;
	if (daemon_ctl_pid(ctl) != pid)
		return 0;
	if (graceful) {
		(void)syscall(SYS_pidfd_send_signal, pidfd, SIGTERM, NULL, 0);
		(void)syscall(SYS_pidfd_send_signal, pidfd, SIGCONT, NULL, 0);
		if (!deadline_poll_fd(&limit, pidfd, POLLIN))
			return 0;
	}
	if (syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0) < 0 && errno != ESRCH)
		return -errno;
	return deadline_poll_fd(deadline, pidfd, POLLIN);
}

/*
 * Kills leftover children and removes the socket and the lock file, under the lock so that no new
 * daemon starts.
 */
static int kill_children_and_remove_files(const struct daemon_ctl *ctl,
					  const struct deadline *deadline)
{
	AUTO_CLOSE int lock = -1;
	char mark[600], temporary[CONTROL_SOCKET_PATH_MAX];
	int r;

	(void)snprintf(mark, sizeof(mark), DAEMON_MARKER_ENV_VAR "=%s", ctl->lifetime_lock_path);
	r = proc_kill_by_env(mark, deadline);
	if (!r)
		r = daemon_ctl_try_lock(ctl, &lock);
	if (r)
		return r == -ENOENT ? 0 : r; /* no directory: nothing was ever started */
	if (!control_temp_socket_path(ctl->socket_path, temporary))
		(void)unlink(temporary);
	(void)unlink(ctl->socket_path);
	(void)unlink(ctl->lifetime_lock_path);
	return 0;
}

int daemon_ctl_stop(const struct daemon_ctl *ctl, const struct deadline *deadline,
		    struct fault *fault)
{
	pid_t pid = daemon_ctl_pid(ctl);
	int r = 0;

	while (pid > 0 && !r) {
		r = daemon_ctl_terminate(ctl, pid, true, deadline);
		if (!r)
			pid = daemon_ctl_pid(ctl);
	}
	if (!r)
		r = pid < 0 ? pid : kill_children_and_remove_files(ctl, deadline);
	if (r == -ETIMEDOUT)
		return fault_set(fault, FAULT_TIMEOUT, r,
				 "timed out waiting for the daemon to exit");
	return fault_set_errno(fault, r, "cannot stop the daemon");
}

/* The holder is the daemon that is being replaced, or another replacement that was faster. */
int daemon_ctl_kill_predecessor(const struct daemon_ctl *ctl, int *fd, struct fault *fault)
{
	const struct deadline deadline = deadline_in(PREDECESSOR_KILL_TIMEOUT_MS);
	const pid_t pid = *fd < 0 ? daemon_ctl_pid(ctl) : 0;
	int r = pid > 0 ? daemon_ctl_terminate(ctl, pid, false, &deadline) : pid;

	if (r)
		return fault_set_errno(fault, r, "cannot stop the previous daemon, process %d",
				       (int)pid);
	(void)unsetenv(DAEMON_PREDECESSOR_ENV_VAR);
	return *fd < 0 ? lock_or_set_fault(ctl, fd, fault) : 0;
}

int daemon_ctl_replace(const struct daemon_ctl *ctl, const char *name, const char *base,
		       const struct deadline *deadline, struct fault *fault)
{
	const pid_t pid = daemon_ctl_pid(ctl);
	char program[DAEMON_PROGRAM_PATH_MAX];
	const char *const argv[] = {program, "daemon", base, NULL};
	int r;

	if (pid <= 0)
		return daemon_ctl_ensure_responsive(ctl, name, base, deadline, fault);
	r = daemon_find_program(name, program, fault);
	return r ? r : daemon_launch(argv, ctl->lifetime_lock_path, pid, deadline, fault);
}

int daemon_ctl_ensure_responsive(const struct daemon_ctl *ctl, const char *name, const char *base,
				 const struct deadline *deadline, struct fault *fault)
{
	char program[DAEMON_PROGRAM_PATH_MAX];
	const char *const argv[] = {program, "daemon", base, NULL};
	const struct deadline limit = deadline_capped(deadline, deadline_left_ms(deadline) / 4);
	struct fault ignored = FAULT_INIT;
	int r;

	if (daemon_ctl_ping(ctl, &limit, &ignored) == DAEMON_RESPONSIVE)
		return 0;
	r = daemon_ctl_stop(ctl, deadline, fault);
	if (!r)
		r = daemon_find_program(name, program, fault);
	return r ? r : daemon_launch(argv, ctl->lifetime_lock_path, 0, deadline, fault);
}

int restart_lock_take(const char *base, const struct deadline *deadline, int *ret_fd)
{
	char path[RESTART_LOCK_PATH_MAX];

	(void)STR_CONCAT(path, base, RESTART_LOCK_SUFFIX);
	return lockfile_take(path, deadline, ret_fd);
}

void restart_lock_release(const char *base, int fd)
{
	char path[RESTART_LOCK_PATH_MAX];

	(void)STR_CONCAT(path, base, RESTART_LOCK_SUFFIX);
	(void)unlink(path);
	(void)close(fd);
}

int restart_lock_wait_until_free(const char *base, const struct deadline *deadline)
{
	char path[RESTART_LOCK_PATH_MAX];
	int fd = -1, r;

	(void)STR_CONCAT(path, base, RESTART_LOCK_SUFFIX);
	if (access(path, F_OK) < 0)
		return 0;
	r = lockfile_take(path, deadline, &fd);
	if (r)
		return r;
	/* The lock's previous holder has just removed the file, or was killed before it could. */
	restart_lock_release(base, fd);
	return 1;
}
