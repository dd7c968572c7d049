/* SPDX-License-Identifier: BSD-3-Clause */
/* Reports a resource failure to Pacemaker immediately, without waiting for the next monitor. */
#pragma once

#include <stdbool.h>

struct child;
struct environment;

struct failure_report {
	struct environment *env;
	struct child *child;
	bool delivered; /* Pacemaker has accepted the last report */
};

void failure_report_init(struct failure_report *report, struct environment *env);

/*
 * Sends the report, unless the resource is not started on this node or an agent action is running.
 * That action either stopped the server or will detect the failure.
 */
void failure_report_send(struct failure_report *report, const char *why);
void failure_report_close(struct failure_report *report);
