/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The fork and exec code shared by everything that starts a child process.
 *
 * The child gets default signal handling and only the descriptors listed in struct launch_options. The
 * parent waits for its exit on the pidfd (pidfd_open(2)) and reaps it with waitpid(2).
 */
#pragma once

#include <sys/types.h>

struct privileges;

struct launch_options {
	const char *const *argv;	    /* argv[0] must be an absolute path */
	const char *const *envp;	    /* NULL: inherited */
	const char *working_dir;	    /* NULL: inherited */
	int stdin_fd, stdout_fd, stderr_fd; /* descriptors, -1: /dev/null */
	int extra_fd;			    /* becomes descriptor 3; -1: none */
	bool nosymfollow;     /* follows no link below its working directory (host/nosymfollow.h) */
	bool new_session;     /* create a new session, not just a process group */
	bool die_with_parent; /* gets SIGKILL when the thread that started it exits */
	uid_t user;	      /* user to run as; 0: unchanged */
	gid_t group;	      /* the child's primary group, if `user` is set */
	const gid_t *groups;  /* all of its groups; NULL: only `group` */
	size_t group_count;
	const char *const *writable_paths;	 /* see host/landlock.h; NULL: unrestricted */
	const struct privileges *max_privileges; /* privileges to keep; NULL: all */
};

#define LAUNCH_INIT                                                                                \
	((struct launch_options){.stdin_fd = -1, .stdout_fd = -1, .stderr_fd = -1, .extra_fd = -1})

/*
 * Starts the child. Returns 0 with its PID and a pidfd that the caller owns, or -errno, which
 * includes failures of execve(2) and chdir(2).
 */
int launch_process(const struct launch_options *launch, pid_t *ret_pid, int *ret_pidfd);

/*
 * Lets a forked child of an agent continue after the action has ended.
 * Starts a new session, sets the process name (at most 15 characters), redirects the standard streams to
 * /dev/null, and closes all other descriptors except the two given, which may be -1.
 */
void detach_this_process(const char *name, int keep, int keep_too);
