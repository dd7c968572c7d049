// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "daemon/daemon_ctl.h"
#include "daemon/loop.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "host/launch.h"
#include "scratch.h"

enum manner {
	MUTE = 1,
	DEAF = 2,
	LOOSE = 4
};

static void on_term(int number, void *data)
{
	loop_stop(data);
}

static void handle(struct control_request *request, const char *line, void *data)
{
	control_send_answer(request, -EINVAL, "no");
}

/* Starts a process in its own session with the daemon's marker, and waits until it has executed. */
static void start_loose(const struct daemon_ctl *daemon_ctl)
{
	const char *const argv[] = {"/bin/sleep", "4711", NULL};
	struct launch_options launch = LAUNCH_INIT;
	int pidfd;
	pid_t pid;

	(void)setenv(DAEMON_MARKER_ENV_VAR, daemon_ctl->lifetime_lock_path, 1);
	launch.argv = argv;
	launch.new_session = true;
	if (launch_process(&launch, &pid, &pidfd))
		_exit(4);
}

static void be_daemon(const struct daemon_ctl *daemon_ctl, int manner, int ready)
{
	struct fault fault = FAULT_INIT;
	struct control_server *server = NULL;
	struct loop *loop = NULL;
	int fd = -1;

	if (daemon_ctl_lock_at_startup(daemon_ctl, &fd, &fault) || loop_new(&loop, &fault))
		_exit(1);
	if (!(manner & MUTE) &&
	    control_server_open(loop, daemon_ctl->socket_path, handle, NULL, &server, &fault))
		_exit(2);
	if (daemon_ctl_kill_predecessor(daemon_ctl, &fd, &fault))
		_exit(5);
	if (manner & DEAF)
		(void)signal(SIGTERM, SIG_IGN);
	else if (loop_add_signal_handler(loop, SIGTERM, on_term, loop))
		_exit(3);
	if (manner & LOOSE)
		start_loose(daemon_ctl);
	(void)!write(ready, "", 1);
	loop_run(loop);
	control_server_close(&server);
	_exit(0);
}

static pid_t begin(const struct daemon_ctl *daemon_ctl, int manner)
{
	int ready[2];
	pid_t pid;
	char byte;

	assert_int_equal(pipe2(ready, O_CLOEXEC), 0);
	pid = fork();
	assert_true(pid >= 0);
	if (!pid)
		be_daemon(daemon_ctl, manner, ready[1]);
	(void)close(ready[1]);
	assert_int_equal(read(ready[0], &byte, 1), 1);
	(void)close(ready[0]);
	return pid;
}

static enum daemon_ctl_state look(const struct daemon_ctl *daemon_ctl, long long milliseconds,
				  struct fault *fault)
{
	struct deadline deadline = deadline_in(milliseconds);

	*fault = FAULT_INIT;
	return daemon_ctl_ping(daemon_ctl, &deadline, fault);
}

static int end(const struct daemon_ctl *daemon_ctl, long long milliseconds)
{
	struct deadline deadline = deadline_in(milliseconds);
	struct fault fault = FAULT_INIT;

	return daemon_ctl_stop(daemon_ctl, &deadline, &fault);
}

static int reap(pid_t pid)
{
	int status = -1;

	assert_int_equal(waitpid(pid, &status, 0), pid);
	return status;
}

static void init(struct daemon_ctl *daemon_ctl, void **state)
{
	assert_int_equal(daemon_ctl_init(daemon_ctl, scratch_path(*state, "rsync-web")), 0);
}

static void test_daemon_is_reported_as_running_only_between_start_and_stop(void **state)
{
	struct daemon_ctl daemon_ctl;
	struct fault fault;
	char text[64];
	pid_t pid;
	int fd = -1;

	init(&daemon_ctl, state);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_NOT_RUNNING);
	assert_string_equal(fault.reason, "the daemon is not running");
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	pid = begin(&daemon_ctl, 0);
	assert_int_equal(daemon_ctl_pid(&daemon_ctl), pid);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_RESPONSIVE);
	assert_int_equal(daemon_ctl_lock_at_startup(&daemon_ctl, &fd, &fault), -EBUSY);
	(void)snprintf(text, sizeof(text), "the daemon is already running as process %d", (int)pid);
	assert_string_equal(fault.reason, text);
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(reap(pid), 0);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_NOT_RUNNING);
	assert_int_equal(scratch_count(*state, ""), 0);
}

