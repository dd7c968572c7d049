// SPDX-License-Identifier: BSD-3-Clause

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/file.h"
#include "host/spawn.h"
#include "scratch.h"

#define MS 1000000LL

static int run(const char *script, long long milliseconds, struct buf *output, int *status)
{
	const char *const argv[] = {"/bin/sh", "-c", script, NULL};
	struct deadline deadline = deadline_in(milliseconds);

	return spawn_run(argv, &deadline, output, status);
}

/* No child process remains to be reaped. */
static void expect_no_children(void)
{
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(errno, ECHILD);
}

static void test_spawn_returns_output_and_exit_status(void **state)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = -1;

	assert_int_equal(run("echo one; echo two >&2", 5000, &output, &status), 0);
	assert_int_equal(status, 0);
	assert_string_equal(output.data, "one\ntwo\n");
	assert_int_equal(run("echo dropped; exit 7", 5000, NULL, &status), 0);
	assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 7);
	assert_int_equal(run("kill -TERM $$", 5000, NULL, &status), 0);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM);
	expect_no_children();
}

/* stdout goes to a file and stderr is returned. As root, the child runs as another user. */
static void test_spawn_options_set_user_and_output_file(void **state)
{
	static const char *const argv[] = {"/bin/sh", "-c", "id -u; id -G; echo said >&2", NULL};
	const struct deadline deadline = deadline_in(5000);
	AUTO_BUF struct buf output = BUF_INIT, file = BUF_INIT;
	struct spawn_options plan = {.argv = argv, .stdin_fd = -1, .user = 65534, .group = 65533};
	char expected[32];
	int status = -1;

	scratch_write(*state, "out", "");
	plan.stdout_fd = open(scratch_path(*state, "out"), O_WRONLY | O_CLOEXEC);
	assert_int_equal(spawn_run_with_options(&plan, &deadline, &output, &status), 0);
	(void)close(plan.stdout_fd);
	assert_int_equal(status, 0);
	assert_string_equal(output.data, "said\n");
	assert_int_equal(file_read(scratch_path(*state, "out"), 1000, &file), 0);
	(void)snprintf(expected, sizeof(expected), "%u\n", geteuid() ? geteuid() : 65534);
	assert_memory_equal(file.data, expected, strlen(expected));
	if (!geteuid())
		assert_string_equal(file.data, "65534\n65533\n");
}

static void test_spawn_fails_for_missing_or_unexecutable_program(void **state)
{
	const char *const argv[] = {scratch_path(*state, "none"), NULL};
	struct deadline deadline = deadline_in(5000);
	int status = 4711;

	assert_int_equal(spawn_run(argv, &deadline, NULL, &status), -ENOENT);
	scratch_write(*state, "none", "#!/bin/sh\n");
	assert_int_equal(spawn_run(argv, &deadline, NULL, &status), -EACCES);
	assert_int_equal(status, 4711);
	expect_no_children();
}

/* All output is read, even if the exit is noticed first. */
static void test_spawn_caps_large_output(void **state)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = -1;

	assert_int_equal(run("printf '%50000s' x; exec printf y", 5000, &output, &status), 0);
	assert_int_equal(output.length, 50001);
	assert_int_equal(output.data[50000], 'y');
	buf_clear(&output);
	assert_int_equal(run("head -c 900000 /dev/zero", 5000, &output, &status), 0);
	assert_int_equal(status, 0);
	assert_int_equal(output.length, SPAWN_OUTPUT_MAX);
}

static void test_deadline_terminates_child(void **state)
{
	int status = -1;

	assert_int_equal(run("exec sleep 60", 50, NULL, &status), -ETIMEDOUT);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM);
	expect_no_children();
}

static void test_kills_child_that_ignores_sigterm(void **state)
{
	int status = 0;

	/* On a loaded machine, the child may be terminated before it ignores SIGTERM. */
	for (long long patience = 50; status != SIGKILL && patience < 60000; patience *= 4) {
		const long long before = clock_ns(CLOCK_MONOTONIC);

		assert_int_equal(run("trap '' TERM; while :; do read x </dev/zero; done", patience,
				     NULL, &status),
				 -ETIMEDOUT);
		if (status == SIGKILL)
			assert_true(clock_ns(CLOCK_MONOTONIC) - before >= SPAWN_TERM_GRACE_MS * MS);
	}
	assert_int_equal(status, SIGKILL);
	expect_no_children();
}

/* Endless output must not delay the deadline. */
static void test_spawn_times_out_despite_endless_output(void **state)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = -1;

	/* On a loaded machine, the child may not have started before the first deadline. */
	for (long long patience = 50; !output.length && patience < 60000; patience *= 4)
		assert_int_equal(run("exec cat /dev/zero", patience, &output, &status), -ETIMEDOUT);
	assert_in_range(output.length, 1, SPAWN_OUTPUT_MAX);
	expect_no_children();
}

