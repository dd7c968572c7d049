/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The repairs of a monitor, under the instance lock.
 *
 * Only Pacemaker's recurring monitor reconfigures a replica. Probes and the watcher's refreshes also
 * run in maintenance mode, where the administrator is in charge of it.
 */
#pragma once

struct call;

/* role_ops.reconcile. A failed repair is kept in the record; it is an error only if a restart helps. */
int reconcile_instance(struct call *call, const void *config, void *observation);
