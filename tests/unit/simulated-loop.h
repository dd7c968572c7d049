/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A simulated clock, with the timers of daemon/loop.h and the jobs of daemon/blocking_job.h. Time
 * passes and jobs end only when the test says so.
 */
#pragma once

#include <time.h>

/* Forgets all timers and jobs, and sets the clock to an arbitrary positive time. */
void simulated_reset(void);

long long simulated_now(void); /* in milliseconds */

/* Advances the clock, and fires each timer at its due time. */
void simulated_wait(long long milliseconds);

/* Advances the clock without firing timers, as for a stalled process. */
void simulated_stall(long long milliseconds);

/* Returns the data of the oldest unfinished job, or NULL. */
void *simulated_job(void);

/* Ends that job. Without `run`, the test has stored the result in its data instead. */
void simulated_end_job(bool run);

/* While set, blocking_job_start() fails. */
void simulated_refuse_jobs(bool refuse);

/*
 * Replaces the C library's clock. It is a macro because a definition in a support file would be
 * linked into every test.
 */
#define SIMULATED_CLOCK                                                                            \
	int clock_gettime(clockid_t clock_id, struct timespec *tp)                                 \
	{                                                                                          \
		*tp = (struct timespec){.tv_sec = simulated_now() / 1000,                          \
					.tv_nsec = simulated_now() % 1000 * 1000000};              \
		return 0;                                                                          \
	}
