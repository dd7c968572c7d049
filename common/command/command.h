/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The tables that describe a command-line program, and the parsed command line that a command receives.
 *
 * Parsing, usage errors, --help, --version and shell completion are all derived from the tables
 * (command/dispatch.h), so a command only reads its arguments:
 *
 *	const struct command why_command = {
 *		.name = "why", .operand_usage = "[RESOURCE]", .max_operands = 1, .summary = "explain ...", .run = why_command_run,
 *		.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION, {"cib", "FILE", "read a saved CIB", command_complete_files, 0}),
 *	};
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/buf.h"

struct command_line;
struct daemon_kind;

/* Exit statuses that all programs share. */
enum {
	COMMAND_OK = 0,
	COMMAND_FAILED = 1,
	COMMAND_USAGE_ERROR = 2,
};

/* Appends the candidates for an argument, one per line. */
typedef void command_completer(const struct command_line *line, struct buf *candidates);

struct command_option {
	const char *name; /* without the dashes; NULL ends the table */
	/*
	 * The placeholder of the value, or NULL for a flag. "a|b" accepts only these words. "[X]" is optional:
	 * it takes the next operand that starts with a digit.
	 */
	const char *value_placeholder;
	const char *help; /* NULL hides the option */
	command_completer *complete_value;
	char short_option; /* or 0 */
};

#define COMMAND_OPTIONS(...) ((const struct command_option[]){__VA_ARGS__, {.name = NULL}})
#define COMMAND_JSON_OPTION                                                                        \
	{                                                                                          \
		.name = "json", .help = "print JSON instead of text"                               \
	}
#define COMMAND_WATCH_OPTION                                                                       \
	{                                                                                          \
		.name = "watch", .value_placeholder = "[SECONDS]",                                 \
		.help = "repeat until interrupted"                                                 \
	}
#define OPERANDS_UNLIMITED ((size_t)-1)

struct command {
	const char *name;
	const char *operand_usage; /* as shown in the usage line */
	size_t min_operands, max_operands;
	const char *summary;	  /* one line; NULL hides an internal command */
	const char *help_details; /* lines that --help adds after the options */
	const struct command_option *options;
	command_completer *complete_operand;
	int (*run)(const struct command_line *line); /* returns the exit status */
	const char *delegate_program; /* in the same directory; gets all arguments, replaces run */
};

struct command_program {
	const char *name, *summary, *help_details;
	const struct command_option *options;  /* accepted before and after any command */
	const struct command *const *commands; /* ends with NULL */
	const struct daemon_kind *daemon_kind; /* the daemons that the program controls, if any */
	void (*print_extra_versions)(const struct command_line *line); /* extends --version */
	/* If set, reports a command line that cannot be parsed. Returns the exit status. */
	int (*on_usage_error)(const struct command_line *line, char **argv, const char *reason);
};

/* An option with its value (NULL if it has none), or an operand (option is NULL). */
struct parsed_cli_argument {
	const struct command_option *option;
	const char *value;
};

/* All strings point into argv. */
struct command_line {
	const struct command_program *program;
	const struct command *command;	       /* NULL until one is recognized */
	struct parsed_cli_argument *arguments; /* in the order given */
	size_t argument_count;
	const char **operands; /* ends with NULL */
	size_t operand_count;
};

bool command_has_option(const struct command_line *line, const char *name);

/* Returns the last value given for the option, or NULL. */
const char *command_option_value(const struct command_line *line, const char *name);

/* Returns whether the option's value is a list of choices such as "pcs|crm". */
bool option_has_choices(const struct command_option *option);

/* Appends "usage: PROGRAM COMMAND [OPTION]... OPERANDS" and a newline. */
void command_synopsis(const struct command_line *line, struct buf *text);

/* Prints the message and the usage line to standard error. Returns COMMAND_USAGE_ERROR. */
int command_usage_error(const struct command_line *line, const char *format, ...) PRINTF_LIKE(2, 3);

/* Prints "PROGRAM: MESSAGE" to standard error. Returns COMMAND_FAILED. */
int command_fail(const struct command_line *line, const char *format, ...) PRINTF_LIKE(2, 3);

/* Writes to standard output and flushes it. Returns COMMAND_OK, or COMMAND_FAILED after printing the error. */
int command_print(const struct command_line *line, const struct buf *text);

/*
 * Implements COMMAND_WATCH_OPTION: calls show once, or with --watch repeatedly until it returns stop_status or COMMAND_USAGE_ERROR, or
 * standard output fails, clearing the screen unless --json is given. Returns the last exit status.
 */
int command_show_or_watch(const struct command_line *line, long long default_ms, int stop_status,
			  int (*show)(const struct command_line *line));

/* Completes file names. The shell does so when it reads the candidate FILE_COMPLETION_MARKER. */
#define FILE_COMPLETION_MARKER "/"
void command_complete_files(const struct command_line *line, struct buf *candidates);

/* Stores the path of a program that is installed in the same directory as this one. Returns 0 or -errno. */
#define COMMAND_PATH_MAX 512
int sibling_program_path(const char *name, char path[COMMAND_PATH_MAX]);
