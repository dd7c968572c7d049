// SPDX-License-Identifier: BSD-3-Clause

#include "track/web/processes.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/num.h"
#include "host/proc.h"

#define PROC_PATH_MAX 64
/* Field numbers in proc_pid_stat(5). */
#define STAT_STATE 3
#define STAT_PARENT 4
#define STAT_START_TIME 22

static bool starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

static bool is_same_file(const char *path, const char *other_path)
{
	struct stat a, b;

	return !stat(path, &a) && !stat(other_path, &b) && a.st_dev == b.st_dev &&
	       a.st_ino == b.st_ino;
}

static bool is_outside_containers(pid_t pid)
{
	static const char *const links[] = {"ns/pid", "ns/net", "root"};
	char ours[PROC_PATH_MAX], theirs[PROC_PATH_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		(void)snprintf(ours, sizeof(ours), "/proc/self/%s", links[i]);
		(void)snprintf(theirs, sizeof(theirs), "/proc/%d/%s", (int)pid, links[i]);
		if (!is_same_file(ours, theirs))
			return false;
	}
	return true;
}

/* Any user can give a process the name and title of nginx's master. */
static bool was_started_by_administrator(pid_t pid)
{
	AUTO_BUF struct buf status = BUF_INIT, cgroup = BUF_INIT;

	return (!proc_read(pid, "status", &status) && strstr(status.data, "\nUid:\t0\t")) ||
	       (!proc_read(pid, "cgroup", &cgroup) && strstr(cgroup.data, ":/system.slice/nginx"));
}

static enum process_activity read_activity(const struct web_process *process, char state)
{
	AUTO_BUF struct buf function = BUF_INIT;

	if (state == 'T' || state == 't')
		return PROCESS_STOPPED;
	/* wchan names the kernel function in which a process sleeps. It is "0" if that is unknown. */
	if (state == 'R' || proc_read(process->pid, "wchan", &function) || function.length <= 1)
		return PROCESS_ACTIVE;
	if (strstr(function.data, "freezer") || strstr(function.data, "refrigerator") ||
	    starts_with(function.data, "get_signal"))
		return PROCESS_STOPPED;
	/* A PHP script may wait for anything, and for any time. */
	if (!process->is_nginx || strstr(function.data, "poll") || strstr(function.data, "select"))
		return PROCESS_ACTIVE;
	return state == 'D' ? PROCESS_IN_IO : PROCESS_BLOCKED;
}

/* Reads the parent, the start time, the CPU time and the activity. Returns false if it has exited. */
static bool read_status(struct web_process *process)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char *rest = proc_read(process->pid, "stat", &text) ? NULL : strrchr(text.data, ')');
	const char *fields[STAT_START_TIME + 1];
	long long parent;
	struct timespec cpu;
	clockid_t clock;

	if (!rest || clock_getcpuclockid(process->pid, &clock) || clock_gettime(clock, &cpu))
		return false;
	rest++;
	for (int i = STAT_STATE; i <= STAT_START_TIME; i++)
		if (!(fields[i] = strtok_r(rest, " ", &rest)))
			return false;
	if (strchr("ZX", *fields[STAT_STATE]) ||
	    num_parse(fields[STAT_PARENT], 0, INT_MAX, &parent) ||
	    num_parse(fields[STAT_START_TIME], 0, LLONG_MAX, &process->start_ticks))
		return false;
	process->parent = (pid_t)parent;
	process->activity = read_activity(process, *fields[STAT_STATE]);
	process->cpu_ns = cpu.tv_sec * NS_PER_SEC + cpu.tv_nsec;
	return true;
}

static int add_process(struct web_server *server, const struct web_process *process)
{
	struct web_process *added = ARRAY_APPEND(server->processes, server->count);

	if (!added)
		return -ENOMEM;
	*added = *process;
	return 0;
}

static int add_if_web_process(pid_t pid, void *all)
{
	AUTO_BUF struct buf name = BUF_INIT, title = BUF_INIT;
	struct web_process process = {.pid = pid};

	if (proc_read(pid, "comm", &name))
		return 0;
	process.is_nginx = starts_with(name.data, "nginx");
	if ((!process.is_nginx && !starts_with(name.data, "php-fpm")) ||
	    proc_read(pid, "cmdline", &title))
		return 0;
	process.is_master = starts_with(title.data, process.is_nginx ? "nginx: master process" :
								       "php-fpm: master process");
	if (process.is_master && !is_outside_containers(pid))
		return 0;
	if (process.is_master && process.is_nginx && !was_started_by_administrator(pid))
		return 0;
	if (!process.is_master && !starts_with(title.data, "php-fpm: pool") &&
	    (!starts_with(title.data, "nginx: worker process") ||
	     strstr(title.data, "shutting down")))
		return 0;
	return read_status(&process) ? add_process(all, &process) : 0;
}

int web_processes_list(struct web_server *ret_all)
{
	return proc_for_each_other_pid(add_if_web_process, ret_all);
}

int web_processes_add_family(const struct web_server *all, const struct web_process *master,
			     struct web_server *server)
{
	int r = add_process(server, master);

	for (size_t i = 0; !r && i < all->count; i++)
		if (!all->processes[i].is_master && all->processes[i].parent == master->pid)
			r = add_process(server, &all->processes[i]);
	return r;
}

bool web_process_uses_config(const struct web_process *master, const char *path)
{
	AUTO_BUF struct buf title = BUF_INIT;
	const char *option;
	char used[PATH_MAX];

	if (proc_read(master->pid, "cmdline", &title))
		return false;
	option = strstr(title.data, " -c");
	if (!option)
		return !strcmp(path, NGINX_DEFAULT_CONFIG) ||
		       is_same_file(path, NGINX_DEFAULT_CONFIG);
	option += strlen(" -c");
	option += strspn(option, " ");
	(void)snprintf(used, sizeof(used), "%.*s", (int)strcspn(option, " "), option);
	return !strcmp(used, path) || (*used == '/' && is_same_file(used, path));
}

bool web_process_holds_socket(const struct web_process *process, unsigned int inode)
{
	char path[PROC_PATH_MAX], wanted[PROC_PATH_MAX], target[PROC_PATH_MAX];
	const int length = snprintf(wanted, sizeof(wanted), "socket:[%u]", inode);
	AUTO_DIR DIR *descriptors = NULL;

	(void)snprintf(path, sizeof(path), "/proc/%d/fd", (int)process->pid);
	descriptors = opendir(path);
	for (const struct dirent *entry; descriptors && (entry = readdir(descriptors));)
		if (readlinkat(dirfd(descriptors), entry->d_name, target, sizeof(target)) ==
			    length &&
		    !memcmp(target, wanted, (size_t)length))
			return true;
	return false;
}

bool web_process_kill_if_unchanged(const struct web_process *process)
{
	AUTO_CLOSE int pidfd = (int)syscall(SYS_pidfd_open, process->pid, 0);
	struct web_process now = *process;

	return pidfd >= 0 && read_status(&now) && now.start_ticks == process->start_ticks &&
	       now.cpu_ns == process->cpu_ns && now.activity == process->activity &&
	       !syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0);
}
