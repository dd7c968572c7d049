/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares the local server with the node's watermark (the position that its data is known to have
 * reached, ledger/node_state.h), and maintains the watermark. ledger/election.h makes the
 * decisions. All functions use ctx->view.
 */
#pragma once

#include <stdbool.h>

#include "mysql/ledger/election.h"

struct context;
struct view;

enum data_verdict proof_verdict(const struct context *ctx);
bool proof_may_vote(const struct context *ctx);
bool proof_must_catch_up(const struct context *ctx, bool rolls_back);

/* Returns the number of transactions that were written on this replica. */
long long proof_errant(const struct context *ctx);

/* Returns 0 if the data directory is verified, otherwise -EPERM with the fault set. */
int proof_require(struct context *ctx);

/*
 * Raises the watermark to the server's position if the data is verified. Needs no lock.
 */
void proof_advance(const struct context *ctx);

/*
 * Stores the server's final position as an exact watermark, if the data is verified. Call it when
 * the server can receive no more transactions.
 */
void proof_seal(const struct context *ctx);

/*
 * Records that a relay log is missing. It may have held acknowledged commits, so the data counts as
 * replaced, unless the watermark is exact and can show that. Returns 0, or -errno with the fault set.
 */
int proof_note_missing_log(struct context *ctx);

/*
 * Replaces the watermark: the current data files count as complete once they contain every
 * transaction in required->executed. `primary` is a snapshot of the primary's status. Returns 0, or
 * -errno with the fault set.
 */
int proof_reset(struct context *ctx, const struct view *required, const struct view *primary);

/*
 * Sets relay_log_purge, from which the other nodes read whether this server may vote (`settled` in
 * server/view.h). Call it only when no unapplied relay log from before the server's start remains.
 * Returns 0, or -errno with the fault set.
 */
int proof_publish(struct context *ctx);
