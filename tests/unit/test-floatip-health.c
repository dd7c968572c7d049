// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "floatip/health.h"

#define GRACE 300000
#define INTERVAL 60000

/* Every combination that the agent can observe, and the resulting state. */
static void test_derives_resource_state_from_api_and_metadata(void **state)
{
	static const struct {
		enum metadata_ip_presence metadata;
		enum health_api_result api;
		bool was_assigned_here;
		long long last_response_age_ms;
		int result;
		enum role_state wanted;
	} rows[] = {
		/* The API has answered, which overrides everything else. */
		{METADATA_INCONCLUSIVE, HEALTH_API_ASSIGNED_HERE, false, -1, 0, ROLE_ACTIVE},
		{METADATA_INCONCLUSIVE, HEALTH_API_ASSIGNED_HERE, false, 10, 0, ROLE_ACTIVE},
		{METADATA_INCONCLUSIVE, HEALTH_API_ASSIGNED_HERE, true, 10, 0, ROLE_ACTIVE},
		{METADATA_LACKS_IP, HEALTH_API_ASSIGNED_HERE, false, 10, 0, ROLE_ACTIVE},
		{METADATA_LISTS_IP, HEALTH_API_ASSIGNED_HERE, true, GRACE + 1, 0, ROLE_ACTIVE},
		{METADATA_INCONCLUSIVE, HEALTH_API_NOT_ASSIGNED_HERE, true, 10, 0, ROLE_ABSENT},
		{METADATA_INCONCLUSIVE, HEALTH_API_NOT_ASSIGNED_HERE, false, -1, 0, ROLE_ABSENT},
		{METADATA_LISTS_IP, HEALTH_API_NOT_ASSIGNED_HERE, true, 10, 0, ROLE_ABSENT},
		{METADATA_LACKS_IP, HEALTH_API_NOT_ASSIGNED_HERE, true, 10, 0, ROLE_ABSENT},
		/*
		 * The API was not queried: its last result is recent, and the metadata service
		 * agrees.
		 */
		{METADATA_LISTS_IP, HEALTH_API_NOT_QUERIED, true, 10, 0, ROLE_ACTIVE},
		{METADATA_INCONCLUSIVE, HEALTH_API_NOT_QUERIED, true, 10, 0, ROLE_ACTIVE},
		{METADATA_INCONCLUSIVE, HEALTH_API_NOT_QUERIED, false, 10, 0, ROLE_ABSENT},
		{METADATA_LACKS_IP, HEALTH_API_NOT_QUERIED, false, 10, 0, ROLE_ABSENT},
		/* The API fails, but the metadata service shows the address here. */
		{METADATA_LISTS_IP, HEALTH_API_FAILED, false, -1, 0, ROLE_ACTIVE_DEGRADED},
		{METADATA_LISTS_IP, HEALTH_API_FAILED, true, GRACE + 1, 0, ROLE_ACTIVE_DEGRADED},
		{METADATA_LISTS_IP, HEALTH_API_FAILED, false, 10, 0, ROLE_ACTIVE},
		/* The API fails, and its last result remains valid during the grace period. */
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, true, 0, 0, ROLE_ACTIVE_DEGRADED},
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, true, GRACE, 0, ROLE_ACTIVE_DEGRADED},
		{METADATA_LACKS_IP, HEALTH_API_FAILED, true, 10, 0, ROLE_ACTIVE_DEGRADED},
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, false, 10, 0, ROLE_ABSENT},
		{METADATA_LACKS_IP, HEALTH_API_FAILED, false, 10, 0, ROLE_ABSENT},
		/* There is no result on which a change could rely. */
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, true, GRACE + 1, HEALTH_IP_OWNER_UNKNOWN,
		 0},
		{METADATA_LACKS_IP, HEALTH_API_FAILED, true, GRACE + 1, HEALTH_IP_OWNER_UNKNOWN, 0},
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, false, GRACE + 1,
		 HEALTH_IP_OWNER_UNKNOWN, 0},
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, false, -1, HEALTH_IP_OWNER_UNKNOWN, 0},
		{METADATA_INCONCLUSIVE, HEALTH_API_FAILED, true, -1, HEALTH_IP_OWNER_UNKNOWN, 0},
		{METADATA_LACKS_IP, HEALTH_API_FAILED, false, -1, HEALTH_IP_OWNER_UNKNOWN, 0},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct health_observation view = {
			.metadata_result = rows[i].metadata,
			.api_result = rows[i].api,
			.assigned_or_requested = rows[i].was_assigned_here,
			.api_response_age_ms = rows[i].last_response_age_ms,
			.api_grace_ms = GRACE,
		};
		enum role_state reached = ROLE_FAILED;

		assert_int_equal(floatip_decide_role_state(&view, &reached), rows[i].result);
		assert_int_equal(reached, rows[i].result ? ROLE_FAILED : rows[i].wanted);
	}
}

