// SPDX-License-Identifier: BSD-3-Clause
/* base64 and percent-encoding. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/encoding.h"

/* The vectors of RFC 4648, section 10, and both characters in which the alphabets differ. */
static const struct {
	const char *bytes, *plain, *url;
} cases[] = {
	{"", "", ""},
	{"f", "Zg==", "Zg"},
	{"fo", "Zm8=", "Zm8"},
	{"foo", "Zm9v", "Zm9v"},
	{"foob", "Zm9vYg==", "Zm9vYg"},
	{"fooba", "Zm9vYmE=", "Zm9vYmE"},
	{"foobar", "Zm9vYmFy", "Zm9vYmFy"},
	{"\xfb\xff\xfe", "+//+", "-__-"},
};

static void test_base64_encodes_and_decodes(void **state)
{
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		const size_t length = strlen(cases[i].bytes);
		AUTO_BUF struct buf plain = BUF_INIT;
		AUTO_BUF struct buf url = BUF_INIT;
		char bytes[8];

		base64_encode(&plain, cases[i].bytes, length, BASE64_STANDARD);
		base64_encode(&url, cases[i].bytes, length, BASE64_URL);
		assert_string_equal(plain.data, cases[i].plain);
		assert_string_equal(url.data, cases[i].url);
		assert_int_equal(base64_decode(plain.data, bytes, sizeof(bytes)), length);
		assert_memory_equal(bytes, cases[i].bytes, length);
	}
}

static void test_rejects_invalid_or_oversized_base64(void **state)
{
	char bytes[3];

	assert_int_equal(base64_decode("Zm9v", bytes, 3), 3);
	assert_int_equal(base64_decode("Zm9vYg==", bytes, 3), 0);
	assert_int_equal(base64_decode("Zm 9", bytes, 3), 0);
	assert_int_equal(base64_decode("Zm-_", bytes, 3), 0);
}

static void test_percent_encodes_reserved_characters(void **state)
{
	AUTO_BUF struct buf text = BUF_INIT;

	percent_encode(&text, "aZ9-._~ /+&=%\xc3\xa9", "");
	assert_string_equal(text.data, "aZ9-._~%20%2F%2B%26%3D%25%C3%A9");
	buf_clear(&text);
	percent_encode(&text, "zones/a b", "/");
	assert_string_equal(text.data, "zones/a%20b");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_base64_encodes_and_decodes),
		cmocka_unit_test(test_rejects_invalid_or_oversized_base64),
		cmocka_unit_test(test_percent_encodes_reserved_characters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
