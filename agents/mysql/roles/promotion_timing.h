/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Measures the phases of a promotion. The text form, "7@1763790000:ledger=11,freeze=2,...", gives
 * the epoch, the time in seconds since 1970, and each phase in milliseconds.
 */
#pragma once

#include "base/buf.h"

enum promotion_phase {
	PHASE_OBSERVE, /* load the configuration and run record, query the local server */
	PHASE_LEDGER,  /* read the replication state, confirm quorum */
	PHASE_FREEZE,  /* stop the local receiver */
	PHASE_VOTES,
	PHASE_DRAIN, /* apply the relay log, catch up with the most advanced voter */
	PHASE_EPOCH, /* write the epoch, configure semi-synchronous replication */
	PHASE_OPEN,  /* make the server writable */
	PHASE_COUNT,
};

struct promotion_timing {
	long long last; /* when the previous phase ended, from deadline_now() */
	long long milliseconds[PHASE_COUNT];
};

void promotion_timing_begin(struct promotion_timing *timing, long long begun);

/* Adds the time since the last call to that phase. */
void promotion_timing_note(struct promotion_timing *timing, enum promotion_phase phase);

void promotion_timing_print(const struct promotion_timing *timing, long long epoch,
			    struct buf *text);