/* However long the API fails, a monitor fails only if the metadata service has dropped the address. */
static void test_monitor_keeps_last_result_until_it_is_contradicted(void **state)
{
	struct health_observation view = {.api_result = HEALTH_API_FAILED,
					  .metadata_result = METADATA_LACKS_IP,
					  .assigned_or_requested = true,
					  .keeps_last_result = true,
					  .api_response_age_ms = GRACE + 1,
					  .api_grace_ms = GRACE};
	enum role_state reached = ROLE_FAILED;

	assert_int_equal(floatip_decide_role_state(&view, &reached), 0);
	assert_int_equal(reached, ROLE_ACTIVE_DEGRADED);
	view.was_in_metadata = true;
	assert_int_equal(floatip_decide_role_state(&view, &reached), HEALTH_IP_OWNER_UNKNOWN);
	view.assigned_or_requested = false;
	assert_int_equal(floatip_decide_role_state(&view, &reached), 0);
	assert_int_equal(reached, ROLE_ABSENT);
	view.assigned_or_requested = true;
	view.metadata_result = METADATA_INCONCLUSIVE;
	assert_int_equal(floatip_decide_role_state(&view, &reached), 0);
	assert_int_equal(reached, ROLE_ACTIVE_DEGRADED);
}

/* With a grace period of 0, a start or stop tolerates no API failure. */
static void test_zero_api_grace_tolerates_no_api_failure(void **state)
{
	const struct health_observation view = {.api_result = HEALTH_API_FAILED,
						.metadata_result = METADATA_INCONCLUSIVE,
						.assigned_or_requested = true,
						.api_response_age_ms = 0};
	enum role_state reached = ROLE_FAILED;

	assert_int_equal(floatip_decide_role_state(&view, &reached), HEALTH_IP_OWNER_UNKNOWN);
}

static void test_monitor_skips_api_if_last_answer_is_recent_and_not_contradicted(void **state)
{
	static const struct {
		enum metadata_ip_presence metadata;
		bool was_assigned_here;
		long long last_response_age_ms;
		bool needs, expects;
	} rows[] = {
		{METADATA_INCONCLUSIVE, false, -1, true, false},
		{METADATA_INCONCLUSIVE, true, -1, true, true},
		{METADATA_INCONCLUSIVE, true, 0, false, true},
		{METADATA_INCONCLUSIVE, true, INTERVAL - 1, false, true},
		{METADATA_INCONCLUSIVE, true, INTERVAL, true, true},
		{METADATA_INCONCLUSIVE, false, 0, false, false},
		{METADATA_LISTS_IP, true, 0, false, true},
		{METADATA_LISTS_IP, true, INTERVAL, true, true},
		{METADATA_LISTS_IP, false, 0, true, true},
		{METADATA_LISTS_IP, false, -1, true, true},
		{METADATA_LACKS_IP, true, 0, true, false},
		{METADATA_LACKS_IP, false, 0, false, false},
		{METADATA_LACKS_IP, false, -1, true, false},
		{METADATA_LACKS_IP, false, INTERVAL, true, false},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct health_observation view = {
			.metadata_result = rows[i].metadata,
			.assigned_or_requested = rows[i].was_assigned_here,
			.api_response_age_ms = rows[i].last_response_age_ms};

		assert_int_equal(health_needs_api_query(&view, INTERVAL), rows[i].needs);
		assert_int_equal(health_expects_assigned_here(&view), rows[i].expects);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_derives_resource_state_from_api_and_metadata),
		cmocka_unit_test(test_monitor_keeps_last_result_until_it_is_contradicted),
		cmocka_unit_test(test_zero_api_grace_tolerates_no_api_failure),
		cmocka_unit_test(
			test_monitor_skips_api_if_last_answer_is_recent_and_not_contradicted),
	};

	return cmocka_run_group_tests_name("floatip-health", tests, NULL, NULL);
}
