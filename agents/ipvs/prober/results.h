/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The prober's results, one per check in plan order, in memory shared with the director. Only the
 * prober writes them. A malicious server might have compromised the prober, so the director
 * validates everything that it reads.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "ipvs/check/outcome.h"

struct check_state;

struct check_result {
	bool known, alive;
	bool percent;
	/* weight reported by the last successful probe (see struct outcome) */
	int weight;
	enum outcome_code code; /* outcome of the last probe */
	long long since;	/* time of the last state change, in ns of CLOCK_MONOTONIC */
	long long ended;	/* time of the last outcome */
	long long took;		/* duration of the last probe in nanoseconds */
	uint64_t probes, failures;
	char reason[OUTCOME_REASON_MAX];
};

struct check_result_cell {
	uint32_t sequence; /* odd during a write */
	uint32_t changes;  /* incremented when result.known, .alive or .weight changes */
	struct check_result result;
};

struct check_results {
	long long heartbeat; /* time of the prober's last loop iteration */
	/* their number is stored elsewhere, so that the prober cannot alter it */
	struct check_result_cell cells[];
};

/* Allocates shared memory for count results. Returns NULL on failure. */
struct check_results *results_new(size_t count);
void results_free(struct check_results *results, size_t count);

void results_write(struct check_result_cell *cell, const struct check_result *result);

/*
 * Copies a result and sanitizes it. Returns false if no consistent copy could be made because a
 * write is in progress, or never finishes.
 */
bool results_read(const struct check_result_cell *cell, struct check_result *ret_result);

/* Clamps the numbers to their ranges and cleans the text, as results_read() does. */
void results_sanitize(struct check_result *result);
