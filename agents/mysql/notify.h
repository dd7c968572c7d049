/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Handles Pacemaker's notifications before and after actions on other nodes.
 *
 * Survivors receive pre-demote while a dead primary is still being fenced, so they stop receiving
 * and apply their relay logs during that time. Safety never depends on a notification: promote
 * repeats these steps, or fails.
 */
#pragma once

struct call;

/* Runs the notify action. Returns 0 or -errno. */
int notify_run(struct call *call);
