// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "ocf/readiness_report.h"

#define SEED 20261229U
#define ROUNDS 2000

static void test_only_problems_of_the_worst_level_count(void **state)
{
	struct readiness readiness = {.level = READINESS_READY};
	char text[READINESS_TEXT_MAX];

	assert_string_equal(readiness_format(&readiness, text), "");
	readiness_add_problem(&readiness, READINESS_IMPAIRED, "no route to %s", "::/0");
	assert_string_equal(readiness_format(&readiness, text), "impaired: no route to ::/0");
	readiness_add_problem(&readiness, READINESS_IMPAIRED, "another route");
	assert_string_equal(readiness_format(&readiness, text),
			    "impaired (2 problems): no route to ::/0");
	readiness_add_problem(&readiness, READINESS_UNABLE, "no carrier");
	readiness_add_problem(&readiness, READINESS_ISOLATED, "silent");
	assert_string_equal(readiness_format(&readiness, text), "unable: no carrier");
}

static void test_reports_are_ordered_by_level_then_by_count(void **state)
{
	static const char *const best_first[] = {
		"",
		"impaired: a",
		"impaired (2 problems): a",
		"isolated: a",
		"isolated (9 problems): a",
		"unable: a",
	};

	for (size_t i = 0; i < ARRAY_SIZE(best_first); i++)
		for (size_t k = 0; k < ARRAY_SIZE(best_first); k++) {
			const struct readiness a = readiness_parse(best_first[i]);
			const struct readiness b = readiness_parse(best_first[k]);

			assert_int_equal(readiness_is_better(&a, &b), i < k);
		}
}

static void test_unknown_report_never_counts_as_better(void **state)
{
	static const char *const texts[] = {"draining: a", "impaired", "impaired (0 problems): a",
					    "impaired (-1 problems): a", "impaired (x): a"};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		const struct readiness readiness = readiness_parse(texts[i]);

		assert_int_equal(readiness.level, READINESS_UNABLE);
		assert_string_equal(readiness.reason, texts[i]);
	}
}

static void test_random_reports_keep_their_rank_as_text(void **state)
{
	static const char alphabet[] = "a :()%2";
	unsigned int seed = SEED;

	for (int round = 0; round < ROUNDS; round++) {
		struct readiness written = {.level = READINESS_READY}, read;
		char reason[FAULT_REASON_MAX + 20] = "", text[READINESS_TEXT_MAX];

		for (int i = rand_r(&seed) % (int)sizeof(reason); i-- > 0;)
			reason[i] = alphabet[rand_r(&seed) % (int)(sizeof(alphabet) - 1)];
		for (int i = rand_r(&seed) % 6; i > 0; i--)
			readiness_add_problem(&written, rand_r(&seed) % (READINESS_UNABLE + 1),
					      "%s", reason);
		read = readiness_parse(readiness_format(&written, text));
		assert_int_equal(read.level, written.level);
		assert_int_equal(read.problem_count, written.problem_count);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_problems_of_the_worst_level_count),
		cmocka_unit_test(test_reports_are_ordered_by_level_then_by_count),
		cmocka_unit_test(test_unknown_report_never_counts_as_better),
		cmocka_unit_test(test_random_reports_keep_their_rank_as_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
