// SPDX-License-Identifier: BSD-3-Clause
/* Which evidence shows that an address is released when the API no longer responds. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "cloud/address.h"
#include "cloud/cloud.h"

#define MINUTE 60000000000LL

static const struct deadline passed = {.at_ns = 0};

/* Returns a cloud whose API accepted the release a minute ago, and has not responded since. */
static struct cloud accepted(void)
{
	const long long then = clock_ns(CLOCK_MONOTONIC) - MINUTE;

	return (struct cloud){.deadline = &passed,
			      .last_api_success_at_ns = then,
			      .ip_release_progress = {.request_maybe_accepted = true,
						      .request_accepted = true,
						      .saved_last_api_success_at_ns = then}};
}

static void test_accepted_ip_release_counts_as_done_unless_still_assigned(void **state)
{
	struct cloud cloud = accepted();

	assert_true(address_appears_released(&cloud, METADATA_INCONCLUSIVE, false));
	assert_false(address_appears_released(&cloud, METADATA_LISTS_IP, true));
	cloud.ip_release_progress.request_failed_or_resent = true;
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
}

/* An API that is only slow has not failed, even at the deadline. */
static void test_slow_api_is_not_evidence_of_address_release(void **state)
{
	struct cloud cloud = accepted();

	cloud.last_api_latency_ms = 600000;
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, false));
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
	cloud.ip_release_progress.was_in_metadata = true;
	assert_true(address_appears_released(&cloud, METADATA_LACKS_IP, true));
	cloud.last_api_success_at_ns++; /* it has responded since, and has not confirmed the release */
	assert_false(address_appears_released(&cloud, METADATA_LACKS_IP, true));
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
}

/* The API may refuse the node's new source address. */
static void test_api_error_after_accepted_ip_release_counts_as_released(void **state)
{
	const struct deadline later = deadline_in(60000);
	struct cloud cloud = accepted();

	cloud.deadline = &later;
	cloud.last_api_success_at_ns = cloud.ip_release_progress.saved_last_api_success_at_ns =
		clock_ns(CLOCK_MONOTONIC);
	assert_true(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
}

static void test_address_release_with_lost_response_needs_metadata_proof(void **state)
{
	struct cloud cloud = {.deadline = &passed,
			      .ip_release_progress = {.request_maybe_accepted = true,
						      .was_in_metadata = true}};

	assert_true(address_appears_released(&cloud, METADATA_LACKS_IP, false));
	assert_false(address_appears_released(&cloud, METADATA_LISTS_IP, true));
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
	cloud.ip_release_progress = (struct ip_release_progress){.request_maybe_accepted = true};
	assert_false(address_appears_released(&cloud, METADATA_LACKS_IP, true));
	cloud.ip_release_progress = (struct ip_release_progress){.was_in_metadata = true};
	assert_false(address_appears_released(&cloud, METADATA_LACKS_IP, true));
}

static void test_address_still_listed_in_metadata_is_not_released(void **state)
{
	struct cloud cloud = accepted();

	cloud.ip_release_progress.was_in_metadata = cloud.ip_release_progress.still_in_metadata =
		true;
	assert_false(address_appears_released(&cloud, METADATA_INCONCLUSIVE, true));
	assert_true(address_appears_released(&cloud, METADATA_LACKS_IP, true));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_address_still_listed_in_metadata_is_not_released),
		cmocka_unit_test(test_accepted_ip_release_counts_as_done_unless_still_assigned),
		cmocka_unit_test(test_slow_api_is_not_evidence_of_address_release),
		cmocka_unit_test(test_api_error_after_accepted_ip_release_counts_as_released),
		cmocka_unit_test(test_address_release_with_lost_response_needs_metadata_proof),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
