// SPDX-License-Identifier: BSD-3-Clause

#include "command/renewal.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "command/query.h"
#include "host/lockfile.h"
#include "host/proc.h"

#define DAEMON_REPLACE_TIMEOUT_MS 120000 /* a new director first checks all its real servers */

int adopt_daemon_exec_environment(const struct local_daemon *daemon, struct fault *fault)
{
	const pid_t pid = daemon_ctl_pid(&daemon->daemon_ctl);
	char directory[COMMAND_PATH_MAX];
	int r = pid > 0 ? sibling_program_path("", directory) : -ESRCH;

	if (!r)
		r = proc_adopt_exec_environment(pid);
	if (!r) {
		*strrchr(directory, '/') = '\0';
		r = setenv("QUORATE_LIBEXECDIR", directory, 1) ? -errno : 0;
	}
	return fault_set_errno(
		fault, r,
		"cannot adopt the environment, limits, control group and network namespace of the running daemon (process %d)",
		(int)pid);
}

/* Holds the instance lock, so that no operation of the agent runs meanwhile. */
static int replace_daemon(const struct daemon_kind *kind, const struct local_daemon *daemon,
			  struct fault *fault)
{
	const struct deadline deadline = deadline_in(DAEMON_REPLACE_TIMEOUT_MS);
	char path[COMMAND_PATH_MAX + sizeof(".lock")];
	AUTO_CLOSE int lock = -1;
	int r;

	(void)snprintf(path, sizeof(path), "%.*s.lock",
		       (int)(strlen(daemon->run_base_path) - strlen(kind->run_file_suffix)),
		       daemon->run_base_path);
	r = lockfile_take(path, &deadline, &lock);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s",
				 r == -ETIMEDOUT ? "another operation holds the resource lock" :
						   strerror(-r));
	if (daemon_ctl_pid(&daemon->daemon_ctl) <= 0)
		return fault_set(fault, FAULT_GENERIC, -ESRCH,
				 "the resource's daemon is not running");
	if (kind->replace_daemon)
		return kind->replace_daemon(daemon, &deadline, fault);
	r = adopt_daemon_exec_environment(daemon, fault);
	return r ? r :
		   daemon_ctl_replace(&daemon->daemon_ctl, kind->executable, daemon->run_base_path,
				      &deadline, fault);
}

static int run_daemon_renewal(const struct command_line *line)
{
	AUTO_DAEMONS struct local_daemons daemons = {NULL, 0};
	int status = lookup_matching_daemons(line, line->operands[0], &daemons);

	for (size_t i = 0; i < daemons.count; i++) {
		struct fault fault = FAULT_INIT;

		if (replace_daemon(line->program->daemon_kind, &daemons.items[i], &fault))
			status = command_fail(line, "cannot renew %s: %s",
					      daemons.items[i].resource_name, fault.reason);
		else
			print_daemon_version(line, &daemons.items[i]);
	}
	return status;
}

const struct command renew_daemon_command = {
	.name = "renew",
	.operand_usage = "[RESOURCE]",
	.max_operands = 1,
	.summary = "replace the running daemon with the installed version",
	.help_details =
		"Run this after an upgrade. Without RESOURCE, all daemons on this node are renewed.",
	.complete_operand = complete_daemon_names,
	.run = run_daemon_renewal,
};
