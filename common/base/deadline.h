/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Clocks and deadlines.
 *
 * A deadline is the time until which an action may wait. It is computed once and passed by pointer
 * to every function that waits. It uses CLOCK_MONOTONIC, which keeps running while the process is
 * stopped and is unaffected by changes of the wall clock.
 */
#pragma once

#include <time.h>

#define NS_PER_MS 1000000LL
#define NS_PER_SEC 1000000000LL

struct deadline {
	long long at_ns; /* of CLOCK_MONOTONIC */
};

long long clock_ns(clockid_t clock);
long long clock_ms(clockid_t clock);
long long clock_sec(clockid_t clock);

/* Returns the deadline this many milliseconds from now. On overflow it never expires. */
struct deadline deadline_in(long long milliseconds);

/* Returns the earlier of deadline and this many milliseconds from now. */
struct deadline deadline_capped(const struct deadline *deadline, long long milliseconds);

struct deadline deadline_minus_ms(const struct deadline *deadline, long long milliseconds);

bool deadline_passed(const struct deadline *deadline);

/* Returns the remaining milliseconds for poll(2): rounded up, from 0 to INT_MAX. */
int deadline_left_ms(const struct deadline *deadline);

/* Waits for poll(2) events, an error or a hangup on the descriptor. Returns 0 or -ETIMEDOUT. */
int deadline_poll_fd(const struct deadline *deadline, int fd, short events);
