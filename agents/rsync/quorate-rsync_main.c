// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-rsync(8): the administrator's command for ocf:quorate:rsync. The same executable runs the daemon
 * ("daemon RECORD").
 */

#include "command/dispatch.h"
#include "command/query.h"
#include "command/renewal.h"
#include "rsync/daemon/cli.h"
#include "rsync/daemon/daemon.h"

/* A command whose only operand is the resource. */
#define RESOURCE_COMMAND(word, function, text, table)                                              \
	(&(const struct command){.name = (word),                                                   \
				 .operands = "[RESOURCE]",                                         \
				 .max = 1,                                                         \
				 .summary = (text),                                                \
				 .options = (table),                                               \
				 .complete = lookup_complete,                                      \
				 .run = (function)})

/* These commands print no JSON, but accept the option. */
static const struct command_option request_options[] = {{.name = "json"}, {.name = NULL}};

static int run_daemon(const struct command_line *line)
{
	return daemon_run(line->operands[0]);
}

#define TRASH_OPTION                                                                               \
	{                                                                                          \
		"trash", NULL, "use the trash: files that replication deleted or overwrote", NULL, \
			0                                                                          \
	}
#define SINCE_OPTION                                                                               \
	{                                                                                          \
		"since", "TIME", "only files saved since YYYYMMDD[-HH[MM[SS]]], in UTC", NULL, 0   \
	}

static const struct command restore_command = {
	.name = "restore",
	.operands = "CONFLICT [RESOURCE]",
	.min = 1,
	.max = 2,
	.summary = "move saved files out of the conflict store or the trash",
	.details =
		"CONFLICT is a name that 'conflicts' lists, or a directory above it.\n"
		"With --since it is an original path, or . for all; the oldest version is restored.",
	.options = COMMAND_OPTIONS({"to", "DIRECTORY", "restore below this directory, not in place",
				    command_files, 0},
				   TRASH_OPTION, SINCE_OPTION),
	.run = cli_restore,
};

static const struct command *const commands[] = {
	RESOURCE_COMMAND("status", query_status_run,
			 "show the role, generation, lag, pending paths and error of each node",
			 query_status_options),
	RESOURCE_COMMAND("sync", cli_request, "run a full pass and wait for it", request_options),
	RESOURCE_COMMAND("allow", cli_request,
			 "run one full pass without the deletion and conflict limits",
			 request_options),
	RESOURCE_COMMAND("accept", cli_request,
			 "declare the local directory valid although the guard rejects it",
			 request_options),
	RESOURCE_COMMAND("rollback", cli_request,
			 "return to the previous snapshot (mode=snapshot, on the source)",
			 request_options),
	RESOURCE_COMMAND("conflicts", cli_list_conflicts,
			 "list the local files that were saved as conflicts",
			 COMMAND_OPTIONS(TRASH_OPTION, SINCE_OPTION)),
	&restore_command,
	&renewal_command,
	&(const struct command){
		.name = "daemon", .operands = "RECORD", .min = 1, .max = 1, .run = run_daemon},
	NULL,
};

static const struct daemon_kind kind = {
	.program = CLI_PROGRAM,
	.prefix = "rsync-",
	.suffix = ".state",
	.ambiguous_status = COMMAND_USAGE,
	.json_request = "status --json",
	.json_flags = JSON_COMPACT,
	.replace = cli_renew,
};

static const struct command_program program = {
	.name = CLI_PROGRAM,
	.summary = "Inspect and control ocf:quorate:rsync resources.",
	.options = COMMAND_OPTIONS(LOOKUP_OPTION),
	.commands = commands,
	.kind = &kind,
	.print_versions = query_print_versions,
};

int main(int argc, char **argv)
{
	return dispatch_main(&program, argc, argv);
}
