// SPDX-License-Identifier: BSD-3-Clause

#include "host/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/close_range.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "base/attr.h"
#include "host/landlock.h"
#include "host/nosymfollow.h"
#include "host/privileges.h"

#define REDIRECTED_FD_COUNT 4 /* descriptors 0 to 3 */
#define TEMPORARY_FD_MIN 10   /* lowest descriptor for temporary copies */

static void launch_reset_signals(void)
{
	const struct sigaction standard = {.sa_handler = SIG_DFL};
	sigset_t none;

	for (int number = 1; number < NSIG; number++)
		(void)sigaction(number, &standard, NULL);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}

/* The sources are copied first, because one may occupy another's target. */
static int launch_redirect_streams(const struct launch_options *launch)
{
	int sources[REDIRECTED_FD_COUNT] = {launch->stdin_fd, launch->stdout_fd, launch->stderr_fd,
					    launch->extra_fd};
	const int targets = launch->extra_fd < 0 ? REDIRECTED_FD_COUNT - 1 : REDIRECTED_FD_COUNT;

	for (int i = 0; i < targets; i++) {
		int source = sources[i] < 0 ? open("/dev/null", O_RDWR | O_CLOEXEC) : sources[i];

		sources[i] = fcntl(source, F_DUPFD_CLOEXEC, TEMPORARY_FD_MIN);
		if (sources[i] < 0)
			return -errno;
	}
	for (int i = 0; i < targets; i++)
		if (dup2(sources[i], i) < 0)
			return -errno;
	return syscall(SYS_close_range, targets, ~0U, CLOSE_RANGE_CLOEXEC) < 0 ? -errno : 0;
}

static int launch_switch_user(const struct launch_options *launch)
{
	if (!launch->user || geteuid() != 0)
		return 0;
	if (!launch->groups)
		return privileges_set_ids(launch->user, launch->group, &launch->group, 1);
	return privileges_set_ids(launch->user, launch->group, launch->groups, launch->group_count);
}

/* Runs in the child, so only async-signal-safe calls are allowed. Returns only on failure: -errno. */
static int launch_exec(const struct launch_options *launch, int rules, pid_t parent)
{
	/* Switch users first, because doing so resets PR_SET_PDEATHSIG. */
	int r = launch_switch_user(launch);

	if (r)
		return r;
	if (launch->die_with_parent && prctl(PR_SET_PDEATHSIG, SIGKILL) < 0)
		return -errno;
	if (launch->die_with_parent && getppid() != parent)
		return -ESRCH;
	if (launch->new_session)
		(void)setsid();
	else
		(void)setpgid(0, 0);
	launch_reset_signals();
	if (launch->working_dir && chdir(launch->working_dir) < 0)
		return -errno;
	if (launch->nosymfollow)
		nosymfollow_restrict_cwd();
	if (rules >= 0)
		r = landlock_apply_ruleset(rules);
	if (!r)
		r = launch_redirect_streams(launch);
	if (!r && launch->max_privileges)
		r = privileges_limit(launch->max_privileges);
	if (r)
		return r;
	(void)execve(launch->argv[0], (char *const *)launch->argv,
		     launch->envp ? (char *const *)launch->envp : environ);
	return -errno;
}

int launch_process(const struct launch_options *launch, pid_t *ret_pid, int *ret_pidfd)
{
	const pid_t parent = getpid();
	AUTO_CLOSE int report = -1;
	AUTO_CLOSE int rules = -1;
	int ends[2], r, pidfd;
	pid_t pid;

	r = launch->writable_paths ? landlock_build_ruleset(launch->writable_paths, &rules) : 0;
	if (r)
		return r;
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	report = ends[0];
	pid = fork();
	if (!pid) {
		const int error_fd = fcntl(ends[1], F_DUPFD_CLOEXEC, TEMPORARY_FD_MIN);

		r = launch_exec(launch, rules, parent);
		(void)!write(error_fd, &r, sizeof(r));
		_exit(127);
	}
	r = pid < 0 ? -errno : 0;
	(void)close(ends[1]);
	if (r)
		return r;
	/* A successful execve(2) closes the pipe; otherwise the child writes its -errno. */
	(void)TEMP_FAILURE_RETRY(read(report, &r, sizeof(r)));
	pidfd = r ? -1 : (int)syscall(SYS_pidfd_open, pid, 0);
	if (!r && pidfd < 0) {
		r = -errno;
		(void)kill(-pid, SIGKILL);
	}
	if (r) {
		(void)TEMP_FAILURE_RETRY(waitpid(pid, NULL, 0));
		return r;
	}
	*ret_pid = pid;
	*ret_pidfd = pidfd;
	return 0;
}

void detach_this_process(const char *name, int keep, int keep_too)
{
	const int last = keep > keep_too ? keep : keep_too;
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	int fd;

	(void)setsid();
	(void)signal(SIGALRM, SIG_DFL);
	(void)prctl(PR_SET_NAME, name);
	(void)!chdir("/");
	closelog();
	for (fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		(void)dup2(null, fd);
	for (; fd <= last; fd++)
		if (fd != keep && fd != keep_too)
			(void)close(fd);
	(void)syscall(SYS_close_range, (unsigned int)fd, ~0U, 0);
}
