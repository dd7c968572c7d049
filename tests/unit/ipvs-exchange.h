/* SPDX-License-Identifier: BSD-3-Clause */
/* Simulates a server for a health check: feeds it the given bytes, and records what it sends. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "ipvs/check/exchange.h"

struct scripted {
	struct probe_outcome outcome; /* code NONE: the check waits for more */
	struct buf sent;	      /* everything the check has sent */
	bool secured;	 /* it has requested TLS; the handshake completes immediately */
	uint16_t second; /* the port of the second connection that it requested, or 0 */
};

#define SCRIPTED_INIT ((struct scripted){.outcome = OUTCOME_INIT, .sent = BUF_INIT})

struct scripted_manner {
	size_t piece;	    /* bytes sent at a time; 0: all at once */
	bool ends;	    /* the connection closes after the bytes */
	const char *second; /* sent over the second connection when the check opens it; then EOF */
};

/* Runs the check against the bytes. Compiles the pattern of the check or of url (may be NULL). */
void scripted_run(const struct lb_check *check, const struct check_url *url, const void *bytes,
		  size_t length, struct scripted_manner manner, struct scripted *ret_scripted);
void scripted_release(struct scripted *scripted);
