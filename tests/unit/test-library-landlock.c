// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "host/landlock.h"
#include "host/launch.h"
#include "scratch.h"

static void need_landlock(void)
{
	static const char *const nowhere[] = {NULL};
	AUTO_CLOSE int rules = -1;

	assert_int_equal(landlock_build_ruleset(nowhere, &rules), 0);
	if (rules < 0)
		skip();
}

/*
 * Returns the exit status of a script that runs in the scratch directory and may write to inside/.
 */
static int run(struct scratch *scratch, const char *script)
{
	const char *const argv[] = {"/bin/sh", "-c", script, NULL};
	char inside[SCRATCH_PATH_MAX];
	const char *const places[] = {inside, "/no/such/place", NULL};
	struct launch_options launch = LAUNCH_INIT;
	AUTO_CLOSE int pidfd = -1;
	int status = -1;
	pid_t pid;

	(void)snprintf(inside, sizeof(inside), "%s", scratch_path(scratch, "inside"));
	launch.argv = argv;
	launch.working_dir = scratch->directory;
	launch.writable_paths = places;
	assert_int_equal(launch_process(&launch, &pid, &pidfd), 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void prepare(struct scratch *scratch)
{
	assert_int_equal(mkdir(scratch_path(scratch, "inside"), 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, "outside"), 0755), 0);
	scratch_write(scratch, "outside/file", "text");
	assert_int_equal(symlink("../outside", scratch_path(scratch, "inside/link")), 0);
}

static void test_landlock_allows_writes_inside_sandbox(void **state)
{
	static const char *const works[] = {
		"echo text >inside/file && echo more >>inside/file",
		"mkdir -p inside/a/b && mv inside/file inside/a/b && ln inside/a/b/file inside/same",
		"mkfifo inside/pipe && ln -s / inside/root && rm -r inside/a inside/pipe",
		"cat outside/file >/dev/null",
	};

	need_landlock();
	prepare(*state);
	for (size_t i = 0; i < ARRAY_SIZE(works); i++)
		if (run(*state, works[i]))
			fail_msg("%s", works[i]);
}

static void test_landlock_denies_writes_outside_sandbox(void **state)
{
	static const char *const fails[] = {
		"echo text >outside/file",	  "echo text >outside/new",
		"echo text >inside/link/file",	  "rm -f inside/link/file",
		"mkdir inside/link/new",	  "touch inside/new && mv inside/new outside",
		"mv outside/file inside",	  "ln outside/file inside/same",
		"sh -c 'echo text >outside/new'",
	};

	need_landlock();
	prepare(*state);
	for (size_t i = 0; i < ARRAY_SIZE(fails); i++)
		if (!run(*state, fails[i]))
			fail_msg("%s", fails[i]);
	assert_int_equal(run(*state, "test \"$(cat outside/*)\" = text"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_landlock_allows_writes_inside_sandbox,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_landlock_denies_writes_outside_sandbox,
						scratch_setup, scratch_teardown),
	};

	return cmocka_run_group_tests_name("landlock", tests, NULL, NULL);
}
