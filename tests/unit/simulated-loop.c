// SPDX-License-Identifier: BSD-3-Clause

#include "simulated-loop.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/attr.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"

#define SIMULATED_START_MS 1000000

struct blocking_job {
	const struct blocking_job_ops *ops;
	void *data;
	struct blocking_job *next;
};

static struct {
	long long now;
	struct loop_timer *timers; /* those that are set, by due time in milliseconds */
	struct blocking_job *jobs; /* oldest first */
	bool refuses_jobs;
} simulated;

void simulated_reset(void)
{
	while (simulated.jobs)
		blocking_job_abandon(&(struct blocking_job *){simulated.jobs});
	simulated.timers = NULL;
	simulated.now = SIMULATED_START_MS;
	simulated.refuses_jobs = false;
}

long long simulated_now(void)
{
	return simulated.now;
}

void simulated_stall(long long milliseconds)
{
	simulated.now += milliseconds;
}

void simulated_wait(long long milliseconds)
{
	const long long end = simulated.now + milliseconds;

	while (simulated.timers && simulated.timers->due_ns <= end) {
		struct loop_timer *timer = simulated.timers;

		if (simulated.now < timer->due_ns)
			simulated.now = timer->due_ns;
		loop_timer_clear(timer);
		timer->fire(timer->data);
	}
	simulated.now = end;
}

void loop_timer_init(struct loop_timer *timer, struct loop *loop, void (*fire)(void *), void *data)
{
	*timer = (struct loop_timer){.loop = loop, .fire = fire, .data = data};
}

void loop_timer_clear(struct loop_timer *timer)
{
	struct loop_timer **link = &simulated.timers;

	while (*link && *link != timer)
		link = &(*link)->next;
	if (*link)
		*link = timer->next;
	timer->is_armed = false;
}

void loop_timer_set(struct loop_timer *timer, long long milliseconds)
{
	struct loop_timer **link = &simulated.timers;

	loop_timer_clear(timer);
	timer->due_ns = simulated.now + milliseconds;
	timer->is_armed = true;
	while (*link && (*link)->due_ns <= timer->due_ns)
		link = &(*link)->next;
	timer->next = *link;
	*link = timer;
}

void simulated_refuse_jobs(bool refuse)
{
	simulated.refuses_jobs = refuse;
}

int blocking_job_start(struct loop *loop, const struct blocking_job_ops *ops, void *data,
		       struct blocking_job **ret_job)
{
	struct blocking_job **link = &simulated.jobs;
	struct blocking_job *job = simulated.refuses_jobs ? NULL : malloc(sizeof(*job));

	if (!job)
		return -EAGAIN;
	*job = (struct blocking_job){.ops = ops, .data = data};
	while (*link)
		link = &(*link)->next;
	*ret_job = *link = job;
	return 0;
}

void blocking_job_abandon(struct blocking_job **job)
{
	AUTO_FREE struct blocking_job *taken = TAKE_PTR(*job);
	struct blocking_job **link = &simulated.jobs;

	if (!taken)
		return;
	while (*link != taken)
		link = &(*link)->next;
	*link = taken->next;
	taken->ops->free_if_abandoned(taken->data);
}

void *simulated_job(void)
{
	return simulated.jobs ? simulated.jobs->data : NULL;
}

void simulated_end_job(bool run)
{
	AUTO_FREE struct blocking_job *job = simulated.jobs;

	assert_non_null(job);
	simulated.jobs = job->next;
	if (run)
		job->ops->run(job->data);
	job->ops->done(job->data);
}
