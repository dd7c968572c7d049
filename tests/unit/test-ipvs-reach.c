// SPDX-License-Identifier: BSD-3-Clause
/* Which virtual services count against a node's readiness, and for how long. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "ipvs/director/generation.h"
#include "ipvs/director/unserved.h"
#include "ipvs/reach.h"

/* Counts the unserved services if the first of two servers is down, and the second is in that state. */
static long long count_unserved(struct server_state second, int weight, unsigned int conditions)
{
	struct lb_server servers[] = {{.id = 0, .ipvs.weight = weight},
				      {.id = 1, .ipvs.weight = weight}};
	struct lb_service service = {.ipvs.key = {.family = AF_INET, .fwmark = 7},
				     .servers = servers,
				     .server_count = 2,
				     .quorum_weight = 1};
	struct server_state states[] = {{.was_up = true}, second};
	const struct config_generation generation = {
		.lb_config = {.services = &service, .service_count = 1}, .server_states = states};

	states[0].alive_changed_at = clock_ns(CLOCK_MONOTONIC) - 60 * NS_PER_SEC;
	states[1].alive_changed_at += states[0].alive_changed_at;
	return find_unserved_services(&generation, conditions).unserved_count;
}

static void test_only_failed_servers_make_a_service_unserved(void **state)
{
	const struct server_state down = {.was_up = true}, never_up = {.was_up = false};
	const struct server_state just_failed = {.alive_changed_at = 59 * NS_PER_SEC};

	assert_int_equal(count_unserved(down, 1, FAILURE_SETTLED | FAILURE_AFTER_SUCCESS), 1);
	assert_int_equal(count_unserved((struct server_state){.alive = true}, 1, 0), 0);
	assert_int_equal(count_unserved((struct server_state){.override = OVERRIDE_DRAIN}, 1, 0),
			 0);
	assert_int_equal(count_unserved(down, 0, 0), 0);
	assert_int_equal(count_unserved(just_failed, 1, 0), 1);
	assert_int_equal(count_unserved(just_failed, 1, FAILURE_SETTLED), 0);
	assert_int_equal(count_unserved(never_up, 1, FAILURE_SETTLED), 1);
	assert_int_equal(count_unserved(never_up, 1, FAILURE_AFTER_SUCCESS), 0);
}

static void test_reachable_server_serves_with_fail_open(void **state)
{
	struct lb_server server = {.ipvs.weight = 1};
	struct lb_service service = {.ipvs.key = {.family = AF_INET, .fwmark = 7},
				     .servers = &server,
				     .server_count = 1,
				     .quorum_weight = 1};
	struct server_state failed = {.reachable = true};
	const struct config_generation generation = {
		.lb_config = {.services = &service, .service_count = 1}, .server_states = &failed};

	assert_int_equal(find_unserved_services(&generation, 0).unserved_count, 1);
	service.fails_open = true;
	assert_int_equal(find_unserved_services(&generation, 0).unserved_count, 0);
	failed.reachable = false;
	assert_int_equal(find_unserved_services(&generation, 0).unserved_count, 1);
}

static void test_better_result_counts_only_after_it_has_lasted(void **state)
{
	const struct reach_report down = {.unserved_count = 1, .settle_time_ms = 30000};
	const struct reach_report up = {.unserved_count = 0};
	const struct {
		long long second;
		const struct reach_report *result;
		long long want;
	} steps[] = {{1, &up, 0},   {2, &down, 1}, {100, &up, 1}, {120, &down, 1},
		     {125, &up, 1}, {154, &up, 1}, {155, &up, 0}, {156, &down, 1}};
	struct reach_history history = {.checked_at_ms = 0};

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		reach_history_update(&history, steps[i].result, steps[i].second * 1000);
		assert_int_equal(history.report.unserved_count, steps[i].want);
	}
}

static void test_servers_that_start_with_the_node_count_immediately(void **state)
{
	const struct reach_report down = {.unserved_count = 1}, up = {.unserved_count = 0};
	struct reach_history history = {.checked_at_ms = 0}, late;

	reach_history_update(&history, &down, 1000);
	reach_history_update(&history, &down, 3000);
	late = history;
	reach_history_update(&history, &up, 5000);
	assert_int_equal(history.report.unserved_count, 0);
	reach_history_update(&history, &down, 7000);
	reach_history_update(&history, &up, 9000);
	assert_int_equal(history.report.unserved_count, 1);
	reach_history_update(&late, &up, 1000 + REACH_STARTUP_MS);
	assert_int_equal(late.report.unserved_count, 1);
}

static void test_report_survives_its_text_form(void **state)
{
	const struct reach_report report = {2, 21000, true, "tcp 192.0.2.10:80", ""};
	AUTO_BUF struct buf text = BUF_INIT;
	struct reach_report parsed;

	reach_report_format(&report, &text);
	assert_string_equal(text.data, "2 21000 1 tcp 192.0.2.10:80\n");
	assert_true(reach_report_parse(text.data, &parsed));
	assert_int_equal(parsed.unserved_count, 2);
	assert_int_equal(parsed.settle_time_ms, 21000);
	assert_true(parsed.needs_active_node);
	assert_string_equal(parsed.first_unserved, report.first_unserved);
	assert_false(reach_report_parse("2 21000 1", &parsed));
	assert_false(reach_report_parse("unknown request", &parsed));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_failed_servers_make_a_service_unserved),
		cmocka_unit_test(test_reachable_server_serves_with_fail_open),
		cmocka_unit_test(test_better_result_counts_only_after_it_has_lasted),
		cmocka_unit_test(test_servers_that_start_with_the_node_count_immediately),
		cmocka_unit_test(test_report_survives_its_text_form),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
