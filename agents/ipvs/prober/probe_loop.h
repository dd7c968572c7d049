/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The probes under way: thousands at once in one thread, none of which waits for another.
 *
 * Each has one deadline for everything: connecting, TLS, and an answer that arrives slowly. A server
 * that sends without end gets a bounded share of the time, like all others.
 *
 * When this process itself did not run (stopped, or on an overloaded machine), it reads the answers
 * in the sockets first and extends the deadlines by the lost time, so that no server is dead because
 * of that.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "ipvs/check/outcome.h"
#include "ipvs/prober/timer_heap.h"

struct probe_loop;
struct probe_task;
struct target;

/* A callback at a given time; lies in its owner's struct, zeroed at first. */
struct probe_timer {
	struct timer_heap_entry entry; /* first */
	void (*ring)(struct probe_timer *timer, long long now);
};

/* 0 or -errno. */
int probe_loop_new(struct probe_loop **ret_loop);
void probe_loop_free(struct probe_loop **loop);

/* 0 or -ENOMEM. */
int probe_timer_set(struct probe_loop *loop, struct probe_timer *timer, long long at);
void probe_timer_clear(struct probe_loop *loop, struct probe_timer *timer);

/*
 * Begins a probe; done() is called once, never before this returns, with how long it took in
 * nanoseconds. The probe is gone then. 0 or -ENOMEM.
 */
int probe_loop_start(struct probe_loop *loop, const struct target *target,
		     void (*done)(struct probe_task *task, const struct outcome *outcome,
				  long long took, void *data),
		     void *data, struct probe_task **ret_task);

/* Ends it without done(). */
void probe_loop_cancel(struct probe_loop *loop, struct probe_task *task);

/*
 * The time at which the last wait ended. Steps are so short that reading the clock again would cost
 * more than it is worth.
 */
long long probe_loop_now(const struct probe_loop *loop);

/*
 * Waits until something is due, milliseconds at the most (-1: for ever), and does it. 0, or -errno
 * when it can't wait any more.
 */
int probe_loop_step(struct probe_loop *loop, int milliseconds);

#define AUTO_PROBE_LOOP CLEANUP(probe_loop_free)
