// SPDX-License-Identifier: BSD-3-Clause
/*
 * Seeded property tests: command lines and durations mean the same in each of their spellings.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "cib/cib.h"
#include "command/dispatch.h"

#define ROUNDS 2000

static const struct command copy = {
	.name = "copy",
	.operand_usage = "[FILE]...",
	.max_operands = OPERANDS_UNLIMITED,
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION, {"to", "NODE", "", NULL, 't'}),
};

static const struct command_program program = {
	.name = "test",
	.commands = (const struct command *const[]){&copy, NULL},
};

/* The last two are operands only after "--". */
static const char *const texts[] = {"web", "copy", "a b", "-", "", "x=y", "--json", "-t"};

struct generated {
	struct buf words; /* each ends with a line feed */
	const char *operands[8], *to;
	size_t count;
	bool json;
};

static void generate(struct generated *g, unsigned int *seed)
{
	static const char *const spellings[] = {"--to\n", "--to=", "-t\n"};
	bool ended = false;

	buf_adds(&g->words, "test\ncopy\n");
	for (int left = rand_r(seed) % 8; left > 0; left--) {
		const int kind = ended ? 0 : rand_r(seed) % 6;
		const size_t choices = ARRAY_SIZE(texts) - (ended || kind == 3 ? 0 : 2);
		const char *text = texts[(size_t)rand_r(seed) % choices];

		if (kind < 3) {
			g->operands[g->count++] = text;
			buf_addf(&g->words, "%s\n", text);
		} else if (kind == 3) {
			g->to = text;
			buf_addf(&g->words, "%s%s\n", spellings[rand_r(seed) % 3], text);
		} else {
			g->json |= kind == 4;
			ended = kind == 5;
			buf_adds(&g->words, ended ? "--\n" : "--json\n");
		}
	}
}

static void test_parses_options_and_operands(void **state)
{
	unsigned int seed = 1;

	for (int round = 0; round < ROUNDS; round++) {
		CLEANUP(command_line_release) struct command_line line = {.program = &program};
		struct generated g = {.words = BUF_INIT};
		struct fault fault = FAULT_INIT;
		char *argv[20] = {NULL};
		int argc = 0;

		generate(&g, &seed);
		for (char *rest = g.words.data; rest && *rest;)
			argv[argc++] = strsep(&rest, "\n");
		assert_int_equal(parse_command_line(&line, argc, argv, &fault), PARSED_RUN_COMMAND);
		assert_int_equal(line.operand_count, g.count);
		for (size_t i = 0; i < g.count; i++)
			assert_string_equal(line.operands[i], g.operands[i]);
		assert_int_equal(command_has_option(&line, "json"), g.json);
		assert_int_equal(command_has_option(&line, "to"), g.to != NULL);
		if (g.to)
			assert_string_equal(command_option_value(&line, "to"), g.to);
		buf_release(&g.words);
	}
}

static void test_parses_plain_and_iso_8601_durations(void **state)
{
	unsigned int seed = 1;

	for (int round = 0; round < ROUNDS; round++) {
		AUTO_BUF struct buf iso = BUF_INIT, plain = BUF_INIT;
		const int seconds = rand_r(&seed) % 10000000;

		buf_addf(&plain, "%ds", seconds);
		buf_addf(&iso, "P%dDT%dH%dM%dS", seconds / 86400, seconds / 3600 % 24,
			 seconds / 60 % 60, seconds % 60);
		assert_int_equal(duration_parse_ms(plain.data), seconds * 1000LL);
		assert_int_equal(duration_parse_ms(iso.data), seconds * 1000LL);
		buf_adds(&iso, "1H");
		assert_int_equal(duration_parse_ms(iso.data), -1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_options_and_operands),
		cmocka_unit_test(test_parses_plain_and_iso_8601_durations),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
