// SPDX-License-Identifier: BSD-3-Clause

#include <limits.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/deadline.h"

static void test_deadline_expires_on_time(void **state)
{
	struct deadline deadline = deadline_in(150);
	int left = deadline_left_ms(&deadline);

	assert_in_range(left, 1, 150);
	assert_false(deadline_passed(&deadline));
	assert_int_equal(poll(NULL, 0, left), 0);
	assert_true(deadline_passed(&deadline));
	assert_int_equal(deadline_left_ms(&deadline), 0);
	deadline = deadline_in(0);
	assert_true(deadline_passed(&deadline));
	deadline = deadline_in(-5000);
	assert_int_equal(deadline_left_ms(&deadline), 0);
}

/* Rounding down would cause a busy loop during the last fraction of a millisecond. */
static void test_time_left_until_deadline_rounds_up(void **state)
{
	struct deadline deadline = {.at_ns = clock_ns(CLOCK_MONOTONIC) + 900000};

	assert_int_equal(deadline_left_ms(&deadline), 1);
}

static void test_distant_deadline_does_not_overflow(void **state)
{
	struct deadline deadline = deadline_in(10LL * INT_MAX);

	assert_int_equal(deadline_left_ms(&deadline), INT_MAX);
	deadline = deadline_in(LLONG_MAX);
	assert_false(deadline_passed(&deadline));
	assert_int_equal(deadline_left_ms(&deadline), INT_MAX);
	deadline = deadline_in(LLONG_MIN);
	assert_true(deadline_passed(&deadline));
}

static void test_nested_deadline_is_capped_by_parent(void **state)
{
	const struct deadline whole = deadline_in(60000);
	struct deadline part = deadline_capped(&whole, 1000);

	assert_in_range(deadline_left_ms(&part), 1, 1000);
	part = deadline_capped(&whole, 120000);
	assert_true(part.at_ns == whole.at_ns);
	part = deadline_capped(&whole, LLONG_MAX);
	assert_true(part.at_ns == whole.at_ns);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_deadline_expires_on_time),
		cmocka_unit_test(test_time_left_until_deadline_rounds_up),
		cmocka_unit_test(test_distant_deadline_does_not_overflow),
		cmocka_unit_test(test_nested_deadline_is_capped_by_parent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