static void test_detects_and_stops_unresponsive_daemon(void **state)
{
	struct daemon_ctl daemon_ctl;
	struct fault fault;
	pid_t pid;

	init(&daemon_ctl, state);
	pid = begin(&daemon_ctl, MUTE);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_UNRESPONSIVE);
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(reap(pid), 0);
	pid = begin(&daemon_ctl, 0);
	assert_int_equal(kill(pid, SIGSTOP), 0);
	assert_int_equal(look(&daemon_ctl, 100, &fault), DAEMON_UNRESPONSIVE);
	assert_non_null(strstr(fault.reason, "is stopped by a signal"));
	/* SIGCONT lets it handle the SIGTERM, so it exits cleanly. */
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(reap(pid), 0);
}

static void test_kills_daemon_that_ignores_sigterm(void **state)
{
	struct daemon_ctl daemon_ctl;
	pid_t pid;
	int status;

	init(&daemon_ctl, state);
	pid = begin(&daemon_ctl, DEAF);
	assert_int_equal(end(&daemon_ctl, 300), 0);
	status = reap(pid);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
}

/* The daemon was killed, and a process that it started still runs in its own session. */
static void test_daemon_stop_kills_orphaned_children(void **state)
{
	struct daemon_ctl daemon_ctl;
	struct fault fault;
	pid_t pid;

	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
	init(&daemon_ctl, state);
	pid = begin(&daemon_ctl, LOOSE);
	assert_int_equal(kill(pid, SIGKILL), 0);
	(void)reap(pid);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_NOT_RUNNING);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), 0);
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_true(waitpid(-1, NULL, 0) > 0);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 0), 0);
	assert_int_equal(scratch_count(*state, ""), 0);
}

/* During a renewal, a daemon answers at every moment, whenever a monitor runs. */
static void test_daemon_stays_responsive_while_it_is_replaced(void **state)
{
	struct daemon_ctl daemon_ctl;
	struct fault fault;
	pid_t first, second, third, looker;

	init(&daemon_ctl, state);
	first = begin(&daemon_ctl, 0);
	looker = fork();
	assert_true(looker >= 0);
	while (!looker)
		if (look(&daemon_ctl, 20000, &fault) != DAEMON_RESPONSIVE)
			_exit(1);
	(void)setenv(DAEMON_PREDECESSOR_ENV_VAR, "1", 1);
	second = begin(&daemon_ctl, 0);
	assert_int_equal(daemon_ctl_pid(&daemon_ctl), second);
	assert_int_equal(WTERMSIG(reap(first)), SIGKILL);
	third = begin(&daemon_ctl, 0);
	assert_int_equal(daemon_ctl_pid(&daemon_ctl), third);
	assert_int_equal(WTERMSIG(reap(second)), SIGKILL);
	(void)unsetenv(DAEMON_PREDECESSOR_ENV_VAR);
	assert_int_equal(kill(looker, SIGKILL), 0);
	assert_true(WIFSIGNALED(reap(looker)));
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(reap(third), 0);
	assert_int_equal(scratch_count(*state, ""), 0);
}

/*
 * A stale PID in a file, or a lock that is no longer held, never causes a process to be signalled.
 */
static void test_stale_pid_does_not_kill_unrelated_process(void **state)
{
	struct daemon_ctl daemon_ctl;
	struct fault fault;
	char text[32];
	pid_t stranger = fork();

	assert_true(stranger >= 0);
	if (!stranger)
		for (;;)
			(void)pause();
	init(&daemon_ctl, state);
	(void)snprintf(text, sizeof(text), "%d\n", (int)stranger);
	scratch_write(*state, "rsync-web.daemon", text);
	assert_int_equal(daemon_ctl_pid(&daemon_ctl), 0);
	assert_int_equal(look(&daemon_ctl, 20000, &fault), DAEMON_NOT_RUNNING);
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(waitpid(stranger, NULL, WNOHANG), 0);
	(void)kill(stranger, SIGKILL);
	(void)reap(stranger);
}

