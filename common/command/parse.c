// SPDX-License-Identifier: BSD-3-Clause

#include "command/dispatch.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"

#define PARSE_OPTIONS_MAX 32
#define GETOPT_OPERAND 1	   /* what getopt_long returns for an operand */
#define PARSE_LONG_OPTION_BASE 256 /* getopt_long returns this plus a long option's index */

static const struct command_option help_option = {.name = "help", .short_option = 'h'};
static const struct command_option version_option = {.name = "version"};

/* The options that are valid at one position of the command line, in getopt's notation. */
struct option_table {
	const struct command_option *options[PARSE_OPTIONS_MAX];
	struct option long_options[PARSE_OPTIONS_MAX + 1];
	char short_options[2 * PARSE_OPTIONS_MAX + 3];
	int count;
};

static bool has_optional_value(const struct command_option *option)
{
	return option->value_placeholder && *option->value_placeholder == '[';
}

static void option_table_add(struct option_table *table, const struct command_option *option)
{
	const int value = !option->value_placeholder ? no_argument :
			  has_optional_value(option) ? optional_argument :
						       required_argument;
	char *letter = table->short_options + strlen(table->short_options);

	if (table->count == PARSE_OPTIONS_MAX)
		return;
	table->options[table->count] = option;
	table->long_options[table->count] =
		(struct option){option->name, value, NULL, PARSE_LONG_OPTION_BASE + table->count};
	table->count++;
	letter[0] = option->short_option;
	if (option->short_option && value == required_argument)
		letter[1] = ':';
}

/*
 * A leading "+" makes getopt stop at the command's name. After the command, a leading "-" makes it
 * return options and operands in their original order.
 */
static void option_table_init(struct option_table *table, const struct command_line *line)
{
	const struct command_option *const lists[] = {line->command ? line->command->options : NULL,
						      line->program->options};

	*table = (struct option_table){.short_options = {line->command ? '-' : '+', ':'}};
	option_table_add(table, &help_option);
	if (!line->command)
		option_table_add(table, &version_option);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		for (const struct command_option *o = lists[i]; o && o->name; o++)
			option_table_add(table, o);
}

static const struct command_option *option_table_find(const struct option_table *table, int code)
{
	for (int i = 0; code && i < table->count; i++)
		if (code == PARSE_LONG_OPTION_BASE + i || code == table->options[i]->short_option)
			return table->options[i];
	return NULL;
}

const struct command_option *find_option_by_word(const struct command_line *line, const char *word)
{
	struct option_table table;

	option_table_init(&table, line);
	if (word[0] == '-' && word[1] && !word[2])
		return option_table_find(&table, word[1]);
	for (int i = 0; !strncmp(word, "--", 2) && i < table.count; i++)
		if (!strcmp(word + 2, table.options[i]->name))
			return table.options[i];
	return NULL;
}

static void add_operand_or_option_value(struct command_line *line, const char *word)
{
	for (size_t i = 0; isdigit((unsigned char)*word) && i < line->argument_count; i++) {
		struct parsed_cli_argument *earlier = &line->arguments[i];

		if (earlier->option && has_optional_value(earlier->option) && !earlier->value) {
			earlier->value = word;
			return;
		}
	}
	line->arguments[line->argument_count++] = (struct parsed_cli_argument){NULL, word};
	line->operands[line->operand_count++] = word;
}

/* code is what getopt_long returned for the rejected word. */
static int reject_option(const struct option_table *table, int code, const char *word,
			 struct fault *fault)
{
	const struct command_option *option = option_table_find(table, optopt);

	if (option && code == ':')
		return fault_set(fault, FAULT_ARGS, -EINVAL, "option --%s requires a value: %s",
				 option->name, option->value_placeholder);
	if (option)
		return fault_set(fault, FAULT_ARGS, -EINVAL, "option --%s does not take a value",
				 option->name);
	return fault_set(fault, FAULT_ARGS, -EINVAL, "unknown or ambiguous option '%s'", word);
}

