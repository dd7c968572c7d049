/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Keeps the two nodes of a split cluster from powering each other off.
 *
 * One node has a head start, which decides the race only if both reach their devices
 * without delay. If the outage also cuts off the devices, both agents wait, and get through at
 * arbitrary times. No further delay separates them, because the nodes may return any time apart.
 *
 * An agent that was held up therefore sends a power-off only during its node's turn. The turns follow
 * the wall clock, which the nodes share without a network, and the pause between two turns lets a
 * power-off take effect. The other node may not have been held up, and then ignores the turns. So
 * the first turn comes only after that node has had the time to win.
 *
 * Pacemaker repeats a failed action with a new process. A file in the run directory passes the race on to
 * it, as "v1 START LAST_SEEN" in milliseconds of CLOCK_MONOTONIC.
 *
 * Pacemaker also runs only one action of a device at a time. A monitor that waits for the network thus holds
 * fencing up before its agent starts, so monitors leave a file of the same format.
 */
#pragma once

#include <stdbool.h>

#define FENCE_TURN_MS 3000
/* Must exceed the time that a power-off takes plus the difference between the nodes' clocks. */
#define FENCE_TURN_PAUSE_MS 10000

/* All zero if no other node can be fencing this one. Times are milliseconds of CLOCK_MONOTONIC. */
struct fence_race {
	const char *rival;	 /* the target; borrowed */
	const char *local;	 /* the name under which it would fence this node; borrowed */
	long long head_start_ms; /* the most by which the configured delays hold back either node */
	long long started_at_ms; /* of the first attempt */
	long long reached_at_ms; /* since when the device has been reachable; 0 if it is not */
	long long
		preparation_ms; /* from then until a power-off was due; see fence_race_wait_ms() */
	bool is_held_up;
};

/*
 * Starts or resumes the race against a target. `local` is the name under which the target would fence this
 * node; with NULL there is no race.
 */
void fence_race_begin(struct fence_race *race, const char *target, const char *local,
		      long long longest_delay_ms);

/* Records when the device accepted a connection. */
void fence_race_note_connection(struct fence_race *race, long long connected_at_ms);

/* Records a request that the device has served, or one that has failed or was refused. */
void fence_race_note_request(struct fence_race *race, bool failed);

/*
 * Call it when a power-off is due. Returns the milliseconds until this node may send that; 0 if it may now.
 * The rival is allowed as much time for its login and queries as this node has needed.
 */
long long fence_race_wait_ms(struct fence_race *race);

/* Record the duration of a monitor. The second function takes the result of the first. */
long long fence_race_monitor_begin(void);
void fence_race_monitor_end(long long started_at_ms);

/* Forgets the race, because the target is fenced. */
void fence_race_end(struct fence_race *race);
