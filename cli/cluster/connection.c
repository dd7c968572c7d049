// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/connection.h"

#include <errno.h>
#include <grp.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/fault.h"

/* Pacemaker's exit codes; see crm_error --exit --list. */
enum {
	EXIT_INSUFFICIENT_PRIVILEGES = 4,
	EXIT_NOT_CONNECTED = 102,
};

static bool connection_is_permitted(void)
{
	const struct group *group;

	if (!geteuid())
		return true;
	group = getgrnam("haclient");
	return group && (getegid() == group->gr_gid || group_member(group->gr_gid));
}

bool connection_is_local(void)
{
	return !getenv("CIB_file") && !getenv("CIB_shadow") && !getenv("CIB_port");
}

int connection_explain(int exit_status, struct fault *fault)
{
	if ((exit_status != EXIT_INSUFFICIENT_PRIVILEGES && exit_status != EXIT_NOT_CONNECTED) ||
	    !connection_is_local())
		return 0;
	if (!connection_is_permitted())
		return fault_set(
			fault, FAULT_PERM, -EACCES,
			"cannot connect to Pacemaker: permission denied; run this command as root or as a member of the group haclient");
	if (exit_status != EXIT_NOT_CONNECTED)
		return 0;
	return fault_set(
		fault, FAULT_GENERIC, -ENOTCONN,
		"Pacemaker is not running on this node, or is still starting; start it with 'pcs cluster start' or 'crm cluster start', or run this command on another node");
}
