// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/file.h"
#include "host/launch.h"
#include "host/privileges.h"

#define SOME (CAP_BIT(CAP_CHOWN) | CAP_BIT(CAP_SYS_RESOURCE) | CAP_BIT(CAP_AUDIT_READ))

/* Returns the value of a field of /proc/PID/status. */
static uint64_t told(const char *status, const char *name)
{
	const char *line = strstr(status, name);

	assert_non_null(line);
	return strtoull(line + strlen(name), NULL, 16);
}

/* Starts a child with that limit, and returns its /proc/self/status. */
static void launched(const struct privileges *most, struct buf *status)
{
	const char *const argv[] = {"/bin/cat", "/proc/self/status", NULL};
	struct launch_options launch = LAUNCH_INIT;
	AUTO_CLOSE int pidfd = -1;
	char bytes[4096];
	pid_t pid;
	ssize_t n;
	int ends[2];

	assert_int_equal(pipe(ends), 0);
	launch.argv = argv;
	launch.stdout_fd = ends[1];
	launch.max_privileges = most;
	assert_int_equal(launch_process(&launch, &pid, &pidfd), 0);
	(void)close(ends[1]);
	while ((n = read(ends[0], bytes, sizeof(bytes))) > 0)
		buf_add(status, bytes, (size_t)n);
	(void)close(ends[0]);
	assert_int_equal(waitpid(pid, NULL, 0), pid);
}

static void test_child_keeps_only_allowed_capabilities(void **state)
{
	const struct privileges most = {.capabilities = SOME};
	AUTO_BUF struct buf before = BUF_INIT, after = BUF_INIT;

	launched(NULL, &before);
	launched(&most, &after);
	assert_int_equal(told(after.data, "CapEff:"), told(before.data, "CapEff:") & SOME);
	assert_int_equal(told(after.data, "NoNewPrivs:"), told(before.data, "NoNewPrivs:"));
	if (!geteuid()) /* only root can drop them, and other users have none to pass on */
		assert_int_equal(told(after.data, "CapBnd:"), told(before.data, "CapBnd:") & SOME);
}

static void test_child_gets_no_new_privs_if_requested(void **state)
{
	const struct privileges most = {.capabilities = SOME, .no_new_privs = true};
	AUTO_BUF struct buf status = BUF_INIT;

	launched(&most, &status);
	assert_int_equal(told(status.data, "NoNewPrivs:"), 1);
}

/* Returns 0, or the number of the check that failed. */
static int be_alone(void)
{
	static const struct privileges most = {.use_seccomp_filter = true};
	char name[] = "true";
	char *const argv[] = {name, NULL}, *const environment[] = {NULL};
	AUTO_BUF struct buf status = BUF_INIT;

	if (privileges_limit(&most))
		return 1;
	if (execve("/bin/true", argv, environment) == 0 || errno != EPERM)
		return 2;
	if (prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) != 1)
		return 3;
	/* Other system calls still work. */
	if (file_read("/proc/self/status", 65536, &status) || told(status.data, "CapPrm:"))
		return 4;
	return 0;
}

static void test_sandboxed_process_cannot_exec(void **state)
{
	const pid_t child = fork();
	int status = -1;

	if (!child)
		_exit(be_alone());
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_child_keeps_only_allowed_capabilities),
		cmocka_unit_test(test_child_gets_no_new_privs_if_requested),
		cmocka_unit_test(test_sandboxed_process_cannot_exec),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
