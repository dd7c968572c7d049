// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "ocf/record.h"
#include "scratch.h"

static void test_record_set_adds_replaces_and_deletes_values(void **state)
{
	AUTO_RECORD struct record record = RECORD_INIT;

	assert_null(record_get(&record, "role"));
	assert_int_equal(record_set(&record, "role", NULL), 0);
	assert_int_equal(record_set(&record, "role", "active"), 0);
	assert_int_equal(record_set(&record, "score", "5"), 0);
	assert_int_equal(record_set(&record, "empty", ""), 0);
	assert_string_equal(record_get(&record, "role"), "active");
	assert_string_equal(record_get(&record, "empty"), "");
	assert_int_equal(record_set(&record, "role", "standby"), 0);
	assert_string_equal(record_get(&record, "role"), "standby");
	assert_int_equal(record.count, 3);
	assert_int_equal(record_set(&record, "role", record_get(&record, "role")), 0);
	assert_string_equal(record_get(&record, "role"), "standby");
	assert_int_equal(record_set(&record, "role", NULL), 0);
	assert_null(record_get(&record, "role"));
	assert_string_equal(record_get(&record, "score"), "5");
	assert_int_equal(record.count, 2);
	record_release(&record);
	assert_int_equal(record.count, 0);
}

static void test_record_accepts_only_valid_keys(void **state)
{
	static const char *const good[] = {"a", "param.ip", "home.2001:db8::1", "arp.x:br~1+2@3",
					   "under_score-dash"};
	static const char *const bad[] = {"", " ", "a b", "a=b", "=", "a\n", "\x7f", "\xc3\xa9"};
	AUTO_RECORD struct record record = RECORD_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(good); i++) {
		assert_int_equal(record_set(&record, good[i], "value"), 0);
		assert_string_equal(record_get(&record, good[i]), "value");
	}
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(record_set(&record, bad[i], "value"), -EINVAL);
	assert_int_equal(record.count, ARRAY_SIZE(good));
}

static void test_record_removes_keys_by_prefix(void **state)
{
	static const char *const keys[] = {"param.a", "x", "param.b", "paramount", "param.c"};
	AUTO_RECORD struct record record = RECORD_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		assert_int_equal(record_set(&record, keys[i], keys[i]), 0);
	record_remove_by_prefix(&record, "nothing.");
	assert_int_equal(record.count, 5);
	record_remove_by_prefix(&record, "param.");
	assert_int_equal(record.count, 2);
	assert_string_equal(record_get(&record, "x"), "x");
	assert_string_equal(record_get(&record, "paramount"), "paramount");
	record_remove_by_prefix(&record, "");
	assert_int_equal(record.count, 0);
}

/* More entries than the linear search handles. */
static void test_record_holds_a_thousand_keys(void **state)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	char key[32];

	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 1000; i++) {
			(void)snprintf(key, sizeof(key), "%s.%d", i % 3 ? "home" : "param", i);
			assert_int_equal(record_set(&record, key, key), 0);
		}
		assert_int_equal(record.count, 1000);
	}
	record_remove_by_prefix(&record, "param.");
	assert_int_equal(record.count, 666);
	assert_int_equal(record_set(&record, "home.1", NULL), 0);
	for (int i = 0; i < 1000; i++) {
		(void)snprintf(key, sizeof(key), "home.%d", i);
		if (i % 3 && i != 1)
			assert_string_equal(record_get(&record, key), key);
		else
			assert_null(record_get(&record, key));
	}
}

static void test_escaped_record_values_round_trip(void **state)
{
	static const char awkward[] = "a=b\\n\n\r \\\\ é\x01 end\\";
	AUTO_RECORD struct record record = RECORD_INIT, again = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(record_set(&record, "plain", "value"), 0);
	assert_int_equal(record_set(&record, "awkward", awkward), 0);
	assert_int_equal(record_set(&record, "empty", ""), 0);
	assert_int_equal(record_format_kv(&record, &text), 0);
	assert_string_equal(text.data, "plain=value\n"
				       "awkward=a=b\\\\n\\n\\r \\\\\\\\ é\x01 end\\\\\n"
				       "empty=\n");
	assert_int_equal(record_parse_kv(&again, text.data, text.length), 0);
	assert_int_equal(again.count, 3);
	assert_string_equal(record_get(&again, "awkward"), awkward);
	assert_string_equal(record_get(&again, "empty"), "");
}

