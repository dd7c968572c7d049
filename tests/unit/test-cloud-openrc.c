// SPDX-License-Identifier: BSD-3-Clause
/* OpenStack settings from an openrc script and from clouds.yaml. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cloud/openrc.h"
#include "text/json.h"

static void reads(const char *text, const char *cloud, const char *wanted)
{
	AUTO_JSON json_t *settings = NULL;
	const char *value;

	assert_int_equal(openrc_parse(text, cloud, NULL, &settings), 0);
	value = openrc_get(settings, "OS_PASSWORD");
	assert_string_equal(value ? value : "(unset)", wanted);
}

static void test_parses_shell_quoting_in_openrc(void **state)
{
	reads("export OS_PASSWORD=a # b\n", NULL, "a");
	reads("  export\tOS_PASSWORD='a $b\\'; export X=1\r\n", NULL, "a $b\\");
	reads("OS_PASSWORD=\"a\\\"\\$\\`\\\\\\n\"", NULL, "a\"$`\\\\n");
	reads("OS_PASSWORD='it'\\''s'", NULL, "it's");
	reads("OS_PASSWORD=${OS_PASSWORD:-\"a b\"}", NULL, "a b");
	reads("OS_PASSWORD=a\nOS_PASSWORD=\"${OS_PASSWORD:-b}\"", NULL, "a");
	reads("X=a\nOS_PASSWORD=\"$X-${X}\"", NULL, "a-a");
	reads("OS_PASSWORD=\n#OS_PASSWORD=a\nOS_PASSWORD=b\nOS_PASSWORD=c", NULL, "b");
	reads("OS_PASSWORD=a\nOS_PASSWORD=$(pass show cloud)\nOS_PASSWORD=", NULL, "a");
	reads("OS_PASSWORD=a\nif [ -z \"$OS_PASSWORD\" ]; then unset OS_PASSWORD; fi", NULL, "a");
}

static void test_openrc_password_prompt_counts_as_unset_password(void **state)
{
	reads("read -sr OS_PASSWORD_INPUT\nOS_PASSWORD=$OS_PASSWORD_INPUT", NULL, "(unset)");
	reads("OS_PASSWORD_INPUT=a\nOS_PASSWORD=$OS_PASSWORD_INPUT", NULL, "a");
	reads("OS_PASSWORD=a\nOS_PASSWORD=$OS_PASSWORD_INPUT", NULL, "a");
	reads("OS_PASSWORD=$OS_PASSWORD_INPUT\nOS_PASSWORD=a", NULL, "a");
}

static void test_openrc_values_with_invalid_shell_syntax_are_literal(void **state)
{
	reads("OS_PASSWORD=pa$word#1;x\\y", NULL, "pa$word#1;x\\y");
	reads("os_password = it's two words  ", NULL, "it's two words");
	reads("OS_PASSWORD=\"a\"b\"", NULL, "a\"b");
	reads("OS_PASSWORD=\"a${b\"", NULL, "a${b");
}

static void test_reads_credentials_from_clouds_yaml(void **state)
{
	static const char two[] = "# comment\nclouds:\n  one:\n    auth:\n      password: a#b # c\n"
				  "  'two':\n    regions:\n    - x\n    auth:\n"
				  "      password: \"d\\\" #e\"\ncache:\n  x:\n    password: f\n";
	json_t *settings = NULL;

	reads("clouds:\n  one:\n    auth:\n      password: 'it''s'\n", NULL, "it's");
	reads(two, "one", "a#b");
	reads(two, "two", "d\" #e");
	assert_int_equal(openrc_parse(two, NULL, NULL, &settings), -EINVAL);
	assert_int_equal(openrc_parse(two, "x", NULL, &settings), -EINVAL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_shell_quoting_in_openrc),
		cmocka_unit_test(test_openrc_password_prompt_counts_as_unset_password),
		cmocka_unit_test(test_openrc_values_with_invalid_shell_syntax_are_literal),
		cmocka_unit_test(test_reads_credentials_from_clouds_yaml),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
