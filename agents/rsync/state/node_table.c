// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/node_table.h"

#define SCORE_CURRENT_SOURCE 1000 /* the recipes' location rules compare with this value */
#define SCORE_TARGET_BASE 10
#define SCORE_PER_RANK 5
#define SCORE_REJECTED_COPY (-1)

/* An earlier release reports no history. A promotion that was seen here still gets its parent. */
static struct lineage node_table_derive_lineage(const struct node_table_entry *before,
						const struct sync_message *now)
{
	struct lineage lineage;

	if (now->kind == MESSAGE_LINEAGE)
		return now->lineage;
	if (!before || (before->lineage.position.generation != now->generation &&
			now->sender_state.role != MESSAGE_ROLE_SOURCE))
		return lineage_from_legacy(now->generation, now->sequence);
	lineage = before->lineage;
	if (lineage.position.generation != now->generation)
		lineage_push_generation(&lineage, now->generation, 0);
	lineage_set_sequence(&lineage, now->sequence);
	return lineage;
}

void node_table_store_state(struct node_table *table, uint32_t node, uint32_t pid,
			    const struct sync_message *message)
{
	const struct node_table_entry *before = node_table_find(table, node);
	const struct lineage lineage = node_table_derive_lineage(before, message);
	const size_t index = before ? (size_t)(before - table->entries) : table->count;
	const struct sync_position *source = &table->last_source_position;

	if (index == NODE_TABLE_ENTRIES_MAX)
		return;
	if (message->sender_state.role == MESSAGE_ROLE_SOURCE)
		table->last_source_position = lineage.position;
	table->count += !before;
	table->entries[index] = (struct node_table_entry){.node = node,
							  .pid = pid,
							  .lineage = lineage,
							  .state = message->sender_state,
							  .update_number = ++table->update_count};
	for (struct node_table_entry *e = table->entries; e < table->entries + table->count; e++)
		e->position_invented = e->state.role != MESSAGE_ROLE_SOURCE &&
				       !e->lineage.parent_count &&
				       e->lineage.position.generation == source->generation &&
				       !position_same_generation(&e->lineage.position, source);
}

bool node_table_entry_reply_pending(const struct node_table_entry *e, uint64_t updates)
{
	return e->state.flags & NODE_FLAG_SUPPORTS_STATE_QUERY && e->update_number <= updates;
}

void node_table_remove(struct node_table *table, uint32_t node, uint32_t pid)
{
	for (size_t i = 0; i < table->count; i++)
		if (table->entries[i].node == node && table->entries[i].pid == pid)
			table->entries[i] = table->entries[--table->count];
}

const struct node_table_entry *node_table_find(const struct node_table *table, uint32_t node)
{
	for (size_t i = 0; i < table->count; i++)
		if (table->entries[i].node == node)
			return &table->entries[i];
	return NULL;
}

const struct node_table_entry *node_table_find_source(const struct node_table *table)
{
	const struct node_table_entry *source = NULL;
	bool ambiguous = false;

	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];
		const uint64_t generation = e->lineage.position.generation;

		if (e->state.role != MESSAGE_ROLE_SOURCE ||
		    (source && generation < source->lineage.position.generation))
			continue;
		ambiguous = source && generation == source->lineage.position.generation;
		source = e;
	}
	return ambiguous ? NULL : source;
}

uint64_t node_table_highest_generation(const struct node_table *table)
{
	uint64_t highest = 0;

	for (size_t i = 0; i < table->count; i++)
		if (table->entries[i].lineage.position.generation > highest)
			highest = table->entries[i].lineage.position.generation;
	return highest;
}

enum copy_state node_table_entry_copy_state(const struct node_table_entry *entry)
{
	const uint32_t flags = entry->state.flags;
	const uint32_t reported = (flags & NODE_FLAGS_COPY_STATE) >> NODE_FLAGS_COPY_STATE_SHIFT;
	const struct sync_position *at = &entry->lineage.position;
	/* Before the first promotion, the sequence number is the content size plus one. */
	const struct copy_facts facts = {.directory_rejected = flags & NODE_FLAG_DIR_CHECK_FAILED,
					 .directory_empty = !at->generation && at->sequence == 1,
					 .has_position = at->generation &&
							 flags & NODE_FLAG_COPY_COMPLETE &&
							 !entry->position_invented,
					 .source_has_existed = at->generation || !at->sequence};

	if (reported >= COPY_REJECTED && reported <= COPY_COMPLETE)
		return (enum copy_state)reported;
	return copy_state_decide(&facts);
}

