/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the paths that fill the trash again and again, such as a log or a directory of sessions. No I/O.
 *
 * A file is charged to the longest part of its path that an earlier set contains, and to the parts below that. A log
 * thus counts against itself and sessions against their directory, but neither against its neighbors. The score of
 * a path is its cost without its largest set, times its number of sets: churn recurs, and an accident does not.
 */
#pragma once

#include <stdint.h>

#define CHURN_SLOTS 16384

/* Zero is the initial value. Paths that share a slot wear each other down, and the costly one keeps it. */
struct churn {
	struct churn_slot {
		uint64_t hash;
		uint64_t cost, cost_of_last_set, cost_of_largest_set;
		int last_set;
		unsigned set_count;
	} slots[CHURN_SLOTS];
};

/* Add the files set by set. `path` starts with a slash. */
void churn_add(struct churn *churn, int set, const char *path, uint64_t cost);

uint64_t churn_score(const struct churn *churn,
		     const char *path); /* the highest of it and its parents */
uint64_t churn_highest_score(const struct churn *churn);
