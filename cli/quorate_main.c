// SPDX-License-Identifier: BSD-3-Clause
/* quorate(8): the administrator's command for the whole cluster. */

#include "cli/subcommands.h"
#include "command/dispatch.h"
#include "command/memory.h"

static const struct command mysql_command = {
	.name = "mysql",
	.summary = "inspect and repair database replication (quorate-mysql)",
	.delegate_program = "quorate-mysql",
};

static const struct command rsync_command = {
	.name = "rsync",
	.summary = "inspect and control directory replication (quorate-rsync)",
	.delegate_program = "quorate-rsync",
};

static const struct command ipvs_command = {
	.name = "ipvs",
	.summary = "inspect and control load balancers (quorate-ipvs)",
	.delegate_program = "quorate-ipvs",
};

static const struct command *const commands[] = {
	&status_command,  &check_command, &why_command,	     &switchover_command, &restart_command,
	&metrics_command, &alert_command, &timeline_command, &migrate_command,	  &mysql_command,
	&rsync_command,	  &ipvs_command,  &follows_command,  &addresses_command,  NULL,
};

static const struct command_program quorate_program = {
	.name = "quorate",
	.summary = "Inspect and operate a Pacemaker cluster.",
	.help_details = "Exit status: 0 success, 1 a problem was found or the operation failed,\n"
			"2 invalid command line, 3 the cluster or an input file cannot be read.",
	.commands = commands,
	.on_usage_error = status_usage_error,
};

static void *json_allocate(size_t size)
{
	return exit_if_alloc_failed(malloc(size));
}

int main(int argc, char **argv)
{
	json_set_alloc_funcs(json_allocate, free);
	return command_main(&quorate_program, argc, argv);
}
