/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reading the configuration of a running cluster with its own tools, or from saved files.
 */
#pragma once

#include "cli/cluster/cib.h"
#include "ocf/record.h"

struct deadline;

/*
 * Reads the CIB from a file ("-": standard input), which may be compressed, or from the cluster if file
 * is NULL. *ret_time is when it was saved or read, in seconds since 1970. Returns 0, or -errno with the
 * fault set; -E2BIG if the cluster exceeds the limits (limits.h). Call cib_release() in either case.
 */
int live_cib(const char *file, const struct deadline *deadline, struct fault *fault,
	     struct cib *ret_cib, long long *ret_time);

/* Read Corosync's active settings, or its file if it is not running. Return 0, or -errno with a fault. */
int live_corosync(const struct deadline *deadline, struct fault *fault, struct record *settings);
int live_corosync_file(const char *file, struct fault *fault, struct record *settings);

/* Stores the local node name, or the host name if Pacemaker is not running. */
void live_node(const struct deadline *deadline, char name[256]);
