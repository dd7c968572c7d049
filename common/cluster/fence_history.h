/* SPDX-License-Identifier: BSD-3-Clause */
/* Reads the output of `stonith_admin --history TARGET --verbose --output-as=xml`. */
#pragma once

#include <time.h>

/* The requests of one node, the origin, to fence the target. A time is 0 if there is no such result. */
struct fence_history {
	bool is_pending;
	time_t failed_at;    /* the last failure of a request from the origin's controller */
	time_t succeeded_at; /* the last success of any node's request */
};

/* Returns 0, or -errno if the history is unknown because any relevant part of it cannot be read. */
int fence_history_parse(const char *xml, const char *origin, struct fence_history *ret_history);
