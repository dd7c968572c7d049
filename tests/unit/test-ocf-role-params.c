// SPDX-License-Identifier: BSD-3-Clause
/* Parameters that are invalid, or differ from those of the start. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fake.h"
#include "ocf/exit.h"

FAKE_CLUSTER

#define OTHER "the instance was started with other parameters and never stopped; stopping it first"

static void expect(struct fake *fake, const char *action, int code, const char *said)
{
	assert_int_equal(fake_act(fake, action), code);
	if (said)
		assert_non_null(strstr(fake->said, said));
	else
		assert_string_equal(fake->said, "");
}

#define KEEPING "WARNING: keeping the previous parameters: "
#define INVALID "web-rejected=invalid: size must be a whole number from 0 to 100, not 'many' "
#define NAMELESS "reason:name must be given: what the thing is called\n"

static void test_invalid_parameters_fail_start_but_not_stop(void **state)
{
	static const struct {
		const char *action;
		int code;
	} cases[] = {
		{"start", OCF_ERR_CONFIGURED},	   {"promote", OCF_ERR_CONFIGURED},
		{"reload-agent", OCF_ERR_GENERIC}, {"demote", OCF_NOT_RUNNING},
		{"monitor", OCF_NOT_RUNNING}, /* a probe */
	};
	struct fake *fake = *state;

	fake_let("name", "");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		expect(fake, cases[i].action, cases[i].code, NAMELESS);
		assert_string_equal(fake->doings, "");
	}
	fake_let("CRM_meta_interval", "10000");
	expect(fake, "monitor", OCF_NOT_RUNNING, NAMELESS);
	expect(fake, "stop", OCF_SUCCESS,
	       "WARNING: nothing to stop: the resource was never started with these invalid "
	       "parameters (name must be given: what the thing is called)");
	assert_null(strstr(fake->said, "reason:"));
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
}

/* A running instance is identified by its record. */
static void test_monitor_and_stop_use_start_parameters_if_new_ones_are_invalid(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("size", "many");
	expect(fake, "monitor", OCF_SUCCESS, KEEPING "size must be a whole number");
	fake_let("CRM_meta_interval", "10000");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "start", OCF_ERR_CONFIGURED, "reason:size must be a whole number");
	assert_int_equal(fake_state(fake, "a"), ROLE_ACTIVE);
	expect(fake, "demote", OCF_SUCCESS, NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) halt(a) look(a) ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
}

static void expect_published(struct fake *fake, const char *updates, const char *size)
{
	char text[256];

	assert_string_equal(fake_scores(fake, text), updates);
	assert_string_equal(fake_recorded(fake, "param.size", text), size);
}

static void start_with_size_7(struct fake *fake)
{
	char text[256];

	fake_let("size", "7");
	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("CRM_meta_interval", "10000");
	(void)fake_scores(fake, text);
}

static void test_invalid_value_is_reported_until_it_is_corrected(void **state)
{
	struct fake *fake = *state;

	start_with_size_7(fake);
	fake_let("size", "many");
	expect(fake, "reload-agent", OCF_SUCCESS, KEEPING "size must be a whole number");
	assert_string_equal(fake->doings, "");
	expect_published(fake, INVALID, "7");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_published(fake, "", "7");
	fake_restart_attrd();
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_published(fake, INVALID, "7");
	fake_restart_attrd();
	fake_let("size", "8");
	expect(fake, "reload-agent", OCF_SUCCESS, NULL);
	assert_non_null(strstr(fake->doings, "reload(a)"));
	expect_published(fake, "web-rejected=- ", "8");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) look(a) ");
}

static void test_report_is_withdrawn_after_an_outage_of_attrd_and_by_stop(void **state)
{
	struct fake *fake = *state;

	start_with_size_7(fake);
	fake_let("size", "many");
	expect(fake, "reload-agent", OCF_SUCCESS, KEEPING);
	fake_let("size", "7");
	fake_cluster_away(true);
	expect(fake, "reload-agent", OCF_SUCCESS, "cannot update node attribute");
	fake_cluster_away(false);
	expect_published(fake, INVALID "web-rejected=- ", "7");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_published(fake, "web-rejected=- ", "7");
	fake_let("size", "many");
	expect(fake, "reload-agent", OCF_SUCCESS, KEEPING);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_published(fake, INVALID "web-rejected=- ", "");
}

