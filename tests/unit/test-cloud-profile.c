// SPDX-License-Identifier: BSD-3-Clause
/* The choice of a profile in an AWS credentials file. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/secret.h"
#include "cloud/auth.h"

#define KEY(value) "aws_access_key_id = " value "\n"
#define TOKEN "aws_session_token = t\n"

/* key is NULL if the profile must be refused. */
static void selects(const char *text, const char *name, const char *key, int token_result)
{
	AUTO_SECRET struct secret file = SECRET_INIT, value = SECRET_INIT, token = SECRET_INIT;

	assert_int_equal(secret_copy(text, NULL, &file), 0);
	assert_int_equal(aws_keep_only_profile(&file, name), key ? 0 : -ENOENT);
	if (!key)
		return;
	assert_int_equal(aws_keep_only_profile(&file, name), 0);
	assert_int_equal(secret_find_value(&file, "aws_access_key_id", &value), 0);
	assert_string_equal(value.text, key);
	assert_int_equal(secret_find_value(&file, "aws_session_token", &token), token_result);
}

static void test_selects_named_or_default_credentials_profile(void **state)
{
	static const char three[] = "# keys\n[a]\n" KEY("1") TOKEN
		"\n[default]\n" KEY("2") " [profile ab ]\n" KEY("3") TOKEN;

	selects(three, NULL, "2", -ENOENT);
	selects(three, "a", "1", 0);
	selects(three, "ab", "3", 0);
	selects(three, "b", NULL, 0);
	selects("[a]\n" KEY("1") "[b]\n" KEY("2") TOKEN, NULL, "1", -ENOENT);
	selects(KEY("1") "[b]\n" KEY("2") TOKEN, NULL, "1", -ENOENT);
}

/* Earlier releases ignored the parameter profile. */
static void test_sole_credentials_profile_is_used_regardless_of_name(void **state)
{
	selects(KEY("1") TOKEN, "cluster", "1", 0);
	selects("[default]\n" KEY("1"), "cluster", "1", -ENOENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_selects_named_or_default_credentials_profile),
		cmocka_unit_test(test_sole_credentials_profile_is_used_regardless_of_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
