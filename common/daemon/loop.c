// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/loop.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include <qb/qbloop.h>

#include "base/deadline.h"
#include "base/fault.h"

struct loop_watch {
	void (*on_ready)(int, short, void *); /* NULL if the descriptor is not watched */
	void *data;
};

struct loop_signal {
	void (*on_signal)(int, void *);
	void *data;
	qb_loop_signal_handle handle; /* NULL if the signal is not handled */
};

struct loop_stall_handler {
	long long threshold_ms;
	void (*on_stall)(long long, void *); /* NULL in an unused slot */
	void *data;
};

struct loop {
	qb_loop_t *qb_loop;
	struct loop_watch *fd_watches; /* indexed by descriptor */
	size_t watch_capacity;
	struct loop_signal signals[NSIG]; /* indexed by signal number */
	struct loop_stall_handler stall_handlers[LOOP_STALL_HANDLERS_MAX];
	struct loop_timer *timers; /* sorted by due time */
	int timer_fd;		   /* timerfd for the first timer */
	struct loop_timer stall_check_timer;
	long long last_ran_at_ms; /* when the loop last ran, in milliseconds of CLOCK_BOOTTIME */
};

/* Reports a stall of this process to the stall handlers. Called before any event is handled. */
static void loop_detect_stall(struct loop *loop)
{
	const long long now = clock_ms(CLOCK_BOOTTIME), stall = now - loop->last_ran_at_ms;

	loop->last_ran_at_ms = now;
	for (size_t i = 0; i < LOOP_STALL_HANDLERS_MAX; i++) {
		const struct loop_stall_handler *handler = &loop->stall_handlers[i];

		if (handler->on_stall && stall >= handler->threshold_ms)
			handler->on_stall(stall, handler->data);
	}
}

static void loop_schedule_stall_check(void *data)
{
	struct loop *loop = data;
	long long shortest = 0;

	for (size_t i = 0; i < LOOP_STALL_HANDLERS_MAX; i++)
		if (loop->stall_handlers[i].on_stall &&
		    (!shortest || loop->stall_handlers[i].threshold_ms < shortest))
			shortest = loop->stall_handlers[i].threshold_ms;
	if (shortest)
		loop_timer_set(&loop->stall_check_timer, (shortest + 1) / 2);
	else
		loop_timer_clear(&loop->stall_check_timer);
}

/*
 * Arms the timerfd that all timers share. libqb's timers round down to milliseconds and spin for
 * the remainder.
 */
static void loop_arm_timerfd(const struct loop *loop)
{
	const long long due = loop->timers ? loop->timers->due_ns : 0;
	const struct itimerspec when = {
		.it_value = {.tv_sec = due / NS_PER_SEC, .tv_nsec = due % NS_PER_SEC}};

	(void)timerfd_settime(loop->timer_fd, TFD_TIMER_ABSTIME, &when, NULL);
}

/* A timer that a callback sets fires in the next iteration at the earliest. */
static void loop_fire_timers(int fd, short events, void *data)
{
	struct loop *loop = data;
	const long long now = clock_ns(CLOCK_MONOTONIC);
	struct loop_timer *timer;
	uint64_t times;

	(void)!read(fd, &times, sizeof(times));
	while ((timer = loop->timers) && timer->due_ns <= now) {
		loop->timers = timer->next;
		timer->is_armed = false;
		timer->fire(timer->data);
	}
	loop_arm_timerfd(loop);
}

int loop_new(struct loop **ret_loop, struct fault *fault)
{
	AUTO_LOOP struct loop *loop = calloc(1, sizeof(*loop));

	if (loop) {
		loop->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
		loop->qb_loop = qb_loop_create();
		loop_timer_init(&loop->stall_check_timer, loop, loop_schedule_stall_check, loop);
	}
	if (!loop || !loop->qb_loop || loop->timer_fd < 0 ||
	    loop_watch(loop, loop->timer_fd, POLLIN, loop_fire_timers, loop))
		return fault_set_errno(fault, -ENOMEM, "cannot create the event loop");
	(void)signal(SIGPIPE, SIG_IGN);
	loop->last_ran_at_ms = clock_ms(CLOCK_BOOTTIME);
	*ret_loop = TAKE_PTR(loop);
	return 0;
}

void loop_free(struct loop **loop)
{
	struct loop *self = TAKE_PTR(*loop);

	if (!self)
		return;
	loop_timer_clear(&self->stall_check_timer);
	for (int number = 0; number < NSIG; number++)
		if (self->signals[number].handle)
			(void)qb_loop_signal_del(self->qb_loop, self->signals[number].handle);
	for (size_t fd = 0; fd < self->watch_capacity; fd++)
		loop_unwatch(self, (int)fd);
	if (self->qb_loop)
		qb_loop_destroy(self->qb_loop);
	cleanup_close(&self->timer_fd);
	free(self->fd_watches);
	free(self);
}

