/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Whether this node reaches enough real servers, as its readiness (ocf/readiness_report.h). Each virtual
 * service that lacks servers is one problem of the level READINESS_IMPAIRED, never a worse one: the servers
 * may be down everywhere, and the resource must then still start.
 *
 * A file with unbalanced braces is one more such problem, because it may be cut off. It also may have always
 * worked, on every node. So it never makes a serving node give way, but counts there as soon as a service lacks
 * servers: a mistake that the nodes share must not prevent that failover.
 *
 * The daemon reports that for a started instance, and `quorate-ipvsd survey` for a stopped one. A primitive
 * keeps its last result in the file ipvs-RESOURCE.reach of the run directory, a record (ocf/record.h) that
 * outlives a stop. No function here performs I/O, except reach_history_load() and reach_history_save().
 */
#pragma once

#include "base/fault.h"
#include "lvs/ipvs.h"

struct buf;
struct readiness;

#define REACH_HOLD_MIN_MS 20000	      /* see reach_history_update() */
#define REACH_STARTUP_MS 60000	      /* likewise */
#define REACH_RESULT_MAX_AGE_MS 60000 /* an older result is ignored */

/* The lines that `quorate-ipvsd check` and `survey` print, among log messages. */
#define SURVEY_RESULT_PREFIX "unserved: "
#define SURVEY_ERROR_PREFIX "error: "

struct reach_report {
	long long unserved_count;
	long long settle_time_ms; /* until a running director notices that their servers are back */
	/* some servers may be reachable only from the node that serves (ipvs/director/unserved.h) */
	bool needs_active_node;
	char first_unserved[IPVS_KEY_TEXT_MAX];
	char imbalance[FAULT_REASON_MAX]; /* where the braces do not match, or "" */
};

/* Appends the line "COUNT SETTLE_TIME_MS NEEDS_ACTIVE_NODE SERVICE", and with an imbalance "unbalanced REASON". */
void reach_report_format(const struct reach_report *report, struct buf *text);

/* Parses such a text, and ignores further lines. Returns whether it is valid. */
bool reach_report_parse(const char *text, struct reach_report *ret_report);

void reach_report_add_to_readiness(const struct reach_report *report, struct readiness *readiness);

/* Times are in milliseconds of CLOCK_MONOTONIC. Starts zeroed. */
struct reach_history {
	struct reach_report report;
	long long checked_at_ms;
	long long served_at_ms;	   /* when the serving instance last had such services; or 0 */
	long long better_since_ms; /* since when checks have been better than `report`; or 0 */
	long long
		first_failed_at_ms; /* when the first check failed, if none has passed since; or 0 */
};

/*
 * Adds a result. A better one replaces the report only after it has lasted for the settle time, and at least
 * REACH_HOLD_MIN_MS. Otherwise the node that noticed the servers' return first would attract the resource.
 * That does not apply while the servers are starting.
 */
void reach_history_update(struct reach_history *history, const struct reach_report *result,
			  long long now_ms);

/*
 * Returns whether the servers may merely be starting together with this node: no check has passed since it booted,
 * and the first is less than REACH_STARTUP_MS old.
 */
bool reach_history_servers_are_starting(const struct reach_history *history, long long now_ms);

/* `base` is the path of the resource's files without a suffix. A missing or unknown file is an empty history. */
struct reach_history reach_history_load(const char *base, long long now_ms);
void reach_history_save(const char *base, const struct reach_history *history);
