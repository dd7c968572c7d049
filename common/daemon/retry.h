/* SPDX-License-Identifier: BSD-3-Clause */
/* A retry timer with exponential back-off. */
#pragma once

#include "daemon/loop.h"

struct retry {
	struct loop_timer timer;
	long long first_delay_ms, max_delay_ms;
	long long last_delay_ms; /* 0 after a success */
};

/*
 * fire() is called to make the next attempt. The owner may also set retry->timer directly, and must
 * clear that timer before freeing the struct.
 */
void retry_init(struct retry *retry, struct loop *loop, long long first_delay, long long max_delay,
		void (*fire)(void *), void *data);

void retry_later(struct retry *retry);
void retry_reset(struct retry *retry); /* call after a success */
