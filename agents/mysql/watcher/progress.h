/* SPDX-License-Identifier: BSD-3-Clause */
/* The progress of a transfer as text: "1.2 of 3.4 GB (35 %), 118.0 MB/s". */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct progress {
	long long begun;       /* start time, from deadline_now() */
	long long done, total; /* total: 0 while it is unknown */
	long long told;	       /* when progress_is_due() last returned true */
	int told_percent;
};

struct progress progress_begin(long long total);

/* Appends the progress as text. `now`, from deadline_now(), is used to compute the rate. */
void progress_print(const struct progress *progress, long long now, struct buf *text);

/* Returns whether to log another line: every ten percent, and every ten seconds. */
bool progress_is_due(struct progress *progress, long long now);
