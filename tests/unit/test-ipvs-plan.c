// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "ipvs/check/kind.h"
#include "ipvs/director/programs.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/prober.h"

struct scene {
	struct lb_check check;
	struct lb_check *checks[1];
	struct lb_server servers[2][2];
	struct lb_service services[2];
	struct lb_config lb_config;
};

/* Two services on the same two real servers, with one check each. */
static void scene_set(struct scene *scene, struct lb_check check)
{
	*scene = (struct scene){.check = check};
	scene->checks[0] = &scene->check;
	scene->check.timeout_ms = 1000;
	for (size_t i = 0; i < 4; i++) {
		struct lb_server *server = &scene->servers[i / 2][i % 2];

		*server = (struct lb_server){.id = i, .checks = scene->checks, .check_count = 1};
		assert_int_equal(
			inet_parse(i % 2 ? "192.0.2.2" : "192.0.2.1", &server->ipvs.address), 0);
		server->ipvs.port = 80;
	}
	for (size_t i = 0; i < 2; i++) {
		scene->services[i].servers = scene->servers[i];
		scene->services[i].server_count = 2;
		scene->services[i].ipvs.key.fwmark = (uint32_t)i + 1;
	}
	scene->lb_config = (struct lb_config){
		.services = scene->services, .service_count = 2, .total_server_count = 4};
}

static size_t planned(struct scene *scene)
{
	AUTO_PROBE_PLAN struct probe_plan plan = PROBE_PLAN_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(probe_plan_build(&scene->lb_config, &fault, &plan), 0);
	for (size_t i = 0; i < plan.check_count; i++)
		assert_ptr_equal(plan_find_check(&plan,
						 &(struct planned_check){
							 .dedup_key = plan.checks[i].dedup_key}),
				 &plan.checks[i]);
	assert_null(plan_find_check(
		&plan, &(struct planned_check){.dedup_key = (char[]){"no such check"}}));
	return plan.check_count;
}

static void test_identical_health_checks_run_once(void **state)
{
	struct scene scene;

	scene_set(&scene, (struct lb_check){.kind = CHECK_CONNECT});
	assert_int_equal(planned(&scene), 2);
	scene.servers[1][0].ipvs.port = 81;
	assert_int_equal(planned(&scene), 3);
	/* an explicit port makes the checks identical again */
	scene.check.port = 8080;
	assert_int_equal(planned(&scene), 2);
}

static void test_each_distinct_url_gets_its_own_health_check(void **state)
{
	struct check_url urls[] = {{.path = "/a"}, {.path = "/b"}};
	struct scene scene;

	scene_set(&scene, (struct lb_check){.kind = CHECK_HTTP, .urls = urls, .url_count = 2});
	assert_int_equal(planned(&scene), 4);
	urls[1].path = "/a";
	assert_int_equal(planned(&scene), 2);
	urls[1].body_md5 = "00";
	assert_int_equal(planned(&scene), 4);
}

static void test_ldirectord_external_checks_run_once_per_service(void **state)
{
	static const char *const command[] = {"/bin/true", NULL};
	struct scene scene;

	scene_set(&scene, (struct lb_check){.kind = CHECK_EXTERNAL, .command = command});
	/* ldirectord's programs get the service as arguments, keepalived's do not */
	assert_int_equal(planned(&scene), 4);
	scene.check.external_style = EXTERNAL_STYLE_MISC_CHECK;
	assert_int_equal(planned(&scene), 2);
}

static void test_rejects_invalid_regular_expression_in_health_check(void **state)
{
	AUTO_PROBE_PLAN struct probe_plan plan = PROBE_PLAN_INIT;
	struct fault fault = FAULT_INIT;
	struct scene scene;

	scene_set(&scene, (struct lb_check){.kind = CHECK_TEXT, .reply_pattern = "a(b"});
	assert_int_equal(probe_plan_build(&scene.lb_config, &fault, &plan), -EINVAL);
	assert_non_null(strstr(fault.reason, "invalid regular expression \"a(b\""));
}

static struct check_target target_of(struct lb_check *check)
{
	struct check_target target = {.check = check, .port = 8080};

	assert_int_equal(inet_parse("192.0.2.1", &target.service_key.address), 0);
	assert_int_equal(inet_parse("2001:db8::7", &target.real_server_address), 0);
	target.service_key.port = 80;
	return target;
}

