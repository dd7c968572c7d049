// SPDX-License-Identifier: BSD-3-Clause
/*
 * rise, fall and init_fail of ocf:quorate:track.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "track/config.h"

/* Each character is one result, and the state after it. */
static void expect(const struct track_config *config, const char *results, const char *states)
{
	struct track_health health = {.has_result = false};
	char seen[32] = "";

	for (size_t i = 0; results[i]; i++) {
		health = track_health_add_result(config, health, results[i] == '1');
		seen[i] = health.passing ? '1' : '0';
	}
	assert_string_equal(seen, states);
}

static void test_first_script_result_sets_initial_state(void **state)
{
	const struct track_config config = {.rise = 3, .fall = 2};

	expect(&config, "1", "1");
	expect(&config, "0111", "0001");
}

static void test_rise_and_fall_count_only_consecutive_results(void **state)
{
	expect(&(struct track_config){.rise = 3, .fall = 2}, "10101001101110", "11111100000011");
	expect(&(struct track_config){.rise = 1, .fall = 1}, "101100", "101100");
}

static void test_init_fail_reports_failure_until_rise_count_is_reached(void **state)
{
	expect(&(struct track_config){.rise = 3, .fall = 1, .init_fail = true}, "1111", "0011");
	expect(&(struct track_config){.rise = 1, .fall = 1, .init_fail = true}, "10", "10");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_first_script_result_sets_initial_state),
		cmocka_unit_test(test_rise_and_fall_count_only_consecutive_results),
		cmocka_unit_test(test_init_fail_reports_failure_until_rise_count_is_reached),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
