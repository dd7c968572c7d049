/* SPDX-License-Identifier: BSD-3-Clause */
/* The subcommands of quorate. Each is defined in NAME/NAME.c. */
#pragma once

#include <stdio.h>

#include "command/command.h"

enum cli_exit_status {
	CLI_EXIT_OK = 0,		 /* no problem was found, or the operation succeeded */
	CLI_EXIT_PROBLEM = 1,		 /* a problem was found, or the operation failed */
	CLI_EXIT_USAGE = 2,		 /* invalid command line; nothing was done */
	CLI_EXIT_CLUSTER_UNREADABLE = 3, /* the cluster could not be read */
};

extern const struct command addresses_command, alert_command, check_command, follows_command,
	metrics_command, migrate_command, restart_command, status_command, switchover_command,
	timeline_command, why_command;

/* Complete the names of the running cluster's nodes and resources. */
command_completer complete_node_names, complete_resource_ids;

/* Implements command_program.on_usage_error. With --nagios, the usual exit status would mean CRITICAL. */
int status_usage_error(const struct command_line *line, char **argv, const char *reason);

/* Prints "PREFIX: REASON" on standard error, and returns CLI_EXIT_CLUSTER_UNREADABLE. */
static inline int fail_cluster_unreadable(const char *prefix, const char *reason)
{
	(void)fprintf(stderr, "%s: %s\n", prefix, reason);
	return CLI_EXIT_CLUSTER_UNREADABLE;
}
