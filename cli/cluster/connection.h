/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Explains why one of Pacemaker's tools cannot connect to the cluster. The tools print the same message
 * whether Pacemaker is stopped or the user lacks permission.
 */
#pragma once

#include <stdbool.h>

struct fault;

/*
 * Takes the exit status of a tool that was to read the running cluster. Returns -EACCES or -ENOTCONN with
 * the fault set to the cause and the fix, or 0 if the tool failed for another reason.
 */
int connection_explain(int exit_status, struct fault *fault);

/* Returns false if the environment directs Pacemaker's tools to a file or to another host. */
bool connection_is_local(void);
