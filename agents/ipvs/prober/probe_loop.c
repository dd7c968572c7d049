// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/probe_loop.h"

#include <errno.h>
#include <limits.h>
#include <stdint.h>
#include <sys/epoll.h>

#include "base/deadline.h"
#include "ipvs/prober/probe.h"
#include "ipvs/prober/probe_socket.h"

#define PROBE_LOOP_EVENTS 128
#define PROBE_LOOP_GAP_NS 500000000LL /* a timer this late means that the process stalled */
#define PROBE_LOOP_NS 1000000LL	      /* nanoseconds per millisecond */

enum probe_task_state {
	PROBE_TASK_RUNS,
	PROBE_TASK_DONE,
	PROBE_TASK_REMOVED
};

struct probe_task {
	struct probe_timer deadline;	  /* must be the first member */
	struct probe_task *next, **place; /* list of all tasks */
	struct probe_task *again;	  /* next in the queue of tasks that need another turn */
	bool waits;			  /* this task is in the `again` queue */
	enum probe_task_state state;
	/* start time, and the latest time to which the deadline may be extended */
	long long begun, most;
	struct probe_loop *loop;
	void (*done)(struct probe_task *, const struct outcome *, long long, void *);
	void *data;
	struct probe probe;
};

struct probe_loop {
	int epoll;
	struct timer_heap timers;
	long long now; /* when the last wait ended */
	struct probe_task *tasks;
	struct probe_task *again, **again_end;
	struct probe_sockets sockets;
	/* ended tasks that pending events may still refer to, linked by `next` */
	struct probe_task *gone;
};

int probe_loop_new(struct probe_loop **ret_loop)
{
	struct probe_loop *loop = calloc(1, sizeof(*loop));

	if (!loop)
		return -ENOMEM;
	loop->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (loop->epoll < 0) {
		const int r = -errno;

		free(loop);
		return r;
	}
	loop->again_end = &loop->again;
	loop->now = deadline_now();
	*ret_loop = loop;
	return 0;
}

int probe_timer_set(struct probe_loop *loop, struct probe_timer *timer, long long at)
{
	return timer_heap_set(&loop->timers, &timer->entry, at);
}

void probe_timer_clear(struct probe_loop *loop, struct probe_timer *timer)
{
	timer_heap_clear(&loop->timers, &timer->entry);
}

long long probe_loop_now(const struct probe_loop *loop)
{
	return loop->now;
}

static void probe_loop_queue(struct probe_loop *loop, struct probe_task *task)
{
	if (task->waits)
		return;
	task->waits = true;
	task->again = NULL;
	*loop->again_end = task;
	loop->again_end = &task->again;
}

/* Ends the task. It is freed after the current step, because pending events may refer to it. */
static void probe_loop_remove(struct probe_loop *loop, struct probe_task *task)
{
	const int fd = probe_end(&task->probe);

	if (fd >= 0)
		(void)epoll_ctl(loop->epoll, EPOLL_CTL_DEL, fd, NULL);
	timer_heap_clear(&loop->timers, &task->deadline.entry);
	task->state = PROBE_TASK_REMOVED;
	*task->place = task->next;
	if (task->next)
		task->next->place = task->place;
	task->next = loop->gone;
	loop->gone = task;
}

void probe_loop_cancel(struct probe_loop *loop, struct probe_task *task)
{
	if (task->state != PROBE_TASK_REMOVED)
		probe_loop_remove(loop, task);
}

static void probe_loop_finish(struct probe_task *task)
{
	const struct outcome outcome = task->probe.exchange.outcome;

	probe_loop_remove(task->loop, task);
	task->done(task, &outcome, task->loop->now - task->begun, task->data);
}

static void probe_loop_expire(struct probe_timer *timer, long long now)
{
	struct probe_task *task = (struct probe_task *)timer;

	if (task->state == PROBE_TASK_RUNS)
		probe_expire(&task->probe);
	probe_loop_finish(task);
}

static int probe_loop_add(struct probe_loop *loop, struct probe_task *task, int fd)
{
	struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET,
				    .data.ptr = task};

	return epoll_ctl(loop->epoll, EPOLL_CTL_ADD, fd, &event) < 0 ? -errno : 0;
}

/* Adds the task's new descriptors to epoll. */
static int probe_loop_register(struct probe_loop *loop, struct probe_task *task)
{
	struct probe *probe = &task->probe;
	int r = 0;

	if (probe->reconnected)
		r = probe_loop_add(loop, task, probe->fd);
	if (!r && probe->second_new)
		r = probe_loop_add(loop, task, probe->second);
	probe->reconnected = probe->second_new = false;
	return r;
}

static void probe_loop_continue(struct probe_task *task, uint32_t events)
{
	bool more = false;

	if (task->state == PROBE_TASK_DONE ||
	    probe_continue(&task->probe, events, &more) == EXCHANGE_DONE)
		probe_loop_finish(task);
	else if (probe_loop_register(task->loop, task))
		probe_loop_expire(&task->deadline, task->loop->now);
	else if (more)
		probe_loop_queue(task->loop, task);
}

