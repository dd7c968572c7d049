/* SPDX-License-Identifier: BSD-3-Clause */
/* The outcome of one probe. */
#pragma once

#include <stdarg.h>

#include "base/attr.h"

/* The layer that failed and how, modelled on HAProxy's check status codes. */
enum outcome_code {
	/* not checked yet, or a local resource shortage; says nothing about the server */
	OUTCOME_NONE,
	OUTCOME_OK,		 /* healthy */
	OUTCOME_CONNECT_TIMEOUT, /* timed out while connecting */
	OUTCOME_REFUSED,	 /* the connection was refused, or reset before it was used */
	OUTCOME_UNREACHABLE,	 /* no route, or another network error */
	OUTCOME_TLS_FAILED,	 /* the handshake or certificate verification failed */
	OUTCOME_TIMEOUT,	 /* connected, but timed out before the response was complete */
	OUTCOME_CLOSED_EARLY,	 /* the connection closed before the response was complete */
	OUTCOME_MALFORMED,	 /* the response is malformed or too large */
	OUTCOME_BAD_STATUS,	 /* the protocol reports a failure: status, error, login refused */
	OUTCOME_WRONG_RESPONSE,	 /* the response is not the expected one */
	OUTCOME_PROGRAM_FAILED,	 /* an external program reports a failure or could not be run */
	OUTCOME_NODE_LEFT,	 /* the server's cluster node has left; overrides the probes */
	OUTCOME_NAME_UNRESOLVED, /* the server's host name does not resolve */
	OUTCOME_COUNT
};

#define OUTCOME_REASON_MAX 96
#define OUTCOME_NO_WEIGHT (-1)
#define OUTCOME_WEIGHT_MAX 65535

struct probe_outcome {
	enum outcome_code code;
	int weight;		/* weight that the server reported, or OUTCOME_NO_WEIGHT */
	bool weight_is_percent; /* weight is a percentage of the configured one, 0 to 100 */
	char reason[OUTCOME_REASON_MAX]; /* one sanitized line (base/line.h), or "" */
};

#define OUTCOME_INIT ((struct probe_outcome){.weight = OUTCOME_NO_WEIGHT})

void outcome_set(struct probe_outcome *outcome, enum outcome_code code, const char *format, ...)
	PRINTF_LIKE(3, 4);

void outcome_vset(struct probe_outcome *outcome, enum outcome_code code, const char *format,
		  va_list arguments) PRINTF_LIKE(3, 0);

/* Returns the code's abbreviation, such as "OK" or "L4TOUT". */
const char *outcome_code_text(enum outcome_code code);
