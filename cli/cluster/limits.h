/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The size of the largest cluster that quorate examines. The time that Pacemaker's tools need grows with the
 * square of most of these numbers, and a few bytes such as clone-max=1000000 can make them enormous.
 */
#pragma once

#include "cli/cluster/cib.h"

/*
 * Checks the shape of the XML, on which the parser's own time depends. Returns 0, or -E2BIG with the fault
 * set. Invalid XML is left to the parser.
 */
int limits_check_text(const char *text, struct fault *fault);

/* Returns 0, or -E2BIG or -ENOMEM with the fault set. */
int limits_check(const struct cib *cib, struct fault *fault);

/*
 * Disables probes in this copy of the CIB if thousands are outstanding, as in a large cluster that has just
 * started. Scheduling them would take minutes, and they do not affect where resources are placed.
 */
void limits_skip_probes(struct cib *cib);
