/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Measures across actions how long a condition has held. The start time is kept in the resource's
 * run record, under `key`.
 */
#pragma once

#include <stdbool.h>

struct call;

/* Returns the milliseconds since the timer started, or -1 if it is not running. */
long long timer_elapsed(const struct call *call, const char *key);

/*
 * If `holds`, starts the timer unless it is running; otherwise clears it. Returns the same as
 * timer_elapsed().
 */
long long timer_track(struct call *call, const char *key, bool holds);

/* If `holds`, restarts the timer from zero; otherwise clears it. */
void timer_restart(struct call *call, const char *key, bool holds);
