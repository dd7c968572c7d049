// SPDX-License-Identifier: BSD-3-Clause
/*
 * Each folder of tests/unit/command/migrate/ contains input files, the command line ("words"), and the
 * expected remarks and commands ("output").
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/file.h"
#include "base/shell.h"
#include "cli/cluster/metadata.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/plan.h"

#define FOLDER "tests/unit/command/migrate"

static void read_metadata(struct agent_catalog *catalog)
{
	static const char *const agents[] = {"ipvs", "notify", "track", "vip"};

	for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		char path[64], name[64];

		(void)snprintf(path, sizeof(path), "ocf-metadata/%s.xml", agents[i]);
		(void)snprintf(name, sizeof(name), "ocf:quorate:%s", agents[i]);
		assert_int_equal(file_read(path, 1U << 20, &text), 0);
		assert_int_equal(agent_catalog_add(catalog, name, text.data, text.length), 0);
	}
}

static void read_one(struct plan *plan, const char *name, const char *node)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[64];

	if (file_read_text(name, 1U << 20, &text))
		fail_msg("there is no %s", name);
	(void)snprintf(path, sizeof(path), "/etc/%s", name);
	assert_int_equal(convert_input_file(plan, &(struct input_file){name, text.data, path, node},
					    NULL),
			 0);
}

/* Reads the command line. Returns whether it selects crm. */
static bool read_words(struct plan *plan)
{
	AUTO_BUF struct buf words = BUF_INIT;
	const char *node = NULL;
	bool crm = false;
	char *rest, *word;

	assert_int_equal(file_read("words", 4096, &words), 0);
	for (rest = words.data; (word = strsep(&rest, " \n"));) {
		if (!strcmp(word, "--crm")) {
			crm = true;
		} else if (!strcmp(word, "--node")) {
			node = strsep(&rest, " \n");
		} else if (*word) {
			read_one(plan, word, node);
			node = NULL;
		}
	}
	return crm;
}

static void print(const struct plan *plan, const struct agent_catalog *catalog, bool crm,
		  struct buf *output)
{
	for (size_t i = 0; i < plan->warning_count; i++)
		buf_addf(output, "%s\n", plan->warnings[i]);
	for (size_t i = 0; i < plan->error_count; i++)
		buf_addf(output, "%s\n", plan->errors[i]);
	assert_int_equal(print_plan_as_commands(plan, catalog, crm, output), 0);
}

static void expect(const char *folder)
{
	CLEANUP(agent_catalog_release) struct agent_catalog catalog = AGENT_CATALOG_INIT;
	AUTO_BUF struct buf output = BUF_INIT, expected = BUF_INIT;
	CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};
	AUTO_FREE char *top = getcwd(NULL, 0);
	char path[128];
	bool crm;

	read_metadata(&catalog);
	plan_init(&plan);
	(void)snprintf(path, sizeof(path), FOLDER "/%s", folder);
	assert_int_equal(chdir(path), 0);
	crm = read_words(&plan);
	plan_finish_after_last_file(&plan);
	print(&plan, &catalog, crm, &output);
	assert_int_equal(file_read("output", 1U << 20, &expected), 0);
	assert_int_equal(chdir(top), 0);
	assert_string_equal(output.data, expected.data);
}

static void test_migration_converts_keepalived_configurations(void **state)
{
	expect("pair");
	expect("director");
	expect("scripts");
	expect("delays");
}

static void test_migration_converts_ldirectord_configuration(void **state)
{
	expect("ldirectord");
}

static void test_migration_converts_heartbeat_configurations(void **state)
{
	expect("heartbeat");
	expect("directors");
}

static void test_migration_reports_rejected_settings(void **state)
{
	expect("refused");
}

static void expect_word(const char *word, const char *quoted)
{
	AUTO_BUF struct buf text = BUF_INIT;

	shell_quote(&text, word);
	assert_string_equal(text.data, quoted);
}

static void test_quotes_words_for_the_shell(void **state)
{
	expect_word("/etc/keepalived/keepalived.conf", "/etc/keepalived/keepalived.conf");
	expect_word("", "''");
	expect_word("two words", "'two words'");
	expect_word("it's $(here)", "'it'\\''s $(here)'");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_migration_converts_keepalived_configurations),
		cmocka_unit_test(test_migration_converts_ldirectord_configuration),
		cmocka_unit_test(test_migration_converts_heartbeat_configurations),
		cmocka_unit_test(test_migration_reports_rejected_settings),
		cmocka_unit_test(test_quotes_words_for_the_shell),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