int probe_loop_start(struct probe_loop *loop, const struct target *target,
		     void (*done)(struct probe_task *, const struct outcome *, long long, void *),
		     void *data, struct probe_task **ret_task)
{
	const long long timeout = target->check->timeout * PROBE_LOOP_NS;
	struct probe_task *task = calloc(1, sizeof(*task));
	int r;

	if (!task)
		return -ENOMEM;
	task->loop = loop;
	task->done = done;
	task->data = data;
	task->begun = loop->now;
	task->most = task->begun + 2 * timeout;
	task->deadline.ring = probe_loop_expire;
	if (probe_timer_set(loop, &task->deadline, task->begun + timeout)) {
		free(task);
		return -ENOMEM;
	}
	task->next = loop->tasks;
	if (task->next)
		task->next->place = &task->next;
	task->place = &loop->tasks;
	loop->tasks = task;
	if (probe_begin(&task->probe, target, &loop->sockets) == EXCHANGE_DONE)
		task->state = PROBE_TASK_DONE;
	r = task->state == PROBE_TASK_RUNS ? probe_loop_add(loop, task, task->probe.fd) : 0;
	if (r) {
		outcome_set_errno(&task->probe.exchange.outcome, -r, false);
		task->state = PROBE_TASK_DONE;
	}
	if (task->state == PROBE_TASK_DONE)
		probe_loop_queue(loop, task);
	*ret_task = task;
	return 0;
}

/* Runs the tasks that were queued before this turn. */
static void probe_loop_run_again(struct probe_loop *loop)
{
	struct probe_task *task = loop->again;

	loop->again = NULL;
	loop->again_end = &loop->again;
	while (task) {
		struct probe_task *next = task->again;

		task->waits = false;
		if (task->state != PROBE_TASK_REMOVED)
			probe_loop_continue(task, EPOLLIN | EPOLLOUT);
		task = next;
	}
}

static void probe_loop_free_removed(struct probe_loop *loop)
{
	struct probe_task **place = &loop->gone;

	while (*place) {
		struct probe_task *task = *place;

		if (task->waits) {
			place = &task->next;
			continue;
		}
		*place = task->next;
		free(task);
	}
}

/* Extends all deadlines by the length of a stall. */
static void probe_loop_extend_deadlines(struct probe_loop *loop, long long gap)
{
	for (struct probe_task *task = loop->tasks; task; task = task->next) {
		const long long at = task->deadline.entry.at + gap;

		(void)probe_timer_set(loop, &task->deadline, at < task->most ? at : task->most);
	}
}

static int probe_loop_wait(const struct probe_loop *loop, int milliseconds)
{
	const struct timer_heap_entry *first = timer_heap_first(&loop->timers);
	long long left;

	if (loop->again)
		return 0;
	if (!first)
		return milliseconds;
	left = (first->at - loop->now + PROBE_LOOP_NS - 1) / PROBE_LOOP_NS;
	if (left < 0)
		left = 0;
	if (left > INT_MAX)
		left = INT_MAX;
	return milliseconds >= 0 && milliseconds < left ? milliseconds : (int)left;
}

static void probe_loop_run_timers(struct probe_loop *loop, long long now)
{
	struct timer_heap_entry *first;

	while ((first = timer_heap_first(&loop->timers)) && first->at <= now) {
		struct probe_timer *timer = (struct probe_timer *)first;

		timer_heap_clear(&loop->timers, first);
		timer->ring(timer, now);
	}
}

int probe_loop_step(struct probe_loop *loop, int milliseconds)
{
	struct epoll_event events[PROBE_LOOP_EVENTS];
	const int wait = probe_loop_wait(loop, milliseconds);
	const struct timer_heap_entry *first;
	int count = epoll_wait(loop->epoll, events, PROBE_LOOP_EVENTS, wait);
	const long long now = loop->now = deadline_now();

	if (count < 0 && errno != EINTR)
		return -errno;
	first = timer_heap_first(&loop->timers);
	if (first && now - first->at > PROBE_LOOP_GAP_NS)
		probe_loop_extend_deadlines(loop, now - first->at);
	for (int i = 0; i < count; i++) {
		struct probe_task *task = events[i].data.ptr;

		if (task->state != PROBE_TASK_REMOVED)
			probe_loop_continue(task, events[i].events);
	}
	probe_loop_run_again(loop);
	probe_loop_run_timers(loop, now);
	probe_loop_free_removed(loop);
	return 0;
}

void probe_loop_free(struct probe_loop **loop)
{
	struct probe_loop *given = *loop;

	if (!given)
		return;
	while (given->tasks)
		probe_loop_remove(given, given->tasks);
	given->again = NULL;
	for (struct probe_task *task = given->gone; task; task = task->next)
		task->waits = false;
	probe_loop_free_removed(given);
	timer_heap_release(&given->timers);
	probe_sockets_release(&given->sockets);
	(void)close(given->epoll);
	free(given);
	*loop = NULL;
}
