// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/retry.h"

void retry_init(struct retry *retry, struct loop *loop, long long first_delay, long long max_delay,
		void (*fire)(void *), void *data)
{
	*retry = (struct retry){.first_delay_ms = first_delay, .max_delay_ms = max_delay};
	loop_timer_init(&retry->timer, loop, fire, data);
}

void retry_later(struct retry *retry)
{
	retry->last_delay_ms = retry->last_delay_ms ? 2 * retry->last_delay_ms :
						      retry->first_delay_ms;
	if (retry->last_delay_ms > retry->max_delay_ms)
		retry->last_delay_ms = retry->max_delay_ms;
	loop_timer_set(&retry->timer, retry->last_delay_ms);
}

void retry_reset(struct retry *retry)
{
	retry->last_delay_ms = 0;
}
