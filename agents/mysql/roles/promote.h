/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotes the local server: stops receiving, collects votes, applies relay logs, catches up with
 * the most advanced voter, starts a new epoch, sets up semi-synchronous replication and finally
 * enables writes.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/buf.h"
#include "mysql/ledger/peer_report.h"

struct config_node;
struct context;
struct deadline;
struct view;

/*
 * Collects the votes (GTID positions) for an election: from all watchers concurrently, then over
 * SQL from each server whose watcher supplied none.
 */

struct votes {
	struct election_vote list[NODE_NAMES_MAX];
	size_t count;
	const struct config_node *quiet[NODE_NAMES_MAX]; /* confirmed not to accept writes */
	size_t quiet_count;
	struct peer_report reports[NODE_NAMES_MAX]; /* from the watchers */
	size_t report_count;
	struct node_names errant; /* voters that cannot be promoted */
	bool late;		  /* a live node's server timed out; a retry may get its vote */
};

void votes_release(struct votes *votes);

/* Replaces the reports by new ones from the watchers. */
void votes_ask_watchers(struct context *ctx, struct votes *votes);

/* Like context_view_peer(), but separates a replica's errant transactions on MySQL too. */
int votes_view_voter(struct context *ctx, const struct config_node *node,
		     const struct deadline *deadline, struct view *ret_view);

/* Collects all votes, the local one first. Returns 0, or -errno with the fault set. */
int votes_collect(struct context *ctx, struct votes *votes);

/*
 * Returns whether the other nodes can elect a primary without the vote of this node, whose server
 * is down. ctx->dialect selects the format of positions.
 */
bool votes_elect_another(struct context *ctx);

#define AUTO_VOTES CLEANUP(votes_release)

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
