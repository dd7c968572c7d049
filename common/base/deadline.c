// SPDX-License-Identifier: BSD-3-Clause

#include "base/deadline.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdckdint.h>

long long clock_ns(clockid_t clock)
{
	struct timespec now;

	(void)clock_gettime(clock, &now);
	return now.tv_sec * NS_PER_SEC + now.tv_nsec;
}

long long clock_ms(clockid_t clock)
{
	return clock_ns(clock) / NS_PER_MS;
}

long long clock_sec(clockid_t clock)
{
	return clock_ns(clock) / NS_PER_SEC;
}

struct deadline deadline_in(long long milliseconds)
{
	const long long now = clock_ns(CLOCK_MONOTONIC);
	long long length, at;

	if (ckd_mul(&length, milliseconds, NS_PER_MS) || ckd_add(&at, now, length))
		at = milliseconds < 0 ? now : LLONG_MAX;
	return (struct deadline){.at_ns = at};
}

struct deadline deadline_capped(const struct deadline *deadline, long long milliseconds)
{
	struct deadline near = deadline_in(milliseconds);

	return deadline->at_ns < near.at_ns ? *deadline : near;
}

struct deadline deadline_minus_ms(const struct deadline *deadline, long long milliseconds)
{
	return (struct deadline){.at_ns = deadline->at_ns - milliseconds * NS_PER_MS};
}

bool deadline_passed(const struct deadline *deadline)
{
	return clock_ns(CLOCK_MONOTONIC) >= deadline->at_ns;
}

int deadline_left_ms(const struct deadline *deadline)
{
	long long left = deadline->at_ns - clock_ns(CLOCK_MONOTONIC);

	if (left <= 0)
		return 0;
	left = (left + NS_PER_MS - 1) / NS_PER_MS;
	return left > INT_MAX ? INT_MAX : (int)left;
}

int deadline_poll_fd(const struct deadline *deadline, int fd, short events)
{
	struct pollfd polled = {.fd = fd, .events = events};

	while (poll(&polled, 1, deadline_left_ms(deadline)) < 1)
		if (deadline_passed(deadline))
			return -ETIMEDOUT;
	return 0;
}
