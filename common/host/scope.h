/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A systemd scope (systemd.scope(5)) for a server that an agent has started.
 *
 * A child of an agent belongs to pacemaker.service. If the kernel kills it for lack of memory, systemd applies that
 * unit's OOMPolicy and stops Pacemaker. In a scope of its own, the server fails alone and is accounted separately.
 */
#pragma once

#include <sys/types.h>

struct deadline;
struct fault;

/* Returns whether systemd manages this PID namespace. A container may see the /run of its host. */
bool systemd_scope_available(void);

/*
 * Moves the process into a new scope named PREFIX-PID.scope, which ends with the process. At shutdown, systemd stops
 * the scope only after Pacemaker, so the agent stops the server first.
 *
 * Returns 0, also without systemd or as a user other than root, or -errno with the fault set. The process keeps running
 * in either case.
 */
int systemd_scope_create_for_pid(pid_t pid, const char *prefix, const char *description,
				 const struct deadline *deadline, struct fault *fault);
