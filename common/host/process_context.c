// SPDX-License-Identifier: BSD-3-Clause

#include "host/process_context.h"

#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/file.h"

#define PROCESS_CONTEXT_MAX (4U << 20) /* maximum size of an environment, in bytes */

static int process_context_read(pid_t of, const char *name, struct buf *text)
{
	char path[64];

	(void)snprintf(path, sizeof(path), "/proc/%d/%s", (int)of, name);
	return file_read(path, PROCESS_CONTEXT_MAX, text);
}

static int process_context_adopt_environment(pid_t of)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = process_context_read(of, "environ", &text);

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

static void process_context_adopt_limits(pid_t of)
{
	struct rlimit limit;

	for (int i = 0; i < (int)RLIM_NLIMITS; i++)
		if (!prlimit(of, (__rlimit_resource_t)i, NULL, &limit))
			(void)setrlimit((__rlimit_resource_t)i, &limit);
}

static void process_context_adopt_umask(pid_t of)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const char *line =
		process_context_read(of, "status", &text) ? NULL : strstr(text.data, "\nUmask:");

	if (line)
		(void)umask((mode_t)strtoul(line + strlen("\nUmask:"), NULL, 8));
}

/* Joins the process's cgroup v2, listed as "0::/system.slice/pacemaker.service". */
static void process_context_adopt_group(pid_t of)
{
	AUTO_BUF struct buf text = BUF_INIT, path = BUF_INIT;
	const char *line = process_context_read(of, "cgroup", &text) ? NULL :
								       strstr(text.data, "0::/");

	if (!line)
		return;
	line += strlen("0::");
	buf_addf(&path, "/sys/fs/cgroup%.*s/cgroup.procs", (int)strcspn(line, "\n"), line);
	if (!buf_error(&path))
		(void)file_poke(path.data, "0");
}

static void process_context_adopt_network(pid_t of)
{
	AUTO_CLOSE int process = (int)syscall(SYS_pidfd_open, of, 0);

	if (process >= 0)
		(void)setns(process, CLONE_NEWNET);
}

int process_context_adopt(pid_t of)
{
	const int r = process_context_adopt_environment(of);

	if (r)
		return r;
	process_context_adopt_limits(of);
	process_context_adopt_umask(of);
	process_context_adopt_group(of);
	process_context_adopt_network(of);
	return 0;
}
