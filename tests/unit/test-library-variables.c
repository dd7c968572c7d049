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
		enum template_escaping purpose;
		const char *text; /* NULL: -ENODATA */
	} cases[] = {
		{"/ips/{ip}", TEMPLATE_ESCAPE_NONE, "/ips/192.0.2.1"},
		{"{ip}{ip}", TEMPLATE_ESCAPE_NONE, "192.0.2.1192.0.2.1"},
		{"plain", TEMPLATE_ESCAPE_NONE, "plain"},
		{"", TEMPLATE_ESCAPE_NONE, ""},
		{"{\"type\":\"x\",\"id\":{server}}", TEMPLATE_ESCAPE_JSON,
		 "{\"type\":\"x\",\"id\":a\\\"b/ &\\\\}"},
		{"{\"a\":null}", TEMPLATE_ESCAPE_JSON, "{\"a\":null}"},
		{"{nothing}", TEMPLATE_ESCAPE_NONE, "{nothing}"},
		{"{ip", TEMPLATE_ESCAPE_NONE, "{ip"},
		{"{", TEMPLATE_ESCAPE_NONE, "{"},
		{"{{ip}}", TEMPLATE_ESCAPE_NONE, "{192.0.2.1}"},
		{"{IP}", TEMPLATE_ESCAPE_NONE, "{IP}"},
		{"?a={server}", TEMPLATE_ESCAPE_URL, "?a=a%22b%2F%20%26%5C"},
		{"/{owner}", TEMPLATE_ESCAPE_URL, "/z/instances/n%201"},
		{"/{server}", TEMPLATE_ESCAPE_NONE, "/a\"b/ &\\"},
		{"?page={page_token}", TEMPLATE_ESCAPE_URL, "?page="},
		{"{zone}", TEMPLATE_ESCAPE_NONE, NULL},
	};
	struct template_vars v = {
		.ip = "192.0.2.1", .server = "a\"b/ &\\", .owner = "z/instances/n 1"};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		const char *missing = NULL;
		int r = template_expand_escaped(&v, cases[i].template, cases[i].purpose, &text,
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
	char value[TEMPLATE_VAR_SIZE] = "before", text[TEMPLATE_VAR_SIZE + 1];

	memset(text, 'x', TEMPLATE_VAR_SIZE);
	text[TEMPLATE_VAR_SIZE] = '\0';
	assert_int_equal(template_var_set(value, text), -EMSGSIZE);
	assert_int_equal(template_var_set(value, "a\r\nHost: b"), -EMSGSIZE);
	assert_int_equal(template_var_set(value, "\x7f"), -EMSGSIZE);
	assert_string_equal(value, "before");
	text[TEMPLATE_VAR_SIZE - 1] = '\0';
	assert_int_equal(template_var_set(value, text), 0);
	assert_string_equal(value, text);
	assert_int_equal(template_var_set(value, ""), 0);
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
