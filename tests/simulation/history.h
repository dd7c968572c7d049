/* SPDX-License-Identifier: BSD-3-Clause */
/* One history of the simulated cluster (world.h): a few faults, and the recovery from them. */
#pragma once

#include <stdint.h>

struct history_counts {
	long long faults, acknowledged_commits, epochs;
	long long services_without_lost_node; /* required, and achieved */
};

/* Runs the history that the seed selects, and adds to the counts. Returns NULL, or the invariant that it violates. */
const char *history_run(uint64_t seed, bool prints_trace, struct history_counts *counts);