/* Pacemaker tells a demoted instance about the correction only through its monitor. */
static void test_clone_changes_roles_with_the_working_parameters(void **state)
{
	struct fake *fake = *state;

	fake_let("CRM_meta_promoted_max", "1");
	start_with_size_7(fake);
	fake_let("size", "many");
	expect(fake, "reload-agent", OCF_SUCCESS, KEEPING);
	expect(fake, "promote", OCF_SUCCESS, NULL);
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect(fake, "demote", OCF_SUCCESS, NULL);
	expect_published(fake, INVALID "web=10 web=5 ", "7");
	fake_let("size", "7");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_published(fake, "web-rejected=- ", "7");
}

static void test_start_of_a_clone_instance_with_an_invalid_value_bans_only_its_node(void **state)
{
	struct fake *fake = *state;

	fake_let("size", "many");
	fake_let("CRM_meta_clone_max", "3");
	expect(fake, "start", OCF_ERR_ARGS, "reason:size must be a whole number");
	fake_let("CRM_meta_clone_max", NULL);
}

static void test_value_that_the_host_cannot_use_is_applied_once_it_can(void **state)
{
	struct fake *fake = *state;

	start_with_size_7(fake);
	fake->unusable_size = 90;
	fake_let("size", "90");
	expect(fake, "reload-agent", OCF_SUCCESS, KEEPING "no room");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	assert_null(strstr(fake->doings, "reload"));
	expect_published(fake, "web-rejected=unusable: no room ", "7");
	fake->unusable_size = 0;
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	assert_non_null(strstr(fake->doings, "reload(a)"));
	expect_published(fake, "web-rejected=- ", "90");
}

static void test_unrelated_problem_of_the_host_rejects_nothing(void **state)
{
	struct fake *fake = *state;

	start_with_size_7(fake);
	fake->check_host = (struct fake_failure){FAULT_ARGS, -ENODEV};
	fake_let("size", "8");
	expect(fake, "reload-agent", OCF_SUCCESS, NULL);
	expect_published(fake, "", "8");
}

/* If both the parameters and the record are invalid, stop cannot verify that nothing is left. */
static void test_stop_fails_if_record_and_parameters_are_invalid(void **state)
{
	struct fake *fake = *state;

	scratch_write(fake->scratch, "fake-web.state", "role=active\nparam.size=lots\n");
	fake_let("name", "");
	expect(fake, "monitor", OCF_ERR_GENERIC, "reason:name must be given");
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:cannot stop the started instance: name must");
	assert_int_equal(scratch_count(fake->scratch, ".state"), 1);
	fake_let("name", "a");
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
}

/*
 * A node that is upgraded after the others understands neither all parameters nor the whole record
 * of the later release. A running instance must keep running.
 */
static void test_monitor_accepts_record_of_a_later_release(void **state)
{
	static const char *const intervals[] = {NULL, "10000"};
	struct fake *fake = *state;

	fake_let("size", "many");
	fake_put(fake, "a", ROLE_ACTIVE);
	scratch_write(fake->scratch, "fake-web.state",
		      "role=active\nparam.size=lots\nparam.name=a\nfuture=yes\n");
	for (size_t i = 0; i < ARRAY_SIZE(intervals); i++) {
		fake_let("CRM_meta_interval", intervals[i]);
		expect(fake, "monitor", OCF_SUCCESS, NULL);
		assert_string_equal(fake->doings, "enter(a) look(a) ");
	}
	fake_put(fake, "a", ROLE_ABSENT);
	expect(fake, "monitor", OCF_NOT_RUNNING, "reason:a is not here\n");
}

/* The parameters that identify the service suffice, whether current or recorded. */
static void test_stop_ignores_invalid_parameter_and_stops_the_service(void **state)
{
	static const char said[] =
		"WARNING: stopping with only the valid parameters: size must be a "
		"whole number from 0 to 100, not 'many'\n";
	struct fake *fake = *state;

	fake_let("size", "many");
	fake_put(fake, "a", ROLE_FAILED);
	expect(fake, "stop", OCF_SUCCESS, said);
	assert_string_equal(fake->doings, "enter(a) halt(a) look(a) ");
	scratch_write(fake->scratch, "fake-web.state",
		      "role=active\nparam.size=lots\nparam.name=b\n");
	fake_put(fake, "b", ROLE_ACTIVE);
	expect(fake, "stop", OCF_SUCCESS, said);
	assert_string_equal(fake->doings, "enter(b) halt(b) look(b) enter(a) halt(a) look(a) ");
	scratch_write(fake->scratch, "fake-web.state",
		      "role=active\nparam.size=lots\nparam.name=b\n");
	fake_let("name", "");
	fake_put(fake, "b", ROLE_ACTIVE);
	fake->stays = "b";
	expect(fake, "stop", OCF_ERR_GENERIC, "reason:the resource is still running after stop");
	assert_string_equal(fake->doings, "enter(b) halt(b) look(b) ");
	assert_int_equal(scratch_count(fake->scratch, ".state"), 1);
}

