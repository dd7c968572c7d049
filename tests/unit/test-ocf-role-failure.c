// SPDX-License-Identifier: BSD-3-Clause
/* Failures of the agent's functions, of its environment, and of the run directory. */

#include <errno.h>
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "fake.h"
#include "host/lockfile.h"
#include "ocf/exit.h"

FAKE_CLUSTER

static const struct fake_failure works = {FAULT_NONE, 0}, generic = {FAULT_GENERIC, -EIO},
				 gone = {FAULT_ARGS, -ENOENT}, perm = {FAULT_PERM, -EPERM};

static void expect(struct fake *fake, const char *action, int code, const char *said)
{
	assert_int_equal(fake_act(fake, action), code);
	if (said)
		assert_non_null(strstr(fake->said, said));
	else
		assert_string_equal(fake->said, "");
}

static size_t records(struct fake *fake)
{
	return scratch_count(fake->scratch, ".state");
}

static void test_failed_start_of_primitive_stops_partly_started_service(void **state)
{
	static const enum role_state halves[] = {ROLE_ABSENT, ROLE_FAILED, ROLE_ACTIVE};
	struct fake *fake = *state;

	fake->activate = generic;
	for (size_t i = 0; i < ARRAY_SIZE(halves); i++) {
		fake->half = halves[i];
		expect(fake, "start", OCF_ERR_GENERIC, "ocf-exit-reason:activate of a fails\n");
		assert_string_equal(fake->doings, "enter(a) check(a) look(a) activate(a) "
						  "enter(a) halt(a) look(a) ");
		assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
		assert_int_equal(records(fake), 0);
		expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	}
	fake->activate = (struct fake_failure){FAULT_INSTALLED, -ENOSYS};
	expect(fake, "start", OCF_ERR_INSTALLED, "activate of a fails");
}

/* The next stop cleans up what the rollback could not, whatever its parameters are. */
static void test_failed_rollback_of_start_keeps_run_record_for_stop(void **state)
{
	struct fake *fake = *state;
	char text[64];

	fake->activate = fake->halt = generic;
	fake->half = ROLE_FAILED;
	expect(fake, "start", OCF_ERR_GENERIC, "ocf-exit-reason:activate of a fails\n");
	assert_string_equal(fake_recorded(fake, "param.name", text), "a");
	fake->halt = works;
	fake_let("name", "b");
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(records(fake), 0);
}

static void test_failed_host_check_fails_start_but_not_monitor_or_stop(void **state)
{
	struct fake *fake = *state;

	fake->check_host = (struct fake_failure){FAULT_INSTALLED, -ENOENT};
	expect(fake, "start", OCF_ERR_INSTALLED, "check of a fails");
	assert_string_equal(fake->doings, "enter(a) check(a) ");
	assert_int_equal(records(fake), 0);
	/* Only a start requires it. */
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
}

static void test_failed_stop_keeps_run_record(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake->halt = perm;
	expect(fake, "stop", OCF_ERR_GENERIC, "halt of a fails");
	assert_int_equal(records(fake), 1);
	assert_int_equal(fake_state(fake, "a"), ROLE_ACTIVE);
	fake->halt = works;
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_int_equal(records(fake), 0);
}

/* The success of a halt is verified. */
static void test_stop_fails_if_resource_still_runs(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake->stays = "a";
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:the resource is still running after stop\n");
	fake_put(fake, "a", ROLE_FAILED);
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:still running after stop: a is broken\n");
	fake_put(fake, "a", ROLE_ACTIVE_DEGRADED);
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:still running after stop: a is worn\n");
	fake_put(fake, "a", ROLE_STANDBY);
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:the resource is still running after stop\n");
	assert_int_equal(records(fake), 1);
}

static void test_failed_state_query_fails_every_action(void **state)
{
	static const char *const actions[] = {"start",	 "monitor", "stop",
					      "promote", "demote",  "reload-agent"};
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake->look = generic;
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++)
		expect(fake, actions[i], OCF_ERR_GENERIC, "look of a fails");
	assert_int_equal(records(fake), 1);
}

/* The network namespace in which the service could run is gone, or cannot be entered. */
static void test_missing_netns_counts_as_stopped_and_fails_other_actions(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake->enter = gone;
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	fake_let("CRM_meta_interval", "10000");
	expect(fake, "monitor", OCF_NOT_RUNNING, "enter of a fails");
	expect(fake, "start", OCF_ERR_ARGS, "enter of a fails");
	expect(fake, "promote", OCF_ERR_ARGS, "enter of a fails");
	expect(fake, "demote", OCF_ERR_GENERIC, "enter of a fails");
	expect(fake, "reload-agent", OCF_ERR_GENERIC, "enter of a fails");
	fake->enter = perm;
	expect(fake, "stop", OCF_ERR_GENERIC, "enter of a fails");
	assert_int_equal(records(fake), 1);
	fake->enter = gone;
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) ");
	assert_int_equal(records(fake), 0);
}

static void test_unusable_secret_file_fails_start_but_not_monitor_or_stop(void **state)
{
	struct fake *fake = *state;

	scratch_write(fake->scratch, "secret", "hidden");
	fake_let("secret", scratch_path(fake->scratch, "secret"));
	assert_int_equal(chmod(scratch_path(fake->scratch, "secret"), 0644), 0);
	expect(fake, "start", OCF_ERR_PERM, "secret: ");
	assert_string_equal(fake->doings, "");
	assert_int_equal(unlink(scratch_path(fake->scratch, "secret")), 0);
	expect(fake, "start", OCF_ERR_ARGS, "secret: ");
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
}

