/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Exit codes and the exit reason of an action.
 *
 * The codes are those of OCF 1.1. After a soft error (1) Pacemaker restarts or moves the resource;
 * hard errors (2 to 5) ban it from this node, and 6 stops it on every node. In a monitor, 190 and
 * 191 count as 0 and 8 but are displayed as failed operations. Source: Pacemaker 2.1
 * remap_operation().
 *
 * The effects of 2 to 6 last until a cleanup or the failure-timeout, and can stop an instance that
 * is healthy. Therefore only the actions that validate the configuration return them: start,
 * promote and validate-all. tests/conformance/test-ocf-exit-codes verifies this with Pacemaker's
 * scheduler. The exception is an action by which the node gives way (ocf/readiness.h).
 */
#pragma once

#include "base/log.h"

struct call;
struct fault;

enum ocf_code {
	OCF_SUCCESS = 0,
	OCF_ERR_GENERIC = 1,
	OCF_ERR_ARGS = 2,
	OCF_ERR_UNIMPLEMENTED = 3,
	OCF_ERR_PERM = 4,
	OCF_ERR_INSTALLED = 5,
	OCF_ERR_CONFIGURED = 6,
	OCF_NOT_RUNNING = 7,
	OCF_RUNNING_PROMOTED = 8,
	OCF_FAILED_PROMOTED = 9,
	OCF_DEGRADED = 190,
	OCF_DEGRADED_PROMOTED = 191,
};

/* Pacemaker 2.1.5 truncates exit reasons to this length (EXIT_REASON_MAX_LEN). */
#define OCF_REASON_MAX 128

/*
 * Maps an action's result to its exit code. An OCF code is kept; for -errno, call->fault.kind
 * selects the code. Actions that do not validate the configuration return 1 instead of 2 to 6. A
 * probe of a resource without a run record returns 7 (not running) instead of 2 to 6, since a
 * resource cannot run without its prerequisites. A probe that could not determine the state still
 * returns 1 (failed), because the resource may be running.
 */
int exit_code_for_result(const struct call *call, int result);

/*
 * Reports the fault's message, if any, as the exit reason on stderr (without the prefix on a
 * terminal) and in the log. Prints nothing on success (0 or 8).
 */
void exit_reason_print(const struct log *log, const struct fault *fault, int code);
