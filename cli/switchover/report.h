/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The standard output of a switchover: lines of text as things happen, or one JSON object at the end.
 */
#pragma once

#include <jansson.h>

#include "cli/switchover/move.h"

enum report_result {
	REPORT_REFUSED, /* nothing was changed */
	REPORT_FAILED,	/* the move was started, but did not succeed */
	REPORT_UNCHANGED,
	REPORT_DRY_RUN,
	REPORT_MOVED,
};

struct report {
	const struct move *move;
	json_t *skipped, *warnings, *plan, *steps; /* owned; NULL for text */
	enum report_result result;
	long long duration; /* milliseconds until the resource served on the destination */
};

/* The result starts as REPORT_REFUSED. Returns 0 or -ENOMEM. */
int report_init(struct report *report, const struct move *move, bool json);
void report_release(struct report *report);

#define AUTO_REPORT CLEANUP(report_release)

/* Reports a node that is not a suitable destination. */
void report_skipped(struct report *report, const char *node, const char *reason);

/* Reports the resources that serve on another node in the predicted state. */
void report_plan(struct report *report, const struct cluster_state *predicted);

/* Warns that the demotion of a database on the node will roll back a write of this age. */
void report_long_write(struct report *report, const char *id, const char *node, double seconds);

/* Reports a role change, elapsed milliseconds after the start of the move. */
void report_step(struct report *report, long long elapsed, const char *id, const char *node,
		 const char *role);

/* Appends the last line, or the JSON object. error is NULL unless the switchover was refused or failed. */
void report_finish(const struct report *report, const char *error, struct buf *text);
