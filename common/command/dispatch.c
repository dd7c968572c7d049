// SPDX-License-Identifier: BSD-3-Clause

#include "command/dispatch.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/version.h"

#define COMPLETION_SUBCOMMAND "__complete"

static void help_add_options(const struct command_option *option, struct buf *text)
{
	for (; option && option->name; option++) {
		char letter[8] = "", form[64];

		if (!option->help)
			continue;
		if (option->short_option)
			(void)snprintf(letter, sizeof(letter), "-%c, ", option->short_option);
		(void)snprintf(form, sizeof(form), "%s--%s %s", letter, option->name,
			       option->value_placeholder ?: "");
		buf_addf(text, "  %-24s %s\n", form, option->help);
	}
}

static void help_add_program_overview(const struct command_program *program, struct buf *text)
{
	buf_addf(text, "\n%s\n\nCommands:\n", program->summary);
	for (const struct command *const *command = program->commands; *command; command++)
		if ((*command)->summary)
			buf_addf(text, "  %-15s %s\n", (*command)->name, (*command)->summary);
	buf_adds(text, "\nOptions:\n");
	help_add_options(program->options, text);
	help_add_options(COMMAND_OPTIONS({"help", NULL, "show this help, or after COMMAND its help",
					  NULL, 'h'},
					 {.name = "version", .help = "show the version"}),
			 text);
}

static void complete_options(const struct command_option *option, struct buf *candidates)
{
	for (; option && option->name; option++)
		if (option->help)
			buf_addf(candidates, "--%s\n", option->name);
}

static void complete_option_value(const struct command_line *line,
				  const struct command_option *option, struct buf *candidates)
{
	if (option->complete_value)
		option->complete_value(line, candidates);
	if (!option_has_choices(option))
		return;
	for (const char *c = option->value_placeholder; *c; c++)
		buf_add(candidates, *c == '|' ? "\n" : c, 1);
	buf_adds(candidates, "\n");
}

void complete_word(const struct command_line *line, const char *previous, const char *word,
		   struct buf *candidates)
{
	const struct command_option *option = find_option_by_word(line, previous);
	const struct command *command = line->command;

	if (option && option->value_placeholder && *option->value_placeholder != '[') {
		complete_option_value(line, option, candidates);
	} else if (*word == '-') {
		complete_options(command ? command->options : NULL, candidates);
		complete_options(line->program->options, candidates);
		buf_adds(candidates, command ? "--help\n" : "--help\n--version\n");
	} else if (!command) {
		for (const struct command *const *c = line->program->commands; *c; c++)
			if ((*c)->summary)
				buf_addf(candidates, "%s\n", (*c)->name);
	} else if (command->complete_operand && line->operand_count < command->max_operands) {
		command->complete_operand(line, candidates);
	}
}

/*
 * Replaces this process with the command's delegate program. Its arguments are `first`, the
 * operands and `last`; `first` and `last` may be NULL.
 */
static int exec_delegate(const struct command_line *line, const char *first, const char *last)
{
	AUTO_FREE const char **argv = calloc(line->operand_count + 4, sizeof(*argv));
	char path[COMMAND_PATH_MAX];
	int r = argv ? sibling_program_path(line->command->delegate_program, path) : -ENOMEM;
	size_t count = 0;

	if (argv && !r) {
		argv[count++] = path;
		if (first)
			argv[count++] = first;
		for (size_t i = 0; i < line->operand_count; i++)
			argv[count++] = line->operands[i];
		argv[count] = last;
		(void)execv(path, (char *const *)argv);
		r = -errno;
	}
	return command_fail(line, "cannot run %s: %s", line->command->delegate_program,
			    strerror(-r));
}

/* argv[0] is COMPLETION_SUBCOMMAND. An incomplete line is normal here, so parse errors are ignored. */
static int run_shell_completion(struct command_line *line, int argc, char **argv)
{
	AUTO_BUF struct buf candidates = BUF_INIT;
	const char *word = TAKE_PTR(argv[argc - 1]);

	if (parse_command_line(line, argc - 1, argv, NULL) == -ENOMEM)
		return COMMAND_FAILED;
	if (line->command && line->command->delegate_program)
		return exec_delegate(line, COMPLETION_SUBCOMMAND, word);
	complete_word(line, argv[argc - 2], word, &candidates);
	return command_print(line, &candidates);
}

/* Prints the help of line->command, or of the program if that is NULL. */
static int print_help(const struct command_line *line)
{
	const struct command *command = line->command;
	const char *details = command ? command->help_details : line->program->help_details;
	AUTO_BUF struct buf text = BUF_INIT;

	if (command && command->delegate_program)
		return exec_delegate(line, "--help", NULL);
	command_synopsis(line, &text);
	if (!command) {
		help_add_program_overview(line->program, &text);
	} else {
		buf_addf(&text, "\n%s: %s\n", command->name,
			 command->summary ?: "for internal use");
		if (command->options || line->program->options)
			buf_adds(&text, "\nOptions:\n");
		help_add_options(command->options, &text);
		help_add_options(line->program->options, &text);
	}
	if (details)
		buf_addf(&text, "\n%s\n", details);
	buf_addf(&text, "\nSee %s(8).\n", line->program->name);
	return command_print(line, &text);
}

static int print_program_version(const struct command_line *line)
{
	(void)printf("%s %s\n", line->program->name, version_text);
	if (line->program->print_extra_versions)
		line->program->print_extra_versions(line);
	return fflush(stdout) ? COMMAND_FAILED : COMMAND_OK;
}

int command_main(const struct command_program *program, int argc, char **argv)
{
	CLEANUP(command_line_release) struct command_line line = {.program = program};
	struct fault fault = FAULT_INIT;

	if (argc > 2 && !strcmp(argv[1], COMPLETION_SUBCOMMAND))
		return run_shell_completion(&line, argc - 1, argv + 1);
	switch (parse_command_line(&line, argc, argv, &fault)) {
	case PARSED_RUN_COMMAND:
		return line.command->delegate_program ? exec_delegate(&line, NULL, NULL) :
							line.command->run(&line);
	case PARSED_SHOW_HELP:
		return print_help(&line);
	case PARSED_SHOW_VERSION:
		return print_program_version(&line);
	case -EINVAL:
		if (program->on_usage_error)
			return program->on_usage_error(&line, argv, fault.reason);
		return command_usage_error(&line, "%s", fault.reason);
	default:
		return command_fail(&line, "cannot parse the command line: %s", strerror(ENOMEM));
	}
}
