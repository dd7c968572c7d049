/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Power-on requests whose effect has not been observed yet.
 *
 * A device may report "off" for a while after it has accepted a power-on. Each such request
 * therefore leaves a file in the run directory, named after the machine, and a later off action
 * does not trust a reported "off" state until that file is removed or expires. The file contains
 * the CLOCK_MONOTONIC time of the request, in nanoseconds.
 */
#pragma once

#include <stdbool.h>

struct fence;

#define FENCE_PENDING_MS 45000 /* after this time, a power-on is assumed to have been dropped */

/* Records a power-on for the plug. Call it before sending the request. */
void fence_pending_set(struct fence *fence, const char *plug);
void fence_pending_clear(struct fence *fence, const char *plug);

/* Returns whether a recorded power-on may still take effect. */
bool fence_pending_exists(struct fence *fence, const char *plug);
