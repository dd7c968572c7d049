// SPDX-License-Identifier: BSD-3-Clause

#include "host/proc.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "base/deadline.h"
#include "base/file.h"
#include "base/num.h"

#define PROC_FILE_SIZE_MAX (4U << 20)

int proc_read(pid_t pid, const char *file, struct buf *text)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, file);
	return file_read(path, PROC_FILE_SIZE_MAX, text);
}

bool proc_file_has_entry(pid_t pid, const char *file, const char *entry)
{
	AUTO_BUF struct buf text = BUF_INIT;

	(void)proc_read(pid, file, &text);
	for (size_t at = 0; at < text.length; at += strlen(text.data + at) + 1)
		if (!strcmp(text.data + at, entry))
			return true;
	return false;
}

int proc_for_each_other_pid(int (*visit)(pid_t pid, void *data), void *data)
{
	AUTO_DIR DIR *processes = opendir("/proc");
	long long pid;
	int r = 0;

	if (!processes)
		return -errno;
	for (const struct dirent *entry; !r && (entry = readdir(processes));)
		if (!num_parse(entry->d_name, 1, INT_MAX, &pid) && pid != getpid())
			r = visit((pid_t)pid, data);
	return r;
}

struct kill_by_env_scan {
	const char *env_entry;
	const struct deadline *deadline;
	bool found_process;
};

static int proc_kill_if_env_matches(pid_t pid, void *data)
{
	struct kill_by_env_scan *scan = data;
	AUTO_CLOSE int pidfd = -1;

	if (pid == 1 || !proc_file_has_entry(pid, "environ", scan->env_entry))
		return 0;
	scan->found_process = true;
	pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
	if (pidfd < 0)
		return errno == ESRCH ? 0 : -errno;
	if (!proc_file_has_entry(pid, "environ", scan->env_entry)) /* the PID has been reused */
		return 0;
	if (syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0) < 0 && errno != ESRCH)
		return -errno;
	return deadline_poll_fd(scan->deadline, pidfd, POLLIN);
}

/* Repeats until a scan finds nothing, because a process may fork before it is killed. */
int proc_kill_by_env(const char *mark, const struct deadline *deadline)
{
	for (;;) {
		struct kill_by_env_scan scan = {mark, deadline, false};
		const int r = proc_for_each_other_pid(proc_kill_if_env_matches, &scan);

		if (r || !scan.found_process)
			return r;
	}
}

static int proc_adopt_environment(pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = proc_read(pid, "environ", &text);

	if (r)
		return r;
	(void)clearenv();
	for (const char *at = text.data; at < text.data + text.length; at += strlen(at) + 1) {
		const char *value = strchr(at, '=');
		AUTO_FREE char *name = value ? strndup(at, (size_t)(value - at)) : NULL;

		if (name && setenv(name, value + 1, 1))
			return -errno;
	}
	return 0;
}

/*
 * Joins the process's cgroup v2, listed as "0::/system.slice/pacemaker.service". Otherwise a daemon
 * started from a terminal would be killed when that session ends.
 */
static void proc_adopt_cgroup(pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT, path = BUF_INIT;
	const char *line = proc_read(pid, "cgroup", &text) ? NULL : strstr(text.data, "0::/");

	if (!line)
		return;
	line += strlen("0::");
	buf_addf(&path, "/sys/fs/cgroup%.*s/cgroup.procs", (int)strcspn(line, "\n"), line);
	if (!buf_error(&path))
		(void)file_write_existing(path.data, "0");
}

int proc_adopt_exec_environment(pid_t pid)
{
	AUTO_CLOSE int pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
	AUTO_BUF struct buf text = BUF_INIT;
	const char *mask = proc_read(pid, "status", &text) ? NULL : strstr(text.data, "\nUmask:");
	const int r = proc_adopt_environment(pid);
	struct rlimit limit;

	if (r)
		return r;
	for (int i = 0; i < (int)RLIM_NLIMITS; i++)
		if (!prlimit(pid, (__rlimit_resource_t)i, NULL, &limit))
			(void)setrlimit((__rlimit_resource_t)i, &limit);
	if (mask)
		(void)umask((mode_t)strtoul(mask + strlen("\nUmask:"), NULL, 8));
	proc_adopt_cgroup(pid);
	if (pidfd >= 0)
		(void)setns(pidfd, CLONE_NEWNET);
	return 0;
}