bool node_table_source_has_existed(const struct node_table *table, uint32_t node)
{
	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];
		const enum copy_state state = node_table_entry_copy_state(e);
		/*
		 * An earlier release that is still measuring its directory also seems to be filling. A node that
		 * reports a content size knows no source itself, and two such nodes must not convince each other.
		 */
		const bool fills = state == COPY_FILLING &&
				   e->state.flags & NODE_FLAGS_COPY_STATE &&
				   !e->lineage.position.sequence;

		if (e->node != node && (fills || copy_state_has_position(state)))
			return true;
	}
	return false;
}

const struct node_table_entry *node_table_find_better_copy(const struct node_table *table,
							   uint32_t node,
							   const struct sync_position *position)
{
	const struct node_table_entry *source = node_table_find_source(table), *best = NULL;

	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];

		if (e->node == node || !copy_state_has_position(node_table_entry_copy_state(e)))
			continue;
		if (e == source)
			return e;
		if (!position || position_is_after(&e->lineage.position, position)) {
			best = e;
			position = &e->lineage.position;
		}
	}
	return best;
}

/*
 * Returns more than 0 if `a` is the better copy to promote. Copies with a position rank above all others,
 * and rejected directories last. An outdated copy ranks by its position, as it does on earlier releases.
 * With `by_lag`, the sequence number is replaced by whether the node keeps up with the source.
 */
static int node_table_compare_copies(const struct node_table_entry *a,
				     const struct node_table_entry *b, bool by_lag)
{
	uint64_t ranks[2][4];

	for (size_t i = 0; i < 2; i++) {
		const struct node_table_entry *e = i ? b : a;
		const enum copy_state state = node_table_entry_copy_state(e);
		const bool keeps_up = e->state.lag_s < LAG_TOLERANCE_S &&
				      !(e->state.flags & NODE_FLAG_SYNC_FAILING);

		ranks[i][0] = state != COPY_REJECTED;
		ranks[i][1] = copy_state_has_position(state);
		ranks[i][2] = e->lineage.position.generation;
		ranks[i][3] = by_lag ? keeps_up : e->lineage.position.sequence;
	}
	for (size_t i = 0; i < 4; i++)
		if (ranks[0][i] != ranks[1][i])
			return ranks[0][i] > ranks[1][i] ? 1 : -1;
	return 0;
}

static bool has_unusable_certificate(const struct node_table_entry *e)
{
	return e->state.flags & NODE_FLAG_CERT_UNUSABLE;
}

/* The certificate only decides between equal copies: a source without a usable one still runs the site. */
static size_t count_worse_copies(const struct node_table *table, const struct node_table_entry *own,
				 bool by_lag)
{
	size_t count = 0;

	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];
		const int order = node_table_compare_copies(e, own, by_lag);

		if (order)
			count += order < 0;
		else
			count += has_unusable_certificate(e) && !has_unusable_certificate(own);
	}
	return count;
}

size_t node_table_count_better_copies(const struct node_table *table, uint32_t node)
{
	const struct node_table_entry *own = node_table_find(table, node);
	size_t count = 0;

	for (size_t i = 0; own && i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];
		const enum copy_state state = node_table_entry_copy_state(e);

		count += (state == COPY_COMPLETE || state == COPY_INITIAL) &&
			 node_table_compare_copies(e, own, false) > 0;
	}
	return count;
}

bool node_table_has_content_sizes(const struct node_table *table, size_t nodes)
{
	size_t known = 0;

	for (size_t i = 0; i < table->count; i++)
		known += table->entries[i].lineage.position.generation ||
			 table->entries[i].lineage.position.sequence;
	return known >= nodes;
}

bool node_table_wins_first_election(const struct node_table *table, uint32_t node)
{
	const struct node_table_entry *own = node_table_find(table, node);

	for (size_t i = 0; own && i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];
		const int order = node_table_compare_copies(e, own, false);

		if (order > 0 || (!order && e->node < node))
			return false;
	}
	return own;
}

int node_table_promotion_score(const struct node_table *table, uint32_t node)
{
	const struct node_table_entry *source = node_table_find_source(table);
	const struct node_table_entry *own = node_table_find(table, node);

	if (!own)
		return SCORE_TARGET_BASE;
	if (node_table_entry_copy_state(own) == COPY_REJECTED)
		return SCORE_REJECTED_COPY;
	if (own->state.role == MESSAGE_ROLE_SOURCE)
		return SCORE_CURRENT_SOURCE;
	if (source && own->lineage.position.generation > source->lineage.position.generation)
		return SCORE_REPLACES_SOURCE;
	/*
	 * While a source is being written to, its targets overtake each other all the time. Each new score would
	 * abort Pacemaker's transition, so the exact order counts only when a source must be chosen.
	 */
	return SCORE_TARGET_BASE +
	       SCORE_PER_RANK * (int)count_worse_copies(table, own, source != NULL);
}
