// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/attr.h"
#include "rsync/state/churn.h"

static void add_files(struct churn *churn, int set, const char *directory, int count)
{
	char path[64];

	for (int i = 0; i < count; i++) {
		(void)snprintf(path, sizeof(path), "%s/%d-%d", directory, set, i);
		churn_add(churn, set, path, 4096);
	}
}

static void test_a_single_deletion_is_not_churn(void **state)
{
	AUTO_FREE struct churn *churn = calloc(1, sizeof(*churn));

	add_files(churn, 0, "/html/uploads", 100000);
	assert_int_equal(churn_highest_score(churn), 0);
}

/* The deletion has many more files than the table has slots, and takes as much space as the sessions. */
static void test_churn_is_found_around_a_large_deletion(void **state)
{
	AUTO_FREE struct churn *churn = calloc(1, sizeof(*churn));
	uint64_t highest;

	for (int set = 0; set < 1000; set++) {
		add_files(churn, set, "/html/sessions", 100);
		churn_add(churn, set, "/html/debug.log", 400000);
		if (set == 500)
			add_files(churn, set, "/html/uploads", 100000);
	}
	highest = churn_highest_score(churn);
	assert_true(churn_score(churn, "/html/sessions/999-0") > highest / 2);
	assert_true(churn_score(churn, "/html/debug.log") > highest / 2);
	assert_true(churn_score(churn, "/html/uploads/500-0") < highest / 1000);
	assert_true(churn_score(churn, "/html/index.php") < highest / 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_single_deletion_is_not_churn),
		cmocka_unit_test(test_churn_is_found_around_a_large_deletion),
	};

	return cmocka_run_group_tests_name("rsync-churn", tests, NULL, NULL);
}
