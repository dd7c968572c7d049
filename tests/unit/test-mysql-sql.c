// SPDX-License-Identifier: BSD-3-Clause
/* Quoting: any text remains one SQL string, and any name one identifier. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "mysql/server/sql.h"

static void expect(void (*quote)(struct buf *buf, const char *text), const char *text,
		   const char *wanted)
{
	AUTO_BUF struct buf buf = BUF_INIT;

	quote(&buf, text);
	assert_string_equal(buf.data, wanted);
}

static void escapes_strings(void **state)
{
	expect(sql_quote, "", "''");
	expect(sql_quote, "plain", "'plain'");
	expect(sql_quote, "it's", "'it\\'s'");
	expect(sql_quote, "a\\", "'a\\\\'");
	expect(sql_quote, "a', MASTER_HOST='b", "'a\\', MASTER_HOST=\\'b'");
	expect(sql_quote, "-- %s ]\n\"`", "'-- %s ]\n\"`'");
}

static void escapes_table_names(void **state)
{
	expect(sql_quote_table, "app.t", "`app`.`t`");
	expect(sql_quote_table, "my-app.a b", "`my-app`.`a b`");
	expect(sql_quote_table, "-app.%s.x", "`-app`.`%s.x`");
	expect(sql_quote_table, "a.t; DROP TABLE a.t", "`a`.`t; DROP TABLE a.t`");
	expect(sql_quote_table, "a.b`c", "`a`.`b``c`");
	expect(sql_quote_table, " app . t ", "`app`.`t`");
}

static void quoted_table_names_are_not_quoted_twice(void **state)
{
	expect(sql_quote_table, "`my-app`.t", "`my-app`.`t`");
	expect(sql_quote_table, "`my.app`.`a``b`", "`my.app`.`a``b`");
	expect(sql_quote_table, "app.`t", "`app`.`t`");
	expect(sql_quote_table, "`app", "`app`.``");
	expect(sql_quote_table, "", "``.``");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(escapes_strings),
		cmocka_unit_test(escapes_table_names),
		cmocka_unit_test(quoted_table_names_are_not_quoted_twice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
