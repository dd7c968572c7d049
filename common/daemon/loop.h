/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The single-threaded event loop of a daemon: descriptors, timers and signals, on libqb's qb_loop.
 *
 *	struct loop *loop;
 *	loop_new(&loop, &fault);
 *	loop_add_signal_handler(loop, SIGTERM, on_term, daemon);
 *	loop_run(loop);				returns after loop_stop()
 *	loop_free(&loop);
 *
 * Callbacks may add and remove any watch or timer, including their own. The caller owns its
 * descriptors, watches each at most once, and unwatches it before closing it. A daemon has one
 * loop; creating it makes the process ignore SIGPIPE.
 *
 * This process can be stalled by SIGSTOP, a paused machine or a callback that blocked.
 * The loop reports that before any other event, so that no callback acts on stale state. Stalls are
 * measured with CLOCK_BOOTTIME, which includes suspension.
 */
#pragma once

#include "base/attr.h"

struct fault;
struct loop;

/* Creates the loop. Returns 0, or -errno with the fault set. */
int loop_new(struct loop **ret_loop, struct fault *fault);
void loop_free(struct loop **loop);

void loop_run(struct loop *loop);
void loop_stop(struct loop *loop);

/* Watches fd for poll(2) events; POLLERR and POLLHUP are always reported. Returns 0 or -errno. */
int loop_watch(struct loop *loop, int fd, short events, void (*ready)(int, short, void *),
	       void *data);
int loop_modify_watch(struct loop *loop, int fd, short events);
void loop_unwatch(struct loop *loop, int fd);

/* Handles the signal on the loop. Call it at most once per signal. Returns 0 or -errno. */
int loop_add_signal_handler(struct loop *loop, int number, void (*on_signal)(int, void *),
			    void *data);

/*
 * Registers a callback for stalls of at least this many milliseconds; it receives the actual
 * length. The loop then wakes up at intervals of half that time. Returns 0, or -ENOSPC if
 * LOOP_STALL_HANDLERS_MAX callbacks are already registered.
 */
#define LOOP_STALL_HANDLERS_MAX 8
int loop_add_stall_handler(struct loop *loop, long long milliseconds,
			   void (*stall)(long long, void *), void *data);
void loop_remove_stall_handler(struct loop *loop, void *data);

/*
 * A one-shot timer, embedded in its owner's struct. Clear it before freeing that struct. Setting a
 * pending timer replaces its due time.
 */
struct loop_timer {
	struct loop *loop;
	void (*fire)(void *data);
	void *data;
	struct loop_timer *next; /* next pending timer, by due time */
	long long due_ns;	 /* nanoseconds of CLOCK_MONOTONIC */
	bool is_armed;
};

void loop_timer_init(struct loop_timer *timer, struct loop *loop, void (*fire)(void *), void *data);
/* Sets the timer to fire after this many milliseconds; with 0, in the next loop iteration. */
void loop_timer_set(struct loop_timer *timer, long long milliseconds);
void loop_timer_clear(struct loop_timer *timer);

#define AUTO_LOOP CLEANUP(loop_free)