/* The daemon is a script that records its arguments, reports readiness and exits. */
static void test_daemon_is_started_if_not_running(void **state)
{
	const struct deadline deadline = deadline_in(20000);
	AUTO_BUF struct buf text = BUF_INIT;
	char base[300], script[600];
	struct fault fault = FAULT_INIT;
	struct daemon_ctl daemon_ctl;
	pid_t pid;

	(void)snprintf(base, sizeof(base), "%s", scratch_path(*state, "rsync-web"));
	init(&daemon_ctl, state);
	(void)setenv("QUORATE_LIBEXECDIR", ((struct scratch *)*state)->directory, 1);
	assert_int_equal(daemon_ctl_ensure_responsive(&daemon_ctl, "program", base, &deadline,
						      &fault),
			 -ENOENT);
	(void)snprintf(script, sizeof(script), "#!/bin/sh\necho $* >>%s.said\necho '0 0 ' >&3\n",
		       base);
	scratch_write(*state, "program", script);
	assert_int_equal(chmod(scratch_path(*state, "program"), 0755), 0);
	pid = begin(&daemon_ctl, MUTE);
	assert_int_equal(
		daemon_ctl_ensure_responsive(&daemon_ctl, "program", base, &deadline, &fault), 0);
	assert_int_equal(reap(pid), 0); /* it was terminated because it did not respond */
	pid = begin(&daemon_ctl, 0);
	assert_int_equal(
		daemon_ctl_ensure_responsive(&daemon_ctl, "program", base, &deadline, &fault), 0);
	assert_int_equal(waitpid(pid, NULL, WNOHANG), 0);
	assert_int_equal(end(&daemon_ctl, 20000), 0);
	assert_int_equal(reap(pid), 0);
	(void)snprintf(script, sizeof(script), "daemon %s\n", base);
	assert_int_equal(file_read(scratch_path(*state, "rsync-web.said"), 4096, &text), 0);
	assert_string_equal(text.data, script); /* once */
	while (waitpid(-1, NULL, 0) > 0)
		;
	(void)unsetenv("QUORATE_LIBEXECDIR");
}

/* A daemon was killed between binding its socket and renaming it. */
static void test_daemon_stop_removes_temporary_socket(void **state)
{
	char draft[CONTROL_SOCKET_PATH_MAX];
	struct daemon_ctl daemon_ctl;

	init(&daemon_ctl, state);
	assert_int_equal(control_temp_socket_path(daemon_ctl.socket_path, draft), 0);
	assert_string_not_equal(draft, daemon_ctl.socket_path);
	assert_int_equal(mknod(draft, S_IFSOCK | 0600, 0), 0);
	assert_int_equal(end(&daemon_ctl, 5000), 0);
	assert_int_equal(access(draft, F_OK), -1);
}

static void test_derives_daemon_lock_and_socket_paths(void **state)
{
	char base[400] = "/run/quorate/";
	struct daemon_ctl daemon_ctl, other;

	assert_int_equal(daemon_ctl_init(&daemon_ctl, "/run/quorate/rsync-web"), 0);
	assert_string_equal(daemon_ctl.lifetime_lock_path, "/run/quorate/rsync-web.daemon");
	assert_string_equal(daemon_ctl.socket_path, "/run/quorate/rsync-web.sock");
	memset(base + strlen(base), 'x', 200);
	assert_int_equal(daemon_ctl_init(&daemon_ctl, base), 0);
	base[strlen(base) - 1] = 'y';
	assert_int_equal(daemon_ctl_init(&other, base), 0);
	assert_string_not_equal(daemon_ctl.socket_path, other.socket_path);
	assert_int_equal(strlen(other.socket_path), strlen("/run/quorate/") + 21);
	assert_int_equal(daemon_ctl_init(&daemon_ctl, "relative"), -ENAMETOOLONG);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_daemon_is_reported_as_running_only_between_start_and_stop),
		TEST(test_detects_and_stops_unresponsive_daemon),
		TEST(test_kills_daemon_that_ignores_sigterm),
		TEST(test_daemon_stop_kills_orphaned_children),
		TEST(test_daemon_stays_responsive_while_it_is_replaced),
		TEST(test_stale_pid_does_not_kill_unrelated_process),
		TEST(test_daemon_is_started_if_not_running),
		TEST(test_daemon_stop_removes_temporary_socket),
		cmocka_unit_test(test_derives_daemon_lock_and_socket_paths),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
