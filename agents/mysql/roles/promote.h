/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotes the local server: stops receiving, collects votes, applies relay logs, catches up with
 * the most advanced voter, starts a new epoch, sets up semi-synchronous replication and finally
 * enables writes.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct context;

/*
 * Returns 0 when this server accepts writes in a new epoch. Otherwise -errno with the fault set:
 * the server is read-only as before, nothing was purged, and an epoch that was already written has
 * no commits.
 */
int promote_server(struct context *ctx);

/*
 * Like promote_server(), but succeeds with a read-only server if the appliers need longer than
 * ctx->apply_ms: after a failure, Pacemaker would restart the server and discard their work. The
 * promotion is then pending, and the next call continues it.
 */
int promote_begin(struct context *ctx);

/* Returns whether a promotion is pending. A new epoch cancels it. No I/O. */
bool promote_is_pending(const struct context *ctx);

/*
 * Returns whether a promotion would succeed now; if not, the fault says why. The promotion score
 * depends on it: while Pacemaker retries a promotion that must fail, it handles no other failure.
 */
bool promote_is_possible(struct context *ctx);

/*
 * Measures the phases of a promotion. The text form, "7@1763790000:ledger=11,freeze=2,...", gives
 * the epoch, the time in seconds since 1970, and each phase in milliseconds.
 */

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
