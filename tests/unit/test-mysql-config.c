// SPDX-License-Identifier: BSD-3-Clause
/* Node names in the lists that Pacemaker passes. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/fault.h"
#include "mysql/config.h"

static void node_list_matches_only_whole_names(void **state)
{
	assert_true(name_list_contains("db", "db"));
	assert_true(name_list_contains("db2 db", "db"));
	assert_true(name_list_contains(" db  db2 ", "db2"));
	assert_false(name_list_contains("db2", "db"));
	assert_false(name_list_contains("old-db", "db"));
	assert_false(name_list_contains("db", "db2"));
	assert_false(name_list_contains("db.example.com", "db"));
}

static void empty_node_list_matches_no_name(void **state)
{
	assert_false(name_list_contains(NULL, "db"));
	assert_false(name_list_contains("", "db"));
	assert_false(name_list_contains("db", ""));
}

/*
 * Cloud host names have 60 characters. The error must not be truncated after the seventeenth name.
 */
static void rejects_too_many_nodes(void **state)
{
	AUTO_BUF struct buf list = BUF_INIT;
	struct mysql_config config = {.replication_port = 3306};
	struct config_nodes nodes;
	struct fault fault = FAULT_INIT;

	for (int i = 1; i <= NODE_NAMES_MAX; i++)
		buf_addf(&list, "%058d%02d=192.0.2.%d ", 0, i, i);
	config.node_list = list.data;
	assert_int_equal(config_parse_nodes(&config, &nodes, &fault), 0);
	assert_int_equal(nodes.count, NODE_NAMES_MAX);
	buf_adds(&list, "one-more=192.0.2.99");
	config.node_list = list.data;
	assert_int_equal(config_parse_nodes(&config, &nodes, &fault), -EINVAL);
	assert_string_equal(fault.reason, "node_list has more than 16 nodes");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(node_list_matches_only_whole_names),
		cmocka_unit_test(empty_node_list_matches_no_name),
		cmocka_unit_test(rejects_too_many_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
