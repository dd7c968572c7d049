/* SPDX-License-Identifier: BSD-3-Clause */
/* A binary heap of timers, which are embedded in their owners' structs. */
#pragma once

#include <stddef.h>

struct timer_heap_entry {
	long long due_at;			      /* nanoseconds of CLOCK_MONOTONIC */
	size_t position;			      /* 1-based heap index; 0 if not set */
	void (*fire)(struct timer_heap_entry *timer); /* for the heap's owner to call */
};

struct timer_heap {
	/* the array is owned; the entries that it points to are borrowed */
	struct timer_heap_entry **heap;
	size_t count;
};

/* Sets or resets a timer. Returns 0 or -ENOMEM; resetting never fails. */
int timer_heap_set(struct timer_heap *timers, struct timer_heap_entry *entry, long long at);
void timer_heap_remove(struct timer_heap *timers, struct timer_heap_entry *entry);

/* Returns the earliest timer, or NULL. */
struct timer_heap_entry *timer_heap_first(const struct timer_heap *timers);