static void test_start_with_new_parameters_stops_old_instance(void **state)
{
	struct fake *fake = *state;
	char text[64];

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("name", "b");
	expect(fake, "start", OCF_SUCCESS, OTHER);
	assert_string_equal(fake->doings, "enter(a) halt(a) look(a) "
					  "enter(b) check(b) look(b) activate(b) ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(fake_state(fake, "b"), ROLE_ACTIVE);
	assert_string_equal(fake_recorded(fake, "param.name", text), "b");
	/* Using an alias, or setting a default explicitly, is not a change. */
	fake_let("name", NULL);
	fake_let("title", "b");
	fake_let("size", "1");
	expect(fake, "start", OCF_SUCCESS, NULL);
}

/* A change of a reloadable parameter does not make it another service, so nothing is stopped. */
static void test_reloadable_change_does_not_restart(void **state)
{
	static const char *const actions[] = {"start", "promote", "demote", "promote", "stop"};
	struct fake *fake = *state;
	char size[8];

	fake_let("CRM_meta_promoted_max", "1");
	expect(fake, "start", OCF_SUCCESS, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
		(void)snprintf(size, sizeof(size), "%zu", i + 2);
		fake_let("size", size);
		expect(fake, actions[i], OCF_SUCCESS, NULL);
		assert_int_equal(!strstr(fake->doings, "halt"), !!strcmp(actions[i], "stop"));
	}
	assert_string_equal(fake->doings, "enter(a) halt(a) look(a) ");
}

static void test_start_fails_if_old_instance_keeps_running(void **state)
{
	struct fake *fake = *state;
	char text[64];

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("name", "b");
	fake->stays = "a";
	expect(fake, "start", OCF_ERR_GENERIC, "reason:the resource is still running after stop");
	assert_null(strstr(fake->doings, "activate"));
	assert_string_equal(fake_recorded(fake, "param.name", text), "a");
}

/* The previous service was stopped and the new one failed to start: nothing runs or is recorded. */
static void test_failed_start_leaves_old_instance_stopped(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("name", "b");
	fake->check_host = (struct fake_failure){FAULT_ARGS, -ENODEV};
	expect(fake, "start", OCF_ERR_ARGS, "reason:check of b fails");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
}

static void test_stop_stops_instances_with_old_and_new_parameters(void **state)
{
	struct fake *fake = *state;

	expect(fake, "start", OCF_SUCCESS, NULL);
	fake_let("name", "b");
	fake_put(fake, "b", ROLE_ACTIVE);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) halt(a) look(a) enter(b) halt(b) look(b) ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(fake_state(fake, "b"), ROLE_ABSENT);
}

/* Both are stopped. If either remains, the stop fails with that one's reason. */
static void test_stop_tries_old_and_new_instance_and_fails_if_either_remains(void **state)
{
	static const char *const names[] = {"a", "b"};
	struct fake *fake = *state;
	char said[64] = "reason:halt of x fails";

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		fake->halt = (struct fake_failure){FAULT_NONE, 0};
		fake_let("name", "a");
		expect(fake, "start", OCF_SUCCESS, NULL);
		fake_let("name", "b");
		fake_put(fake, "b", ROLE_ACTIVE);
		fake->halt = (struct fake_failure){FAULT_GENERIC, -EIO};
		fake->unhaltable = names[i];
		said[15] = names[i][0];
		expect(fake, "stop", OCF_ERR_GENERIC, said);
		assert_non_null(strstr(fake->doings, "halt(a)"));
		assert_non_null(strstr(fake->doings, "halt(b)"));
		assert_int_equal(fake_state(fake, names[i]), ROLE_ACTIVE);
		assert_int_equal(fake_state(fake, names[!i]), ROLE_ABSENT);
		assert_int_equal(scratch_count(fake->scratch, ".state"), 1);
	}
}

