// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cloud/variables.h"

static void test_expands_variables_in_templates(void **state)
{
	static const struct {
		const char *template;
		enum variables_escaping purpose;
		const char *text; /* NULL: -ENODATA */
	} cases[] = {
		{"/ips/{ip}", VARIABLES_ESCAPE_NONE, "/ips/192.0.2.1"},
		{"{ip}{ip}", VARIABLES_ESCAPE_NONE, "192.0.2.1192.0.2.1"},
		{"plain", VARIABLES_ESCAPE_NONE, "plain"},
		{"", VARIABLES_ESCAPE_NONE, ""},
		{"{\"type\":\"x\",\"id\":{server}}", VARIABLES_ESCAPE_JSON,
		 "{\"type\":\"x\",\"id\":a\\\"b/ &\\\\}"},
		{"{\"a\":null}", VARIABLES_ESCAPE_JSON, "{\"a\":null}"},
		{"{nothing}", VARIABLES_ESCAPE_NONE, "{nothing}"},
		{"{ip", VARIABLES_ESCAPE_NONE, "{ip"},
		{"{", VARIABLES_ESCAPE_NONE, "{"},
		{"{{ip}}", VARIABLES_ESCAPE_NONE, "{192.0.2.1}"},
		{"{IP}", VARIABLES_ESCAPE_NONE, "{IP}"},
		{"?a={server}", VARIABLES_ESCAPE_URL, "?a=a%22b%2F%20%26%5C"},
		{"/{owner}", VARIABLES_ESCAPE_URL, "/z/instances/n%201"},
		{"/{server}", VARIABLES_ESCAPE_NONE, "/a\"b/ &\\"},
		{"?page={page_token}", VARIABLES_ESCAPE_URL, "?page="},
		{"{zone}", VARIABLES_ESCAPE_NONE, NULL},
	};
	struct template_vars v = {
		.ip = "192.0.2.1", .server = "a\"b/ &\\", .owner = "z/instances/n 1"};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		const char *missing = NULL;
		int r = variables_expand_escaped(&v, cases[i].template, cases[i].purpose, &text,
						 &missing);

		assert_int_equal(r, cases[i].text ? 0 : -ENODATA);
		if (cases[i].text)
			assert_string_equal(text.data, cases[i].text);
		else
			assert_string_equal(missing, "zone");
	}
}

static void test_template_variable_rejects_long_value_and_control_chars(void **state)
{
	char value[VARIABLE_SIZE] = "before", text[VARIABLE_SIZE + 1];

	memset(text, 'x', VARIABLE_SIZE);
	text[VARIABLE_SIZE] = '\0';
	assert_int_equal(variables_set(value, text), -EMSGSIZE);
	assert_int_equal(variables_set(value, "a\r\nHost: b"), -EMSGSIZE);
	assert_int_equal(variables_set(value, "\x7f"), -EMSGSIZE);
	assert_string_equal(value, "before");
	text[VARIABLE_SIZE - 1] = '\0';
	assert_int_equal(variables_set(value, text), 0);
	assert_string_equal(value, text);
	assert_int_equal(variables_set(value, ""), 0);
	assert_string_equal(value, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_expands_variables_in_templates),
		cmocka_unit_test(test_template_variable_rejects_long_value_and_control_chars),
	};

	return cmocka_run_group_tests_name("variables", tests, NULL, NULL);
}
