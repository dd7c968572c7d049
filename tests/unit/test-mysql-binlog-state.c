// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "mysql/server/gtid.h"

static void test_parses_gtid_binlog_state(void **state)
{
	static const struct {
		const char *text;
		int wanted;
		size_t count;
	} rows[] = {
		{"", 0, 0},
		{"0-1-5", 0, 1},
		{"0-1-5,0-2-7, 3-1-1", 0, 3},
		{"0-1-5,0-1-7", 0, 1},
		{"0-1", -EINVAL, 0},
		{"0-1-5,", -EINVAL, 0},
		{"0-1-x", -EINVAL, 0},
		{"0--5", -EINVAL, 0},
		{"4294967296-1-1", -EINVAL, 0},
		{"0-1-9223372036854775808", -EINVAL, 0},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		AUTO_BINLOG_STATE struct binlog_state binlog_state = BINLOG_STATE_INIT;

		assert_int_equal(binlog_state_add_text(&binlog_state, rows[i].text),
				 rows[i].wanted);
		assert_int_equal(binlog_state.count, rows[i].count);
	}
}

/*
 * The old primary (1) and the new one (2): which has errant transactions, and from which position.
 */
static void test_finds_errant_transactions_of_old_primary(void **state)
{
	static const struct {
		const char *mine, *theirs, *common, *rest;
		bool strays;
	} rows[] = {
		{"0-1-102", "0-1-102", "0-1-102", "0-1-102", false},
		{"0-1-105", "0-1-102", "0-1-102", "0-1-102", true},
		/*
		 * their sequence number is higher, so the positions would suggest they have
		 * everything
		 */
		{"0-1-105", "0-1-102,0-2-150", "0-1-102", "0-1-102", true},
		{"0-1-102", "0-1-102,0-2-150", "0-1-102", "0-1-102", false},
		/* the last common transaction is from another server */
		{"0-1-105,0-2-90", "0-1-80,0-2-120", "0-2-90", "0-1-80,0-2-90", true},
		{"0-1-105,0-2-110", "0-1-105,0-2-108,0-3-120", "0-2-108", "0-1-105,0-2-108", true},
		/* domains are compared separately */
		{"1-1-50,2-2-40", "1-1-48,2-2-60", "1-1-48,2-2-40", "1-1-48,2-2-40", true},
		{"1-1-50,2-2-40", "1-1-70,2-2-60", "1-1-50,2-2-40", "1-1-50,2-2-40", false},
		/*
		 * they have no entry for server 1, so the result is unknown and nothing is rolled
		 * back
		 */
		{"0-1-105", "0-2-150", NULL, NULL, false},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		AUTO_BINLOG_STATE struct binlog_state mine = BINLOG_STATE_INIT,
						      theirs = BINLOG_STATE_INIT;
		AUTO_GTID struct gtid_set common = GTID_SET_INIT(GTID_MARIADB);
		AUTO_BUF struct buf text = BUF_INIT, rest = BUF_INIT;

		assert_int_equal(binlog_state_add_text(&mine, rows[i].mine), 0);
		assert_int_equal(binlog_state_add_text(&theirs, rows[i].theirs), 0);
		assert_int_equal(binlog_state_has_errant(&mine, &theirs), rows[i].strays);
		assert_int_equal(binlog_state_common_position(&mine, &theirs, &common),
				 rows[i].common ? 0 : -ENODATA);
		if (!rows[i].common)
			continue;
		gtid_print(&common, &text);
		assert_string_equal(text.data, rows[i].common);
		binlog_state_print_common(&mine, &theirs, &rest);
		assert_string_equal(rest.data, rows[i].rest);
	}
}

/* Whether other servers contain transactions of server 1 that it has lost. */
static void test_detects_server_that_lost_its_own_transactions(void **state)
{
	static const struct {
		const char *mine, *theirs;
		bool behind;
	} rows[] = {
		{"0-1-125", "0-1-127,0-3-236", true},
		{"0-1-127", "0-1-127,0-3-236", false},
		{"0-1-127", "0-1-120", false},
		{"0-2-100", "0-1-90,0-2-100", true},
		{"0-1-127,1-1-3", "0-1-127,1-1-4", true},
		{"0-1-127,0-2-100", "0-1-127,0-2-110", false},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		AUTO_BINLOG_STATE struct binlog_state mine = BINLOG_STATE_INIT,
						      theirs = BINLOG_STATE_INIT;

		assert_int_equal(binlog_state_add_text(&mine, rows[i].mine), 0);
		assert_int_equal(binlog_state_add_text(&theirs, rows[i].theirs), 0);
		assert_int_equal(binlog_state_lacks_server_gtids(&mine, &theirs, 1),
				 rows[i].behind);
	}
}

/* The server treats the last entry of each domain as that domain's last transaction. */
static void test_prints_newest_gtid_of_each_domain_last(void **state)
{
	AUTO_BINLOG_STATE struct binlog_state binlog_state = BINLOG_STATE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(binlog_state_add_text(&binlog_state, "1-2-7,0-2-150,0-1-140"), 0);
	assert_int_equal(binlog_state_add_text(&binlog_state, "0-1-160,1-1-3"), 0);
	binlog_state_print_common(&binlog_state, &binlog_state, &text);
	assert_string_equal(text.data, "0-2-150,0-1-160,1-1-3,1-2-7");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_gtid_binlog_state),
		cmocka_unit_test(test_finds_errant_transactions_of_old_primary),
		cmocka_unit_test(test_detects_server_that_lost_its_own_transactions),
		cmocka_unit_test(test_prints_newest_gtid_of_each_domain_last),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
