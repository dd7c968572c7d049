// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "mysql/watcher/output.h"

#define SECOND 1000000000LL

static void test_formats_copy_progress_with_size_and_rate(void **state)
{
	static const struct {
		struct copy_progress progress;
		const char *words;
	} rows[] = {
		{{.bytes_done = 1200000000, .bytes_total = 3400000000LL},
		 "1.2 of 3.4 GB (35 %), 600.0 MB/s"},
		{{.bytes_done = 900, .bytes_total = 0}, "900.0 B, 450.0 B/s"},
		{{.bytes_done = 5000, .bytes_total = 4000}, "5.0 of 4.0 kB (100 %), 2.5 kB/s"},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		progress_print(&rows[i].progress, 2 * SECOND, &text);
		assert_string_equal(text.data, rows[i].words);
	}
}

static void test_copy_progress_logging_is_rate_limited(void **state)
{
	struct copy_progress progress = {.bytes_total = 100};

	assert_false(progress_log_is_due(&progress, SECOND));
	progress.bytes_done = 10;
	assert_true(progress_log_is_due(&progress, SECOND));
	assert_false(progress_log_is_due(&progress, 2 * SECOND));
	assert_true(progress_log_is_due(&progress, 11 * SECOND));
	progress.bytes_done = 25;
	assert_true(progress_log_is_due(&progress, 12 * SECOND));
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_formats_copy_progress_with_size_and_rate),
		cmocka_unit_test(test_copy_progress_logging_is_rate_limited),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
