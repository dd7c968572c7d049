// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "mysql/ledger/node_state.h"

static void test_traits(void **state)
{
	for (int i = 0; i < STATE_COUNT; i++) {
		const struct state_traits *t = state_traits((enum server_state)i);
		enum server_state found = STATE_COUNT;

		assert_int_equal(state_parse(t->name, &found), 0);
		assert_int_equal(found, i);
		assert_false(t->votes && (i == STATE_FOLLOWING || t->writes));
		assert_int_equal(t->writes, i == STATE_WRITER);
	}
	assert_int_equal(state_parse("master", &(enum server_state){0}), -EINVAL);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_traits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
