// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/encoding.h"
#include "base/line.h"

static const struct {
	const char *bytes;
	size_t length;
	const char *text; /* NULL: rejected as not text */
} decode_cases[] = {
#define CASE(bytes_, text_)                                                                        \
	{                                                                                          \
		(bytes_), sizeof(bytes_) - 1, (text_)                                              \
	}
	CASE("", ""),
	CASE("a\r\nb\rc\n\r\n", "a\nb\rc\n\n"),
	CASE("\xef\xbb\xbf", ""),
	CASE("\xef\xbb\xbf\xef\xbb\xbf", "\xef\xbb\xbf"),
	CASE("\xef\xbb", "\xef\xbb"),
	CASE("\xfc", "\xfc"),
	CASE("a\0b", NULL),
	CASE("\xff\xfe", ""),
	CASE("\xff\xfe"
	     "a\0\r\0\n\0",
	     "a\n"),
	CASE("\xfe\xff"
	     "\0a\0\r\0\n",
	     "a\n"),
	CASE("\xff\xfe\xac\x20\xac\x20", "\xe2\x82\xac\xe2\x82\xac"),
	CASE("\xff\xfe\x3d\xd8\x00\xde", "\xf0\x9f\x98\x80"),
	CASE("\xff\xfe\x3d\xd8", NULL),
	CASE("\xff\xfe\x00\xde", NULL),
	CASE("\xff\xfe\x3d\xd8"
	     "a\0",
	     NULL),
	CASE("\xff\xfe"
	     "a",
	     NULL),
	CASE("\xff\xfe\0\0"
	     "a\0\0\0",
	     NULL), /* UTF-32 */
};

static void test_decodes_text_to_utf8(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(decode_cases); i++) {
		size_t room = ENCODING_UTF8_SIZE(decode_cases[i].length);
		AUTO_FREE char *text = malloc(room + 1);

		assert_non_null(text);
		text[room] = 'x';
		assert_int_equal(encoding_to_utf8(decode_cases[i].bytes, decode_cases[i].length,
						  text),
				 decode_cases[i].text ? 0 : -EILSEQ);
		if (decode_cases[i].text)
			assert_string_equal(text, decode_cases[i].text);
		assert_int_equal(text[room], 'x');
	}
}

static void test_validates_utf8(void **state)
{
	static const char *const good[] = {"",
					   "a",
					   "\xc2\x80",
					   "\xe2\x82\xac",
					   "\xed\x9f\xbf",
					   "\xf0\x9f\x98\x80",
					   "\xf4\x8f\xbf\xbf"};
	static const char *const bad[] = {"\x80",
					  "a\xfc",
					  "\xc0\x80",
					  "\xc2",
					  "\xe0\x9f\xbf",
					  "\xe2\x82",
					  "\xed\xa0\x80",
					  "\xf0\x8f\xbf\xbf",
					  "\xf4\x90\x80\x80",
					  "\xf0\x9f\x98",
					  "\xf5\x80\x80\x80",
					  "\xff"};

	for (size_t i = 0; i < ARRAY_SIZE(good); i++)
		assert_true(line_is_utf8(good[i]));
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_false(line_is_utf8(bad[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_decodes_text_to_utf8),
		cmocka_unit_test(test_validates_utf8),
	};

	return cmocka_run_group_tests_name("encoding", tests, NULL, NULL);
}
