/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A command to be measured, given as in a shell: VARIABLE=VALUE... PROGRAM ARGUMENT... The
 * variables are its entire environment, and are set without the extra exec of env(1). Its stdout
 * goes to /dev/null, and it inherits stderr.
 */
#pragma once

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

struct job {
	char *environment[64];
	char **argv; /* borrowed */
};

/*
 * Splits the NULL-terminated words into environment and arguments. Returns 0, -EINVAL if the
 * program is missing, or -E2BIG.
 */
static inline int job_read(char **words, struct job *ret_job)
{
	size_t room = sizeof(ret_job->environment) / sizeof(ret_job->environment[0]), count = 0;

	for (; *words && strchr(*words, '='); words++) {
		if (count + 1 == room)
			return -E2BIG;
		ret_job->environment[count++] = *words;
	}
	ret_job->environment[count] = NULL;
	ret_job->argv = words;
	return *words ? 0 : -EINVAL;
}

/* Starts the command with vfork and exec, which is cheapest. Returns 0 or -errno. */
static inline int job_spawn(const struct job *job, pid_t *ret_pid)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none;
	int error;

	(void)sigemptyset(&none);
	(void)posix_spawnattr_init(&attributes);
	(void)posix_spawnattr_setsigmask(&attributes, &none);
	(void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
	(void)posix_spawn_file_actions_init(&files);
	(void)posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	(void)posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	error = posix_spawn(ret_pid, *job->argv, &files, &attributes, job->argv, job->environment);
	(void)posix_spawn_file_actions_destroy(&files);
	(void)posix_spawnattr_destroy(&attributes);
	return -error;
}

/*
 * Starts the command with fork and exec, for measuring memory. After vfork(2), the peak RSS that
 * wait4(2) reports is at least the parent's. After fork(2) it is the command's own, provided that
 * this exceeds the few pages that fork copies.
 */
static inline int job_fork(const struct job *job, pid_t *ret_pid)
{
	int null;

	*ret_pid = fork();
	if (*ret_pid)
		return *ret_pid < 0 ? -errno : 0;
	null = open("/dev/null", O_RDWR);
	(void)dup2(null, STDIN_FILENO);
	(void)dup2(null, STDOUT_FILENO);
	(void)close(null);
	(void)execve(*job->argv, job->argv, job->environment);
	_exit(127);
}
