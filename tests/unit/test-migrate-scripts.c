// SPDX-License-Identifier: BSD-3-Clause
/*
 * The command and the node attribute that a vrrp_script is converted to.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/plan.h"
#include "host/spawn.h"

#define SEEDS 40

/* Returns a parameter of the check, or "" if there is no check. */
static const char *convert(struct plan *plan, const char *name, const char *command,
			   const char *parameter)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const struct plan_resource *check = NULL;

	buf_addf(&text, "vrrp_script %s {\nscript \"", name);
	for (const char *c = command; *c; c++)
		buf_addf(&text, "%s%c", strchr("\"\\", *c) ? "\\" : "", *c);
	buf_addf(&text, "\"\n}\nvrrp_instance a {\ntrack_script {\n%s\n}\n", name);
	buf_adds(&text, "virtual_ipaddress {\n192.0.2.1\n}\n}\n");
	plan_init(plan);
	assert_int_equal(convert_input_file(plan, &(struct input_file){"f", text.data, "/f", NULL},
					    NULL),
			 0);
	plan_finish_after_last_file(plan);
	for (size_t i = 0; !check && i < plan->resource_count; i++)
		if (!strcmp(plan->resources[i].agent, "ocf:quorate:track"))
			check = &plan->resources[i];
	for (size_t i = 0; check && i < check->param_count; i++)
		if (!strcmp(check->params[i].name, parameter))
			return check->params[i].value;
	return "";
}

static void expect(const char *name, const char *command, const char *parameter, const char *value)
{
	CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};

	assert_string_equal(convert(&plan, name, command, parameter), value);
}

static void test_script_attribute_avoids_names_reserved_by_pacemaker(void **state)
{
	expect("maintenance", "true", "attribute", "check-maintenance");
	expect("terminate", "true", "attribute", "check-terminate");
	expect("master/db", "true", "attribute", "check-master-db");
	expect("standby_ok", "true", "attribute", "standby_ok");
}

/* Property: a real shell passes on the arguments that keepalived 2.2 was observed to pass. */
static void test_migrated_script_gets_same_arguments_as_in_keepalived(void **state)
{
	static const char *const words[][2] = {
		{"http://h/?a=1&b=2", "http://h/?a=1&b=2"},
		{"/*", "/*"},
		{"~", "~"},
		{"#z", "#z"},
		{"a'b c'd", "ab cd"},
		{"\"e $2 `f`\"", "e $2 `f`"},
		{"''", ""},
		{"'c\\.d'", "c.d"},
		{"g\\ h", "g h"},
		{"\"it's\"", "it's"},
		{"'a | b'", "a | b"},
	};

	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		AUTO_BUF struct buf command = BUF_INIT, wanted = BUF_INIT, seen = BUF_INIT;
		CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};
		const struct deadline deadline = deadline_in(60000);
		const char *argv[] = {"/bin/sh", "-c", NULL, NULL};
		unsigned random = seed;
		int status = -1;

		buf_adds(&command, "printf %s,");
		for (unsigned i = 0; i <= seed % 4; i++) {
			const size_t pick = (size_t)rand_r(&random) % ARRAY_SIZE(words);

			buf_addf(&command, " %s", words[pick][0]);
			buf_addf(&wanted, "%s,", words[pick][1]);
		}
		argv[2] = convert(&plan, "a", command.data, "script");
		assert_int_equal(spawn_run(argv, &deadline, &seen, &status), 0);
		assert_int_equal(status, 0);
		assert_string_equal(seen.data, wanted.data);
	}
}

static void test_migration_preserves_commands_with_shell_syntax(void **state)
{
	static const char *const commands[] = {"pidof a&&ls /run/*.pid", "</dev/tcp/127.0.0.1/22",
					       "probe ? >/dev/null 2>&1", "probe * &"};

	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		expect("a", commands[i], "script", commands[i]);
}

/* keepalived drops such a check. In a shell it would always fail, and ban the address everywhere. */
static void test_migration_drops_script_with_invalid_shell_syntax(void **state)
{
	expect("a", "echo it's", "script", "");
	expect("a", "echo \\", "script", "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_script_attribute_avoids_names_reserved_by_pacemaker),
		cmocka_unit_test(test_migrated_script_gets_same_arguments_as_in_keepalived),
		cmocka_unit_test(test_migration_preserves_commands_with_shell_syntax),
		cmocka_unit_test(test_migration_drops_script_with_invalid_shell_syntax),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
