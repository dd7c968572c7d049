/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Collects the votes (GTID positions) for an election: from all watchers concurrently, then over
 * SQL from each server whose watcher supplied none.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "mysql/ledger/peer_report.h"

struct config_node;
struct context;
struct deadline;
struct view;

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
