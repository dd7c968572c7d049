/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides when an agent may take its target down, so that the two nodes of a split cluster do not power each other off.
 *
 * Invariant: an agent waits for its configured delay and for nothing else, unless connections to its device have
 * failed in a pair without a quorum device. Only then does it take turns, and the turns keep the head start.
 * fence_race_wait_ms() alone applies this rule.
 *
 * An outage of the devices uses a head start up: both agents wait, and get through at arbitrary times. No further delay
 * separates them, so each sends its request only during its node's turn. The turns follow the wall clock, which the
 * nodes share without a network, and the pause between two turns lets a power-off take effect.
 *
 * Pacemaker repeats a failed action with a new process, and starts none while the device's monitor runs. Files in the run
 * directory pass an outage on from both, as "v2 STARTED FIRST_TURN EXPIRES" in milliseconds of CLOCK_MONOTONIC. Files of
 * version 1 are ignored, because they were also written without an outage.
 */
#pragma once

struct fence;

#define FENCE_OUTAGE_MIN_MS 2000 /* a head start has to outlast a shorter loss of the connection */
#define FENCE_TURN_MS 3000
/* Must exceed the time that a power-off takes plus the difference between the nodes' clocks. */
#define FENCE_TURN_PAUSE_MS 10000

/* Call these before and after every action. */
void fence_race_begin(struct fence *fence);
void fence_race_end(struct fence *fence, bool succeeded);

/* For http_options.on_connection_failure and on_connection; data is the struct fence. */
void fence_race_note_connection_failure(long long attempted_at_ms, void *data);
void fence_race_note_connection(void *data);

/*
 * Returns the milliseconds until this node may take the target down; 0 if it may now. Call it only once the target is
 * known not to be off. The first call starts the agent's delay, and extends the deadline by it.
 */
long long fence_race_wait_ms(struct fence *fence);
