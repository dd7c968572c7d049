// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/lineage.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/random.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/num.h"

bool position_same_generation(const struct sync_position *a, const struct sync_position *b)
{
	return a->generation == b->generation &&
	       (a->promotion_id == b->promotion_id || !a->promotion_id || !b->promotion_id);
}

bool position_is_after(const struct sync_position *a, const struct sync_position *b)
{
	return position_same_generation(a, b) ? a->sequence > b->sequence :
						a->generation > b->generation;
}

bool lineage_contains(const struct lineage *l, const struct sync_position *position)
{
	const struct sync_position *step = &l->position;

	if (!position->generation)
		return true;
	for (size_t i = 0; !position_same_generation(step, position); step = &l->parents[i++])
		if (i == l->parent_count)
			return l->includes_all_older && position->generation < step->generation;
	return position->sequence <= step->sequence;
}

enum lineage_relation lineage_compare(const struct lineage *a, const struct lineage *b)
{
	if (lineage_contains(a, &b->position))
		return lineage_contains(b, &a->position) ? LINEAGE_EQUAL : LINEAGE_DESCENDANT;
	return lineage_contains(b, &a->position) ? LINEAGE_ANCESTOR : LINEAGE_DIVERGED;
}

struct lineage lineage_from_legacy(uint64_t generation, uint64_t sequence)
{
	return (struct lineage){.position = {.generation = generation, .sequence = sequence},
				.includes_all_older = true};
}

static bool oldest_generation_lacks_id(const struct lineage *l)
{
	return !(l->parent_count ? l->parents[l->parent_count - 1].promotion_id :
				   l->position.promotion_id);
}

void lineage_push_generation(struct lineage *l, uint64_t generation, uint32_t id)
{
	if (l->position.generation) {
		l->parent_count += l->parent_count < LINEAGE_PARENTS_MAX;
		memmove(l->parents + 1, l->parents, (l->parent_count - 1) * sizeof(*l->parents));
		l->parents[0] = l->position;
	}
	l->position = (struct sync_position){.generation = generation, .promotion_id = id};
	l->includes_all_older = oldest_generation_lacks_id(l);
}

void lineage_start_generation(struct lineage *l, uint64_t generation)
{
	uint32_t id = (uint32_t)clock_ns(CLOCK_MONOTONIC); /* if the kernel has no entropy yet */

	(void)!getrandom(&id, sizeof(id), GRND_NONBLOCK);
	lineage_push_generation(l, generation, id ? id : 1);
}

void lineage_set_sequence(struct lineage *l, uint64_t sequence)
{
	l->position.sequence = sequence;
	if (position_is_after(&l->last_change_position, &l->position))
		l->last_change_position = l->position;
}

void position_print(const struct sync_position *p, struct buf *text)
{
	buf_addf(text, "%" PRIu64 ":%" PRIu32 ":%" PRIu64, p->generation, p->promotion_id,
		 p->sequence);
}

int position_parse(const char *text, size_t length, struct sync_position *ret_position)
{
	long long values[3];
	char copy[64], *rest = copy;

	if (length >= sizeof(copy) || memchr(text, '\0', length))
		return -EBADMSG;
	memcpy(copy, text, length);
	copy[length] = '\0';
	for (size_t i = 0; i < 3; i++)
		if (!rest ||
		    num_parse(strsep(&rest, ":"), 0, i == 1 ? UINT32_MAX : INT64_MAX, &values[i]))
			return -EBADMSG;
	if (rest)
		return -EBADMSG;
	*ret_position = (struct sync_position){(uint64_t)values[0], (uint32_t)values[1],
					       (uint64_t)values[2]};
	return 0;
}

void lineage_print(const struct lineage *l, struct buf *text)
{
	position_print(&l->last_change_position, text);
	for (size_t i = 0; i <= l->parent_count; i++) {
		buf_adds(text, " ");
		position_print(i ? &l->parents[i - 1] : &l->position, text);
	}
}

int lineage_parse(const char *text, size_t length, struct lineage *ret_lineage)
{
	struct sync_position words[LINEAGE_PARENTS_MAX + 2];
	size_t count = 0;

	/* A later release may keep more generations. */
	for (size_t at = 0; at <= length && count < ARRAY_SIZE(words); count++) {
		const char *blank = memchr(text + at, ' ', length - at);
		const size_t size = blank ? (size_t)(blank - text) - at : length - at;

		if (position_parse(text + at, size, &words[count]))
			return -EBADMSG;
		at += size + 1;
	}
	if (count < 2)
		return -EBADMSG;
	*ret_lineage = (struct lineage){
		.last_change_position = words[0], .position = words[1], .parent_count = count - 2};
	memcpy(ret_lineage->parents, words + 2, (count - 2) * sizeof(*words));
	ret_lineage->includes_all_older = oldest_generation_lacks_id(ret_lineage);
	return 0;
}