/* Leaves optind at the first word that getopt_long did not consume. */
static int parse_options(struct command_line *line, int argc, char **argv, struct fault *fault)
{
	struct option_table table;

	option_table_init(&table, line);
	optind = 0;
	opterr = 0;
	for (;;) {
		const char *word = argv[optind ? optind : 1];
		const int code =
			getopt_long(argc, argv, table.short_options, table.long_options, NULL);
		const struct command_option *option = option_table_find(&table, code);

		if (code < 0)
			return PARSED_RUN_COMMAND;
		if (code == GETOPT_OPERAND) {
			add_operand_or_option_value(line, optarg);
			continue;
		}
		if (!option)
			return reject_option(&table, code, word, fault);
		if (option == &help_option || option == &version_option)
			return option == &help_option ? PARSED_SHOW_HELP : PARSED_SHOW_VERSION;
		if (optarg && option_has_choices(option) &&
		    !word_list_contains(option->value_placeholder, "|", optarg))
			return fault_set(fault, FAULT_ARGS, -EINVAL,
					 "invalid value '%s' for --%s: expected %s", optarg,
					 option->name, option->value_placeholder);
		line->arguments[line->argument_count++] =
			(struct parsed_cli_argument){option, optarg};
	}
}

static int select_command(struct command_line *line, const char *name, struct fault *fault)
{
	for (const struct command *const *command = line->program->commands; *command; command++)
		if (!strcmp((*command)->name, name)) {
			line->command = *command;
			return 0;
		}
	return fault_set(fault, FAULT_ARGS, -EINVAL, "unknown command '%s'", name);
}

/* argv[0] is the command's name. */
static int parse_subcommand_args(struct command_line *line, int argc, char **argv,
				 struct fault *fault)
{
	const struct command *command = line->command;
	const int r = command->delegate_program ? PARSED_RUN_COMMAND :
						  parse_options(line, argc, argv, fault);

	if (r)
		return r;
	for (int i = command->delegate_program ? 1 : optind; i < argc; i++)
		add_operand_or_option_value(line, argv[i]);
	if (command->delegate_program)
		return PARSED_RUN_COMMAND;
	if (line->operand_count < command->min_operands)
		return fault_set(fault, FAULT_ARGS, -EINVAL, "missing argument: %s requires %s",
				 command->name, command->operand_usage);
	if (line->operand_count > command->max_operands)
		return fault_set(fault, FAULT_ARGS, -EINVAL, "unexpected argument '%s'",
				 line->operands[command->max_operands]);
	return PARSED_RUN_COMMAND;
}

int parse_command_line(struct command_line *line, int argc, char **argv, struct fault *fault)
{
	size_t capacity = 1;
	int r, first;

	/* One word can hold several short options. */
	for (int i = 0; i < argc; i++)
		capacity += 1 + strlen(argv[i]);
	line->arguments = calloc(capacity, sizeof(*line->arguments));
	line->operands = calloc((size_t)argc + 1, sizeof(*line->operands));
	if (!line->arguments || !line->operands)
		return -ENOMEM;
	r = argc > 1 ? parse_options(line, argc, argv, fault) : PARSED_RUN_COMMAND;
	if (r)
		return r;
	first = argc > 1 ? optind : argc;
	if (first == argc)
		return fault_set(fault, FAULT_ARGS, -EINVAL, "missing command");
	if (!strcmp(argv[first], "help")) {
		r = first + 1 < argc ? select_command(line, argv[first + 1], fault) : 0;
		return r ? r : PARSED_SHOW_HELP;
	}
	r = select_command(line, argv[first], fault);
	return r ? r : parse_subcommand_args(line, argc - first, argv + first, fault);
}

void command_line_release(struct command_line *line)
{
	free(TAKE_PTR(line->arguments));
	free(TAKE_PTR(line->operands));
}
