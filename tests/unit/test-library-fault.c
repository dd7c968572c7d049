// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"

static void test_fault_set_stores_kind_and_reason(void **state)
{
	struct fault fault = FAULT_INIT;

	assert_int_equal(fault.kind, FAULT_NONE);
	assert_string_equal(fault.reason, "");
	assert_int_equal(fault_set(&fault, FAULT_PERM, -EPERM, "%s needs %d", "it", 7), -EPERM);
	assert_int_equal(fault.kind, FAULT_PERM);
	assert_string_equal(fault.reason, "it needs 7");
	assert_int_equal(fault_set(&fault, FAULT_ARGS, 0, "a later one"), 0);
	assert_int_equal(fault.kind, FAULT_ARGS);
	assert_string_equal(fault.reason, "a later one");
	assert_int_equal(fault_set(NULL, FAULT_ARGS, -EIO, "no such device"), -EIO);
}

static void test_fault_set_concat_joins_strings_into_one_line_reason(void **state)
{
	const char *const pieces[] = {"192.0.2.1", " is not\n", "here", NULL};
	struct fault fault = FAULT_INIT;

	assert_int_equal(fault_set_concat(&fault, FAULT_GENERIC, -EIO, pieces), -EIO);
	assert_int_equal(fault.kind, FAULT_GENERIC);
	assert_string_equal(fault.reason, "192.0.2.1 is not here");
	assert_int_equal(fault_set_concat(NULL, FAULT_ARGS, -EIO, pieces), -EIO);
}

static void test_fault_reason_is_sanitized_to_one_line(void **state)
{
	struct fault fault = FAULT_INIT;

	(void)fault_set(&fault, FAULT_GENERIC, -EIO,
			"a\nb\rc\x01"
			"d\xff"
			"e\n\n");
	assert_string_equal(fault.reason, "a b c d?e");
}

static void test_long_fault_reason_is_cut_between_characters(void **state)
{
	struct fault fault = FAULT_INIT;
	char text[2 * FAULT_REASON_MAX + 1] = "";

	memset(text, 'x', sizeof(text) - 1);
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", text);
	assert_int_equal(strlen(fault.reason), FAULT_REASON_MAX - 1);
	/* 255 bytes hold 127 and a half of these; the half must be dropped. */
	for (size_t i = 0; i + 1 < sizeof(text); i += 2)
		memcpy(text + i, "é", 2);
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", text);
	assert_int_equal(strlen(fault.reason), FAULT_REASON_MAX - 2);
	assert_memory_equal(fault.reason, text, FAULT_REASON_MAX - 2);
}

static void test_fault_prefix_is_prepended_to_reason(void **state)
{
	struct fault fault = FAULT_INIT;
	char text[2 * FAULT_REASON_MAX + 1] = "";

	fault_prepend(&fault, "ignored: ");
	assert_int_equal(fault.kind, FAULT_NONE);
	assert_string_equal(fault.reason, "");
	fault_prepend(NULL, "ignored: ");
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "it broke");
	fault_prepend(&fault, "%s, ", "inside\n");
	fault_prepend(&fault, "outside, ");
	assert_string_equal(fault.reason, "outside, inside , it broke");
	memset(text, 'x', sizeof(text) - 1);
	fault_prepend(&fault, "%s", text);
	assert_int_equal(strlen(fault.reason), FAULT_REASON_MAX - 1);
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", text);
	fault_prepend(&fault, "before ");
	assert_int_equal(strlen(fault.reason), FAULT_REASON_MAX - 1);
	assert_memory_equal(fault.reason, "before xxx", 10);
}

static void test_fault_errno_appends_error_text_unless_zero(void **state)
{
	struct fault fault = FAULT_INIT;

	assert_int_equal(fault_set_errno(&fault, 0, "cannot open %s", "a"), 0);
	assert_int_equal(fault.kind, FAULT_NONE);
	assert_int_equal(fault_set_errno(&fault, -EACCES, "cannot open %s", "%s"), -EACCES);
	assert_int_equal(fault.kind, FAULT_GENERIC);
	assert_string_equal(fault.reason, "cannot open %s: Permission denied");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_fault_errno_appends_error_text_unless_zero),
		cmocka_unit_test(test_fault_set_stores_kind_and_reason),
		cmocka_unit_test(test_fault_set_concat_joins_strings_into_one_line_reason),
		cmocka_unit_test(test_fault_reason_is_sanitized_to_one_line),
		cmocka_unit_test(test_long_fault_reason_is_cut_between_characters),
		cmocka_unit_test(test_fault_prefix_is_prepended_to_reason),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
