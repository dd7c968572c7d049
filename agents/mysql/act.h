/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Executes the actions that decide.h chooses, for start, monitor, notify and refresh. Needs the
 * instance lock.
 */
#pragma once

struct call;
struct observation;

/*
 * Decides and acts until no action is left. Returns 0, or -errno with the fault set. After 0, the
 * fault may describe a problem that remains.
 */
int act_run(struct observation *observation);

/*
 * The role_ops.reconcile callback. The reason for a failed repair is saved in the run record. An
 * error is returned only if restarting the instance would help.
 */
int act_reconcile(struct call *call, const void *config, void *observation);
