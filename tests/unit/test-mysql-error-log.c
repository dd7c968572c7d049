// SPDX-License-Identifier: BSD-3-Clause
/* Extracting from the error log why a server exited during startup. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "mysql/server/process.h"

static void expect(const char *text, const char *wanted)
{
	char reason[ERROR_LOG_REASON_MAX];

	error_log_find_exit_reason(text, reason);
	assert_string_equal(reason, wanted);
}

static void reports_last_error(void **state)
{
	expect("", "");
	expect("2026-01-01 0:00:00 0 [Note] ready\n", "");
	expect("x [ERROR] Could not open mysql.plugin table\nx [ERROR] unknown variable 'a=1'\n"
	       "x [ERROR] Aborting\n",
	       "unknown variable 'a=1'");
	expect("x [ERROR] without a line's end", "without a line's end");
}

static void falls_back_to_shutdown_notice(void **state)
{
	expect("x [ERROR] Aborting\n", "Aborting");
}

static void skips_follow_up_errors(void **state)
{
	expect("0 [ERROR] InnoDB: Unable to lock ./ibdata1 error: 11\n"
	       "0 [ERROR] Plugin 'InnoDB' init function returned error.\n"
	       "0 [ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed.\n"
	       "0 [ERROR] Unknown/unsupported storage engine: InnoDB\n"
	       "0 [ERROR] Aborting\n",
	       "InnoDB: Unable to lock ./ibdata1 error: 11");
}

static void log_name_without_extension_gets_err_suffix(void **state)
{
	char path[PATH_MAX];

	error_log_resolve_path("/var/log/my.d/error", path);
	assert_string_equal(path, "/var/log/my.d/error.err");
	error_log_resolve_path("/var/log/mysql/error.log", path);
	assert_string_equal(path, "/var/log/mysql/error.log");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reports_last_error),
		cmocka_unit_test(falls_back_to_shutdown_notice),
		cmocka_unit_test(log_name_without_extension_gets_err_suffix),
		cmocka_unit_test(skips_follow_up_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
