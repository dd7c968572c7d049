/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A start or promote that a gate (ocf/start_gate.h) has not admitted within a quarter of its timeout.
 *
 * A failure would ban the node, and a longer wait would block the promotion or fencing that the gate
 * may be waiting for. So the action notes the deferral in the run record, launches a waiter and succeeds.
 * The waiter is the agent itself, with the action WAITER_ACTION and the same environment. It asks the
 * gates for as long as the record contains its deferral, and then ocf/role.c activates the instance.
 *
 * Unless noted otherwise, the caller holds the instance lock.
 */
#pragma once

struct call;

#define WAITER_ACTION "__await-admission"

/*
 * Waits for admission. If that takes too long, adds a deferral to call->run_record, which the caller
 * saves. Returns 0 in both cases, or -errno with the call's fault set.
 */
int deferred_start_wait_or_defer(struct call *call);

/* These three only read call->run_record. */
bool deferred_start_pending(const struct call *call);
const char *deferred_start_reason(const struct call *call); /* NULL unless it is pending */
bool deferred_start_failed(const struct call *call); /* the reason is the activation's error */

/* These two only change call->run_record. The first takes the error from the call's fault. */
void deferred_start_set_failed(struct call *call);
void deferred_start_clear(struct call *call);

/*
 * Launches the waiter unless it is running. Call it before publishing an attribute, which removes the
 * secrets from the environment. A failure is logged and becomes the reason; the next monitor retries.
 */
void waiter_ensure_running(struct call *call);

/* Ends the waiter, if there is one, even during the activation. Needs no lock. */
void waiter_stop(struct call *call);

/*
 * Runs the waiter, without the lock. Once admitted, calls `activate` with the lock, the current run record,
 * and the action and timeout of the deferred start. Returns an OCF exit code, or -errno.
 */
int waiter_run(struct call *call, int (*activate)(struct call *call));
