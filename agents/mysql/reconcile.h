/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Repairs the problems that a monitor has found. Runs under the instance lock.
 *
 * Only Pacemaker's recurring monitor reconfigures a replica. Probes and the watcher's refreshes
 * also run in maintenance mode, where the administrator is in charge of the server.
 */
#pragma once

struct call;

/*
 * The role_ops.reconcile callback. The reason for a failed repair is saved in the run record. An
 * error is returned only if restarting the instance would help.
 */
int reconcile_instance(struct call *call, const void *config, void *observation);
