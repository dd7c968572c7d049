// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/ready.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "host/launch.h"
#include "host/proc.h"

#define STARTUP_STATUS_LINE_MAX (FAULT_REASON_MAX + 64)
#define KILL_WAIT_TIMEOUT_MS 1000 /* wait for killed processes to exit, even past the deadline */
#define DAEMON_EXIT_POLL_INTERVAL_MS 10

static bool is_startup_protocol_env_var(const char *variable)
{
	static const char *const ours[] = {STARTUP_STATUS_WANTED_ENV_VAR "=",
					   DAEMON_MARKER_ENV_VAR "=",
					   DAEMON_PREDECESSOR_ENV_VAR "="};

	for (size_t i = 0; i < ARRAY_SIZE(ours); i++)
		if (!strncmp(variable, ours[i], strlen(ours[i])))
			return true;
	return false;
}

int daemon_find_program(const char *name, char path[DAEMON_PROGRAM_PATH_MAX], struct fault *fault)
{
	const char *directory = getenv("QUORATE_LIBEXECDIR");

	(void)str_concat(path, DAEMON_PROGRAM_PATH_MAX,
			 (const char *const[]){directory && *directory ? directory : LIBEXECDIR,
					       "/", name, NULL});
	if (access(path, X_OK) == 0)
		return 0;
	return fault_set(fault, FAULT_INSTALLED, -errno, "cannot execute %s: %s", path,
			 strerror(errno));
}

/* Returns this process's environment plus the marks, or NULL. Free only the array, not the strings. */
static const char **build_daemon_environment(const char *lock_mark, const char *successor_mark)
{
	size_t count = 0, kept = 0;
	const char **list;

	while (environ[count])
		count++;
	list = calloc(count + 4, sizeof(*list));
	if (!list)
		return NULL;
	for (size_t i = 0; i < count; i++)
		if (!is_startup_protocol_env_var(environ[i]))
			list[kept++] = environ[i];
	list[kept++] = STARTUP_STATUS_WANTED_ENV_VAR "=1";
	list[kept++] = lock_mark;
	list[kept] = successor_mark; /* may be NULL */
	return list;
}

/* Reads the daemon's status line, up to a line feed or EOF. */
static int read_startup_status(int fd, char line[STARTUP_STATUS_LINE_MAX],
			       const struct deadline *deadline)
{
	size_t length = 0;

	while (length < STARTUP_STATUS_LINE_MAX - 1) {
		ssize_t n;

		if (deadline_poll_fd(deadline, fd, POLLIN))
			return -ETIMEDOUT;
		n = read(fd, line + length, STARTUP_STATUS_LINE_MAX - 1 - length);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		length += (size_t)n;
		if (memchr(line, '\n', length))
			break;
	}
	line[length] = '\0';
	return 0;
}

/*
 * Sets the fault for a daemon that sent no status line. It names the exit status or signal, because
 * a crash leaves nothing in the daemon's log.
 */
static int explain_startup_exit(pid_t pid, const char *program, struct fault *fault)
{
	struct deadline deadline = deadline_in(KILL_WAIT_TIMEOUT_MS);
	siginfo_t end = {.si_pid = 0};

	while (!waitid(P_PID, (id_t)pid, &end, WEXITED | WNOHANG | WNOWAIT) && !end.si_pid &&
	       !deadline_passed(&deadline))
		(void)poll(NULL, 0, DAEMON_EXIT_POLL_INTERVAL_MS);
	if (!end.si_pid)
		return fault_set(fault, FAULT_GENERIC, -EIO, "%s sent no startup status", program);
	if (end.si_code == CLD_EXITED)
		return fault_set(fault, FAULT_GENERIC, -EIO,
				 "%s exited with status %d before it was ready: see its log",
				 program, end.si_status);
	return fault_set(fault, FAULT_GENERIC, -EIO,
			 "%s was killed by signal %d before it was ready", program, end.si_status);
}

/* Parses the status line "KIND ERRNO MESSAGE\n". KIND 0 means ready. */
static int parse_startup_status(char *line, pid_t pid, const char *program, struct fault *fault)
{
	char *end = strchr(line, '\n'), *number = strchr(line, ' '), *message;
	long long kind, error;

	message = number ? strchr(number + 1, ' ') : NULL;
	if (!end || !message)
		return explain_startup_exit(pid, program, fault);
	*end = *number = *message = '\0';
	if (num_parse(line, FAULT_NONE, FAULT_TIMEOUT, &kind) ||
	    num_parse(number + 1, 0, 4096, &error))
		return fault_set(fault, FAULT_GENERIC, -EIO,
				 "%s sent an invalid startup status: '%.40s'", program, line);
	if (kind == FAULT_NONE)
		return 0;
	return fault_set(fault, (enum fault_kind)kind, error ? (int)-error : -EIO, "%s",
			 message + 1);
}

int daemon_launch(const char *const argv[], const char *lock, pid_t predecessor,
		  const struct deadline *deadline, struct fault *fault)
{
	char lock_mark[600], successor_mark[48], line[STARTUP_STATUS_LINE_MAX] = "";
	AUTO_FREE const char **environment = NULL;
	AUTO_CLOSE int status_fd = -1, pidfd = -1;
	struct launch_options launch = LAUNCH_INIT;
	int ends[2], r;
	pid_t pid;

	(void)snprintf(lock_mark, sizeof(lock_mark), DAEMON_MARKER_ENV_VAR "=%s", lock);
	(void)snprintf(successor_mark, sizeof(successor_mark), DAEMON_PREDECESSOR_ENV_VAR "=%d",
		       (int)predecessor);
	environment = build_daemon_environment(lock_mark, predecessor ? successor_mark : NULL);
	if (!environment || pipe2(ends, O_CLOEXEC) < 0)
		return fault_set_errno(fault, -errno, "cannot start %s", argv[0]);
	status_fd = ends[0];
	launch.argv = argv;
	launch.envp = environment;
	launch.working_dir = "/";
	launch.extra_fd = ends[1];
	launch.new_session = true;
	r = launch_process(&launch, &pid, &pidfd);
	(void)close(ends[1]);
	if (r)
		return fault_set(fault, r == -ENOENT ? FAULT_INSTALLED : FAULT_GENERIC, r,
				 "cannot start %s: %s", argv[0], strerror(-r));
	r = read_startup_status(status_fd, line, deadline);
	if (r)
		(void)fault_set(fault, FAULT_TIMEOUT, r, "%s was not ready in time: see its log",
				argv[0]);
	else
		r = parse_startup_status(line, pid, argv[0], fault);
	if (r) {
		const struct deadline limit = deadline_in(KILL_WAIT_TIMEOUT_MS);

		(void)kill(pid, SIGKILL);
		(void)TEMP_FAILURE_RETRY(waitpid(pid, NULL, 0));
		(void)proc_kill_by_env(predecessor ? successor_mark : lock_mark, &limit);
	}
	return r;
}

bool report_startup_status(const struct fault *fault)
{
	const int kind = !fault ? FAULT_NONE : fault->kind ? (int)fault->kind : FAULT_GENERIC;
	char line[STARTUP_STATUS_LINE_MAX];
	int length;

	if (!getenv(STARTUP_STATUS_WANTED_ENV_VAR))
		return false;
	(void)unsetenv(STARTUP_STATUS_WANTED_ENV_VAR);
	length = snprintf(line, sizeof(line), "%d 0 %s\n", kind, fault ? fault->reason : "");
	(void)!write(STARTUP_STATUS_FD, line, (size_t)length);
	(void)close(STARTUP_STATUS_FD);
	return true;
}
