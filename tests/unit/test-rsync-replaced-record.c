// SPDX-License-Identifier: BSD-3-Clause
/* Tests the source's record of replaced files: its format, and that its bound loses no path. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "rsync/state/replaced.h"

/* Parses a record whose fields end with '|'. */
static int parse(struct replaced_files *replaced, const char *text)
{
	char bytes[128];
	size_t length = 0;

	for (; text[length]; length++)
		bytes[length] = (char)(text[length] == '|' ? '\0' : text[length]);
	return replaced_list_parse(replaced, bytes, length);
}

static void test_file_inherits_replacement_time_of_its_directory(void **state)
{
	struct replaced_files r = {.top_dir_replaced_at = 0};

	assert_int_equal(parse(&r, "replaced 1|10|30|app|20|app/old|40|app/new|"), 0);
	assert_false(r.scanning);
	assert_int_equal(replaced_list_latest_time(&r, "application"), 10);
	assert_int_equal(replaced_list_latest_time(&r, "app/old/file"), 30);
	assert_int_equal(replaced_list_latest_time(&r, "app/new/file"), 40);
	changes_clear(&r.paths);
}

static void test_malformed_replaced_file_records_are_rejected(void **state)
{
	struct replaced_files r = {.top_dir_replaced_at = 0};

	assert_int_equal(parse(&r, "replaced 1|10"), -EBADMSG);
	assert_int_equal(parse(&r, "replaced 2|10|"), -EBADMSG);
	assert_int_equal(parse(&r, "replaced 1|10|20|"), -EBADMSG);
	assert_int_equal(parse(&r, "replaced 1|10|20|../app|"), -EBADMSG);
	assert_int_equal(parse(&r, "scanning 1|10|"), 0);
	assert_true(r.scanning);
}

static void test_overflowing_replaced_file_list_reports_actual_time_or_later(void **state)
{
	const int count = 3 * REPLACED_PATHS_MAX;
	struct replaced_files r = {.top_dir_replaced_at = 0};
	char path[16];

	for (int i = 1; i <= count; i++) {
		(void)snprintf(path, sizeof(path), "%d", i);
		replaced_list_add(&r, path, i);
	}
	for (int i = 1; i <= count; i++) {
		(void)snprintf(path, sizeof(path), "%d", i);
		assert_true(replaced_list_latest_time(&r, path) >= i);
	}
	assert_in_range(replaced_list_latest_time(&r, "other"), 1,
			count - REPLACED_PATHS_MAX / 2 + 1);
	changes_clear(&r.paths);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_file_inherits_replacement_time_of_its_directory),
		cmocka_unit_test(test_malformed_replaced_file_records_are_rejected),
		cmocka_unit_test(test_overflowing_replaced_file_list_reports_actual_time_or_later),
	};

	return cmocka_run_group_tests_name("rsync-replaced-record", tests, NULL, NULL);
}
