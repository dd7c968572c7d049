// SPDX-License-Identifier: BSD-3-Clause
/* Tests the age of the oldest change that only the source has. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "rsync/state/exposure.h"
#include "rsync/state/node_table.h"

static struct node_table table;
static struct exposure exposure;
static struct node_table_entry *const source = &table.entries[0], *const near = &table.entries[1],
				      *const far = &table.entries[2];

static int setup(void **state)
{
	table = (struct node_table){.count = 3};
	exposure = (struct exposure){.period_count = 0};
	for (uint32_t i = 0; i < table.count; i++)
		table.entries[i] =
			(struct node_table_entry){.node = i + 1, .lineage.position = {3, 77, 0}};
	source->state.role = MESSAGE_ROLE_SOURCE;
	return 0;
}

static void change_at(long long now_s)
{
	source->lineage.position.sequence++;
	source->lineage.last_change_position = source->lineage.position;
	exposure_update(&exposure, &table, now_s);
}

static long long age_at(long long now_s)
{
	exposure_update(&exposure, &table, now_s);
	return exposure_age_s(&exposure, now_s);
}

static void test_most_advanced_target_counts(void **state)
{
	change_at(100);
	change_at(110);
	assert_int_equal(age_at(140), 40);
	near->lineage.position.sequence = 1;
	assert_int_equal(age_at(141), 31);
	far->state.messages_ahead = 2;
	assert_int_equal(age_at(142), 0);
}

static void test_comparison_without_change_is_no_exposure(void **state)
{
	source->lineage.position.sequence = 5;
	assert_int_equal(age_at(100), 0);
	assert_int_equal(age_at(200), 0);
}

static void test_copy_of_another_generation_does_not_count(void **state)
{
	near->lineage.position = (struct sync_position){2, 76, 500};
	change_at(100);
	assert_int_equal(age_at(130), 30);
}

static void test_new_source_starts_again(void **state)
{
	change_at(100);
	source->lineage.position = (struct sync_position){4, 78, 0};
	assert_int_equal(age_at(130), 0);
	change_at(131);
	assert_int_equal(age_at(135), 4);
}

static void test_long_backlog_is_never_understated(void **state)
{
	for (long long second = 1; second <= 1000; second++)
		change_at(second);
	assert_int_equal(age_at(1000), 999);
	for (long long received = 1; received < 1000; received++) {
		near->lineage.position.sequence++;
		assert_in_range(age_at(1000), 1000 - (received + 1), 999);
	}
	near->lineage.position.sequence++;
	assert_int_equal(age_at(1001), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_most_advanced_target_counts, setup),
		cmocka_unit_test_setup(test_comparison_without_change_is_no_exposure, setup),
		cmocka_unit_test_setup(test_copy_of_another_generation_does_not_count, setup),
		cmocka_unit_test_setup(test_new_source_starts_again, setup),
		cmocka_unit_test_setup(test_long_backlog_is_never_understated, setup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
