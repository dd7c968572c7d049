// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/timer.h"

#include <limits.h>
#include <stdio.h>

#include "base/num.h"
#include "ocf/call.h"

static long long timer_now(void)
{
	return deadline_now() / 1000000;
}

long long timer_elapsed(const struct call *call, const char *key)
{
	const char *text = record_get(&call->record, key);
	long long since = 0;

	return text && !num_parse(text, 0, LLONG_MAX, &since) ? timer_now() - since : -1;
}

long long timer_track(struct call *call, const char *key, bool holds)
{
	const long long elapsed = timer_elapsed(call, key);
	char now[24];

	if (holds == (elapsed >= 0))
		return elapsed;
	(void)snprintf(now, sizeof(now), "%lld", timer_now());
	call_keep(call, key, holds ? now : NULL);
	return holds ? 0 : -1;
}

void timer_restart(struct call *call, const char *key, bool holds)
{
	(void)timer_track(call, key, false);
	(void)timer_track(call, key, holds);
}
