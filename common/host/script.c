// SPDX-License-Identifier: BSD-3-Clause

#include "host/script.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"

int script_resolve_user_group(const char *names, struct script_command *script, struct fault *fault)
{
	AUTO_FREE char *copy = strdup(names ? names : SCRIPT_ACCOUNT_DEFAULT);
	const char *user_name, *group_name;
	const struct passwd *user;
	const struct group *group;
	char *rest;

	*script = (struct script_command){.user = 0, .group = 0};
	if (!copy)
		return fault_no_memory(fault);
	user_name = strtok_r(copy, " \t", &rest);
	group_name = user_name ? strtok_r(NULL, " \t", &rest) : NULL;
	user = user_name ? getpwnam(user_name) : NULL;
	if (!user && !names)
		return 0;
	if (!user)
		return fault_set(fault, FAULT_ARGS, -ENOENT,
				 "user '%.40s' does not exist on this node; create the account",
				 user_name ? user_name : names);
	*script = (struct script_command){.user = user->pw_uid, .group = user->pw_gid};
	if (!group_name)
		return 0;
	group = getgrnam(group_name);
	if (!group)
		return fault_set(
			fault, FAULT_ARGS, -ENOENT,
			"user: group '%.40s' does not exist on this node; create the group",
			group_name);
	script->group = group->gr_gid;
	return 0;
}

int script_prepare_shell_command(const char *command, const char *names,
				 struct script_command *script, struct fault *fault)
{
	/* The command may contain a password, which a service that it starts must not inherit. */
	static const char *const argv[] = {"/bin/sh", "-c",
					   "eval \"unset QUORATE_SH; $QUORATE_SH\"", NULL};
	const int r = script_resolve_user_group(names, script, fault);

	script->argv = argv;
	if (r || !setenv("QUORATE_SH", command, 1))
		return r;
	return fault_set(fault, FAULT_GENERIC, -ENOMEM, "%s", strerror(ENOMEM));
}
