/* SPDX-License-Identifier: BSD-3-Clause */
/* The list of problems as the one line of a monitoring plugin. */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* The plugin's exit statuses. */
enum nagios_state {
	NAGIOS_OK,
	NAGIOS_WARNING,
	NAGIOS_CRITICAL,
	NAGIOS_UNKNOWN,
};

/* The line for a constant reason, where nothing may be allocated. */
#define NAGIOS_UNKNOWN_OUTPUT(reason) "QUORATE UNKNOWN - " reason " | readable=0;;;0;1\n"

/* Append the line for the problems, or for the reason why they are unknown. */
enum nagios_state nagios_print(const struct evidence *evidence, const struct problem_list *problems,
			       struct buf *line);
enum nagios_state nagios_print_error(const char *reason, struct buf *line);