/* Complete lines are kept among damaged ones. A truncated value could be a different address. */
static void test_record_parser_skips_corrupt_lines(void **state)
{
	static const char text[] = "\n=\n=value\nno equals sign\nbad key=1\nfirst=1\nfirst=2\n"
				   "has\0nul=1\nvalue=a\0b\nafter=ok\n\\=back\nhalf=192.0.2.1";
	AUTO_RECORD struct record record = RECORD_INIT;

	assert_int_equal(record_parse_kv(&record, text, sizeof(text) - 1), 0);
	assert_string_equal(record_get(&record, "first"), "2");
	assert_string_equal(record_get(&record, "after"), "ok");
	assert_string_equal(record_get(&record, "\\"), "back");
	assert_null(record_get(&record, "half"));
	assert_null(record_get(&record, "value"));
	assert_int_equal(record.count, 3);
	assert_int_equal(record_parse_kv(&record, "", 0), 0);
	assert_int_equal(record_parse_kv(&record, "first=3\n", 8), 0);
	assert_string_equal(record_get(&record, "first"), "3");
	assert_int_equal(record.count, 3);
}

static void test_record_is_saved_to_and_loaded_from_private_file(void **state)
{
	AUTO_RECORD struct record record = RECORD_INIT, again = RECORD_INIT;
	const char *path = scratch_path(*state, "state");
	struct stat st;

	assert_int_equal(record_load(&again, path), -ENOENT);
	assert_int_equal(record_set(&record, "role", "active"), 0);
	assert_int_equal(record_save(&record, path), 0);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0600);
	assert_int_equal(record_load(&again, path), 0);
	assert_string_equal(record_get(&again, "role"), "active");
	assert_int_equal(record_set(&record, "role", NULL), 0);
	assert_int_equal(record_save(&record, path), 0);
	record_release(&again);
	assert_int_equal(record_load(&again, path), 0);
	assert_int_equal(again.count, 0);
	assert_int_equal(symlink("elsewhere", scratch_path(*state, "link")), 0);
	assert_int_equal(record_save(&record, scratch_path(*state, "link")), 0);
	assert_int_equal(lstat(scratch_path(*state, "link"), &st), 0);
	assert_true(S_ISREG(st.st_mode));
	assert_int_equal(record_save(&record, scratch_path(*state, "none/state")), -ENOENT);
	assert_int_equal(record_load(&again, scratch_path(*state, "")), -EISDIR);
}

static void test_oversized_record_file_counts_as_missing(void **state)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_FREE char *text = malloc(RECORD_FILE_SIZE_MAX + 2);

	assert_non_null(text);
	memset(text, '\n', RECORD_FILE_SIZE_MAX + 1);
	memcpy(text, "a=1\n", 4);
	text[RECORD_FILE_SIZE_MAX + 1] = '\0';
	scratch_write(*state, "state", text);
	assert_int_equal(record_load(&record, scratch_path(*state, "state")), -ENOENT);
	text[RECORD_FILE_SIZE_MAX] = '\0';
	scratch_write(*state, "state", text);
	assert_int_equal(record_load(&record, scratch_path(*state, "state")), 0);
	assert_string_equal(record_get(&record, "a"), "1");
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

static void test_missing_or_invalid_record_number_keeps_the_default(void **state)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	long long value = 7;

	assert_int_equal(record_get_number(&record, "n", 0, 9, &value), -ENOENT);
	assert_int_equal(record_set_number(&record, "n", -12), 0);
	assert_int_equal(record_get_number(&record, "n", 0, 9, &value), -ERANGE);
	assert_int_equal(value, 7);
	assert_int_equal(record_get_number(&record, "n", -12, 9, &value), 0);
	assert_int_equal(value, -12);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_missing_or_invalid_record_number_keeps_the_default),
		TEST(test_record_set_adds_replaces_and_deletes_values),
		TEST(test_record_accepts_only_valid_keys),
		TEST(test_record_removes_keys_by_prefix),
		TEST(test_escaped_record_values_round_trip),
		TEST(test_record_parser_skips_corrupt_lines),
		TEST(test_record_is_saved_to_and_loaded_from_private_file),
		TEST(test_oversized_record_file_counts_as_missing),
		TEST(test_record_holds_a_thousand_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
