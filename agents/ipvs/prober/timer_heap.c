// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/timer_heap.h"

#include <errno.h>

#include "base/buf.h"

static void store_at(struct timer_heap *timers, size_t position, struct timer_heap_entry *entry)
{
	timers->heap[position - 1] = entry;
	entry->position = position;
}

static struct timer_heap_entry *timer_heap_at(const struct timer_heap *timers, size_t position)
{
	return timers->heap[position - 1];
}

static void timer_heap_sift(struct timer_heap *timers, struct timer_heap_entry *entry)
{
	size_t position = entry->position, child;

	for (; position > 1 && timer_heap_at(timers, position / 2)->due_at > entry->due_at;
	     position /= 2)
		store_at(timers, position, timer_heap_at(timers, position / 2));
	for (; (child = position * 2) <= timers->count; position = child) {
		if (child < timers->count &&
		    timer_heap_at(timers, child + 1)->due_at < timer_heap_at(timers, child)->due_at)
			child++;
		if (timer_heap_at(timers, child)->due_at >= entry->due_at)
			break;
		store_at(timers, position, timer_heap_at(timers, child));
	}
	store_at(timers, position, entry);
}

int timer_heap_set(struct timer_heap *timers, struct timer_heap_entry *entry, long long at)
{
	if (!entry->position) {
		if (!ARRAY_APPEND(timers->heap, timers->count))
			return -ENOMEM;
		entry->position = timers->count;
	}
	entry->due_at = at;
	timer_heap_sift(timers, entry);
	return 0;
}

void timer_heap_remove(struct timer_heap *timers, struct timer_heap_entry *entry)
{
	const size_t position = entry->position;
	struct timer_heap_entry *last;

	if (!position)
		return;
	last = timer_heap_at(timers, timers->count--);
	entry->position = 0;
	if (last == entry)
		return;
	store_at(timers, position, last);
	timer_heap_sift(timers, last);
}

struct timer_heap_entry *timer_heap_first(const struct timer_heap *timers)
{
	return timers->count ? timers->heap[0] : NULL;
}
