/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Shares a node's probes among its paths. Switches with ARP inspection disable a port above 15 packets per second,
 * whatever their VLAN. A node therefore sends at most ten probes per second, and five while they are answered; the rest is
 * left to the kernel and the agents.
 *
 * A path's step may be delayed for more urgent ones, but only for a bounded time, so none starves. These functions
 * perform no I/O.
 */
#pragma once

#include "readyd/path.h"

/* Starts zeroed. */
struct budget {
	long long next_ms, next_routine_ms;
};

/* Returns the earliest time for the path's next step. */
long long budget_step_ms(const struct budget *budget, const struct path *path);

/* Returns whether the next step of `a` precedes that of `b`. */
bool budget_prefers(const struct budget *budget, const struct path *a, const struct path *b,
		    long long now_ms);

/* Takes the step that is due. Returns the witness to probe, or NULL. */
const struct witness *budget_take_step(struct budget *budget, struct path *path, long long now_ms);
