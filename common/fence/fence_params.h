/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Table rows for the parameters common to all fence agents (struct fence_config). Names and short
 * options match those of the Python fence agents.
 *
 * A fence agent's table starts with FENCE_PARAMS(power_timeout, login_timeout, shell_timeout),
 * whose arguments are the defaults in seconds, as strings. Add MISSING_AS_OFF_PARAM only if the
 * agent can distinguish a nonexistent plug from a failed query.
 */
#pragma once

#include "fence/fence.h"
#include "ocf/param.h"

#define FENCE_FIELD(kind, member) PARAM_FIELD(kind, struct fence_config, member)

#define FENCE_SECONDS_PARAM(row, member_, fallback_, brief_, text_)                                \
	{                                                                                          \
		.name = (row), FENCE_FIELD(PARAM_DURATION, member_), .default_value = (fallback_), \
		.min = 0, .max = 86400000, .brief = (brief_), .help = (text_),                     \
	}

#define FENCE_FLAG_PARAM(row, letter_, member_, brief_, text_)                                     \
	{                                                                                          \
		.name = (row), FENCE_FIELD(PARAM_BOOLEAN, member_), .short_option = (letter_),     \
		.brief = (brief_), .help = (text_),                                                \
	}

#define FENCE_STRING_PARAM(row, letter_, member_, fallback_, brief_, text_)                        \
	{                                                                                          \
		.name = (row), FENCE_FIELD(PARAM_STRING, member_), .short_option = (letter_),      \
		.default_value = (fallback_), .brief = (brief_), .help = (text_),                  \
	}

#define FENCE_ALIAS_PARAM(row, of)                                                                 \
	{                                                                                          \
		.name = (row), .support = PARAM_ALIAS, .alias_or_reason = (of)                     \
	}

#define FENCE_IGNORED_PARAM(row, letter_, kind, why)                                               \
	{                                                                                          \
		.name = (row), .short_option = (letter_), .type = (kind),                          \
		.support = PARAM_IGNORED, .alias_or_reason = (why)                                 \
	}

#define FENCE_PARAMS(power_timeout_, login_timeout_, shell_timeout_)                                                     \
	FENCE_STRING_PARAM("action", 'o', action, "reboot", "fencing action",                                            \
			   "on, off, reboot, status, monitor, list, list-status, validate-all or "                       \
			   "metadata, if the agent supports it."),                                                       \
		FENCE_ALIAS_PARAM("option", "action"),                                                                   \
		FENCE_STRING_PARAM(                                                                                      \
			"plug", 'n', plug, NULL, "machine to fence",                                                     \
			"The name or ID by which the device knows the node. Several plugs, "                             \
			"separated by plug_separator, form one node: all must switch."),                                 \
		FENCE_ALIAS_PARAM("port", "plug"),                                                                       \
		FENCE_STRING_PARAM("plug_separator", '\0', plug_separator, ",",                                          \
				   "separator between plugs",                                                            \
				   "The character that separates several values in plug."),                              \
		FENCE_STRING_PARAM("separator", 'C', list_separator, ",",                                                \
				   "column separator of list",                                                           \
				   "The character between the columns of list and list-status."),                        \
		{.name = "method",                                                                                       \
		 FENCE_FIELD(PARAM_CHOICE, method),                                                                      \
		 .short_option = 'm',                                                                                    \
		 .default_value = "onoff",                                                                               \
		 .choices = (const char *const[]){"onoff", "cycle", NULL},                                               \
		 .brief = "reboot method",                                                                               \
		 .help = "onoff powers off, verifies that, and powers on. cycle uses the "                               \
			 "device's reset if its completion can be verified, otherwise onoff."},                          \
		FENCE_SECONDS_PARAM(                                                                                     \
			"delay", delay, "0", "delay before off and reboot",                                              \
			"Not counted in power_timeout. Unlike Pacemaker's pcmk_delay_base, it is "                       \
			"skipped if the machine is already off."),                                                       \
		FENCE_SECONDS_PARAM(                                                                                     \
			"priority_delay", priority_delay, "0",                                                           \
			"head start of the active node of a pair",                                                       \
			"Delays the fencing of the node that runs the resource with the highest priority. "              \
			"Unlike Pacemaker's priority-fencing-delay, it is skipped if the machine is already "            \
			"off. Set it on the devices of both nodes. It has no effect with more than two nodes."),         \
		FENCE_SECONDS_PARAM(                                                                                     \
			"power_timeout", power_timeout, power_timeout_,                                                  \
			"time limit for on, off or the off of a reboot",                                                 \
			"The default applies only outside Pacemaker. Under Pacemaker, "                                  \
			"pcmk_off_timeout and pcmk_reboot_timeout (60 s by default) limit "                              \
			"the action; if you set power_timeout, keep it below them. 0 means "                             \
			"no limit."),                                                                                    \
		FENCE_SECONDS_PARAM("power_wait", power_wait, "0",                                                       \
				    "delay between a power request and the first poll",                                  \
				    "For devices that update their status slowly."),                                     \
		FENCE_SECONDS_PARAM("login_timeout", login_timeout, login_timeout_,                                      \
				    "connection timeout",                                                                \
				    "After this time another connection is tried as well."),                             \
		FENCE_SECONDS_PARAM(                                                                                     \
			"shell_timeout", shell_timeout, shell_timeout_,                                                  \
			"time until a request is repeated",                                                              \
			"The first request stays open, and the first response counts, so a slower device still works."), \
		FENCE_SECONDS_PARAM("stonith_status_sleep", status_sleep_ms, "1",                                        \
				    "interval between status polls",                                                     \
				    "The first polls are more frequent. A provider's quota may "                         \
				    "lengthen the interval."),                                                           \
		FENCE_FLAG_PARAM(                                                                                        \
			"disable_timeout", '\0', disable_timeout,                                                        \
			"leave the timeout to Pacemaker",                                                                \
			"Ignore power_timeout and wait for up to an hour. This is the default "                          \
			"under Pacemaker unless power_timeout is set."),                                                 \
		FENCE_IGNORED_PARAM("retry_on", '\0', PARAM_INTEGER,                                                     \
				    "on is retried until the timeout"),                                                  \
		FENCE_FLAG_PARAM("verbose", 'v', verbose, "log each request to stderr",                                  \
				 "Method, URL and result, without secrets."),                                            \
		{.name = "verbose_level",                                                                                \
		 FENCE_FIELD(PARAM_INTEGER, verbose_level),                                                              \
		 .max = 100,                                                                                             \
		 .brief = "the same as verbose for any value above 0",                                                   \
		 .help = "Accepted for compatibility with other fence agents."},                                         \
		FENCE_FLAG_PARAM("quiet", 'q', quiet, "no errors on stderr",                                             \
				 "Errors are still logged."),                                                            \
		{.name = "debug_file",                                                                                   \
		 FENCE_FIELD(PARAM_PATH, debug_file),                                                                    \
		 .short_option = 'D',                                                                                    \
		 .brief = "append each request to this file",                                                            \
		 .help = "The output of verbose, with timestamps."},                                                     \
		FENCE_ALIAS_PARAM("debug", "debug_file")

#define MISSING_AS_OFF_PARAM                                                                       \
	FENCE_FLAG_PARAM(                                                                          \
		"missing_as_off", '\0', missing_as_off, "treat a deleted machine as off",          \
		"Otherwise fencing a machine that cannot be found fails. The agent first "         \
		"searches all other zones, regions or resource groups, and fails if the "          \
		"machine is there or the search is incomplete. monitor still fails.")
