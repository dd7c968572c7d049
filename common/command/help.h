/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Renders --help and shell completion from a program's tables.
 */
#pragma once

#include "command/command.h"

/* Appends the help of line->command, or of the program if that is NULL. */
void help_print(const struct command_line *line, struct buf *text);

/*
 * Appends the candidates for the word that is being typed, one per line; the shell selects those
 * that match. `line` holds the preceding words, and `previous` is the last of them.
 */
void help_complete(const struct command_line *line, const char *previous, const char *word,
		   struct buf *candidates);
