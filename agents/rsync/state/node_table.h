/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The last state message of every node, including this one, and the decisions derived from them: the source
 * to follow, the next generation, and the promotion score. No I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "rsync/state/copy_state.h"
#include "rsync/state/message.h"

#define LAG_TOLERANCE_S 5 /* a shorter replication lag is normal while files are written */
#define NODE_TABLE_ENTRIES_MAX 64
#define SCORE_REPLACES_SOURCE 2000

struct node_table_entry {
	uint32_t node, pid; /* identify the daemon */
	struct lineage lineage;
	struct reported_state state;
	/* "accept" on an earlier release gives even an empty directory a position, which no source has had */
	bool position_invented;
	uint64_t update_number; /* node_table.update_count when this state was stored */
};

struct node_table {
	struct node_table_entry entries[NODE_TABLE_ENTRIES_MAX];
	size_t count;
	uint64_t update_count;
	struct sync_position last_source_position; /* also after that source has left */
};

/* Stores a node's latest state. Nodes beyond NODE_TABLE_ENTRIES_MAX are ignored. */
void node_table_store_state(struct node_table *table, uint32_t node, uint32_t pid,
			    const struct sync_message *message);

/* Removes a daemon that has left. The entry of a newer daemon on that node stays. */
void node_table_remove(struct node_table *table, uint32_t node, uint32_t pid);

const struct node_table_entry *node_table_find(const struct node_table *table, uint32_t node);

/*
 * `updates` is node_table.update_count when the NODE_FLAG_STATE_QUERY was sent.
 * A hung daemon stays in the node table, so its last state proves nothing.
 */
bool node_table_entry_reply_pending(const struct node_table_entry *e, uint64_t updates);

/*
 * Returns the source with the highest generation. Returns NULL if there is none, or if two share that
 * generation, since neither can then be trusted.
 */
const struct node_table_entry *node_table_find_source(const struct node_table *table);

uint64_t node_table_highest_generation(const struct node_table *table); /* of any node, or 0 */

/* Returns the state that the node has reported, or that follows from the report of an earlier release. */
enum copy_state node_table_entry_copy_state(const struct node_table_entry *entry);

/* Returns whether a node other than `node` has a position, or is known to be fetching its first copy. */
bool node_table_source_has_existed(const struct node_table *table, uint32_t node);

/*
 * Returns the source if it is another node than `node`. Otherwise returns the other node with the latest
 * position, if that is after `position` (NULL: none), or NULL. Outdated copies count, rejected ones do not.
 */
const struct node_table_entry *node_table_find_better_copy(const struct node_table *table,
							   uint32_t node,
							   const struct sync_position *position);

/* Counts the better copies that can be promoted without the administrator. */
size_t node_table_count_better_copies(const struct node_table *table, uint32_t node);

/*
 * Before the first promotion, the `sequence` field of a state message carries the content size of the
 * node's directory (guard_measure_content_size()), or 0 if it is not known yet. node_table_has_content_sizes() returns
 * whether the content sizes of that many nodes are known. node_table_wins_first_election() returns whether the node
 * should be the first source: the highest content size wins, and then the lowest node ID.
 */
bool node_table_has_content_sizes(const struct node_table *table, size_t nodes);
bool node_table_wins_first_election(const struct node_table *table, uint32_t node);

/*
 * Returns the node's promotion score: 1000 for the source; for a target 10, plus 5 for each worse copy, so
 * that the newest complete copy wins; below 0 if the guard has rejected the directory; and
 * SCORE_REPLACES_SOURCE for a higher generation than the source's. While there is a source, targets that
 * lag by less than LAG_TOLERANCE_S count as equal. Of equal copies, one with an unusable certificate is
 * worse. Whether the node may be promoted at all is decided by copy_may_be_promoted().
 */
int node_table_promotion_score(const struct node_table *table, uint32_t node);
