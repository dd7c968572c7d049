// SPDX-License-Identifier: BSD-3-Clause
/* Which transactions count in the vote of a server that has not followed the last primary. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "mysql/server/status.h"

/* The voter is a MariaDB server with the ID 1. */
static bool position_counts(bool has_source, const char *position, const char *candidate)
{
	AUTO_STATUS struct server_status status = {.has_source = has_source,
						   .server_id_or_uuid = "1"};
	AUTO_GTID struct gtid_set history = GTID_SET_INIT(GTID_MARIADB);

	status.received_gtids = GTID_SET_INIT(GTID_MARIADB);
	assert_int_equal(gtid_parse(&status.received_gtids, position), 0);
	assert_int_equal(gtid_parse(&history, candidate), 0);
	status_exclude_abandoned_history(&status, &history);
	return status.received_gtids.range_count > 0;
}

static void errant_transactions_of_a_former_primary_do_not_count(void **state)
{
	assert_false(position_counts(false, "0-1-7", "0-2-7"));
	assert_false(position_counts(false, "0-1-9", "0-2-7"));
	assert_false(position_counts(true, "0-3-9", "0-2-7"));
}

static void continuation_of_the_candidates_history_counts(void **state)
{
	assert_true(position_counts(false, "0-1-9", "0-1-7"));
	assert_true(position_counts(true, "0-3-9", "0-3-7"));
}

/* After a full copy, its binary log may not show that it has the candidate's last transaction. */
static void transactions_received_before_a_reset_count(void **state)
{
	assert_true(position_counts(false, "0-2-9", "0-3-7"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(errant_transactions_of_a_former_primary_do_not_count),
		cmocka_unit_test(continuation_of_the_candidates_history_counts),
		cmocka_unit_test(transactions_received_before_a_reset_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
