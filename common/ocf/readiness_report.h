/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * How well a node could serve a resource, and its text in the node attribute RESOURCE-unready:
 * "LEVEL: reason" or "LEVEL (N problems): reason". A ready node has no such attribute. These functions
 * perform no I/O; quorate-readyd (readyd/) acts on the result.
 */
#pragma once

#include "base/fault.h"

#define UNREADY_ATTRIBUTE_SUFFIX "-unready"
/* Starts the exit reason of the action that fails so that a node gives way. */
#define GIVING_WAY_PHRASE "giving way to "
#define FAIL_COUNT_PREFIX "fail-count-"
/* Release 0.4.0 gives way by setting the fail count of this operation to INFINITY. */
#define LEGACY_BAN_NAME "readiness"
#define LEGACY_BAN_OPERATION "#" LEGACY_BAN_NAME "_0"
/* A private attribute that floatip's probe sets: "NUMBER TEXT". Each probe uses a new number. */
#define PROBE_REPORT_ATTRIBUTE_SUFFIX "-probed-v1"
/* Part of every text with the code DEGRADED_CREDENTIALS, because `quorate status` of 0.3.0 looks for it. */
#define NEEDED_FOR_FAILOVER_PHRASE "which a failover needs"
/* Boolean parameters, which are true by default. */
#define READINESS_DAEMON_PARAMETER "readiness_daemon"
#define CLEAR_FAILURES_PARAMETER "clear_failures"
#define READINESS_TEXT_MAX FAULT_REASON_MAX

/* From best to worst. */
enum readiness_level {
	READINESS_READY,
	READINESS_IMPAIRED, /* would serve only some clients */
	READINESS_ISOLATED, /* nothing shows that it reaches its network */
	READINESS_UNABLE,   /* would not start, or would serve no client */
};

/* Why the readiness is checked. */
enum readiness_occasion {
	READINESS_IN_PROBE,	 /* the resource may not run anywhere yet */
	READINESS_WHILE_IDLE,	 /* stopped or unpromoted; it recurs, so it must be cheap */
	READINESS_WHILE_SERVING, /* must find the same problems as a monitor */
	READINESS_BEFORE_START,	 /* or promotion; clients are waiting */
	READINESS_IN_RECOVERY,	 /* idle after a failure; must also find why a start would fail */
	READINESS_BEFORE_RETRY,	 /* in addition, if it runs nowhere; only "unable" counts */
};

/* A zeroed struct means ready. */
struct readiness {
	enum readiness_level level;
	unsigned int problem_count;    /* of that level */
	char reason[FAULT_REASON_MAX]; /* the first of them */
};

/* Adds a problem. Only those of the worst level count. */
void readiness_add_problem(struct readiness *readiness, enum readiness_level level,
			   const char *format, ...) PRINTF_LIKE(3, 4);

/* Returns whether `a` has a better level than `b`, or fewer problems of the same level. */
bool readiness_is_better(const struct readiness *a, const struct readiness *b);

/* Formats the attribute's value, which is empty for a ready node. Returns text. */
const char *readiness_format(const struct readiness *readiness, char text[READINESS_TEXT_MAX]);

/*
 * Parses the attribute's value. NULL or an empty text means ready. Any text that this release does not
 * understand means READINESS_UNABLE, and becomes the reason.
 */
struct readiness readiness_parse(const char *text);
