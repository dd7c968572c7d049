/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of quorate-rsync(8). Those that take a command line return the exit status.
 */
#pragma once

#include "command/lookup.h"

#define CLI_PROGRAM "quorate-rsync"

/* Sends the command's name as a request and waits for the result, with a progress bar on a terminal. */
int cli_request(const struct command_line *line);

int cli_list_conflicts(const struct command_line *line);
int cli_restore(const struct command_line *line);

/*
 * Replaces the running daemon with the installed program, for "quorate-rsync renew". Implements
 * daemon_kind.replace.
 */
int cli_renew(const struct local_daemon *daemon, const struct deadline *deadline,
	      struct fault *fault);
