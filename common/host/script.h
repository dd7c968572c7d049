/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The account and the shell that run an administrator's check or notification script.
 *
 * Source: script_user in keepalived.conf(5).
 */
#pragma once

#include <sys/types.h>

struct fault;

#define SCRIPT_ACCOUNT_DEFAULT "keepalived_script"

struct script_command {
	const char *const *argv;
	uid_t user;
	gid_t group;
};

/*
 * Looks up "USER" or "USER GROUP". NULL selects SCRIPT_ACCOUNT_DEFAULT if it exists and root otherwise,
 * so a script gains no privileges when it moves from keepalived. Returns 0, or -errno with the fault set.
 */
int script_resolve_user_group(const char *names, struct script_command *script,
			      struct fault *fault);

/*
 * Like script_resolve_user_group(), and also sets the argv that runs the command in a child. Stores
 * the command in this process's environment, so it is not thread-safe. In the shell's arguments, a
 * command such as `pgrep -f NAME` would match its own parent.
 */
int script_prepare_shell_command(const char *command, const char *names,
				 struct script_command *script, struct fault *fault);
