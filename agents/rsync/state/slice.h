/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A slice: the amount of work that one callback of the event loop may do.
 *
 * A stalled loop makes the daemon doubt its quorum and abort its pass. Work that grows with the
 * replicated directory is therefore divided into steps of one entry each:
 *
 *	for (struct slice slice = slice_start(); slice_take_step(&slice);)
 *		if (!step())
 *			return;
 *	loop_timer_set(timer, 0);		continues in the next iteration
 */
#pragma once

#include "base/deadline.h"

#define SLICE_STEPS_MAX 256
#define SLICE_TIME_MS 20 /* ends a slice earlier on a slow disk */

struct slice {
	unsigned steps_taken;
	struct deadline deadline;
};

struct slice slice_start(void);

/* Returns whether another step may run, and counts it. The first one always may. */
bool slice_take_step(struct slice *slice);
