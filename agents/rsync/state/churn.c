// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/churn.h"

#include <string.h>
#include <sys/param.h>

#include "base/hash.h"

/* Advances *path and *hash by one component. Returns the slot of the path up to there. */
static size_t next_slot(const char **path, uint64_t *hash)
{
	const char *end = strchrnul(*path + 1, '/');

	*hash = hash_update(*hash, *path, (size_t)(end - *path));
	*path = end;
	return (*hash ^ *hash >> 32) % CHURN_SLOTS;
}

/* Returns the end of the longest part of the path that an earlier set contains, or its start. */
static const char *find_recurring_part(const struct churn *churn, int set, const char *path)
{
	const char *recurring = path;

	for (uint64_t hash = HASH_SEED; *path;) {
		const struct churn_slot *s = &churn->slots[next_slot(&path, &hash)];

		if (s->hash == hash && (s->last_set != set || s->set_count > 1))
			recurring = path;
	}
	return recurring;
}

static void charge_slot(struct churn_slot *s, uint64_t hash, int set, uint64_t cost)
{
	if (s->hash != hash && s->cost >= cost) {
		s->cost -= cost;
		return;
	}
	if (s->hash != hash)
		*s = (struct churn_slot){.hash = hash};
	if (!s->set_count || s->last_set != set) {
		s->last_set = set;
		s->set_count++;
		s->cost_of_last_set = 0;
	}
	s->cost += cost;
	s->cost_of_last_set += cost;
	s->cost_of_largest_set = MAX(s->cost_of_largest_set, s->cost_of_last_set);
}

void churn_add(struct churn *churn, int set, const char *path, uint64_t cost)
{
	const char *recurring = find_recurring_part(churn, set, path);

	for (uint64_t hash = HASH_SEED; *path;) {
		struct churn_slot *s = &churn->slots[next_slot(&path, &hash)];

		if (path >= recurring)
			charge_slot(s, hash, set, cost);
	}
}

static uint64_t slot_score(const struct churn_slot *s)
{
	return (s->cost - MIN(s->cost, s->cost_of_largest_set)) * s->set_count;
}

uint64_t churn_score(const struct churn *churn, const char *path)
{
	uint64_t score = 0;

	for (uint64_t hash = HASH_SEED; *path;) {
		const struct churn_slot *s = &churn->slots[next_slot(&path, &hash)];

		if (s->hash == hash)
			score = MAX(score, slot_score(s));
	}
	return score;
}

uint64_t churn_highest_score(const struct churn *churn)
{
	uint64_t score = 0;

	for (size_t i = 0; i < CHURN_SLOTS; i++)
		score = MAX(score, slot_score(&churn->slots[i]));
	return score;
}
