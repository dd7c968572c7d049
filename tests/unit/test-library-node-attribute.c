// SPDX-License-Identifier: BSD-3-Clause
/*
 * No cluster is running, so the tool fails or is missing. Either way, the error message must name
 * the tool.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cluster/node_attribute.h"

static void expect_fault(int r, const struct fault *fault, enum fault_kind kind)
{
	assert_true(r < 0);
	assert_int_equal(fault->kind, kind);
	/* In a package build Pacemaker is not installed, and the program cannot be started. */
	assert_non_null(strstr(fault->reason, "/usr/sbin/attrd_updater"));
	assert_null(strchr(fault->reason, '\n'));
}

static void test_failed_node_attribute_update_reports_error_or_timeout(void **state)
{
	struct deadline deadline = deadline_in(10000);
	struct fault fault = FAULT_INIT;

	expect_fault(node_attribute_set("no-such-name", "5", &deadline, &fault), &fault,
		     FAULT_GENERIC);
	fault = FAULT_INIT;
	expect_fault(node_attribute_set("no-such-name", NULL, &deadline, &fault), &fault,
		     FAULT_GENERIC);
	deadline = deadline_in(0);
	fault = FAULT_INIT;
	expect_fault(node_attribute_set("no-such-name", "5", &deadline, &fault), &fault,
		     access("/usr/sbin/attrd_updater", X_OK) ? FAULT_GENERIC : FAULT_TIMEOUT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_failed_node_attribute_update_reports_error_or_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
