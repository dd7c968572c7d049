/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads the CIB of a running cluster or from a saved file, and refuses one that is too large to examine.
 */
#pragma once

#include "cib/cib.h"

struct deadline;

/*
 * Checks the shape of the XML, on which the parser's own time depends. Returns 0, or -E2BIG or -ENOMEM with
 * the fault set. Invalid XML is left to the parser.
 */
int check_xml_limits(const char *bytes, size_t length, struct fault *fault);

/*
 * Disables probes in this copy of the CIB if thousands are outstanding, as in a large cluster that has just
 * started. Scheduling them would take minutes, and they do not affect where resources are placed.
 */
void skip_probes_if_too_many(struct cib *cib);

/*
 * Reads the CIB from a file ("-": standard input), which may be compressed, or from the cluster if file
 * is NULL. *ret_time, if wanted, is when it was saved or read, in seconds since 1970. Returns 0, or -errno with the
 * fault set; -E2BIG if the cluster exceeds the limits. Call cib_release() in either case.
 */
int cib_load(const char *file, const struct deadline *deadline, struct fault *fault,
	     struct cib *ret_cib, long long *ret_time);

/* Stores the local node name, or the host name if Pacemaker is not running. */
void local_node_name(const struct deadline *deadline, char name[256]);
