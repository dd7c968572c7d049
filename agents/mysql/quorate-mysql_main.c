// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-mysql(8): the administrator's command for ocf:quorate:mysql. The same executable runs the watcher
 * ("daemon BASE") and the watcher's child processes.
 */

#include "command/dispatch.h"
#include "command/query.h"
#include "command/renewal.h"
#include "mysql/copy/copy_process.h"
#include "mysql/watcher/force_election.h"
#include "mysql/watcher/watcher.h"

static int run_reinit(const struct command_line *line)
{
	struct local_daemon daemon;
	const int status = lookup_one(line, line->operands[0], &daemon);

	return status ? status : reinit_run(daemon.keeper.socket);
}

static int run_force_election(const struct command_line *line)
{
	struct local_daemon daemon;
	const int status = lookup_one(line, line->operands[0], &daemon);

	return status ? status : force_election(daemon.name, daemon.keeper.socket);
}

static int run_watcher(const struct command_line *line)
{
	return watcher_run(line->operands[0]);
}

static int run_donor(const struct command_line *line)
{
	return donor_run();
}

static int run_joiner(const struct command_line *line)
{
	return joiner_run(false);
}

static int run_layout(const struct command_line *line)
{
	return layout_run();
}

static int run_repair(const struct command_line *line)
{
	return repair_run();
}

static int run_request(const struct command_line *line)
{
	return joiner_run(true);
}

static int run_storage_test(const struct command_line *line)
{
	return health_test_storage(line->operands[0], line->operands[1], line->operands[2]);
}

static int run_refresh(const struct command_line *line)
{
	return refresh_run();
}

static const struct command status_command = {
	.name = "status",
	.operands = "[RESOURCE]",
	.max = 1,
	.summary = "show the role, position and replication lag of every node",
	.options = query_status_options,
	.complete = lookup_complete,
	.run = query_status_run,
};

static const struct command reinit_command = {
	.name = "reinit",
	.operands = "[RESOURCE]",
	.max = 1,
	.summary = "replace the data of this replica with a copy of another node",
	.details =
		"The previous data is kept in DATADIR.before-TIME, or below DATADIR/.quorate if that is a mount point.",
	.complete = lookup_complete,
	.run = run_reinit,
};

static const struct command force_election_command = {
	.name = "force-election",
	.operands = "RESOURCE",
	.min = 1,
	.max = 1,
	.summary = "elect a primary without the missing nodes; may lose commits",
	.details = "Lists what may be lost and reads a confirmation from standard input.",
	.complete = lookup_complete,
	.run = run_force_election,
};

static const struct command *const commands[] = {
	&status_command,
	&reinit_command,
	&force_election_command,
	&renewal_command,
	&(const struct command){
		.name = "daemon", .operands = "BASE", .min = 1, .max = 1, .run = run_watcher},
	&(const struct command){.name = "donate", .run = run_donor},
	&(const struct command){.name = "receive", .run = run_joiner},
	&(const struct command){.name = "request", .run = run_request},
	&(const struct command){.name = "repair", .run = run_repair},
	&(const struct command){.name = "layout", .run = run_layout},
	&(const struct command){.name = "test-storage",
				.operands = "USER DATADIR PREFIXES",
				.min = 3,
				.max = 3,
				.run = run_storage_test},
	&(const struct command){.name = "refresh", .run = run_refresh},
	NULL,
};

static const struct daemon_kind kind = {
	.program = "quorate-mysql",
	.prefix = "mysql-",
	.suffix = ".state",
	.ambiguous_status = COMMAND_USAGE,
	.json_request = "status --json",
	.json_flags = JSON_COMPACT,
};

static const struct command_program program = {
	.name = "quorate-mysql",
	.summary = "Inspect and repair the replication of an ocf:quorate:mysql resource.",
	.options = COMMAND_OPTIONS(LOOKUP_OPTION),
	.commands = commands,
	.kind = &kind,
	.print_versions = query_print_versions,
};

int main(int argc, char **argv)
{
	return dispatch_main(&program, argc, argv);
}
