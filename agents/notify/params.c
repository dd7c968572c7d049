// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>

#include "base/fault.h"
#include "host/script.h"
#include "notify/config.h"
#include "notify/health.h"

#define CONFIG_FIELD(kind, member) PARAM_FIELD(kind, struct notify_config, member)
#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct notify_config, member)

#define SCRIPT_PARAMS(parameter, command_field, user_field, when, arguments)                       \
	{                                                                                          \
		.name = #parameter,                                                                \
		CONFIG_FIELD(PARAM_STRING, command_field),                                         \
		.reloadable = true,                                                                \
		.brief = "command to run " when,                                                   \
		.help = "A command for /bin/sh. " arguments,                                       \
	},                                                                                         \
	{                                                                                          \
		.name = #parameter "_user", CONFIG_FIELD(PARAM_STRING, user_field),                \
		.reloadable = true, .brief = "account that runs " #parameter,                      \
		.help = "A user name, optionally followed by a space and a group name. If unset, " \
			"the script runs as " SCRIPT_ACCOUNT_DEFAULT                               \
			" where that account exists, and otherwise as root.",                      \
	}
#define STATE_SCRIPT_PARAMS(parameter, state, when)                                                \
	SCRIPT_PARAMS(parameter, state_scripts[state].command, state_scripts[state].user, when,    \
		      "No arguments are appended.")

const char *const notify_types[] = {"INSTANCE", "GROUP", NULL};

const struct param notify_params[] = {
	{
		CONFIG_PARAM(PARAM_STRING, name),
		.required = true,
		.brief = "name of the VRRP instance or sync group",
		.help = "The second argument of the notify script.",
	},
	{
		CONFIG_PARAM(PARAM_CHOICE, type),
		.choices = notify_types,
		.default_value = "INSTANCE",
		.brief = "whether name is an instance or a sync group",
		.help = "The first argument of the notify script.",
	},
	SCRIPT_PARAMS(
		notify, any_state_script.command, any_state_script.user, "at every state change",
		"It runs after the script of the new state, with four appended arguments: type, "
		"name, the state (MASTER, BACKUP, FAULT or STOP) and the effective priority."),
	STATE_SCRIPT_PARAMS(notify_master, NOTIFY_MASTER, "after a promotion"),
	STATE_SCRIPT_PARAMS(notify_backup, NOTIFY_BACKUP,
			    "when the node becomes a healthy standby"),
	STATE_SCRIPT_PARAMS(notify_fault, NOTIFY_FAULT, "when a mandatory check fails"),
	STATE_SCRIPT_PARAMS(notify_stop, NOTIFY_STOP, "when the resource stops"),
	{
		CONFIG_PARAM(PARAM_STRING, track),
		.reloadable = true,
		.brief = "node attributes of health checks",
		.help = "Space-separated entries of the form ATTRIBUTE[:WEIGHT[:reverse]]. A check "
			"passes while its attribute is 1. With weight 0, the default, an unpromoted "
			"instance is in the FAULT state unless the check passes. A positive weight "
			"is added to the priority while the check passes, and a negative weight "
			"while it fails. reverse inverts the effect.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, priority),
		.default_value = "100",
		.reloadable = true,
		.brief = "base priority for the notify script",
		.help = "A number from 1 to 255, or space-separated entries of the form NODE=NUMBER. "
			"It does not affect placement. The priority of a GROUP is always 0.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, nodes),
		.reloadable = true,
		.brief = "nodes that run the scripts",
		.help = "Space-separated node names. If unset, all nodes run the scripts. Use this "
			"instead of a location constraint, which would also restrict the resource "
			"that the promoted instance is colocated with.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, wait),
		.default_value = "5s",
		.max = ONE_HOUR_MS,
		.reloadable = true,
		.brief = "time to wait for each script",
		.help = "Waiting keeps the scripts in order. A script that takes longer continues in "
			"the background.",
	},
	{.name = NULL},
};

int notify_check_params(const void *config, struct fault *fault)
{
	const struct notify_config *c = config;
	struct track_script_entry tracker;
	const char *rest = c->track;
	int r;

	while ((r = notify_next_track_entry(&rest, &tracker)) > 0)
		;
	if (r)
		return fault_set(
			fault, FAULT_CONFIGURED, r,
			"track: each entry must have the form ATTRIBUTE[:WEIGHT[:reverse]], with a weight from -254 to 254");
	if (notify_base_priority(c->priority, "") < 0)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"priority must be a number from 1 to 255, or a list of NODE=NUMBER");
	return 0;
}
