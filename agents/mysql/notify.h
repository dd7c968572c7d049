/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Handles Pacemaker's notifications before and after actions on other nodes.
 *
 * Survivors receive pre-demote while a dead primary is still being fenced, so freezing and draining
 * overlap with fencing. Safety never depends on a notification: promote repeats these steps, or
 * fails.
 */
#pragma once

struct call;

/* struct action's run(). */
int notify_run(struct call *call);
