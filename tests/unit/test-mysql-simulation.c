// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs histories of a simulated cluster (tests/simulation/world.h). No acknowledged commit may be lost, and the
 * cluster must serve again without a command.
 *
 * HISTORIES sets their number, and SEED the first seed. With HISTORIES=1, every step is printed. The run
 * ends after VIOLATIONS (1) histories have failed.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/num.h"
#include "mysql/config.h"
#include "tests/simulation/history.h"

#define SAMPLE_SIZE 1500

static long long setting(const char *name, long long fallback)
{
	const char *text = getenv(name);
	long long value = fallback;

	if (text)
		assert_int_equal(num_parse(text, 0, INT64_MAX / 2, &value), 0);
	return value;
}

static void test_histories_lose_no_commit_and_recover(void **state)
{
	const long long first = setting("SEED", 0), count = setting("HISTORIES", SAMPLE_SIZE);
	struct history_counts counts = {.faults = 0};
	long long violations = 0;

	for (long long seed = first; seed < first + count; seed++) {
		const char *violation = history_run((uint64_t)seed, count == 1, &counts);

		if (!violation)
			continue;
		print_error("%s; replay it with SEED=%lld HISTORIES=1\n", violation, seed);
		if (++violations >= setting("VIOLATIONS", 1))
			break;
	}
	assert_int_equal(violations, 0);
	print_message(
		"%lld histories: %lld faults, %lld commits, %lld epochs, %lld served without a node\n",
		count, counts.faults, counts.acknowledged_commits, counts.epochs,
		counts.services_without_lost_node);
	if (count >= SAMPLE_SIZE)
		assert_true(counts.faults > count && counts.acknowledged_commits > 5 * count &&
			    counts.epochs > count / 2 &&
			    counts.services_without_lost_node > count / 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_histories_lose_no_commit_and_recover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
