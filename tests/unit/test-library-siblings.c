// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "ocf/siblings.h"
#include "scratch.h"

static void test_lists_state_files_of_other_resources_of_same_agent(void **state)
{
	static const char *const files[] = {"vip-web.state", "vip-web.prod.state", "vip-db-1.state",
					    "vip-db-1.lock", "vip-a.state.daemon", "ipvs-lb.state",
					    "vip.lock",	     "vip-state"};
	AUTO_SIBLINGS struct sibling_resources found = SIBLING_RESOURCES_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		scratch_write(*state, files[i], "");
	assert_int_equal(
		siblings_list_by_agent(scratch_path(*state, "vip-web.state"), &found, NULL), 0);
	assert_int_equal(found.count, 2);
	assert_string_equal(found.items[0].name, "db-1");
	assert_string_equal(found.items[1].name, "web.prod");
	assert_string_equal(found.items[1].run_file_path,
			    scratch_path(*state, "vip-web.prod.state"));
}

static void test_state_file_list_is_empty_if_directory_is_missing(void **state)
{
	AUTO_SIBLINGS struct sibling_resources found = SIBLING_RESOURCES_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(
		siblings_list_by_agent(scratch_path(*state, "run/vip-a.state"), &found, &fault), 0);
	assert_int_equal(found.count, 0);
	scratch_write(*state, "run", "");
	assert_int_equal(siblings_list_by_agent(scratch_path(*state, "run/vip-a.state"), &found,
						&fault),
			 -ENOTDIR);
	assert_non_null(strstr(fault.reason, "cannot list"));
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_lists_state_files_of_other_resources_of_same_agent),
		TEST(test_state_file_list_is_empty_if_directory_is_missing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
