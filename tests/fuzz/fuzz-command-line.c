// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes command lines, one argument per input line. An accepted command line must satisfy its
 * command's table.
 */

#include <errno.h>
#include <stdint.h>
#include <string.h>

#include "base/fault.h"
#include "command/dispatch.h"

#define WORDS_MAX 32

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct command copy = {
	.name = "copy",
	.operand_usage = "FROM [TO]",
	.min_operands = 1,
	.max_operands = 2,
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION, COMMAND_WATCH_OPTION,
				   {"tool", "a|b", "", NULL, 't'}),
};

static const struct command_program program = {
	.name = "fuzz",
	.options = COMMAND_OPTIONS({"quiet", NULL, "", NULL, 'q'}),
	.commands = (const struct command *const[]){&copy, NULL},
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	CLEANUP(command_line_release) struct command_line line = {.program = &program};
	AUTO_FREE char *text = strndup((const char *)data, size);
	AUTO_BUF struct buf candidates = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char *argv[WORDS_MAX + 1] = {NULL}, *rest = text;
	const char *tool;
	int argc = 0, r;

	while (rest && argc < WORDS_MAX)
		argv[argc++] = strsep(&rest, "\n");
	if (!argc)
		return 0;
	r = parse_command_line(&line, argc, argv, &fault);
	tool = command_option_value(&line, "tool");
	if ((r == -EINVAL) != (fault.kind != FAULT_NONE) ||
	    (tool && strcmp(tool, "a") != 0 && strcmp(tool, "b") != 0))
		abort();
	if (r == PARSED_RUN_COMMAND &&
	    (line.command != &copy || line.operand_count < copy.min_operands ||
	     line.operand_count > copy.max_operands || line.operands[line.operand_count]))
		abort();
	complete_word(&line, argv[argc - 1], "", &candidates);
	return 0;
}