void loop_run(struct loop *loop)
{
	loop->last_ran_at_ms = clock_ms(CLOCK_BOOTTIME);
	qb_loop_run(loop->qb_loop);
}

void loop_stop(struct loop *loop)
{
	qb_loop_stop(loop->qb_loop);
}

static bool fd_is_watched(const struct loop *loop, int fd)
{
	return fd >= 0 && (size_t)fd < loop->watch_capacity && loop->fd_watches[fd].on_ready;
}

static int dispatch_fd(int fd, int events, void *data)
{
	struct loop *loop = data;

	loop_detect_stall(loop);
	if (fd_is_watched(loop, fd)) /* a stall handler may have removed the watch */
		loop->fd_watches[fd].on_ready(fd, (short)events, loop->fd_watches[fd].data);
	return 0;
}

static int loop_grow_watches(struct loop *loop, int fd)
{
	const size_t capacity = ((size_t)fd + 64) / 64 * 64;
	struct loop_watch *watches;

	if (fd < 0)
		return -EBADF;
	if ((size_t)fd < loop->watch_capacity)
		return 0;
	watches = reallocarray(loop->fd_watches, capacity, sizeof(*watches));
	if (!watches)
		return -ENOMEM;
	memset(watches + loop->watch_capacity, 0,
	       (capacity - loop->watch_capacity) * sizeof(*watches));
	loop->fd_watches = watches;
	loop->watch_capacity = capacity;
	return 0;
}

int loop_watch(struct loop *loop, int fd, short events, void (*ready)(int, short, void *),
	       void *data)
{
	int r = fd_is_watched(loop, fd) ? -EEXIST : loop_grow_watches(loop, fd);

	if (!r)
		r = qb_loop_poll_add(loop->qb_loop, QB_LOOP_MED, fd, events, loop, dispatch_fd);
	if (!r)
		loop->fd_watches[fd] = (struct loop_watch){ready, data};
	return r;
}

int loop_modify_watch(struct loop *loop, int fd, short events)
{
	if (!fd_is_watched(loop, fd))
		return -ENOENT;
	return qb_loop_poll_mod(loop->qb_loop, QB_LOOP_MED, fd, events, loop, dispatch_fd);
}

void loop_unwatch(struct loop *loop, int fd)
{
	if (!fd_is_watched(loop, fd))
		return;
	(void)qb_loop_poll_del(loop->qb_loop, fd);
	loop->fd_watches[fd].on_ready = NULL;
}

static int loop_dispatch_signal(int number, void *data)
{
	struct loop *loop = data;

	loop_detect_stall(loop);
	loop->signals[number].on_signal(number, loop->signals[number].data);
	return 0;
}

int loop_add_signal_handler(struct loop *loop, int number, void (*on_signal)(int, void *),
			    void *data)
{
	struct loop_signal *handler = &loop->signals[number];

	*handler = (struct loop_signal){.on_signal = on_signal, .data = data};
	return qb_loop_signal_add(loop->qb_loop, QB_LOOP_MED, number, loop, loop_dispatch_signal,
				  &handler->handle);
}

int loop_add_stall_handler(struct loop *loop, long long milliseconds,
			   void (*stall)(long long, void *), void *data)
{
	for (size_t i = 0; i < LOOP_STALL_HANDLERS_MAX; i++)
		if (!loop->stall_handlers[i].on_stall) {
			loop->stall_handlers[i] =
				(struct loop_stall_handler){milliseconds, stall, data};
			loop_schedule_stall_check(loop);
			return 0;
		}
	return -ENOSPC;
}

void loop_remove_stall_handler(struct loop *loop, void *data)
{
	for (size_t i = 0; i < LOOP_STALL_HANDLERS_MAX; i++)
		if (loop->stall_handlers[i].on_stall && loop->stall_handlers[i].data == data)
			loop->stall_handlers[i].on_stall = NULL;
	loop_schedule_stall_check(loop);
}

void loop_timer_init(struct loop_timer *timer, struct loop *loop, void (*fire)(void *), void *data)
{
	*timer = (struct loop_timer){.loop = loop, .fire = fire, .data = data};
}

void loop_timer_set(struct loop_timer *timer, long long milliseconds)
{
	struct loop *loop = timer->loop;
	struct loop_timer **at = &loop->timers;

	loop_timer_clear(timer);
	timer->due_ns = deadline_in(milliseconds < 0 ? 0 : milliseconds).at_ns;
	timer->is_armed = true;
	while (*at && (*at)->due_ns <= timer->due_ns)
		at = &(*at)->next;
	timer->next = *at;
	*at = timer;
	if (loop->timers == timer)
		loop_arm_timerfd(loop);
}

void loop_timer_clear(struct loop_timer *timer)
{
	struct loop_timer **at;

	if (!timer->is_armed)
		return;
	for (at = &timer->loop->timers; *at != timer; at = &(*at)->next)
		;
	*at = timer->next;
	timer->is_armed = false;
	if (at == &timer->loop->timers)
		loop_arm_timerfd(timer->loop);
}
