// SPDX-License-Identifier: BSD-3-Clause

#include "host/script.h"
#include "track/config.h"

#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct track_config, member)

const struct param track_params[] = {
	{
		CONFIG_PARAM(PARAM_STRING, script),
		.required = true,
		.reloadable = true,
		.brief = "health check command",
		.help = "A command for /bin/sh. Exit status 0 is a success. Any other status, a "
			"signal or a timeout is a failure. A service that the command starts keeps "
			"running after it, and its output is discarded.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, attribute),
		.required = true,
		.unique_group = "attribute",
		.brief = "node attribute for the result",
		.help = "A transient node attribute for location rules. It is 1 while the check "
			"passes and 0 while it fails, and is deleted when the resource stops. "
			"Names that Pacemaker interprets, such as maintenance and standby, are refused.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, timeout),
		.default_value = "10s",
		.min = 1,
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "time limit for one check",
		.help = "After this time the script's process group receives SIGTERM, then SIGKILL. "
			"That includes background processes, unless they use setsid or daemonize. "
			"The timeouts of the start and monitor operations should be at least 10 s "
			"longer; otherwise they shorten this limit.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, rise),
		.default_value = "1",
		.min = 1,
		.max = INT_MAX,
		.reloadable = true,
		.brief = "successes before the check passes",
		.help = "The attribute changes from 0 to 1 after this many consecutive successes.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, fall),
		.default_value = "1",
		.min = 1,
		.max = INT_MAX,
		.reloadable = true,
		.brief = "failures before the check fails",
		.help = "The attribute changes from 1 to 0 after this many consecutive failures.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, user),
		.reloadable = true,
		.brief = "account that runs the script",
		.help = "A user name, optionally followed by a space and a group name. If unset, the "
			"script runs as " SCRIPT_ACCOUNT_DEFAULT
			" where that account exists, and otherwise as root.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, init_fail),
		.default_value = "false",
		.reloadable = true,
		.brief = "start in the failed state",
		.help = "If true, the attribute is 0 after a start until the script has succeeded "
			"rise times. Otherwise the first result decides.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, stop_delay),
		.default_value = "0s",
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "time to drain the node in a stop",
		.help = "A stop waits this long after it has deleted the "
			"attribute. A load balancer can then drain the node before the resources that "
			"are ordered before this one stop. The wait ends before the stop's timeout.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, report),
		.default_value = "false",
		.reloadable = true,
		.brief = "report a failing check as a problem",
		.help = "If true, the script's output is published in the node attribute "
			"RESOURCE-degraded while the check fails, so that quorate status and quorate "
			"why show it. The resource does not fail. Each change of the output runs the "
			"scheduler, so it should not contain a time or a counter.",
	},
	{.name = NULL},
};
