// SPDX-License-Identifier: BSD-3-Clause
/* Detecting from its events whether a binary log covers a database since its creation. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "binlog-file.h"
#include "mysql/server/binlog.h"

static void begin(struct buf *log, uint32_t gtids)
{
	binlog_file_start(log);
	binlog_file_add(log, 163, &gtids, 4);
}

static int scan(struct db_creation_search *search, const struct buf *log)
{
	AUTO_CLOSE int fd = binlog_file_open(log);

	return db_creation_search_file(search, fd);
}

static void finds_create_database(void **state)
{
	struct db_creation_search search = {.databases = {"shop", "news"}, .database_count = 2};
	AUTO_BUF struct buf log = BUF_INIT;

	begin(&log, 0);
	binlog_file_add_query(&log, "shop", "create or replace  schema shop");
	binlog_file_add_query(&log, "news", "CREATE TABLE t (a INT)");
	binlog_file_add_query(&log, "news2", "CREATE DATABASE news2");
	assert_int_equal(scan(&search, &log), 0);
	assert_true(search.create_found[0]);
	assert_false(search.create_found[1]);
	assert_false(db_creation_search_found_all(&search));
	assert_int_equal(search.first_file_time, BINLOG_FILE_TIME);

	begin(&log, 1);
	binlog_file_add_query(&log, "news", "CREATE DATABASE /*!32312 IF NOT EXISTS*/ news");
	assert_int_equal(scan(&search, &log), 0);
	assert_true(db_creation_search_found_all(&search));
}

static void tolerates_arbitrary_bytes(void **state)
{
	struct db_creation_search search = {.databases = {"shop"}, .database_count = 1};
	AUTO_BUF struct buf log = BUF_INIT;

	buf_adds(&log, "text");
	assert_int_equal(scan(&search, &log), -22);
	begin(&log, 0);
	binlog_file_add_query(&log, "shop", "CREATE DATABASE shop");
	for (size_t length = 4; length < log.length; length++) {
		struct buf cut = {.data = log.data, .length = length};

		assert_int_equal(scan(&search, &cut), 0);
		assert_false(db_creation_search_found_all(&search));
	}
	binlog_file_add(&log, 2, "\0\0\0\0\0\0\0\0\377\0\0\377\377", 13);
	binlog_file_add(&log, 2, "", 0);
	binlog_file_add(&log, 163, "", 0);
	assert_int_equal(scan(&search, &log), 0);
	assert_true(db_creation_search_found_all(&search));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_create_database),
		cmocka_unit_test(tolerates_arbitrary_bytes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
