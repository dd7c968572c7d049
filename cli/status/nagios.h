/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The summary of a cluster (summary.h) as the one line of a monitoring plugin. A summary that is not
 * healthy never yields NAGIOS_OK.
 */
#pragma once

#include "cli/status/summary.h"

/* The plugin's exit statuses. */
enum nagios_state {
	NAGIOS_OK,
	NAGIOS_WARNING,
	NAGIOS_CRITICAL,
	NAGIOS_UNKNOWN,
	NAGIOS_STATE_COUNT,
};

/* The line for a constant reason, where nothing may be allocated. */
#define NAGIOS_UNKNOWN_OUTPUT(reason) "QUORATE UNKNOWN - " reason " | readable=0;;;0;1\n"

/* Returns the state of one resource of the summary, apart from its member "healthy". */
enum nagios_state nagios_rate_resource(const struct status_input *input, const json_t *item);

/* Append the line for the input's summary, or for the reason why there is none. */
enum nagios_state nagios_print(const struct status_input *input, const json_t *summary,
			       struct buf *line);
enum nagios_state nagios_print_error(const char *reason, struct buf *line);