/* Without a run directory for the record, start fails but stop still works. */
static void test_start_creates_missing_run_directory(void **state)
{
	struct fake *fake = *state;

	fake_let("OCF_RESOURCE_INSTANCE", "web");
	assert_int_equal(setenv("QUORATE_RUNDIR", scratch_path(fake->scratch, "new"), 1), 0);
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect(fake, "start", OCF_SUCCESS, NULL);
	assert_int_equal(access(scratch_path(fake->scratch, "new/fake-web.state"), F_OK), 0);
	assert_int_equal(setenv("QUORATE_RUNDIR", scratch_path(fake->scratch, "no/way"), 1), 0);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "start", OCF_ERR_GENERIC, "reason:cannot create directory ");
	assert_string_equal(fake->doings, "");
	expect(fake, "stop", OCF_SUCCESS, "WARNING: stopping without lock");
	assert_null(strstr(fake->said, "reason:"));
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	expect(fake, "start", OCF_ERR_GENERIC, "reason:cannot create directory ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
}

static void test_unwritable_run_record_fails_start_but_not_monitor_or_stop(void **state)
{
	struct fake *fake = *state;

	assert_int_equal(mkdir(scratch_path(fake->scratch, "fake-web.state"), 0700), 0);
	expect(fake, "start", OCF_ERR_GENERIC, "reason:cannot write ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_null(strstr(fake->doings, "activate"));
	fake_put(fake, "a", ROLE_ACTIVE);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
}

static void test_monitor_and_stop_succeed_with_missing_or_corrupt_run_record(void **state)
{
	static const char *const ruins[] = {NULL,
					    "",
					    "\xff\x00\n=\n==\n",
					    "role",
					    "param.name=b",
					    "role=active\nparam.size=many\nparam.name=b\n"};
	struct fake *fake = *state;

	for (size_t i = 0; i < ARRAY_SIZE(ruins); i++) {
		expect(fake, "start", OCF_SUCCESS, NULL);
		if (ruins[i])
			scratch_write(fake->scratch, "fake-web.state", ruins[i]);
		else
			assert_int_equal(unlink(scratch_path(fake->scratch, "fake-web.state")), 0);
		expect(fake, "monitor", OCF_SUCCESS, NULL);
		expect(fake, "stop", OCF_SUCCESS, NULL);
		assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
		assert_null(strstr(fake->doings, "(b)"));
		assert_int_equal(records(fake), 0);
	}
}

/*
 * Simulates a concurrent action: a child holds the lock, writes its record after a delay, and
 * exits.
 */
static pid_t another_action(struct fake *fake, const char *record, int milliseconds)
{
	struct deadline soon = deadline_in(1000);
	int ready[2], lock = -1;
	pid_t child;
	char byte;

	assert_int_equal(pipe(ready), 0);
	child = fork();
	assert_true(child >= 0);
	if (!child) {
		if (lockfile_take(scratch_path(fake->scratch, "fake-web.lock"), &soon, &lock) ||
		    write(ready[1], "", 1) != 1)
			_exit(1);
		(void)poll(NULL, 0, milliseconds);
		scratch_write(fake->scratch, "fake-web.state", record);
		_exit(0);
	}
	assert_int_equal(read(ready[0], &byte, 1), 1);
	(void)close(ready[0]);
	(void)close(ready[1]);
	return child;
}

/* The record is read after the lock is acquired, so the other action's changes apply. */
static void test_action_waits_for_resource_lock(void **state)
{
	struct fake *fake = *state;
	pid_t other = another_action(fake, "role=active\nparam.name=b\n", 100);
	int status = -1;

	fake_put(fake, "b", ROLE_ACTIVE);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(b) halt(b) look(b) enter(a) halt(a) look(a) ");
	assert_int_equal(records(fake), 0);
	assert_int_equal(waitpid(other, &status, 0), other);
	assert_int_equal(status, 0);
	other = another_action(fake, "role=active\nparam.name=b\n", 100);
	fake_put(fake, "b", ROLE_ACTIVE);
	expect(fake, "demote", OCF_SUCCESS, NULL);
	assert_int_equal(fake_state(fake, "b"), ROLE_ABSENT);
	assert_int_equal(waitpid(other, NULL, 0), other);
}

static void test_action_times_out_on_held_lock(void **state)
{
	static const char *const actions[] = {"start", "stop", "promote", "demote", "reload-agent"};
	struct fake *fake = *state;
	pid_t other = another_action(fake, "", 60000);

	fake_let("CRM_meta_timeout", "40");
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
		expect(fake, actions[i], OCF_ERR_GENERIC,
		       "timed out waiting for another action of web to finish");
		assert_string_equal(fake->doings, "");
	}
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	assert_int_equal(kill(other, SIGKILL), 0);
	assert_int_equal(waitpid(other, NULL, 0), other);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, fake_setup, fake_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_failed_start_of_primitive_stops_partly_started_service),
		TEST(test_failed_rollback_of_start_keeps_run_record_for_stop),
		TEST(test_failed_host_check_fails_start_but_not_monitor_or_stop),
		TEST(test_failed_stop_keeps_run_record),
		TEST(test_stop_fails_if_resource_still_runs),
		TEST(test_failed_state_query_fails_every_action),
		TEST(test_missing_netns_counts_as_stopped_and_fails_other_actions),
		TEST(test_unusable_secret_file_fails_start_but_not_monitor_or_stop),
		TEST(test_start_creates_missing_run_directory),
		TEST(test_unwritable_run_record_fails_start_but_not_monitor_or_stop),
		TEST(test_monitor_and_stop_succeed_with_missing_or_corrupt_run_record),
		TEST(test_action_waits_for_resource_lock),
		TEST(test_action_times_out_on_held_lock),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
