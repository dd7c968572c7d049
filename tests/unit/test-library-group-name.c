// SPDX-License-Identifier: BSD-3-Clause
/*
 * The name of a resource's process group: nodes of an older release form the same one, byte for byte, and
 * two resources never share one.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/attr.h"
#include "cluster/peers.h"

#define TEN "0123456789"
#define FORTY TEN TEN TEN TEN
#define HUNDRED FORTY FORTY TEN TEN

static const struct row {
	const char *agent, *resource, *want;
} rows[] = {
	{"ipvs", "web", "ipvs/web"},
	{"rsync", "web", "rsync/web"},
	{"mysql", "db", "mysql/db"},
	{"ipvs", HUNDRED, "ipvs/" HUNDRED},
	{"rsync", HUNDRED, "rsync/" HUNDRED},
	{"rsync", HUNDRED "x", "rsync/" FORTY FORTY "-99d15cdde4fc1fbf"},
};

static void test_derives_cpg_group_name_from_agent_and_resource(void **state)
{
	char name[CPG_GROUP_NAME_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		cpg_group_name(rows[i].agent, rows[i].resource, name);
		assert_string_equal(name, rows[i].want);
	}
}

static void test_long_cpg_group_names_do_not_collide(void **state)
{
	char one[CPG_GROUP_NAME_MAX], other[CPG_GROUP_NAME_MAX];

	cpg_group_name("ipvs", HUNDRED "-inside", one);
	cpg_group_name("ipvs", HUNDRED "-outside", other);
	assert_string_not_equal(one, other);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_derives_cpg_group_name_from_agent_and_resource),
		cmocka_unit_test(test_long_cpg_group_names_do_not_collide),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
