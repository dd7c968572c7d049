// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/exposure.h"

#include <string.h>
#include <sys/param.h>

#include "rsync/state/node_table.h"

static void merge_pairs_of_periods(struct exposure *e)
{
	e->period_count /= 2;
	for (size_t i = 0; i < e->period_count; i++)
		e->periods[i] = (struct exposure_period){e->periods[2 * i].since_s,
							 e->periods[2 * i + 1].last_sequence};
}

static void add_change(struct exposure *e, uint64_t sequence, long long now_s)
{
	if (!e->period_count || e->periods[e->period_count - 1].since_s != now_s) {
		if (e->period_count == EXPOSURE_PERIODS_MAX)
			merge_pairs_of_periods(e);
		e->periods[e->period_count++].since_s = now_s;
	}
	e->periods[e->period_count - 1].last_sequence = sequence;
}

/* Returns the last change message of the source whose files are on another node. */
static uint64_t highest_received_sequence(const struct node_table *table,
					  const struct node_table_entry *source)
{
	uint64_t highest = 0;

	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];

		if (e != source &&
		    position_same_generation(&e->lineage.position, &source->lineage.position))
			highest = MAX(highest,
				      e->lineage.position.sequence + e->state.messages_ahead);
	}
	return highest;
}

void exposure_update(struct exposure *e, const struct node_table *table, long long now_s)
{
	const struct node_table_entry *source = node_table_find_source(table);
	const struct sync_position *last_change;
	size_t received_count = 0;
	uint64_t received;

	if (!source || !position_same_generation(&e->last_change, &source->lineage.position))
		*e = (struct exposure){.period_count = 0};
	if (!source)
		return;
	last_change = &source->lineage.last_change_position;
	if (!position_same_generation(last_change, &source->lineage.position))
		return;
	if (last_change->sequence > e->last_change.sequence)
		add_change(e, last_change->sequence, now_s);
	e->last_change = *last_change;
	received = highest_received_sequence(table, source);
	while (received_count < e->period_count &&
	       e->periods[received_count].last_sequence <= received)
		received_count++;
	e->period_count -= received_count;
	memmove(e->periods, e->periods + received_count, e->period_count * sizeof(*e->periods));
}

long long exposure_age_s(const struct exposure *e, long long now_s)
{
	return e->period_count ? now_s - e->periods[0].since_s : 0;
}