static void test_builds_command_line_of_external_check(void **state)
{
	static const char *const command[] = {"/opt/check", "-x", NULL};
	struct lb_check check = {.kind = CHECK_EXTERNAL, .command = command};
	struct check_target target = target_of(&check);
	static const char *const want[] = {"/opt/check",    "-x",  "192.0.2.1", "80",
					   "[2001:db8::7]", "8080"};
	const char **argv;

	assert_int_equal(external_check_build_argv(&target, &argv), 0);
	for (size_t i = 0; i < ARRAY_SIZE(want); i++)
		assert_string_equal(argv[i], want[i]);
	assert_null(argv[ARRAY_SIZE(want)]);
	free(argv);
	check.external_style = EXTERNAL_STYLE_MISC_DYNAMIC;
	check.run_as_user = "root";
	assert_int_equal(external_check_build_argv(&target, &argv), 0);
	assert_string_equal(argv[0], "/usr/bin/setpriv");
	assert_string_equal(argv[3], "0");
	assert_string_equal(argv[7], "/opt/check");
	assert_null(argv[9]);
	free(argv);
	check.run_as_user = "nobody-of-that-name";
	assert_int_equal(external_check_build_argv(&target, &argv), -ESRCH);
}

static void test_external_check_exit_status_sets_state_and_weight(void **state)
{
	static const struct {
		enum external_check_style style;
		int status;
		bool late;
		enum outcome_code want;
		int weight;
	} cases[] = {
		{EXTERNAL_STYLE_LDIRECTORD, 0, false, OUTCOME_OK, -1},
		{EXTERNAL_STYLE_LDIRECTORD, 1 << 8, false, OUTCOME_PROGRAM_FAILED, -1},
		{EXTERNAL_STYLE_LDIRECTORD, 5 << 8, false, OUTCOME_PROGRAM_FAILED, -1},
		{EXTERNAL_STYLE_MISC_CHECK, 5 << 8, false, OUTCOME_PROGRAM_FAILED, -1},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 0, false, OUTCOME_OK, -1},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 1 << 8, false, OUTCOME_PROGRAM_FAILED, -1},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 2 << 8, false, OUTCOME_OK, 0},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 255 << 8, false, OUTCOME_OK, 253},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 0, true, OUTCOME_TIMEOUT, -1},
		{EXTERNAL_STYLE_MISC_DYNAMIC, 9, false, OUTCOME_PROGRAM_FAILED, -1}, /* SIGKILL */
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct lb_check check = {.kind = CHECK_EXTERNAL, .external_style = cases[i].style};
		struct check_target target = {.check = &check};
		struct probe_outcome outcome;

		external_check_exit_to_outcome(&target, cases[i].status, cases[i].late, &outcome);
		assert_int_equal(outcome.code, cases[i].want);
		assert_int_equal(outcome.weight, cases[i].weight);
	}
}

/* setpriv exits with 126 or 127 if it cannot execute the program. */
static void test_external_check_fails_if_its_user_cannot_execute_the_program(void **state)
{
	for (int code = 125; code <= 128; code++) {
		struct lb_check check = {.external_style = EXTERNAL_STYLE_MISC_DYNAMIC};
		struct check_target target = {.check = &check};
		struct probe_outcome outcome;

		external_check_exit_to_outcome(&target, code << 8, false, &outcome);
		assert_int_equal(outcome.weight, code - 2);
		check.run_as_user = "nobody";
		external_check_exit_to_outcome(&target, code << 8, false, &outcome);
		assert_int_equal(outcome.code,
				 code == 126 || code == 127 ? OUTCOME_PROGRAM_FAILED : OUTCOME_OK);
	}
}

/* The director may read the results before the new process has run. */
static void test_restarted_prober_keeps_previous_check_results(void **state)
{
	const struct check_result before[2] = {{.state_known = true, .alive = true}};
	AUTO_PROBE_PLAN struct probe_plan plan = PROBE_PLAN_INIT;
	struct fault fault = FAULT_INIT;
	struct check_result result = before[0];
	struct prober prober;
	struct scene scene;

	scene_set(&scene, (struct lb_check){.kind = CHECK_ON, .interval_ms = 60000});
	assert_int_equal(probe_plan_build(&scene.lb_config, &fault, &plan), 0);
	assert_int_equal(prober_start(&plan, before, &prober, &fault), 0);
	(void)shared_result_read(&prober.results->items[0], &result);
	prober_stop(&prober);
	assert_true(result.state_known && result.alive);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_identical_health_checks_run_once),
		cmocka_unit_test(test_each_distinct_url_gets_its_own_health_check),
		cmocka_unit_test(test_ldirectord_external_checks_run_once_per_service),
		cmocka_unit_test(test_rejects_invalid_regular_expression_in_health_check),
		cmocka_unit_test(test_builds_command_line_of_external_check),
		cmocka_unit_test(test_restarted_prober_keeps_previous_check_results),
		cmocka_unit_test(test_external_check_exit_status_sets_state_and_weight),
		cmocka_unit_test(test_external_check_fails_if_its_user_cannot_execute_the_program),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
