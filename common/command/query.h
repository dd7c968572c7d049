/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sends a request to a resource's daemon and prints the answer.
 *
 * Functions that return an int return an exit status, and print their own errors.
 */
#pragma once

#include "command/lookup.h"

#define DAEMON_QUERY_TIMEOUT_MS 10000 /* for requests that a daemon answers immediately */

/* Marks an unresponsive node in the text of a status. In JSON, its element of "nodes" has "stale": true. */
#define NODE_NOT_RESPONDING_TEXT ", not responding (last role: "

/* Prints the answer, which may take up to the given time. */
int query_daemon_and_print(const struct command_line *line, const struct local_daemon *daemon,
			   const char *request, long long milliseconds);

/*
 * Prints the status followed by the version; with --json, an object that includes "version" and "installed".
 * Fails after printing it if a node is unresponsive, because the status is then incomplete.
 */
int print_daemon_status(const struct command_line *line, const struct local_daemon *daemon);

/* The command "status [--json] [--watch] [RESOURCE]", for all resources unless one is named. */
extern const struct command_option daemon_status_options[];
int run_daemon_status_command(const struct command_line *line);

/* Prints "RESOURCE: version ..." for one daemon, or for all. */
void print_daemon_version(const struct command_line *line, const struct local_daemon *daemon);
void print_all_daemon_versions(const struct command_line *line);