/* A grandchild that holds the pipe is not waited for, and the child's output is returned. */
static void test_does_not_wait_for_grandchild_holding_pipe(void **state)
{
	AUTO_BUF struct buf output = BUF_INIT;
	const long long before = clock_ns(CLOCK_MONOTONIC);
	int status = -1;
	pid_t left;

	assert_int_equal(run("sleep 60 & echo $!", 5000, &output, &status), 0);
	assert_int_equal(status, 0);
	assert_true(clock_ns(CLOCK_MONOTONIC) - before < 10000 * MS);
	left = (pid_t)strtol(output.data, NULL, 10);
	assert_true(left > 1);
	assert_int_equal(kill(left, SIGKILL), 0);
}

/* Closing stdout does not end the wait; only the child's exit does. */
static void test_waits_for_child_that_closed_its_output(void **state)
{
	int status = -1;

	assert_int_equal(run("exec >&- 2>&-; read x </dev/null; exit 3", 5000, NULL, &status), 0);
	assert_int_equal(WEXITSTATUS(status), 3);
	assert_int_equal(run("exec >&- 2>&-; exec sleep 60", 50, NULL, &status), -ETIMEDOUT);
}

static void test_child_gets_clean_descriptors_and_signals(void **state)
{
	AUTO_BUF struct buf output = BUF_INIT;
	AUTO_CLOSE int leaked = fcntl(STDERR_FILENO, F_DUPFD, 50); /* without O_CLOEXEC */
	sigset_t blocked, before;
	const char *ignored;
	int status = -1;

	assert_true(leaked >= 50);
	(void)sigemptyset(&blocked);
	(void)sigaddset(&blocked, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &blocked, &before);
	(void)signal(SIGPIPE, SIG_IGN);
	assert_int_equal(setenv("OCF_UNTOUCHED", "as it is", 1), 0);
	assert_int_equal(
		run("echo /proc/$$/fd/*; readlink /proc/$$/fd/0; echo \"$OCF_UNTOUCHED\"; "
		    "read -r x x x x group x </proc/$$/stat; test $group = $$ && echo leader; "
		    "while read -r word value; do case $word in Sig[BI]*) echo $word $value;; esac; "
		    "done </proc/$$/status",
		    5000, &output, &status),
		0);
	(void)signal(SIGPIPE, SIG_DFL);
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	assert_int_equal(status, 0);
	assert_non_null(strstr(output.data, "/fd/2"));
	assert_null(strstr(output.data, "/fd/5"));
	assert_non_null(strstr(output.data, "\n/dev/null\n"));
	assert_non_null(strstr(output.data, "\nas it is\n"));
	assert_non_null(strstr(output.data, "\nleader\n"));
	assert_non_null(strstr(output.data, "\nSigBlk: 0000000000000000\n"));
	/* The C library reserves and ignores two higher signals. */
	ignored = strstr(output.data, "\nSigIgn: ");
	assert_non_null(ignored);
	assert_int_equal(strtoull(ignored + 9, NULL, 16) & 0x7fffffff, 0);
}

/* With SIGCHLD ignored, the exit status is lost. That must not count as success. */
static void test_spawn_fails_when_sigchld_is_ignored(void **state)
{
	int status = 0;

	(void)signal(SIGCHLD, SIG_IGN);
	assert_true(run("exit 7", 5000, NULL, &status) < 0);
	(void)signal(SIGCHLD, SIG_DFL);
}

/* Each child waits for the other, so they finish only if they run concurrently. */
static void test_two_children_run_concurrently(void **state)
{
	static const char *const words[] = {
		"cd \"$0\" && mkfifo there && echo x >there && printf first",
		"cd \"$0\" && until [ -p there ]; do :; done && read x <there && printf second",
	};
	const struct scratch *scratch = *state;
	const struct deadline deadline = deadline_in(20000);
	struct buf outputs[2] = {BUF_INIT, BUF_INIT};
	struct spawned_process spawns[2];
	int status = -1;

	for (size_t i = 0; i < 2; i++) {
		const char *const argv[] = {"/bin/sh", "-c", words[i], scratch->directory, NULL};

		assert_int_equal(spawn_begin(argv, &spawns[i]), 0);
	}
	for (size_t i = 2; i-- > 0;) {
		assert_int_equal(spawn_finish(&spawns[i], &deadline, &outputs[i], &status), 0);
		assert_int_equal(status, 0);
	}
	assert_string_equal(outputs[0].data, "first");
	assert_string_equal(outputs[1].data, "second");
	buf_release(&outputs[0]);
	buf_release(&outputs[1]);
	expect_no_children();
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_spawn_returns_output_and_exit_status),
		TEST(test_spawn_options_set_user_and_output_file),
		TEST(test_spawn_fails_for_missing_or_unexecutable_program),
		TEST(test_spawn_caps_large_output),
		TEST(test_deadline_terminates_child),
		TEST(test_kills_child_that_ignores_sigterm),
		TEST(test_spawn_times_out_despite_endless_output),
		TEST(test_does_not_wait_for_grandchild_holding_pipe),
		TEST(test_waits_for_child_that_closed_its_output),
		TEST(test_child_gets_clean_descriptors_and_signals),
		TEST(test_spawn_fails_when_sigchld_is_ignored),
		TEST(test_two_children_run_concurrently),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
