// SPDX-License-Identifier: BSD-3-Clause
/*
 * An LD_PRELOAD library that holds the wall clock at FIXED_TIME, in seconds since 1970. The other clocks keep
 * running, so timeouts still work.
 */

#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now)
{
	const char *fixed = getenv("FIXED_TIME");

	if (!fixed || (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE))
		return (int)syscall(SYS_clock_gettime, clock, now);
	*now = (struct timespec){.tv_sec = strtoll(fixed, nullptr, 10)};
	return 0;
}

time_t time(time_t *result)
{
	struct timespec now = {};

	(void)clock_gettime(CLOCK_REALTIME, &now);
	if (result)
		*result = now.tv_sec;
	return now.tv_sec;
}
