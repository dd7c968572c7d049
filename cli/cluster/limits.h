/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The size of the largest cluster that quorate examines. The time that Pacemaker's tools need grows with the
 * square of most of these numbers, and a few bytes such as clone-max=1000000 can make them enormous.
 */
#pragma once

#include "cli/cluster/cib.h"

/* Returns 0, or -E2BIG or -ENOMEM with the fault set. */
int limits_check(const struct cib *cib, struct fault *fault);

/*
 * Disables probes in this copy of the CIB if thousands are outstanding, as in a large cluster that has just
 * started. Scheduling them would take minutes, and they do not affect where resources are placed.
 */
void limits_skip_probes(struct cib *cib);