static void clone_of(struct fake *fake, const char *last)
{
	fake_let("CRM_meta_promoted_max", "1");
	expect(fake, "start", OCF_SUCCESS, NULL);
	if (!strcmp(last, "promote"))
		expect(fake, "promote", OCF_SUCCESS, NULL);
	fake_let("name", "b");
}

static void expect_recorded(struct fake *fake, const char *name, const char *role)
{
	char text[64];

	assert_string_equal(fake_recorded(fake, "param.name", text), name);
	assert_string_equal(fake_recorded(fake, "role", text), role);
}

/* After a change, demote gets the new parameters, which apply from then on. */
static void test_demote_with_new_parameters_stops_old_instance(void **state)
{
	struct fake *fake = *state;

	clone_of(fake, "promote");
	expect(fake, "demote", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) enter(a) halt(a) look(a) "
					  "enter(b) stand_by(b) look(b) ");
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	expect_recorded(fake, "b", "standby");
	/* The following stop gets the old ones. */
	fake_let("name", "a");
	expect(fake, "stop", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(b) halt(b) look(b) enter(a) halt(a) look(a) ");
}

/* Pacemaker passes a change to a demoted instance only through its monitor. */
static void test_monitor_of_demoted_instance_applies_changed_reloadable_parameter(void **state)
{
	struct fake *fake = *state;
	char text[64];

	fake_let("CRM_meta_promoted_max", "1");
	expect(fake, "start", OCF_SUCCESS, NULL);
	expect(fake, "promote", OCF_SUCCESS, NULL);
	expect(fake, "demote", OCF_SUCCESS, NULL);
	fake_let("CRM_meta_interval", "10000");
	fake_let("size", "7");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	assert_string_equal(fake_recorded(fake, "param.size", text), "7");
	fake_let("name", "b");
	expect(fake, "monitor", OCF_ERR_GENERIC,
	       "reason:cannot reload: a change of name needs a restart");
}

static void test_demote_with_new_parameters_fails_if_old_instance_does_not_stop(void **state)
{
	struct fake *fake = *state;

	clone_of(fake, "promote");
	fake->stays = "a";
	expect(fake, "demote", OCF_ERR_GENERIC, "reason:the resource is still running after stop");
	expect_recorded(fake, "a", "active");
	assert_int_equal(fake_state(fake, "a"), ROLE_ACTIVE);
}

static void test_promote_with_new_parameters_stops_old_instance(void **state)
{
	struct fake *fake = *state;

	fake->traced = true;
	clone_of(fake, "start");
	expect(fake, "promote", OCF_SUCCESS, OTHER);
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	assert_int_equal(fake_state(fake, "b"), ROLE_ACTIVE);
	expect_recorded(fake, "b", "active");
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, fake_setup, fake_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_invalid_parameters_fail_start_but_not_stop),
		TEST(test_monitor_and_stop_use_start_parameters_if_new_ones_are_invalid),
		TEST(test_invalid_value_is_reported_until_it_is_corrected),
		TEST(test_report_is_withdrawn_after_an_outage_of_attrd_and_by_stop),
		TEST(test_clone_changes_roles_with_the_working_parameters),
		TEST(test_start_of_a_clone_instance_with_an_invalid_value_bans_only_its_node),
		TEST(test_value_that_the_host_cannot_use_is_applied_once_it_can),
		TEST(test_unrelated_problem_of_the_host_rejects_nothing),
		TEST(test_stop_fails_if_record_and_parameters_are_invalid),
		TEST(test_monitor_accepts_record_of_a_later_release),
		TEST(test_stop_ignores_invalid_parameter_and_stops_the_service),
		TEST(test_start_with_new_parameters_stops_old_instance),
		TEST(test_reloadable_change_does_not_restart),
		TEST(test_start_fails_if_old_instance_keeps_running),
		TEST(test_failed_start_leaves_old_instance_stopped),
		TEST(test_stop_stops_instances_with_old_and_new_parameters),
		TEST(test_stop_tries_old_and_new_instance_and_fails_if_either_remains),
		TEST(test_demote_with_new_parameters_stops_old_instance),
		TEST(test_monitor_of_demoted_instance_applies_changed_reloadable_parameter),
		TEST(test_demote_with_new_parameters_fails_if_old_instance_does_not_stop),
		TEST(test_promote_with_new_parameters_stops_old_instance),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
