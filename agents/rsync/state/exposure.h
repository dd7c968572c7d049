/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The exposure is the age of the oldest change that only the source has: what a loss of that node would cost.
 * Each daemon measures it from the nodes' state messages, with its own clock. No I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "rsync/state/lineage.h"

struct node_table;

#define EXPOSURE_PERIODS_MAX 64

/* Changes that were announced from one time on, up to a sequence number. */
struct exposure_period {
	long long since_s;
	uint64_t last_sequence;
};

/* Zero is the initial value. */
struct exposure {
	struct sync_position last_change;		      /* of the source */
	struct exposure_period periods[EXPOSURE_PERIODS_MAX]; /* oldest first */
	size_t period_count;
};

/* Call whenever the node table has changed. Times are monotonic seconds. */
void exposure_update(struct exposure *exposure, const struct node_table *table, long long now_s);

/* Returns 0 if another node has every change. The result of a long backlog can be too high, but never too low. */
long long exposure_age_s(const struct exposure *exposure, long long now_s);
