/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The main function of every command-line program.
 *
 * In addition to the program's commands it provides --help, "help COMMAND", --version, and
 * "__complete WORD...", which prints the completions of the last word for the shell.
 */
#pragma once

#include "command/command.h"

struct fault;

/* Parses the command line and runs the command. Returns the exit status. */
int command_main(const struct command_program *program, int argc, char **argv);

/*
 * Appends the candidates for the word that is being typed, one per line; the shell selects those
 * that match. `line` holds the preceding words, and `previous` is the last of them.
 */
void complete_word(const struct command_line *line, const char *previous, const char *word,
		   struct buf *candidates);

enum parse_outcome {
	PARSED_RUN_COMMAND,
	PARSED_SHOW_HELP, /* of line->command, or of the program if that is NULL */
	PARSED_SHOW_VERSION,
};

/*
 * Parses the arguments with getopt_long(3) into the line, whose program must be set. Prints nothing.
 * Options may appear before, between and after the operands; "--" ends them. The arguments of a
 * delegated command all become operands. Returns an enum parse_outcome, -ENOMEM, or -EINVAL with the
 * fault set; the line then holds what preceded the error.
 */
int parse_command_line(struct command_line *line, int argc, char **argv, struct fault *fault);
void command_line_release(struct command_line *line);

/* Returns the option that the word ("--name" or "-x") names for this program and command, or NULL. */
const struct command_option *find_option_by_word(const struct command_line *line, const char *word);
